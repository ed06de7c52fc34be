// broker/handlers/security/ask_node_acls.h
//
// The ACLs of AskNode (docs/security.md). The broker that a client asks applies them, also to what
// another node responds. Describe on the cluster shows the names and sizes of partitions, as
// DescribeLogDirs does; anything else about a topic or a group needs Describe on it.
#pragma once

#include "absl/status/status.h"
#include "broker/auth/authorizer.h"
#include "metadata/metadata_image.h"
#include "proto/quorate/question.pb.h"

namespace quorate {

// ERRORS: one of Kafka's authorization errors.
absl::Status AuthorizeQuestion(const pb::NodeQuestion& question, const MetadataImage& image,
                               Access& access);

// Removes what the client may not see.
void FilterNodeAnswer(const MetadataImage& image, const Access& access, pb::NodeAnswer* answer);

}  // namespace quorate
