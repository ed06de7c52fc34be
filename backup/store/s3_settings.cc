#include "backup/store/s3_settings.h"

#include <re2/re2.h>

#include <map>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/status_macros.h"
#include "security/keys/machine_trust.h"

namespace quorate {
namespace {

using Variables = absl::FunctionRef<std::string(const char*)>;

std::string FirstGiven(std::initializer_list<std::string> values) {
  for (const std::string& value : values) {
    if (!value.empty()) return std::string(absl::StripAsciiWhitespace(value));
  }
  return "";
}

// One section of an INI file, by lower-case keys.
std::map<std::string, std::string> ProfileIn(const std::string& text, const std::string& profile) {
  std::map<std::string, std::string> values;
  std::string section;
  for (const absl::string_view piece :
       absl::StrSplit(absl::StripPrefix(text, "\xEF\xBB\xBF"), absl::ByAnyChar("\r\n"))) {
    const std::string line(piece);
    std::string key;
    std::string value;
    if (RE2::PartialMatch(line, R"(^\s*\[\s*(.*?)\s*\])", &section) || section != profile) continue;
    if (RE2::PartialMatch(line, R"(^\s*(\w+)\s*[=:]\s*(\S+))", &key, &value))
      values[absl::AsciiStrToLower(key)] = value;
  }
  return values;
}

absl::Status FindS3Credentials(FileSystem& files, Variables variable, S3Settings* settings) {
  const std::string path =
      FirstGiven({variable("AWS_SHARED_CREDENTIALS_FILE"), variable("HOME") + "/.aws/credentials"});
  const std::string profile = FirstGiven({variable("AWS_PROFILE"), "default"});
  const bool uses_file = variable("AWS_ACCESS_KEY_ID").empty();
  auto stored = ProfileIn(uses_file ? files.ReadFile(path, 1 << 20).value_or("") : "", profile);
  const auto find = [&](const char* name) {
    return uses_file ? stored[absl::AsciiStrToLower(name)] : FirstGiven({variable(name)});
  };
  settings->access_key = find("AWS_ACCESS_KEY_ID");
  settings->secret_key = find("AWS_SECRET_ACCESS_KEY");
  settings->session_token = find("AWS_SESSION_TOKEN");
  if (settings->access_key.empty() || settings->secret_key.empty()) {
    return absl::InvalidArgumentError(
        absl::StrFormat("no S3 credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or "
                        "add the profile [%s] to %s, in UTF-8",
                        profile, path));
  }
  if (RE2::FullMatch(settings->access_key + settings->session_token, "[!-~]+"))
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      "the S3 access key or session token contains spaces or control characters");
}

}  // namespace

std::string EncodeForS3(std::string_view text, bool keeps_slashes) {
  std::string encoded;
  for (const char c : text) {
    const bool is_kept =
        absl::ascii_isalnum(c) || absl::StrContains("-._~", c) || (keeps_slashes && c == '/');
    encoded += is_kept ? std::string(1, c) : absl::StrFormat("%%%02X", static_cast<uint8_t>(c));
  }
  return encoded;
}

absl::StatusOr<S3Settings> ResolveS3Settings(FileSystem& files, const std::string& url,
                                             const S3Flags& flags, Variables variable) {
  S3Settings settings;
  std::string bucket;
  std::string path;
  if (!RE2::FullMatch(url, R"((?i:s3)://(\w[\w.-]{1,254})(/.*)?)", &bucket, &path))
    return absl::InvalidArgumentError(
        "an S3 target has the form s3://BUCKET/PREFIX, without credentials");
  for (const absl::string_view part : absl::StrSplit(path, '/', absl::SkipEmpty())) {
    if (part == "." || part == "..")
      return absl::InvalidArgumentError("an S3 prefix cannot contain . or ..");
    settings.prefix += std::string(part) + "/";
  }
  settings.location = std::string(absl::StripSuffix("s3://" + bucket + "/" + settings.prefix, "/"));
  settings.region = FirstGiven(
      {flags.region, variable("AWS_REGION"), variable("AWS_DEFAULT_REGION"), "us-east-1"});
  if (!RE2::FullMatch(settings.region, R"([\w-]+)"))
    return absl::InvalidArgumentError("--region must be a name such as eu-west-1");
  const std::string endpoint =
      FirstGiven({flags.endpoint, variable("AWS_ENDPOINT_URL_S3"), variable("AWS_ENDPOINT_URL")});
  const std::string aws = "s3." + settings.region + ".amazonaws.com";
  if (endpoint.empty()) {
    // The wildcard certificate covers no name with dots.
    settings.bucket_url =
        "https://" + (absl::StrContains(bucket, '.') ? aws + "/" + bucket : bucket + "." + aws);
  } else if (RE2::FullMatch(endpoint, R"((https?://[\w.:\[\]-]+)/*)", &settings.bucket_url)) {
    settings.bucket_url += "/" + bucket;
  } else {
    return absl::InvalidArgumentError(
        "--endpoint must be https://HOST[:PORT] or http://HOST[:PORT]");
  }
  settings.ca_file = FirstGiven({flags.ca_file, variable("AWS_CA_BUNDLE")});
  if (settings.ca_file.empty() && settings.bucket_url.starts_with("https:")) {
    Q_ASSIGN_OR_RETURN(settings.ca_file, MachineTrustFile(files));
  }
  Q_RETURN_IF_ERROR(FindS3Credentials(files, variable, &settings));
  return settings;
}

}  // namespace quorate
