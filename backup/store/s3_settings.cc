#include "backup/store/s3_settings.h"

#include <re2/re2.h>

#include <string>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "absl/strings/strip.h"
#include "base/status_macros.h"
#include "security/keys/machine_trust.h"

namespace quorate {
namespace {

std::string FirstGiven(std::initializer_list<std::string> values) {
  for (const std::string& value : values) {
    if (!value.empty()) return std::string(absl::StripAsciiWhitespace(value));
  }
  return "";
}

absl::StatusOr<AwsBucket> BucketAtAws(const AwsEnvironment& environment, AwsBucket bucket) {
  Q_ASSIGN_OR_RETURN(bucket.variant, environment.FindHostVariant());
  if (constexpr char kKey[] = "s3.use_dualstack_endpoint"; !environment.Find({}, kKey).empty()) {
    Q_ASSIGN_OR_RETURN(bucket.variant.is_dual_stack, environment.FindFlag({}, kKey));
  }
  Q_ASSIGN_OR_RETURN(bucket.is_accelerated, environment.FindFlag({}, "s3.use_accelerate_endpoint"));
  return bucket;
}

// Sets the bucket's URL. As in botocore, an endpoint takes precedence over FIPS and dual stack.
absl::Status LocateBucket(const AwsEnvironment& environment, std::string endpoint,
                          const std::string& bucket, S3Settings* settings) {
  if (endpoint.empty()) {
    Q_ASSIGN_OR_RETURN(endpoint, environment.FindEndpoint("s3"));
  }
  Q_ASSIGN_OR_RETURN(const std::string style,
                     environment.FindOneOf({}, "s3.addressing_style", {"auto", "path", "virtual"}));
  if (endpoint.empty()) {
    Q_ASSIGN_OR_RETURN(
        settings->aws_bucket,
        BucketAtAws(environment, {.name = bucket, .is_path_style = style == "path"}));
    Q_ASSIGN_OR_RETURN(*settings, settings->InRegion(settings->region));
    return absl::OkStatus();
  }
  Q_ASSIGN_OR_RETURN(const bool is_accelerated,
                     environment.FindFlag({}, "s3.use_accelerate_endpoint"));
  if (is_accelerated) {
    return absl::InvalidArgumentError(
        "use_accelerate_endpoint in the AWS profile cannot be combined with an endpoint");
  }
  std::string scheme;
  std::string host;
  if (!RE2::FullMatch(endpoint, R"((https?://)([\w.:\[\]-]+)/*)", &scheme, &host)) {
    return absl::InvalidArgumentError(
        "--endpoint, AWS_ENDPOINT_URL and a profile's endpoint_url must be https://HOST[:PORT] or "
        "http://HOST[:PORT]");
  }
  const bool is_in_host = style == "virtual" && FitsInHostName(bucket, scheme == "https://") &&
                          !RE2::FullMatch(host, R"(\[.*|[\d.:]+)");
  settings->bucket_url = scheme + (is_in_host ? bucket + "." + host : host + "/" + bucket);
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<S3Settings> S3Settings::InRegion(const std::string& name) const {
  S3Settings moved = *this;
  moved.region = name;
  if (aws_bucket) {
    Q_ASSIGN_OR_RETURN(moved.bucket_url, aws_bucket->UrlIn(name));
  }
  return moved;
}

absl::StatusOr<S3Settings> ResolveS3Settings(FileSystem& files, const std::string& url,
                                             const S3Flags& flags, const AwsVariables& variables) {
  const AwsEnvironment environment(files, variables);
  Q_RETURN_IF_ERROR(environment.Check());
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
  settings.region =
      FirstGiven({flags.region, environment.Find({"AWS_REGION", "AWS_DEFAULT_REGION"}, "region"),
                  "us-east-1"});
  if (!RE2::FullMatch(settings.region, R"([\w-]+)"))
    return absl::InvalidArgumentError("--region must be a name such as eu-west-1");
  Q_RETURN_IF_ERROR(LocateBucket(environment, FirstGiven({flags.endpoint}), bucket, &settings));
  Q_RETURN_IF_ERROR(environment.CheckProxyFor(settings.bucket_url));
  // At AWS the host changes with the region, so libcurl decides for each request.
  settings.may_use_proxy = settings.aws_bucket || !environment.BypassesProxy(settings.bucket_url);
  Q_ASSIGN_OR_RETURN(settings.max_attempts,
                     environment.FindCount({"AWS_MAX_ATTEMPTS"}, "max_attempts"));
  Q_ASSIGN_OR_RETURN(
      const std::string checksums,
      environment.FindOneOf({"AWS_REQUEST_CHECKSUM_CALCULATION"}, "request_checksum_calculation",
                            {"when_supported", "when_required"}));
  settings.sends_crc32 = checksums != "when_required";
  settings.ca_file = FirstGiven({flags.ca_file, environment.Find({"AWS_CA_BUNDLE"}, "ca_bundle")});
  if (settings.ca_file.empty() && settings.bucket_url.starts_with("https:")) {
    Q_ASSIGN_OR_RETURN(settings.ca_file, MachineTrustFile(files));
  }

  return settings;
}

}  // namespace quorate
