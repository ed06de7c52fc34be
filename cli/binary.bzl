"""The link of the quorate binary, which is the same in both stages."""

load("//bazel:cc.bzl", "cc_binary")

def quorate_binary(name, **kwargs):
    """Links the `objects` of the calling package."""
    cc_binary(
        name = name,
        srcs = [":objects"],
        additional_linker_inputs = ["//bazel/system:inside"],
        # All symbols are looked up at the start: nothing writable is left to call through, and the
        # processes of a simulation do not look them up again.
        linkopts = [
            "-Wl,-z,relro,-z,now",
            "$(execpath //bazel/system:inside)",
            "-Wl,--as-needed",
            # Exported symbols would keep the unused code of the archives.
            "-Wl,--exclude-libs,ALL",
            "-lssl",
            "-lcrypto",
        ] + select({
            # Merges identical functions whose addresses are not taken: 5 % of the binary.
            "//bazel:folding": ["-Wl,--icf=safe"],
            "//conditions:default": [],
        }),
        malloc = "//bazel/system:tcmalloc",
        deps = [":objects"],
        **kwargs
    )
