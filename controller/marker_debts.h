// controller/marker_debts.h
//
// The controller's rules for markers that are owed to deleted topics (metadata/owed_markers.h). A
// part of a request that is out of date is left out; its sender sees that in the metadata.
//
// Pure.
#pragma once

#include "controller/change_set.h"

namespace quorate {

namespace pb {
class OweMarkersRequest;
class SettleMarkersRequest;
}  // namespace pb

// The first marker of a producer counts: that is the one of the transaction that was open at the
// deletion. So only the present coordinator is heard, and only about the present deletion.
void NoteOwedMarkers(const pb::OweMarkersRequest& request, ChangeSet* changes);
// Only the partition's present leader is heard.
void ForgetWrittenMarkers(const pb::SettleMarkersRequest& request, ChangeSet* changes);

// Whether markers are owed to a topic that cannot come back.
bool HasVoidMarkers(const MetadataImage& image);
void ForgetVoidMarkers(ChangeSet* changes);

}  // namespace quorate
