// broker/handlers/topics/sure_leaders.h
//
// Holds an answer back that would name a leader whose process seems to have died (LostLeaders),
// until the image names another one or none, or the doubt is over.
#pragma once

#include <functional>

#include "base/task.h"
#include "metadata/metadata_image.h"

namespace quorate {

class ImageView;
class ReplicaApi;

// Whether the answer, made from this image, would name this broker as a leader.
using NamesLeader = std::function<bool(const MetadataImage& image, NodeId leader)>;

// Runs `answer` as soon as it names nobody in doubt: most often at once.
void WhenLeadersAreSure(ImageView* images, ReplicaApi* replicas, NamesLeader names, Task answer);

}  // namespace quorate
