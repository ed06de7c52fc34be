#include "client/blocking/aws/aws_shared_files.h"

#include <re2/re2.h>

#include <string>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"

namespace quorate {
namespace {

constexpr char kAccessKeySetting[] = "aws_access_key_id";
constexpr char kUnclearTitle[] =
    "has a title that only some AWS SDKs accept; remove its spaces, or quote a name that has some";

std::vector<AwsIniSection> ReadAwsSections(FileSystem& files, const std::string& path,
                                           AwsSharedFiles* all) {
  if (path.empty()) return {};
  const absl::StatusOr<std::string> text = files.ReadFile(path, 1 << 20);
  if (!text.ok() && files.Exists(path) && path != "/dev/null") all->unreadable_file = path;
  if (!text.ok()) return {};
  absl::StatusOr<std::vector<AwsIniSection>> sections = ParseAwsIniFile(*text);
  if (sections.ok()) return *std::move(sections);
  all->syntax.Update(
      absl::InvalidArgumentError(path + ": " + std::string(sections.status().message())));
  return {};
}

// A services section consists of the names of services, each with indented settings.
bool HasOnlyServices(const AwsSection& settings) {
  for (const auto& [key, value] : settings) {
    if (absl::StrContains(key, '.')) continue;
    const auto first = settings.lower_bound(key + ".");
    if (first == settings.end() || !first->first.starts_with(key + ".")) return false;
  }
  return !settings.empty();
}

// The SDKs skip a section with any other title, such as [NAME].
void AddConfigSection(AwsIniSection section, AwsSharedFiles* all) {
  static const RE2 kTitle(R"(\s*(profile|services)\s+["']?(.*?)["']?\s*)", RE2::Latin1);
  static const RE2 kClearTitle(R"(default|\w+\s+([^\s"']+|"[^"]*"|'[^']*')\s*)", RE2::Latin1);
  std::string kind;
  std::string name = "default";
  if (absl::StripAsciiWhitespace(section.title) != name &&
      !RE2::FullMatch(section.title, kTitle, &kind, &name))
    return;
  const bool is_services = kind == "services";
  auto& sections = is_services ? all->services : all->profiles;
  if (!RE2::FullMatch(section.title, kClearTitle)) section.defect = kUnclearTitle;
  // [profile default] replaces an earlier [default] in all SDKs.
  if (sections.contains(name) && (kind != "profile" || name != "default"))
    section.defect = "is defined twice in the config file";
  if (is_services && section.defect.empty() && !HasOnlyServices(section.settings))
    section.defect = "needs a line such as 's3 =', and an indented endpoint_url below each one";
  if (!section.defect.empty())
    (is_services ? all->services_defects : all->profile_defects)[name] = section.defect;
  sections[name] = std::move(section.settings);
}

void AddCredentialsSection(AwsIniSection section, AwsSharedFiles* all) {
  const std::string name(absl::StripAsciiWhitespace(section.title));
  if (name != section.title) section.defect = kUnclearTitle;
  if (!section.defect.empty())
    all->profile_defects[name] = section.defect + " (in the credentials file)";
  AwsSection& profile = all->profiles[name];
  const bool has_keys = section.settings.contains(kAccessKeySetting);
  if (has_keys) all->with_stored_keys.insert(name);
  // A secret and a token belong to the access key of their own file.
  for (const char* const key : {"aws_secret_access_key", "aws_session_token", "aws_security_token"})
    (has_keys ? profile : section.settings).erase(key);
  section.settings.merge(profile);
  profile = std::move(section.settings);
}

}  // namespace

AwsSharedFiles AwsSharedFiles::Read(FileSystem& files, const std::string& credentials_file,
                                    const std::string& config_file) {
  AwsSharedFiles all;
  for (AwsIniSection& section : ReadAwsSections(files, config_file, &all))
    AddConfigSection(std::move(section), &all);
  for (AwsIniSection& section : ReadAwsSections(files, credentials_file, &all))
    AddCredentialsSection(std::move(section), &all);
  return all;
}

std::string SettingOf(const AwsSection& section, const std::string& key) {
  const auto found = section.find(key);
  return found == section.end() ? "" : found->second;
}

}  // namespace quorate
