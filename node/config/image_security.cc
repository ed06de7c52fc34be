#include "node/config/image_security.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "base/status_macros.h"
#include "metadata/config_text.h"
#include "security/login/jaas.h"

namespace quorate {
namespace {

constexpr int64_t kMostFileBytes = 1 << 20;
constexpr std::string_view kKafkaSecrets = "/etc/kafka/secrets/";
constexpr std::string_view kBitnamiCertificates = "/bitnami/kafka/config/certs/";

// Names of files that hold a keystore, and of files that hold a password.
constexpr std::pair<std::string_view, std::string_view> kNamedStores[] = {
    {"ssl.keystore.filename", "ssl.keystore.location"},
    {"ssl.truststore.filename", "ssl.truststore.location"},
};
constexpr std::pair<std::string_view, std::string_view> kNamedPasswords[] = {
    {"ssl.key.credentials", "ssl.key.password"},
    {"ssl.keystore.credentials", "ssl.keystore.password"},
    {"ssl.truststore.credentials", "ssl.truststore.password"},
};

std::string Quoted(const std::string& text) {
  return "\"" + absl::StrReplaceAll(text, {{"\\", "\\\\"}, {"\"", "\\\""}}) + "\"";
}

// As ParseJaas reads them.
std::string TextOf(const std::vector<JaasModule>& modules) {
  std::string text;
  for (const JaasModule& module : modules) {
    absl::StrAppend(&text, text.empty() ? "" : " ", module.name, " ", module.flag);
    for (const auto& [option, value] : module.options) {
      absl::StrAppend(&text, " ", Quoted(option), "=", Quoted(value));
    }
    text += ";";
  }
  return text;
}

class Translation {
 public:
  Translation(FileSystem& files, std::vector<Property>* settings)
      : files_(files), settings_(settings) {}

  absl::Status OfKafka() {
    for (const auto& [key, setting] : kNamedStores) {
      if (const auto name = Take(key)) Set(setting, InSecrets(name->value), name->source);
    }
    for (const auto& [key, setting] : kNamedPasswords) {
      const auto name = Take(key);
      if (!name) continue;
      Q_ASSIGN_OR_RETURN(std::string password, Read(InSecrets(name->value), name->source));
      Set(setting, std::move(password), name->source);
    }
    return absl::OkStatus();
  }

  absl::Status OfBitnami() {
    Q_RETURN_IF_ERROR(AddUsers());
    const auto type = Take("tls.type");
    const auto client_auth = Take("tls.client.auth");
    Q_ASSIGN_OR_RETURN(const auto password, TakeSecret("certificate.password"));
    if (client_auth) Set("ssl.client.auth", client_auth->value, client_auth->source);
    if (password) {
      for (const char* key : {"ssl.keystore.password", "ssl.truststore.password"}) {
        Set(key, password->value, password->source);
      }
    }
    if (!type) return absl::OkStatus();
    const auto file = [](const char* name) { return std::string(kBitnamiCertificates) + name; };
    if (absl::AsciiStrToLower(std::string(TrimBlanks(type->value))) != "pem") {
      Set("ssl.keystore.location", file("kafka.keystore.jks"), type->source);
      Set("ssl.truststore.location", file("kafka.truststore.jks"), type->source);
      return absl::OkStatus();
    }
    Q_ASSIGN_OR_RETURN(std::string key, Read(file("kafka.keystore.key"), type->source));
    Q_ASSIGN_OR_RETURN(std::string chain, Read(file("kafka.keystore.pem"), type->source));
    Set("ssl.keystore.key", std::move(key), type->source);
    Set("ssl.keystore.certificate.chain", std::move(chain), type->source);
    Set("ssl.truststore.location", file("kafka.truststore.pem"), type->source);
    return absl::OkStatus();
  }

 private:
  static std::string InSecrets(std::string_view name) {
    name = TrimBlanks(name);
    return name.starts_with('/') ? std::string(name)
                                 : std::string(kKafkaSecrets) + std::string(name);
  }

  // The last entry for `key`; none of that key is left.
  std::optional<Property> Take(std::string_view key) {
    std::optional<Property> found;
    std::erase_if(*settings_, [&](const Property& one) {
      if (one.key != key) return false;
      found = one;
      return true;
    });
    return found && TrimBlanks(found->value).empty() ? std::nullopt : found;
  }
  // The same for a secret, which a file may have: KEY, or KEY.file.
  absl::StatusOr<std::optional<Property>> TakeSecret(const std::string& key) {
    const auto file = Take(key + ".file");
    std::optional<Property> secret = Take(key);
    if (secret || !file) return secret;
    Q_ASSIGN_OR_RETURN(std::string text, Read(std::string(TrimBlanks(file->value)), file->source));
    return Property{key, std::move(text), 0, file->source};
  }

  absl::StatusOr<std::string> Read(const std::string& path, const std::string& source) {
    const absl::StatusOr<std::string> text = files_.ReadFile(path, kMostFileBytes);
    if (text.ok()) return std::string(TrimBlanks(*text));
    return absl::Status(text.status().code(),
                        absl::StrFormat("%s: %s", source, std::string(text.status().message())));
  }

  void Set(std::string_view key, std::string value, const std::string& source) {
    const bool is_there = std::any_of(settings_->begin(), settings_->end(),
                                      [&](const Property& one) { return one.key == key; });
    if (!is_there) settings_->push_back({std::string(key), std::move(value), 0, source});
  }

  absl::Status AddUsers() {
    const auto users = Take("client.users");
    Q_ASSIGN_OR_RETURN(const auto passwords, TakeSecret("client.passwords"));
    if (!users) return absl::OkStatus();
    const std::vector<std::string> names = SplitList(users->value);
    const std::vector<std::string> secrets =
        passwords ? SplitList(passwords->value) : std::vector<std::string>();
    if (names.size() != secrets.size()) {
      return absl::InvalidArgumentError(
          absl::StrFormat("%s names %d users, and there are %d passwords", users->source,
                          names.size(), secrets.size()));
    }
    JaasModule module{"org.apache.kafka.common.security.plain.PlainLoginModule", "required", {}};
    for (size_t i = 0; i < names.size(); ++i) module.options["user_" + names[i]] = secrets[i];
    Set("sasl.jaas.config", TextOf({module}), users->source);
    return absl::OkStatus();
  }

  FileSystem& files_;
  std::vector<Property>* settings_;
};

}  // namespace

absl::Status TranslateImageSecurity(FileSystem& files, std::vector<Property>* settings) {
  Translation translation(files, settings);
  Q_RETURN_IF_ERROR(translation.OfKafka());
  return translation.OfBitnami();
}

absl::StatusOr<std::vector<Property>> SettingsOfJaasFile(
    FileSystem& files, const std::vector<std::string>& variables) {
  constexpr std::string_view kOptions = "KAFKA_OPTS=";
  constexpr std::string_view kNamesFile = "-Djava.security.auth.login.config=";
  constexpr std::string_view kSection = "KafkaServer";
  std::string path;
  for (const std::string& variable : variables) {
    if (!variable.starts_with(kOptions)) continue;
    for (const absl::string_view word :
         absl::StrSplit(variable.substr(kOptions.size()), ' ', absl::SkipWhitespace())) {
      const std::string option(word);
      if (option.starts_with(kNamesFile)) path = option.substr(kNamesFile.size());
    }
  }
  std::vector<Property> settings;
  if (path.empty()) return settings;
  const auto explain = [&path](const absl::Status& why) {
    return absl::Status(why.code(), absl::StrFormat("the JAAS file %s, which KAFKA_OPTS names: %s",
                                                    path, std::string(why.message())));
  };
  const auto text = files.ReadFile(path, kMostFileBytes);
  if (!text.ok()) return explain(text.status());
  const auto sections = ParseJaasFile(*text);
  if (!sections.ok()) return explain(sections.status());
  for (const auto& [name, modules] : *sections) {
    if (!name.ends_with(kSection)) continue;  // of clients, or for ZooKeeper
    const std::string listener = name.substr(0, name.size() - kSection.size());
    settings.push_back(
        {listener.empty() ? "sasl.jaas.config" : "listener.name." + listener + "sasl.jaas.config",
         TextOf(modules), 0, path});
  }
  return settings;
}

}  // namespace quorate
