#include "registry/registry_fixture.h"

namespace quorate {
namespace {

class RoutesTest : public RegistryFixture {
 protected:
  std::string SetLevel(const std::string& level) {
    return Call("PUT", "/config/s", R"({"compatibility":")" + level + "\"}");
  }
  std::string SetMode(const std::string& target, const std::string& mode) {
    return Call("PUT", target, R"({"mode":")" + mode + "\"}");
  }

  const std::string empty = AvroRecord("");
  const std::string optional = AvroRecord(R"({"name":"a","type":"int","default":0})");
  const std::string required = AvroRecord(R"({"name":"a","type":"int"})");
};

TEST_F(RoutesTest, OneSchemaHasOneIdInAllSubjects) {
  EXPECT_EQ(Register("s", empty), R"({"id":1})");
  EXPECT_EQ(Register("s", " " + empty), R"({"id":1})");
  EXPECT_EQ(Register("t", empty, {{"id", "-1"}, {"version", "0"}}), R"({"id":1})");
  EXPECT_EQ(log.size(), 2U);
  first_id = 1000;
  EXPECT_EQ(Register("s", optional), R"({"id":1000})");
  EXPECT_TRUE(Call("POST", "/subjects/s", SchemaBody(empty))
                  .starts_with(R"({"subject":"s","version":1,"id":1,"guid":)"));
  EXPECT_EQ(Call("POST", "/subjects/t", SchemaBody(optional)), "40403");
  EXPECT_EQ(Call("POST", "/subjects/u", SchemaBody(optional)), "40401");
}

TEST_F(RoutesTest, TheOrderOfJsonMembersNeverCounts) {
  EXPECT_EQ(Register("s", R"({"type":"int","a":1,"b":2})"), R"({"id":1})");
  EXPECT_EQ(Register("s", R"({"b":2,"a":1,"type":"int"})"), R"({"id":1})");
}

TEST_F(RoutesTest, NormalizingIgnoresTheOrderOfProtobufFields) {
  const RawMembers protobuf = {{"schemaType", "\"PROTOBUF\""}};
  Register("s", "\xef\xbb\xbfsyntax='proto3'; message M { int32 b = 2; int32 a = 1; }", protobuf);
  const std::string other =
      SchemaBody("syntax='proto3'; message M { int32 a = 1; int32 b = 2; }", protobuf);
  EXPECT_EQ(Call("POST", "/subjects/s", other), "40403");
  EXPECT_EQ(OnlyId(Call("POST", "/subjects/s/versions?normalize=True", other)), R"({"id":1})");
  EXPECT_EQ(Call("PUT", "/config", R"({"normalize":true})"), R"({"normalize":true})");
  EXPECT_EQ(OnlyId(Call("POST", "/subjects/s/versions", other)), R"({"id":1})");
}

TEST_F(RoutesTest, AnUnresolvedOptionIsNeitherIgnoredNorDropped) {
  RawMembers protobuf = {{"schemaType", "\"PROTOBUF\""}};
  const std::string tagged = "syntax='proto3'; message M { int32 a = 1 [(pii) = true]; }";
  Register("s", "syntax='proto3'; message M { int32 a = 1; }", protobuf);
  EXPECT_EQ(Register("s", tagged, protobuf), R"({"id":2})");
  SetMode("/mode/t", "IMPORT");
  protobuf["id"] = "9";
  EXPECT_EQ(Register("t", tagged, protobuf), R"({"id":9})");
  EXPECT_EQ(Get("/schemas/ids/9/schema"),
            "syntax = \"proto3\";\n\nmessage M {\n  int32 a = 1 [(pii) = true];\n}\n");
}

TEST_F(RoutesTest, AnOverriddenBuiltInFileMakesAnotherSchema) {
  RawMembers protobuf = {{"schemaType", "\"PROTOBUF\""}};
  const std::string user = "syntax='proto3'; import 'google/type/money.proto'; message M {}";
  SetLevel("NONE");
  Register("own", "syntax='proto3'; package google.type; message Money {}", protobuf);
  RawMembers with_own = ReferenceTo("google/type/money.proto", "own", 1);
  with_own.insert(protobuf.begin(), protobuf.end());
  EXPECT_EQ(Register("s", user, with_own), R"({"id":2})");
  EXPECT_EQ(Register("s", user, protobuf), R"({"id":3})");
}

TEST_F(RoutesTest, AConflictDoesNotRevealAForbiddenReference) {
  Register("secret-value", required);
  Register("open-value", "\"R\"", ReferenceTo("R", "secret-value", 1));
  allowed = {{AclOperation::kDescribe, "open"}};
  EXPECT_EQ(Call("POST", "/compatibility/subjects/open-value/versions", SchemaBody("\"int\"")),
            "40301");
}

TEST_F(RoutesTest, OnlyNormalizingChecksAvroDefaults) {
  const std::string lax = AvroRecord(R"({"name":"a","type":"int","default":null})", "my-app.R");
  EXPECT_EQ(Call("POST", "/subjects/s/versions?normalize=true", SchemaBody(lax)), "42201");
  EXPECT_EQ(Register("s", lax), R"({"id":1})");
}

TEST_F(RoutesTest, BadBodiesAreRejected) {
  EXPECT_EQ(Call("POST", "/subjects/s/versions", "{"), "400");
  for (const std::string body :
       {"{}", R"({"schema":{}})", R"({"schema":"{"})", R"({"schema":"\"int\"","schemaType":"XML"})",
        R"({"schema":"\"int\"","references":[{}]})", R"({"schema":"\"int\"","version":7})"})
    EXPECT_EQ(Call("POST", "/subjects/s/versions", body), "42201") << body;
  EXPECT_EQ(SetLevel("SOME"), "42203");
  EXPECT_EQ(SetMode("/mode", "SOME"), "42204");
  EXPECT_EQ(Call("PUT", "/config", R"({"compatibility":"NONE","compatibilityGroup":"t"})"), "422");
  EXPECT_TRUE(log.empty());
}

TEST_F(RoutesTest, EachLevelComparesItsVersionsInItsDirection) {
  const auto accepts = [this](const std::string& level, const std::string& schema) {
    SetLevel(level);
    return Call("POST", "/compatibility/subjects/s/versions", SchemaBody(schema)) ==
           R"({"is_compatible":true})";
  };
  Register("s", empty);
  EXPECT_FALSE(accepts("BACKWARD", required));
  EXPECT_TRUE(accepts("FORWARD", required));
  EXPECT_FALSE(accepts("FULL", required));
  EXPECT_TRUE(accepts("NONE", "\"int\""));
  Register("s", optional);
  EXPECT_TRUE(accepts("FULL", required));
  EXPECT_TRUE(accepts("FORWARD_TRANSITIVE", required));
  EXPECT_FALSE(accepts("BACKWARD_TRANSITIVE", required));
  EXPECT_FALSE(accepts("FULL_TRANSITIVE", required));
  Call("DELETE", "/subjects/s/versions/1");
  EXPECT_TRUE(accepts("FULL_TRANSITIVE", required));
}

TEST_F(RoutesTest, ARejectionNamesTheFieldAndTheRule) {
  EXPECT_EQ(Call("POST", "/compatibility/subjects/s/versions/latest", SchemaBody(required)),
            R"({"is_compatible":true})");
  Register("s", empty);
  for (const std::string target :
       {"/subjects/s/versions", "/compatibility/subjects/s/versions/1?verbose=true"}) {
    EXPECT_NE(Respond({"POST", target, SchemaBody(required)})
                  .body.find("READER_FIELD_MISSING_DEFAULT_VALUE at R.a"),
              std::string::npos);
  }
  EXPECT_EQ(Register("s", "{}", {{"schemaType", "\"JSON\""}}), "40901");
}

TEST_F(RoutesTest, OnlyAVerboseTestCallsAnInvalidSchemaIncompatible) {
  const std::string path = "/compatibility/subjects/s/versions";
  EXPECT_EQ(Call("POST", path, SchemaBody("{")), "42201");
  EXPECT_TRUE(Call("POST", path + "?verbose=true", SchemaBody("{"))
                  .starts_with(R"({"is_compatible":false,"messages":["Invalid schema: )"));
}

TEST_F(RoutesTest, AHardDeleteNeedsASoftOneFirst) {
  Register("s", empty);
  Register("s", optional);
  EXPECT_EQ(Call("DELETE", "/subjects/s/versions/2?permanent=true"), "40407");
  EXPECT_EQ(Call("DELETE", "/subjects/s?permanent=true"), "40405");
  EXPECT_EQ(Call("DELETE", "/subjects/s/versions/latest"), "2");
  EXPECT_EQ(Call("DELETE", "/subjects/s/versions/2"), "40406");
  EXPECT_EQ(Get("/subjects/s/versions?deletedOnly=true"), "[2]");
  EXPECT_EQ(Get("/schemas/ids/2/schema"), optional);
  EXPECT_EQ(Get("/subjects/s/versions/latest/schema?deleted=true"), empty);
  EXPECT_EQ(Register("s", optional), R"({"id":2})");
  EXPECT_EQ(Call("DELETE", "/subjects/s"), "[1,3]");
  EXPECT_EQ(Call("DELETE", "/subjects/s"), "40404");
  EXPECT_EQ(Get("/subjects"), "[]");
  EXPECT_EQ(Call("DELETE", "/subjects/s?permanent=true"), "[1,2,3]");
  EXPECT_EQ(Get("/schemas/ids/2"), "40403");
}

TEST_F(RoutesTest, AReferencedVersionStays) {
  const std::string user = AvroRecord(R"({"name":"p","type":"Part"})");
  EXPECT_EQ(Register("s", user, ReferenceTo("Part", "part", 1)), "42201");
  Register("part", AvroRecord("", "Part"));
  EXPECT_EQ(Register("s", user, ReferenceTo("Part", "part", kLatestVersion)), R"({"id":2})");
  EXPECT_EQ(Get("/subjects/part/versions/1/referencedby"), "[2]");
  EXPECT_EQ(Call("DELETE", "/subjects/part"), "42206");
  EXPECT_EQ(Call("DELETE", "/subjects/part/versions/1"), "42206");
  Call("DELETE", "/subjects/s");
  EXPECT_EQ(Call("DELETE", "/subjects/part"), "[1]");
  EXPECT_EQ(Register("t", user, ReferenceTo("Part", "part", 1)), "42201");
  EXPECT_EQ(Call("DELETE", "/subjects/part?permanent=true"), "42206");
  Call("DELETE", "/subjects/s?permanent=true");
  EXPECT_EQ(Call("DELETE", "/subjects/part?permanent=true"), "[1]");
}

TEST_F(RoutesTest, ASchemaIsFoundWithItsReferencesInlined) {
  const std::string part = AvroRecord("", "Part");
  Register("part", part);
  Register("s", AvroRecord(R"({"name":"p","type":"Part"})"), ReferenceTo("Part", "part", 1));
  EXPECT_EQ(Register("s", AvroRecord(R"({"name":"p","type":)" + part + "}")), R"({"id":2})");
}

TEST_F(RoutesTest, OneNameCannotStandForTwoVersions) {
  Register("R", empty);
  Register("R", optional);
  Register("middle", AvroRecord(R"({"name":"r","type":"R"})", "Middle"), ReferenceTo("R", "R", 1));
  const auto with_version = [this](const std::string& version) {
    return Register("s", "\"Middle\"",
                    {{"references", R"([{"name":"Middle","subject":"middle","version":1},)"
                                    R"({"name":"R","subject":"R","version":)" +
                                        version + "}]"}});
  };
  EXPECT_EQ(with_version("2"), "42201");
  EXPECT_EQ(with_version("1"), R"({"id":4})");
}

TEST_F(RoutesTest, ReferencesNestAHundredLevelsDeep) {
  Register("0", AvroRecord("", "N0"));
  for (int level = 1; level <= 101; ++level) {
    const std::string below = std::to_string(level - 1);
    const std::string result =
        Register(std::to_string(level), AvroRecord("", "N" + std::to_string(level)),
                 ReferenceTo("N" + below, below, 1));
    ASSERT_EQ(result == "42201", level == 101) << level;
  }
}

TEST_F(RoutesTest, ASubjectInheritsTheGlobalConfigUntilItHasItsOwn) {
  EXPECT_EQ(Get("/config/s"), "40408");
  EXPECT_EQ(Get("/config/s?defaultToGlobal=true"), R"({"compatibilityLevel":"BACKWARD"})");
  EXPECT_EQ(SetLevel("none"), R"({"compatibility":"NONE"})");
  EXPECT_EQ(Call("DELETE", "/config/s"), R"({"compatibilityLevel":"NONE"})");
  EXPECT_EQ(Call("DELETE", "/config/s"), "40401");
  SetLevel("NONE");
  Register("s", empty);
  Call("DELETE", "/subjects/s");
  EXPECT_EQ(Get("/config/s"), "40408");
}

TEST_F(RoutesTest, NoSchemaIsAddedWithoutTheRulesOfAStoredConfig) {
  const std::string known = Register("s", empty);
  for (const std::string subject : {"", "new"}) {
    SubjectConfig config;
    config.unknown_members = {{"defaultRuleSet", R"({"domainRules":[{"type":"ENCRYPT"}]})"}};
    Append(ConfigRecord(subject, config));
    EXPECT_EQ(Register("new", "\"int\""), "42205");
    EXPECT_EQ(Call("POST", "/compatibility/subjects/new/versions", SchemaBody("\"int\"")),
              R"({"is_compatible":false})");
    EXPECT_EQ(Register("s", empty), known);
    Call("DELETE", subject.empty() ? "/config" : "/config/new");
  }
  SubjectConfig idle;
  idle.unknown_members = {{"validateFields", "false"}, {"defaultRuleSet", "null"}};
  Append(ConfigRecord("", idle));
  EXPECT_EQ(Register("new", "\"int\""), R"({"id":2})");
}

TEST_F(RoutesTest, AReadOnlySubjectStillFindsItsSchemas) {
  Register("s", empty);
  EXPECT_EQ(Get("/mode/s"), "40409");
  SetMode("/mode", "READONLY");
  EXPECT_EQ(Register("s", empty), R"({"id":1})");
  EXPECT_EQ(Register("s", optional), "42205");
  EXPECT_EQ(Call("DELETE", "/subjects/s"), "42205");
  EXPECT_EQ(SetLevel("NONE"), "42205");
  SetMode("/mode/s", "READWRITE");
  EXPECT_EQ(Register("s", optional), R"({"id":2})");
  SetMode("/mode", "READONLY_OVERRIDE");
  EXPECT_EQ(Register("s", required), "42205");
}

TEST_F(RoutesTest, OnlyAnImportChoosesIds) {
  Register("t", "\"int\"");
  EXPECT_EQ(Register("s", empty, {{"id", "50"}}), "42205");
  EXPECT_EQ(SetMode("/mode", "IMPORT"), "42205");
  EXPECT_EQ(SetMode("/mode?force=true", "IMPORT"), R"({"mode":"IMPORT"})");
  EXPECT_EQ(Register("s", empty), "42205");
  EXPECT_EQ(Register("s", empty, {{"id", "1"}}), "42205");
  EXPECT_EQ(Register("s", empty, {{"id", "50"}, {"version", "4"}}), R"({"id":50})");
  EXPECT_EQ(Register("s", required, {{"id", "40"}, {"version", "4"}}), "42205");
  EXPECT_EQ(OnlyId(Call("POST", "/subjects/s/versions?force=true",
                        SchemaBody(required, {{"id", "2147483647"}}))),
            R"({"id":2147483647})");
  EXPECT_EQ(Get("/subjects/s/versions"), "[4,5]");
  SetMode("/mode", "READWRITE");
  EXPECT_EQ(Register("u", "\"long\""), "42205");
}

}  // namespace
}  // namespace quorate
