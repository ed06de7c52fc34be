#include "client/blocking/aws/aws_hosts.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <string>

#include "absl/status/status.h"

namespace quorate {
namespace {

struct AwsPartition {
  const char* region_prefix;
  const char* domain;
  const char* dual_stack_domain;  // S3 does not use it
};

constexpr auto kAwsPartitions = std::to_array<AwsPartition>({
    {"cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn"},
    {"eusc-", "amazonaws.eu", "api.amazonwebservices.eu"},
    {"us-iso-", "c2s.ic.gov", "api.aws.ic.gov"},
    {"us-isob-", "sc2s.sgov.gov", "api.aws.scloud"},
    {"eu-isoe-", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk"},
    {"us-isof-", "csp.hci.ic.gov", "api.aws.hci.ic.gov"},
    {"", "amazonaws.com", "api.aws"},
});

const AwsPartition& AwsPartitionOf(const std::string& region) {
  return *std::ranges::find_if(kAwsPartitions, [&region](const AwsPartition& partition) {
    return region.starts_with(partition.region_prefix);
  });
}

}  // namespace

bool FitsInHostName(const std::string& bucket, bool uses_tls) {
  return bucket.size() <= 63 && !(uses_tls && bucket.find('.') != std::string::npos) &&
         RE2::FullMatch(bucket, R"([a-z0-9]+((-+|\.)[a-z0-9]+)*)") &&
         !RE2::FullMatch(bucket, R"(\d+(\.\d+){3})");
}

absl::StatusOr<std::string> AwsBucket::UrlIn(const std::string& region) const {
  const bool is_in_host = !is_path_style && FitsInHostName(name, /*uses_tls=*/true);
  if (variant.is_fips && region.starts_with("cn-"))
    return absl::InvalidArgumentError("use_fips_endpoint is set, but S3 has none in " + region);
  if (is_accelerated && (variant.is_fips || !is_in_host || region.starts_with("cn-"))) {
    return absl::InvalidArgumentError(
        "use_accelerate_endpoint is set, which excludes FIPS, the path style, China's regions, and "
        "bucket names with dots, capitals or underscores");
  }
  std::string host = is_accelerated ? "s3-accelerate." : variant.is_fips ? "s3-fips." : "s3.";
  if (variant.is_dual_stack) host += "dualstack.";
  if (!is_accelerated) host += region + ".";
  host += AwsPartitionOf(region).domain;
  return "https://" + (is_in_host ? name + "." + host : host + "/" + name);
}

std::string StsUrlIn(const std::string& region, AwsHostVariant variant) {
  const AwsPartition& partition = AwsPartitionOf(region);
  // GovCloud's usual host is its FIPS host.
  const bool has_suffix =
      variant.is_fips && (variant.is_dual_stack || !region.starts_with("us-gov-"));
  return (has_suffix ? "https://sts-fips." : "https://sts.") + region + "." +
         (variant.is_dual_stack ? partition.dual_stack_domain : partition.domain);
}

}  // namespace quorate
