"""The rules that every package loads. bazel/README.md explains layers, units and profiles."""

load("@rules_cc//cc:defs.bzl", _cc_binary = "cc_binary", _cc_library = "cc_library", _cc_test = "cc_test")
load("//bazel:copts.bzl", "PROFILES")
load("//bazel:units.bzl", "units")

_FILES_PER_UNIT = 32
_TESTS = ["**/*_test.cc"]
_TEST_SUPPORT = ["**/testing/**", "**/*_contract.h", "**/*_fixture.*"]

def _compile(rule, name, srcs, deps, profile, files_per_unit = _FILES_PER_UNIT, copts = [], **kwargs):
    if srcs:
        copts = PROFILES[profile] + ["-include", "bazel/headers/%s.h" % profile] + copts
        deps = deps + ["//bazel/headers:" + profile]
    rule(
        name = name,
        srcs = units(name, srcs, files_per_unit, testonly = kwargs.get("testonly"), tags = ["manual"]),
        copts = copts,
        deps = deps,
        **kwargs
    )

def cc_library(name, srcs = [], deps = [], profile = "hot", **kwargs):
    _compile(_cc_library, name, srcs, deps, profile, **kwargs)

def cc_binary(name, srcs, deps = [], profile = "hot", **kwargs):
    _compile(_cc_binary, name, srcs, deps, profile, **kwargs)

def _matching(patterns, generated, exclude):
    """Returns the source files that match `patterns`, and the generated files that they name."""
    globs = [pattern for pattern in patterns if pattern not in generated]
    sources = native.glob(globs, exclude = exclude, allow_empty = False) if globs else []
    return sources + [path for path in generated if path in patterns]

def cc_layer(
        name,
        deps = [],
        exclude = [],
        other_profiles = {},
        generated = [],
        test_support = [],
        test_support_deps = [],
        test_deps = [],
        test_data = [],
        **kwargs):
    """Declares the targets of a folder and of its subfolders that have no BUILD file.

    They are the library `name`, the library `testing` of its fakes and fixtures, and the GoogleTest
    binary `tests`. A target without files is left out.

    Args:
      name: the folder's name.
      deps: dependencies of the library.
      exclude: patterns of files that another target compiles.
      other_profiles: for each further profile, patterns of the source files that use it, or names
        from `generated`.
      generated: generated files; those in testing/ belong to `testing`.
      test_support: patterns of further files that belong to `testing`.
      test_support_deps: further dependencies of `testing`.
      test_deps: further dependencies of `tests`.
      test_data: files that the tests read.
      **kwargs: `profile`, `files_per_unit` and other attributes of the library.
    """
    tests = native.glob(_TESTS, exclude = exclude)
    support = native.glob(_TEST_SUPPORT + test_support, exclude = _TESTS + exclude)
    parts = {
        profile: _matching(patterns, generated, tests + support)
        for profile, patterns in other_profiles.items()
    }
    elsewhere = tests + support + exclude + [path for srcs in parts.values() for path in srcs]
    files = native.glob(["**/*.cc", "**/*.h"], exclude = elsewhere)
    files += [path for path in generated if not path.startswith("testing/") and path not in elsewhere]
    support += [path for path in generated if path.startswith("testing/")]
    hdrs = [path for path in files if not path.endswith(".cc")]
    for profile, srcs in parts.items():
        # The parts of a layer call each other, so they are linked whole and in no particular order.
        cc_library(
            name = profile,
            srcs = srcs,
            hdrs = hdrs,
            files_per_unit = kwargs.get("files_per_unit", _FILES_PER_UNIT),
            profile = profile,
            alwayslink = True,
            deps = deps,
        )
    cc_library(
        name = name,
        srcs = [path for path in files if path.endswith(".cc")],
        hdrs = hdrs,
        alwayslink = bool(parts),
        deps = parts.keys() or deps,
        visibility = ["//visibility:public"],
        **kwargs
    )
    if support:
        cc_library(
            name = "testing",
            testonly = True,
            srcs = [path for path in support if path.endswith(".cc")],
            hdrs = [path for path in support if path.endswith(".h")],
            files_per_unit = 80,
            profile = "test",
            deps = [name, "//bazel/system:gtest"] + test_support_deps,
            visibility = ["//visibility:public"],
        )
    if tests:
        cc_test(
            name = "tests",
            srcs = tests,
            data = test_data,
            deps = ["testing" if support else name] + test_deps,
        )

def cc_test(name, srcs, deps = [], **kwargs):
    """Declares a GoogleTest binary, which runs in a network namespace of its own."""
    _compile(
        _cc_test,
        name,
        srcs,
        deps + ["//bazel/system:gtest_main"],
        "test",
        files_per_unit = 20,
        testonly = True,
        tags = ["block-network"],
        timeout = "long",
        **kwargs
    )
