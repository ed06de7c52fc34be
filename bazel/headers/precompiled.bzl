"""Headers that nearly every file includes, compiled once."""

load("@bazel_tools//tools/cpp:toolchain_utils.bzl", "find_cpp_toolchain")

def _provided(files):
    return [
        DefaultInfo(files = files),
        CcInfo(compilation_context = cc_common.create_compilation_context(headers = files)),
    ]

def _precompiled_header(ctx):
    toolchain = find_cpp_toolchain(ctx)
    features = cc_common.configure_features(
        ctx = ctx,
        cc_toolchain = toolchain,
        requested_features = ctx.features,
        unsupported_features = ctx.disabled_features,
    )

    # The compiler looks for the compiled form beside the header that it finds.
    header = ctx.actions.declare_file(ctx.label.name + ".h")
    ctx.actions.write(header, "".join(['#include "%s"\n' % src.short_path for src in ctx.files.srcs]))
    sources = depset([header] + ctx.files.srcs + [
        file
        for dep in ctx.attr.deps
        for file in dep[CcInfo].compilation_context.headers.to_list()
        if file.owner.package != ctx.label.package
    ])
    if not ctx.attr.copts:
        return _provided(sources)
    compiled = ctx.actions.declare_file(ctx.label.name + ".h.gch")

    # It is taken only for the options that it was made with. -MD stores the names of its headers,
    # which -fpch-deps hands on to Bazel with those of each unit.
    flags = cc_common.get_memory_inefficient_command_line(
        feature_configuration = features,
        action_name = "c++-compile",
        variables = cc_common.create_compile_variables(
            feature_configuration = features,
            cc_toolchain = toolchain,
            source_file = header.path,
            output_file = compiled.path,
            user_compile_flags = ctx.fragments.cpp.copts + ctx.fragments.cpp.cxxopts +
                                 ctx.attr.copts + ["-MD", "-MF", "/dev/null", "-x", "c++-header"],
            quote_include_directories = depset([".", ctx.bin_dir.path]),
            use_pic = True,
        ),
    )
    ctx.actions.run(
        executable = cc_common.get_tool_for_action(
            feature_configuration = features,
            action_name = "c++-compile",
        ),
        arguments = flags,
        inputs = depset(transitive = [sources, toolchain.all_files]),
        outputs = [compiled],
        mnemonic = "PrecompileHeader",
        progress_message = "Compiling " + header.short_path,
        use_default_shell_env = True,
    )
    return _provided(depset([compiled], transitive = [sources]))

precompiled_header = rule(
    implementation = _precompiled_header,
    attrs = {
        "srcs": attr.label_list(allow_files = [".h", ".inc"], doc = "What the header includes."),
        "deps": attr.label_list(providers = [CcInfo], doc = "Libraries that `srcs` include."),
        "copts": attr.string_list(doc = "Without options the header is not compiled."),
        "_cc_toolchain": attr.label(default = "@bazel_tools//tools/cpp:current_cc_toolchain"),
    },
    fragments = ["cpp"],
    toolchains = ["@bazel_tools//tools/cpp:toolchain_type"],
)
