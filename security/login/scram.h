// security/login/scram.h
//
// SCRAM (RFC 5802, RFC 7677): a client proves that it knows a password, which never travels, and
// which the server does not have.
//
//   client                                       server
//   n,,n=alice,r=ABC         --- ClientFirst -->
//                            <-- ServerFirst ---  r=ABCxyz,s=SALT,i=4096
//   c=biws,r=ABCxyz,p=PROOF  --- ClientFinal -->
//                            <-- ServerFinal ---  v=SIGNATURE
//
// Pure: random text and credentials come from the caller.
// Source: Kafka's ScramSaslServer, ScramSaslClient and ScramMessages.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/status.h"
#include "absl/status/statusor.h"

namespace quorate {

// With Kafka's numbers.
enum class ScramMechanism : int8_t { kSha256 = 1, kSha512 = 2 };
inline constexpr ScramMechanism kScramMechanisms[] = {ScramMechanism::kSha256,
                                                      ScramMechanism::kSha512};

// "SCRAM-SHA-256". nullopt for other names: Kafka takes these letters alone.
std::string_view NameOf(ScramMechanism mechanism);
std::optional<ScramMechanism> ScramMechanismOf(std::string_view name);
std::optional<ScramMechanism> ScramMechanismOf(int number);

// What a server keeps of a password, as bytes. Who has it can pass for the server, not the user.
struct ScramCredential {
  std::string salt;
  std::string stored_key;
  std::string server_key;
  int32_t iterations = 0;
  // Of another password that counts as well, with the same salt and iterations; empty: none does.
  std::string old_stored_key = {};
  std::string old_server_key = {};
  bool is_superseded = false;  // by a later password for the user's other mechanism
};

inline constexpr int32_t kLeastScramIterations = 4096;
inline constexpr int32_t kMostScramIterations = 16384;

// From a password (slow: `iterations` hashes), or from what clients send when they set one. The
// bytes of a password count as they are: like Kafka, this does not normalise them.
// REQUIRES: iterations > 0.
ScramCredential CredentialOf(ScramMechanism mechanism, std::string_view password, std::string salt,
                             int32_t iterations);
ScramCredential CredentialOfSalted(ScramMechanism mechanism, std::string_view salted_password,
                                   std::string salt, int32_t iterations);
// The credential of a user that does not exist: always the same for a name, and no password fits
// it. Clients cannot tell it from one whose salt is a NewNonce and that has kLeastScramIterations,
// as Kafka's tools make them; users with more iterations can be recognised. `disguise`: a secret of
// the cluster, the same on all its nodes.
ScramCredential CredentialOfNobody(ScramMechanism mechanism, std::string_view user,
                                   std::string_view disguise);
// The salt of a delegation token, whether or not it exists. Tokens have kLeastScramIterations.
std::string TokenSalt(ScramMechanism mechanism, std::string_view token_id,
                      std::string_view disguise);

// Hi(password, salt, iterations) of RFC 5802. Slow. REQUIRES: iterations > 0.
std::string SaltedPassword(ScramMechanism mechanism, std::string_view password,
                           std::string_view salt, int32_t iterations);
// Whether `password` is the one of `credential`, or the old one. Slow; takes as long for a wrong
// one. Call it with CredentialOfNobody for users that do not exist: a quick answer would say so.
bool IsPasswordOf(ScramMechanism mechanism, const ScramCredential& credential,
                  std::string_view password);

// The server's side of one login.
class ScramServer {
 public:
  // The credential of a user or, if by_token(), of a delegation token; nullopt: there is none.
  using Find = std::function<std::optional<ScramCredential>(std::string_view user)>;

  // `nonce`: random text of this login alone (NewNonce). `disguise`: as for CredentialOfNobody, so
  // that clients cannot tell which users exist.
  // REQUIRES: `nonce` is printable ASCII without a comma; neither is empty.
  ScramServer(ScramMechanism mechanism, Find find, std::string nonce, std::string disguise);

  // Takes a message of the client and gives the answer to it: first ClientFirst, then ClientFinal.
  // The login is done with the second answer. Extensions that are not known are ignored.
  // ERRORS: kInvalidArgument: no message that may come now, another name to act for than the
  // user's, channel binding, a nonce of another login.
  // kUnauthenticated: the user does not exist or the password is wrong; which of them is not said.
  // After an error the login is over.
  absl::StatusOr<std::string> Answer(std::string_view message);

  bool done() const { return done_; }
  // Who logged in, or tried to; empty before the first message. May hold control characters.
  const std::string& user() const { return user_; }
  // Whether user() is the ID of a delegation token (tokenauth=true). Set before Find is called.
  bool by_token() const { return by_token_; }

 private:
  enum class Expects { kFirst, kFinal, kNothing };

  absl::StatusOr<std::string> AnswerFirst(std::string_view message);
  absl::StatusOr<std::string> AnswerFinal(std::string_view message);

  const ScramMechanism mechanism_;
  const Find find_;
  const std::string disguise_;
  const std::string nonce_;
  Expects expects_ = Expects::kFirst;
  bool done_ = false;
  bool by_token_ = false;
  std::string user_;
  // Of ClientFirst: what stands before n=, and the nonce.
  std::string header_;
  std::string client_nonce_;
  std::string first_messages_;  // ClientFirst without its header "," ServerFirst
  bool exists_ = false;
  ScramCredential credential_;
};

// The client's side of one login.
class ScramClient {
 public:
  // `nonce`: as for ScramServer.
  ScramClient(ScramMechanism mechanism, std::string user, std::string password, std::string nonce);
  // A client that has the salted password from an earlier login, as RFC 5802 lets it keep that. It
  // is refused if the server has another salt or other iterations by now.
  static ScramClient WithSaltedPassword(ScramMechanism mechanism, std::string user,
                                        std::string salted_password, std::string nonce);

  // Declares user and password to be a delegation token's ID and HMAC. REQUIRES: before First.
  void UseDelegationToken() { by_token_ = true; }

  std::string First() const;
  // The answer to ServerFirst. Slow, unless the client has the salted password.
  // ERRORS: kInvalidArgument: it is none, its nonce is not ours, or its iterations are too few or
  // too many.
  absl::StatusOr<std::string> Final(std::string_view server_first);
  // Whether the login is done. REQUIRES: Final gave an answer.
  // ERRORS: kUnauthenticated: the server refuses the login, or does not know the password itself.
  absl::Status Check(std::string_view server_final) const;

 private:
  std::string FirstWithoutHeader() const;

  const ScramMechanism mechanism_;
  const std::string user_;
  const std::string password_;
  const std::string nonce_;
  std::string salted_password_;  // empty: it is made of password_
  std::string server_signature_;
  bool by_token_ = false;
};

}  // namespace quorate
