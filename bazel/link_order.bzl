"""Links the optimised objects of a program first.

Each unit has its own copy of the inline functions and templates that it uses, and the linker keeps
the first copy. In Bazel's order that would be the one of the commands, which is hardly optimised.
"""

_ColdInfo = provider("The libraries that are compiled with -O1.", fields = ["labels"])

def _find_cold(target, ctx):
    own = [target.label] if "-O1" in getattr(ctx.rule.attr, "copts", []) else []
    below = [dep[_ColdInfo].labels for dep in getattr(ctx.rule.attr, "deps", [])]
    return [_ColdInfo(labels = depset(own, transitive = below))]

_cold_libraries = aspect(implementation = _find_cold, attr_aspects = ["deps"])

def _hot_first(ctx):
    library = ctx.attr.library
    cold_labels = library[_ColdInfo].labels.to_list()
    hot, cold, flags = [], [], []
    for one in library[CcInfo].linking_context.linker_inputs.to_list():
        for part in one.libraries:
            (cold if one.owner in cold_labels else hot).extend(part.pic_objects or part.objects)
        flags.append(cc_common.create_linker_input(
            owner = one.owner,
            user_link_flags = depset(one.user_link_flags),
        ))
    inputs = depset(flags, order = "topological")
    return [
        DefaultInfo(files = depset(hot + cold)),
        CcInfo(
            compilation_context = library[CcInfo].compilation_context,
            linking_context = cc_common.create_linking_context(linker_inputs = inputs),
        ),
    ]

hot_first = rule(
    implementation = _hot_first,
    doc = "Gives a program the objects of `library` in `srcs`, and its headers and flags in `deps`.",
    attrs = {"library": attr.label(providers = [CcInfo], aspects = [_cold_libraries])},
)
