"""Emits the test support: random messages and the list of all messages."""
from cpp import BANNER, GENERATED, condition


def random_header(schema, stem):
    lines = [BANNER % stem + "#pragma once", "", '#include "base/random.h"',
             '#include "proto/kafka/messages/%s.h"' % stem, "", "namespace quorate::kafka {", ""]
    for message in schema.messages:
        lines.append("void Randomize(%s& m, Random& random, int16_t version);" % message.name)
    return "\n".join(lines + ["", "}  // namespace quorate::kafka", ""])


def randomize_field(field, struct):
    """Statements that give `m.<field>` a random value that `version` can carry."""
    target = "m." + field.member
    if field.nullable and field.type != "records":
        null_ok = condition(field.nullable, field.versions)
        test = "random.Chance(0.75)" if not null_ok else "!(%s) || random.Chance(0.75)" % null_ok
        lines = ["%s.reset();" % target, "if (%s) {" % test,
                 "  auto& value = %s.emplace();" % target]
        lines += ["  " + line for line in fill(field, "value")] + ["}"]
    else:
        lines = fill(field, target)
    test = condition(field.versions, struct.versions)
    return ["if (%s) {" % test] + ["  " + line for line in lines] + ["}"] if test else lines


def fill(field, target):
    call = "Randomize(%s, random, version);" if field.struct else "RandomValue(%s, random);"
    if not field.is_array:
        return [call % target]
    return ["for (uint64_t n = random.Below(4); n > 0; --n) {",
            "  " + call % (target + ".emplace_back()"), "}"]


def random_source(schema, stem):
    lines = [BANNER % stem + '#include "proto/kafka/testing/%s_random.h"' % stem, "",
             "#include <utility>", "", '#include "proto/kafka/testing/random_values.h"', "",
             "namespace quorate::kafka {", ""]
    for message in schema.messages:
        for struct in message.structs + [message]:
            nested = struct is not message
            name = message.name + "::" + struct.name if nested else message.name
            lines += ["%svoid Randomize(%s& m, [[maybe_unused]] Random& random,"
                      % ("static " if nested else "", name),
                      "    [[maybe_unused]] int16_t version) {", "  m = %s();" % name]
            for field in struct.fields:
                lines += ["  " + line for line in randomize_field(field, struct)]
            lines += ["}", ""]
    return "\n".join(lines + ["}  // namespace quorate::kafka", ""])


def all_messages(schemas, stems):
    """The source of testing/all_messages.cc."""
    lines = [GENERATED,
             '#include "proto/kafka/testing/all_messages.h"', "",
             '#include "proto/kafka/testing/message_kind.h"']
    for stem in stems:
        lines.append('#include "proto/kafka/testing/%s_random.h"' % stem)
    lines += ["", "namespace quorate::kafka {", "",
              "const std::vector<MessageKind>& AllMessages() {",
              "  static const auto* all = new std::vector<MessageKind>{"]
    for schema in schemas:
        for message in schema.messages:
            args = '%d, MessageRole::k%s' % (schema.key, message.kind.capitalize())
            lines.append("      KindOf<%s>(%s)," % (message.name, args))
    return "\n".join(lines + ["  };", "  return *all;", "}", "",
                              "}  // namespace quorate::kafka", ""])


def api_table(schemas):
    """Rows of api.cc's table, by key."""
    lines = [GENERATED]
    for schema in sorted((s for s in schemas if s.kind == "api"), key=lambda s: s.key):
        flexible = 32767 if schema.flexible is None else schema.flexible
        lines.append('{ApiKey::k%s, "%s", %d, %d, %d, %d},' % (
            schema.name, schema.name, *schema.advertise, schema.versions[0], flexible))
    return "\n".join(lines + [""])
