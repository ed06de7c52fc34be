#include "security/rights/acl_index.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "base/random.h"

namespace quorate {
namespace {

using enum AclOperation;
using enum AclPermission;
using enum PatternType;
using enum ResourceType;

constexpr AclOperation kAllOperations[] = {
    kRead,         kWrite,          kCreate,          kDelete,       kAlter,
    kDescribe,     kClusterAction,  kDescribeConfigs, kAlterConfigs, kIdempotentWrite,
    kCreateTokens, kDescribeTokens, kTwoPhaseCommit};

Acl Topic(PatternType pattern, const std::string& name, const std::string& user,
          AclOperation operation, AclPermission permission, const std::string& host = "*") {
  return Acl{kTopic, pattern, name, "User:" + user, host, operation, permission};
}

AclIndex IndexOf(const std::vector<Acl>& acls) {
  AclIndex index;
  for (const Acl& acl : acls) index.Add(acl);
  return index;
}

bool May(const AclIndex& index, const std::string& user, AclOperation operation,
         const std::string& topic, const std::string& host = "10.0.0.1", bool otherwise = false) {
  return index.Decide({"User:" + user, host}, operation, kTopic, topic, otherwise).allowed;
}

// --- The rules, with the examples of Kafka's StandardAuthorizerTest ---

TEST(AclIndexTest, AllowImpliesMoreThanItSaysAndDenyNothing) {
  for (const AclOperation has : kAllOperations) {
    for (const AclOperation wants : kAllOperations) {
      const bool implied = has == wants ||
                           (wants == kDescribe &&
                            (has == kRead || has == kWrite || has == kDelete || has == kAlter)) ||
                           (wants == kDescribeConfigs && has == kAlterConfigs);
      EXPECT_EQ(
          May(IndexOf({Topic(kPrefixed, "foo_", "bob", has, kAllow)}), "bob", wants, "foo_bar"),
          implied);
      const AclIndex denied = IndexOf({Topic(kLiteral, "*", "*", AclOperation::kAll, kAllow),
                                       Topic(kPrefixed, "foo_", "bob", has, kDeny)});
      EXPECT_EQ(May(denied, "bob", wants, "foo_bar"), has != wants);
    }
  }
}

TEST(AclIndexTest, AllIsEveryOperation) {
  for (const AclOperation wants : kAllOperations) {
    EXPECT_TRUE(May(IndexOf({Topic(kLiteral, "foo", "bob", AclOperation::kAll, kAllow)}), "bob",
                    wants, "foo"));
    EXPECT_FALSE(May(IndexOf({Topic(kLiteral, "*", "bob", wants, kAllow),
                              Topic(kLiteral, "foo", "bob", AclOperation::kAll, kDeny)}),
                     "bob", wants, "foo"));
  }
}

// testDenyPrecedenceWithOperationAll.
TEST(AclIndexTest, AnyDenyWins) {
  const AclIndex index = IndexOf({Topic(kLiteral, "foo", "alice", AclOperation::kAll, kDeny),
                                  Topic(kPrefixed, "foo", "alice", kRead, kAllow),
                                  Topic(kLiteral, "foo", "*", AclOperation::kAll, kDeny),
                                  Topic(kPrefixed, "foo", "*", kDescribe, kAllow)});
  for (const AclOperation operation : {kRead, kWrite, kDescribe}) {
    EXPECT_FALSE(May(index, "alice", operation, "foo"));
    EXPECT_FALSE(May(index, "bob", operation, "foo"));
  }
  EXPECT_TRUE(May(index, "alice", kRead, "foobar"));
  EXPECT_TRUE(May(index, "bob", kDescribe, "foobaz"));
  EXPECT_FALSE(May(index, "bob", kRead, "foobaz"));
}

// testAuthorizationWithManyAcls.
TEST(AclIndexTest, ExactNamesPrefixesAndTheStarFit) {
  const AclIndex index = IndexOf({Topic(kLiteral, "green2", "*", kRead, kAllow),
                                  Topic(kPrefixed, "green", "bob", kRead, kAllow),
                                  Topic(kLiteral, "betamax4", "bob", kRead, kAllow),
                                  Topic(kPrefixed, "alpha", "*", kRead, kAllow),
                                  Topic(kPrefixed, "alp", "bob", kRead, kDeny)});
  EXPECT_TRUE(May(index, "bob", kRead, "green1"));
  EXPECT_TRUE(May(index, "bob", kRead, "green"));
  EXPECT_FALSE(May(index, "bob", kRead, "gree"));
  EXPECT_TRUE(May(index, "ann", kRead, "green2"));
  EXPECT_FALSE(May(index, "ann", kRead, "green22"));
  EXPECT_FALSE(May(index, "bob", kRead, "alpha"));
  EXPECT_TRUE(May(index, "ann", kRead, "alphabet"));
  EXPECT_FALSE(May(index, "bob", kRead, "betamax"));
  // A prefix "*" is no star.
  const AclIndex prefix = IndexOf({Topic(kPrefixed, "*", "bob", kRead, kAllow)});
  EXPECT_FALSE(May(prefix, "bob", kRead, "a"));
  EXPECT_TRUE(May(prefix, "bob", kRead, "*a"));
}

// testHostAddressAclValidation.
TEST(AclIndexTest, TheHostIsTheAddressOrAnywhere) {
  const AclIndex index = IndexOf({Topic(kLiteral, "foo", "alice", kRead, kDeny, "192.168.1.1"),
                                  Topic(kLiteral, "foo", "alice", kRead, kAllow),
                                  Topic(kLiteral, "bar", "bob", kRead, kAllow, "192.168.1.2")});
  EXPECT_FALSE(May(index, "alice", kRead, "foo", "192.168.1.1"));
  EXPECT_TRUE(May(index, "alice", kRead, "foo", "192.168.1.2"));
  EXPECT_FALSE(May(index, "bob", kRead, "bar", "192.168.1.1"));
  EXPECT_TRUE(May(index, "bob", kRead, "bar", "192.168.1.2"));
}

// testAllowEveryoneIfNoAclFoundConfigEnabled.
TEST(AclIndexTest, WhatNoAclNamesIsAsOtherwise) {
  const AclIndex index = IndexOf({Topic(kLiteral, "topic1", "alice", kRead, kAllow),
                                  Topic(kPrefixed, "team", "alice", kRead, kAllow)});
  for (const bool otherwise : {false, true}) {
    EXPECT_FALSE(May(index, "bob", kRead, "topic1", "h", otherwise));
    EXPECT_FALSE(May(index, "bob", kRead, "teams", "h", otherwise));
    EXPECT_EQ(May(index, "bob", kRead, "topic2", "h", otherwise), otherwise);
    EXPECT_EQ(index.Decide({"User:bob", "h"}, kRead, kGroup, "topic1", otherwise).allowed,
              otherwise);
    const AclIndex star = IndexOf({Topic(kLiteral, "*", "alice", kRead, kAllow)});
    EXPECT_FALSE(May(star, "bob", kRead, "topic1", "h", otherwise));
  }
}

TEST(AclIndexTest, SaysWhichRuleDecided) {
  const Acl allow = Topic(kPrefixed, "foo", "*", kWrite, kAllow);
  const Acl deny = Topic(kLiteral, "foobar", "bob", AclOperation::kAll, kDeny, "10.0.0.1");
  const AclIndex index = IndexOf({allow, deny});
  EXPECT_EQ(index.Decide({"User:bob", "10.0.0.2"}, kDescribe, kTopic, "foobar", false).by, allow);
  EXPECT_EQ(index.Decide({"User:bob", "10.0.0.1"}, kDescribe, kTopic, "foobar", false).by, deny);
  EXPECT_EQ(index.Decide({"User:bob", "10.0.0.1"}, kDescribe, kTopic, "bar", true).by,
            std::nullopt);
}

TEST(AclIndexTest, ACopyKeepsItsRules) {
  const Acl acl = Topic(kLiteral, "foo", "bob", kRead, kAllow);
  AclIndex index = IndexOf({acl});
  const AclIndex copy = index;
  index.Remove(acl);
  EXPECT_TRUE(May(copy, "bob", kRead, "foo"));
  EXPECT_FALSE(May(index, "bob", kRead, "foo"));
  EXPECT_EQ(copy.size(), 1u);
  EXPECT_EQ(index.size(), 0u);
}

// KIP-679, with the examples of Kafka's AuthorizerTest (testAuthorizeByResourceType...).
TEST(AclIndexTest, AnyResourceWillDoIfNoDenyCoversIt) {
  const auto may_write = [](const std::vector<Acl>& acls, bool otherwise = false) {
    return IndexOf(acls).AllowsAny({"User:bob", "10.0.0.1"}, kWrite, kTopic, otherwise);
  };
  const Acl foo = Topic(kLiteral, "foo", "bob", kWrite, kAllow);
  const Acl foos = Topic(kPrefixed, "foo", "bob", kWrite, kAllow);
  const Acl star = Topic(kLiteral, "*", "bob", kWrite, kAllow);
  EXPECT_FALSE(may_write({}));
  EXPECT_TRUE(may_write({}, true));
  EXPECT_TRUE(may_write({foo}));
  EXPECT_TRUE(may_write({foos}));
  EXPECT_TRUE(may_write({Topic(kLiteral, "foo", "*", AclOperation::kAll, kAllow)}));
  EXPECT_FALSE(may_write({Topic(kLiteral, "foo", "ann", kWrite, kAllow)}));
  EXPECT_FALSE(may_write({Topic(kLiteral, "foo", "bob", kWrite, kAllow, "10.0.0.2")}));
  EXPECT_FALSE(may_write({Topic(kLiteral, "foo", "bob", kRead, kAllow)}));
  // A literal DENY covers its own name.
  const Acl no_foo = Topic(kLiteral, "foo", "bob", kWrite, kDeny);
  EXPECT_FALSE(may_write({foo, no_foo}));
  EXPECT_TRUE(may_write({foos, no_foo}));
  // A prefixed one covers all that begins so.
  const Acl no_fos = Topic(kPrefixed, "fo", "*", AclOperation::kAll, kDeny);
  EXPECT_FALSE(may_write({foo, foos, no_fos}));
  EXPECT_TRUE(may_write({foo, Topic(kPrefixed, "f", "bob", kWrite, kAllow), no_fos}));
  // The star covers everything.
  EXPECT_FALSE(may_write({foo, foos, star, Topic(kLiteral, "*", "bob", kWrite, kDeny)}, true));
  EXPECT_TRUE(may_write({star, Topic(kLiteral, "hardcode", "bob", kWrite, kDeny)}));
}

// --- Against a list of ACLs that is looked through from end to end (CVE-2024-27309) ---

class NaiveList {
 public:
  void Add(const Acl& acl) { acls_.insert(acl); }
  void Remove(const Acl& acl) { acls_.erase(acl); }
  const std::set<Acl>& acls() const { return acls_; }

  static bool Names(const Acl& acl, ResourceType type, const std::string& name) {
    if (acl.resource != type) return false;
    if (acl.pattern == kPrefixed) return name.starts_with(acl.name);
    return acl.name == name || acl.name == "*";
  }
  static bool IsFor(const Acl& acl, const AclSubject& who) {
    return (acl.principal == who.principal || acl.principal == "User:*") &&
           (acl.host == who.host || acl.host == "*");
  }
  static bool Says(const Acl& acl, AclOperation operation) {
    const std::set<AclOperation> describes = {kRead, kWrite, kDelete, kAlter};
    return acl.operation == operation || acl.operation == AclOperation::kAll ||
           (acl.permission == kAllow && operation == kDescribe &&
            describes.contains(acl.operation)) ||
           (acl.permission == kAllow && operation == kDescribeConfigs &&
            acl.operation == kAlterConfigs);
  }

  bool Decide(const AclSubject& who, AclOperation operation, ResourceType type,
              const std::string& name, bool otherwise) const {
    bool named = false;
    bool allowed = false;
    for (const Acl& acl : acls_) {
      if (!Names(acl, type, name)) continue;
      named = true;
      if (!IsFor(acl, who) || !Says(acl, operation)) continue;
      if (acl.permission == kDeny) return false;
      allowed = true;
    }
    return named ? allowed : otherwise;
  }

  bool AllowsAny(const AclSubject& who, AclOperation operation, ResourceType type,
                 bool otherwise) const {
    if (Decide(who, operation, type, "hardcode", otherwise)) return true;
    std::vector<Acl> left;
    for (const Acl& acl : acls_) {
      const bool fits = acl.operation == operation || acl.operation == AclOperation::kAll;
      if (acl.resource == type && IsFor(acl, who) && fits) left.push_back(acl);
    }
    const auto star = [](const Acl& acl) { return acl.pattern == kLiteral && acl.name == "*"; };
    const auto covers = [&star](const Acl& deny, const Acl& allow) {
      if (deny.permission != kDeny) return false;
      if (star(deny)) return true;
      if (star(allow)) return false;
      if (deny.pattern == kPrefixed) return allow.name.starts_with(deny.name);
      return allow.pattern == kLiteral && allow.name == deny.name;
    };
    return std::any_of(left.begin(), left.end(), [&](const Acl& allow) {
      return allow.permission == kAllow &&
             std::none_of(left.begin(), left.end(),
                          [&](const Acl& deny) { return covers(deny, allow); });
    });
  }

 private:
  std::set<Acl> acls_;
};

template <typename T, size_t n>
T OneOf(SeededRandom* random, const T (&choices)[n]) {
  return choices[random->Below(n)];
}

// Names of few letters: prefixes of prefixes, stars and the empty name all come up.
std::string RandomName(SeededRandom* random, uint64_t least) {
  std::string name(random->Between(static_cast<int64_t>(least), 4), 'a');
  for (char& c : name) c = OneOf(random, {'a', 'b', '*', '\xff'});
  return random->Chance(0.1) ? "*" : random->Chance(0.05) ? "hardcode" : name;
}

Acl RandomAcl(SeededRandom* random) {
  return Acl{
      .resource = OneOf(random, {kTopic, kTopic, kGroup}),
      .pattern = OneOf(random, {kLiteral, kPrefixed}),
      .name = RandomName(random, 1),
      .principal = OneOf<std::string>(random, {"User:a", "User:b", "User:*"}),
      .host = OneOf<std::string>(random, {"1", "2", "*"}),
      .operation = OneOf(random, {AclOperation::kAll, kRead, kWrite, kDescribe, kAlterConfigs}),
      .permission = OneOf(random, {kAllow, kAllow, kDeny})};
}

void CompareOnce(const AclIndex& index, const NaiveList& list, SeededRandom* random) {
  const std::string principal = OneOf<std::string>(random, {"User:a", "User:b", "User:c"});
  const std::string host = OneOf<std::string>(random, {"1", "2", "3"});
  const AclSubject who{principal, host};
  const auto operation = OneOf(random, {kRead, kWrite, kDescribe, kDescribeConfigs});
  const auto type = OneOf(random, {kTopic, kGroup, kCluster});
  const std::string name = RandomName(random, 0);
  const bool otherwise = random->Chance(0.5);

  const AclDecision decision = index.Decide(who, operation, type, name, otherwise);
  EXPECT_EQ(decision.allowed, list.Decide(who, operation, type, name, otherwise))
      << principal << " " << host << " '" << name << "'";
  if (decision.by) {
    EXPECT_TRUE(list.acls().contains(*decision.by));
    EXPECT_TRUE(NaiveList::Names(*decision.by, type, name));
    EXPECT_TRUE(NaiveList::IsFor(*decision.by, who) && NaiveList::Says(*decision.by, operation));
    EXPECT_EQ(decision.by->permission == kAllow, decision.allowed);
  }
  EXPECT_EQ(index.AllowsAny(who, operation, type, otherwise),
            list.AllowsAny(who, operation, type, otherwise))
      << principal << " " << host;
}

TEST(AclIndexTest, DecidesAsAListDoesThatIsLookedThroughFromEndToEnd) {
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(absl::StrCat("seed ", seed));
    SeededRandom random(seed);
    AclIndex index;
    NaiveList list;
    std::vector<Acl> known;  // added once, maybe removed since
    const uint64_t most = random.Between(1, 40);
    for (int step = 0; step < 200; ++step) {
      const bool add = known.empty() || random.Below(most) >= list.acls().size();
      const Acl acl = known.empty() || random.Chance(add ? 0.8 : 0.1)
                          ? RandomAcl(&random)
                          : known[random.Below(known.size())];
      if (add) {
        index.Add(acl);
        list.Add(acl);
        known.push_back(acl);
      } else {
        index.Remove(acl);
        list.Remove(acl);
      }
      ASSERT_EQ(index.size(), list.acls().size());
      for (int i = 0; i < 5; ++i) CompareOnce(index, list, &random);
      if (HasFailure()) return;
    }
  }
}

// KIP-1276.
TEST(AclIndexTest, HostsAreComparedAsAddresses) {
  const std::vector<std::tuple<std::string, std::string, bool>> cases = {
      {"10.0.0.0/8", "10.0.0.0", true},      {"10.0.0.0/8", "10.255.255.255", true},
      {"10.0.0.0/8", "11.0.0.0", false},     {"10.0.0.0/8", "::ffff:10.1.1.1", true},
      {"10.0.0.1", "::ffff:10.0.0.1", true}, {"::ffff:a00:1", "10.0.0.1", true},
      {"0:0:0:0:0:0:0:1", "::1", true},      {"FE80::/10", "fe80::1%eth0", true},
      {"::/0", "10.0.0.1", false},           {"0.0.0.0/0", "::1", false}};
  for (const auto& [host, client, matches] : cases) {
    const AclIndex index = IndexOf({Topic(kLiteral, "t", "a", kWrite, kAllow, host)});
    EXPECT_EQ(May(index, "a", kWrite, "t", client), matches) << host << " " << client;
    EXPECT_EQ(index.AllowsAny({"User:a", client}, kWrite, kTopic, false), matches) << host;
  }
}

TEST(AclIndexTest, OverlappingRangesDecideLikeAPlainList) {
  SeededRandom random(1);
  AclIndex index;
  std::vector<std::tuple<uint64_t, uint64_t, Acl>> list;  // address, host bits
  for (int step = 0; step < 300; ++step) {
    const uint64_t address = random.Below(256);
    const uint64_t bits = random.Below(8);
    const Acl acl = Topic(kLiteral, "t", "a", kRead, random.Chance(0.3) ? kDeny : kAllow,
                          absl::StrFormat("10.0.0.%d/%d", address, 32 - bits));
    index.Add(acl);
    list.emplace_back(address, bits, acl);
    if (const auto oldest = list.front(); list.size() > 12) {
      index.Remove(std::get<Acl>(oldest));
      std::erase(list, oldest);
    }
    for (uint64_t client = step % 5; client < 256; client += 5) {
      bool allowed = false;
      bool denied = false;
      for (const auto& [first, shift, one] : list)
        (one.permission == kDeny ? denied : allowed) |= first >> shift == client >> shift;
      ASSERT_EQ(May(index, "a", kRead, "t", absl::StrFormat("10.0.0.%d", client)),
                allowed && !denied);
    }
  }
}

TEST(AclIndexTest, RemovingOneSpellingLeavesTheOther) {
  const Acl usual = Topic(kLiteral, "t", "a", kRead, kDeny, "::1");
  const Acl other = Topic(kLiteral, "t", " a", kRead, kDeny, "0::1");
  for (const Acl& removed : {usual, other}) {
    AclIndex index = IndexOf({Topic(kLiteral, "t", "a", kRead, kAllow), usual, other});
    index.Remove(removed);
    EXPECT_FALSE(May(index, "a", kRead, "t", "::1"));
  }
}

}  // namespace
}  // namespace quorate
