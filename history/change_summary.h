// history/change_summary.h
//
// The changes of one decision in a few phrases, however many they are:
//
//   fenced broker 3; elected 18 leaders, shrank 56 ISRs in orders and __consumer_offsets
//
// Pure.
#pragma once

#include <string>
#include <vector>

#include "history/change_phrase.h"
#include "history/state_parts.h"

namespace quorate {

// Returns at most five phrases, and none if `changes` is empty. A topic's creation or deletion
// includes its configs, and the changes of existing partitions are counted in the last phrase.
std::vector<ChangePhrase> SummarizeChanges(const std::vector<PartChange>& changes);

// Joins the phrases with semicolons.
std::string ToString(const std::vector<ChangePhrase>& phrases);

}  // namespace quorate
