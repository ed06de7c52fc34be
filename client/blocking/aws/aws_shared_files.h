// client/blocking/aws/aws_shared_files.h
//
// The profiles and the services sections of AWS's credentials file and config file.
//
// Pure, except for reading files.
#pragma once

#include <map>
#include <set>
#include <string>

#include "absl/status/status.h"
#include "base/file_system.h"
#include "client/blocking/aws/aws_ini_file.h"

namespace quorate {

// See the top of this file.
struct AwsSharedFiles {
  std::map<std::string, AwsSection> profiles;  // the credentials file takes precedence
  std::map<std::string, AwsSection> services;
  std::set<std::string> with_stored_keys;  // the profiles with keys in the credentials file
  // Why a section must not be used, by its name; see AwsIniSection::defect.
  std::map<std::string, std::string> profile_defects;
  std::map<std::string, std::string> services_defects;
  std::string unreadable_file;  // the path of such a file, or ""
  absl::Status syntax;          // of both files

  // A file that is missing, or whose path is empty, has no sections.
  static AwsSharedFiles Read(FileSystem& files, const std::string& credentials_file,
                             const std::string& config_file);
};

// "" if `section` lacks the key.
std::string SettingOf(const AwsSection& section, const std::string& key);

}  // namespace quorate
