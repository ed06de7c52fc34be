# The generated part of the Kafka codec.

def kafka_codec(name, schemas):
    """Returns the generated files; the filegroup `name`_hdrs has the headers of the messages."""
    stems = [s.split("/")[-1][:-len(".schema")] for s in schemas]
    generate = "/usr/bin/python3 -B $(location gen/generate.py) "
    generated = []
    for stem in stems:
        outs = [
            "messages/" + stem + ".h",
            "messages/" + stem + ".cc",
            "testing/" + stem + "_random.h",
            "testing/" + stem + "_random.cc",
        ]
        generated += outs
        native.genrule(
            name = "gen_" + stem,
            srcs = ["schemas/" + stem + ".schema"],
            outs = outs,
            cmd = generate + "message $(SRCS) $(RULEDIR)",
            tools = [":generator", "gen/generate.py"],
        )
    for what, out in {
        "notes": "api_notes.inc",
        "table": "api_table.inc",
        "apis": "api_list.inc",
        "responses": "responses.inc",
        "tree": "message_tree_table.inc",
        "list": "testing/all_messages.cc",
    }.items():
        generated.append(out)
        native.genrule(
            name = "gen_" + what,
            srcs = schemas,
            outs = [out],
            cmd = generate + what + " $@ $(SRCS)",
            tools = [":generator", "gen/generate.py"],
        )
    native.filegroup(name = name + "_hdrs", srcs = ["messages/%s.h" % s for s in stems])
    return generated
