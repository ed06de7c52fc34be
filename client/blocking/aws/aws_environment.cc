#include "client/blocking/aws/aws_environment.h"

#include <re2/re2.h>

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/posix/home_directory.h"
#include "base/printable.h"
#include "base/status_macros.h"

namespace quorate {
namespace {

absl::Status BadAwsSetting(std::initializer_list<const char*> variables, const char* key,
                           const std::string& expected) {
  return absl::InvalidArgumentError(
      absl::StrFormat("%s%s%s in the AWS profile must be %s", absl::StrJoin(variables, ", "),
                      variables.size() == 0 ? "" : " or ", key, expected));
}

// Returns false unless `url` is one of HTTP or HTTPS. `port` keeps its colon, and may be empty.
bool SplitUrl(const std::string& url, std::string* scheme, std::string* host, std::string* port) {
  return RE2::PartialMatch(absl::AsciiStrToLower(url), R"(^(https?)://(\[[^\]]*\]|[^:/]*)(:\d+)?)",
                           scheme, host, port);
}

}  // namespace

std::string AwsVariableOfProcess(const char* name) {
  if (std::string_view(name) == "HOME") return HomeDirectory();
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

AwsEnvironment::AwsEnvironment(FileSystem& files, AwsVariables variables)
    : variables_(std::move(variables)) {
  const std::string home = variables_("HOME");
  const auto path_of = [&, this](const char* variable, const std::string& name) -> std::string {
    std::string given = Find({variable});
    if (RE2::PartialMatch(given, R"(\$[\w{]|^~[^/])") && !files.Exists(given)) {
      paths_.Update(absl::InvalidArgumentError(absl::StrFormat(
          "%s has a $VARIABLE or ~USER, which only some AWS SDKs expand; give the full path",
          variable)));
    }
    if (!given.empty() && !given.starts_with("~/")) return given;
    if (home.empty() && !given.empty()) {
      paths_.Update(absl::InvalidArgumentError(absl::StrFormat(
          "%s begins with ~, but the user has no home directory; set HOME", variable)));
    }
    if (home.empty()) return "";
    return home + (given.empty() ? "/.aws/" + name : given.substr(1));
  };
  profile_name_ = Find({"AWS_PROFILE", "AWS_DEFAULT_PROFILE"});
  if (profile_name_.empty()) profile_name_ = "default";
  credentials_file_ = path_of("AWS_SHARED_CREDENTIALS_FILE", "credentials");
  files_ = AwsSharedFiles::Read(files, credentials_file_, path_of("AWS_CONFIG_FILE", "config"));
  if (credentials_file_.empty()) credentials_file_ = "$HOME/.aws/credentials";
}

absl::Status AwsEnvironment::Check() const {
  Q_RETURN_IF_ERROR(paths_);
  Q_RETURN_IF_ERROR(files_.syntax);
  if (const std::string other = Find({"AWS_DEFAULT_PROFILE"});
      !other.empty() && other != profile_name_) {
    return absl::InvalidArgumentError(
        "AWS_PROFILE and AWS_DEFAULT_PROFILE differ, and the AWS SDKs disagree on which one "
        "counts; unset one");
  }
  if (profile_name_ == "default" || files_.profiles.contains(profile_name_))
    return CheckProfile(profile_name_);
  if (!files_.unreadable_file.empty())
    return absl::InvalidArgumentError(files_.unreadable_file + " cannot be read");
  return absl::InvalidArgumentError(absl::StrFormat(
      "neither %1$s nor the AWS config file has the profile [%2$s], which the config file must "
      "call [profile %2$s]",
      credentials_file_, Printable(profile_name_)));
}

absl::Status AwsEnvironment::CheckProfile(const std::string& name) const {
  const std::string defect = SettingOf(files_.profile_defects, name);
  if (defect.empty()) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrFormat("the AWS profile [%s] %s", Printable(name), defect));
}

bool AwsEnvironment::BypassesProxy(const std::string& url) const {
  std::string scheme;
  std::string host;
  std::string port;
  if (!SplitUrl(url, &scheme, &host, &port)) return false;
  const std::string hosts = Find({"no_proxy", "NO_PROXY"});
  for (const absl::string_view one : absl::StrSplit(hosts, ',', absl::SkipWhitespace())) {
    const std::string name =
        absl::AsciiStrToLower(absl::StripPrefix(absl::StripAsciiWhitespace(one), "."));
    for (const std::string& own : {host, host + port}) {
      if (own == name || own.ends_with("." + name)) return true;
    }
  }
  return hosts == "*";
}

absl::Status AwsEnvironment::CheckProxyFor(const std::string& url) const {
  std::string scheme;
  std::string host;
  if (!SplitUrl(url, &scheme, &host, nullptr)) return absl::OkStatus();
  const std::string lower = scheme + "_proxy";
  const std::string upper = absl::AsciiStrToUpper(lower);
  // libcurl prefers the name in lower case, and never reads HTTP_PROXY.
  const std::string used = Find({lower.c_str(), scheme == "https" ? upper.c_str() : lower.c_str()});
  const std::string wanted = Find({upper.c_str()});
  if (wanted.empty() || wanted == used || BypassesProxy(url)) return absl::OkStatus();
  return absl::InvalidArgumentError(
      absl::StrFormat("%s would have no effect; set %s to the same value, or add %s to no_proxy",
                      upper, lower, host));
}

std::string AwsEnvironment::Find(std::initializer_list<const char*> variables,
                                 const char* key) const {
  for (const char* const name : variables) {
    std::string value(absl::StripAsciiWhitespace(variables_(name)));
    if (!value.empty()) return value;
  }
  const auto profile = files_.profiles.find(profile_name_);
  return profile == files_.profiles.end() ? "" : SettingOf(profile->second, key);
}

absl::StatusOr<std::string> AwsEnvironment::FindOneOf(
    std::initializer_list<const char*> variables, const char* key,
    std::initializer_list<const char*> values) const {
  std::string value = absl::AsciiStrToLower(Find(variables, key));
  if (value.empty() || std::ranges::find(values, value) != values.end()) return value;
  return BadAwsSetting(variables, key, "one of " + absl::StrJoin(values, ", "));
}

absl::StatusOr<bool> AwsEnvironment::FindFlag(std::initializer_list<const char*> variables,
                                              const char* key) const {
  Q_ASSIGN_OR_RETURN(const std::string value, FindOneOf(variables, key, {"true", "false"}));
  return value == "true";
}

absl::StatusOr<int> AwsEnvironment::FindCount(std::initializer_list<const char*> variables,
                                              const char* key) const {
  const std::string value = Find(variables, key);
  int count = 0;
  if (value.empty() || (absl::SimpleAtoi(value, &count) && count > 0)) return count;
  return BadAwsSetting(variables, key, "a positive integer");
}

absl::StatusOr<std::string> AwsEnvironment::FindEndpoint(const std::string& service) const {
  Q_ASSIGN_OR_RETURN(const bool is_ignored, FindFlag({"AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"},
                                                     "ignore_configured_endpoint_urls"));
  if (is_ignored) return "";
  const std::string variable = "AWS_ENDPOINT_URL_" + absl::AsciiStrToUpper(service);
  std::string url = Find({variable.c_str(), "AWS_ENDPOINT_URL"});
  if (const std::string name = Find({}, "services"); url.empty() && !name.empty()) {
    const auto section = files_.services.find(name);
    if (section == files_.services.end()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("the AWS profile [%s] uses [services %s], which the config file lacks",
                          Printable(profile_name_), Printable(name)));
    }
    if (const std::string defect = SettingOf(files_.services_defects, name); !defect.empty()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("[services %s] in the AWS config file %s", Printable(name), defect));
    }
    url = SettingOf(section->second, service + ".endpoint_url");
  }
  return url.empty() ? Find({}, "endpoint_url") : url;
}

absl::StatusOr<AwsHostVariant> AwsEnvironment::FindHostVariant() const {
  AwsHostVariant variant;
  Q_ASSIGN_OR_RETURN(variant.is_fips, FindFlag({"AWS_USE_FIPS_ENDPOINT"}, "use_fips_endpoint"));
  Q_ASSIGN_OR_RETURN(variant.is_dual_stack,
                     FindFlag({"AWS_USE_DUALSTACK_ENDPOINT"}, "use_dualstack_endpoint"));
  return variant;
}

absl::Status AwsEnvironment::NoCredentials() const {
  return absl::InvalidArgumentError(
      absl::StrFormat("no AWS credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, add "
                      "the profile [%s] to "
                      "%s in UTF-8, or give this machine or pod an IAM role",
                      Printable(profile_name_), credentials_file_));
}

}  // namespace quorate
