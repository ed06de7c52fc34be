// What tests/tidy/clang parses once for all files. It reports nothing in these headers.
#include "bazel/headers/common.inc"
#include "bazel/headers/json.inc"
#include "bazel/headers/libraries.inc"
#include "bazel/headers/test.inc"
#include "proto/quorate/controller.pb.h"
#include "proto/quorate/metadata.pb.h"
#include "proto/quorate/question.pb.h"
#include "proto/quorate/raft.pb.h"
