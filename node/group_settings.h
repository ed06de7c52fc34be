// node/group_settings.h
//
// The settings of consumer, share and streams groups, as tables for node_settings.h.
//
// Pure.
#pragma once

#include <span>

#include "node/node_settings.h"

namespace quorate {

std::span<const FieldSetting<ConsumerGroupOptions>> ConsumerGroupSettings();
std::span<const FieldSetting<ShareGroupOptions>> ShareGroupSettings();
std::span<const FieldSetting<ShareStateOptions>> ShareStateSettings();
std::span<const FieldSetting<StreamsGroupOptions>> StreamsGroupSettings();

}  // namespace quorate
