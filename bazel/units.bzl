"""Combined translation units: several source files that one compiler run handles together."""

def _unit(ctx):
    ctx.actions.run(
        executable = "/usr/bin/python3",
        arguments = ["-IS", ctx.file._combine.path, ctx.outputs.out.path] +
                    [src.path for src in ctx.files.srcs],
        inputs = ctx.files.srcs + [ctx.file._combine],
        outputs = [ctx.outputs.out],
        mnemonic = "Combine",
    )

_combined_unit = rule(
    implementation = _unit,
    attrs = {
        "srcs": attr.label_list(allow_files = [".cc"]),
        "out": attr.output(),
        "_combine": attr.label(default = "//bazel:combine.py", allow_single_file = True),
    },
)

def units(name, srcs, files_per_unit, **kwargs):
    """Returns what a target compiles: `srcs` in units of equal counts, or singly if so configured."""
    if len(srcs) < 2:
        return srcs
    count = (len(srcs) + files_per_unit - 1) // files_per_unit
    outs = ["%s_unit%d.cc" % (name, i + 1) for i in range(count)]
    for i, out in enumerate(outs):
        _combined_unit(
            name = out[:-len(".cc")],
            srcs = srcs[i * len(srcs) // count:(i + 1) * len(srcs) // count],
            out = out,
            **kwargs
        )
    return select({"//bazel:separate": srcs, "//conditions:default": outs})
