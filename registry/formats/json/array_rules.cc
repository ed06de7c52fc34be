// The rules for arrays. The items after those of a tuple have an open, closed or partially open
// content model, as the undeclared properties of an object do.
#include <algorithm>
#include <string>
#include <utility>

#include "base/check.h"
#include "registry/formats/json/rules.h"

namespace quorate::json_schema {
namespace {

const Node* SchemaOfItem(const Node& array, size_t index) {
  return index < array.prefix_items.size() ? array.prefix_items[index] : array.other_items;
}

// The writer's values of the item at `index`.
Written ItemsAt(Comparison& comparison, const Written& arrays, size_t index) {
  Written items;
  const JsonNumber size_with_item = JsonNumber::Of(std::to_string(index + 1));
  comparison.budget().Spend(1 + arrays.parts.size());
  for (const Node* part : arrays.parts) {
    items = comparison.Narrowed(std::move(items), SchemaOfItem(*part, index));
    for (const Limit& limit : part->limits) {
      const bool is_max_items = limit.keyword->types == kArray && limit.keyword->is_upper;
      if (is_max_items && !limit.Allows(size_with_item)) items.types = 0;
    }
  }
  return items;
}

// `writer_prefix` is the length of the writer's tuple. At the end of both tuples, `index` stands
// for all further items.
bool ReadsItem(Comparison& comparison, const Node& reader, const Written& items, size_t index,
               size_t writer_prefix) {
  const Node* schema = SchemaOfItem(reader, index);
  const bool is_in_reader = index < reader.prefix_items.size();
  const bool is_in_writer = index < writer_prefix;
  const bool are_lists = writer_prefix == 0 && reader.prefix_items.empty();
  if (are_lists || (is_in_reader && is_in_writer)) return comparison.Reads(schema, items);
  if (comparison.Tries(schema, items)) return true;
  if (is_in_reader) {
    return comparison.Report(
        items.parts.empty() ? "ITEM_ADDED_TO_OPEN_CONTENT_MODEL"
                            : "ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
        *schema, "", "", "the reader's item does not accept all that the writer allows there");
  }
  const bool is_closed = schema->types == 0;
  if (is_in_writer) {
    return comparison.Report(is_closed ? "ITEM_REMOVED_FROM_CLOSED_CONTENT_MODEL"
                                       : "ITEM_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL",
                             reader, "items", std::to_string(index),
                             "the reader's content model does not accept the writer's item");
  }
  return comparison.Report(is_closed ? "ADDITIONAL_ITEMS_REMOVED" : "ADDITIONAL_ITEMS_NARROWED",
                           *schema, "", "",
                           "the writer allows further items that the reader rejects");
}

bool ReadsUniqueItems(Comparison& comparison, const Node& reader, const Written& arrays) {
  if (!reader.has_unique_items) return true;
  for (const Node* part : arrays.parts) {
    if (part->has_unique_items) return true;
  }
  return comparison.Report("UNIQUE_ITEMS_ADDED", reader, "uniqueItems", "",
                           "the reader requires unique items, and the writer does not");
}

bool ReadsContains(Comparison& comparison, const Node& reader, const Written& arrays) {
  if (reader.contains == nullptr) return true;
  bool has_enough = reader.min_contains == 0;
  bool has_few_enough = !reader.max_contains;
  for (const Node* part : arrays.parts) {
    if (part->contains == nullptr) continue;
    if (!has_enough && part->min_contains >= reader.min_contains) {
      has_enough = comparison.Tries(reader.contains, comparison.Narrowed({}, part->contains));
    }
    if (!has_few_enough && part->max_contains && part->max_contains <= reader.max_contains) {
      has_few_enough = comparison.sameness().AreSame(*reader.contains, *part->contains);
    }
  }
  return (has_enough && has_few_enough) ||
         comparison.Report(
             "CONTAINS_CHANGED", *reader.contains, "", "",
             "the writer's arrays may not contain the items that the reader requires");
}

}  // namespace

bool ReadsArrays(Comparison& comparison, const Node& reader, const Written& written) {
  QCHECK(written.types == kArray);
  size_t writer_prefix = 0;
  for (const Node* part : written.parts) {
    writer_prefix = std::max(writer_prefix, part->prefix_items.size());
  }
  bool is_readable = ReadsUniqueItems(comparison, reader, written);
  const size_t last = std::max(writer_prefix, reader.prefix_items.size());
  for (size_t index = 0; index <= last && comparison.Continues(is_readable); ++index) {
    const Written items = ItemsAt(comparison, written, index);
    // An array that cannot have this item has no later ones.
    if (items.types == 0) break;
    is_readable &= ReadsItem(comparison, reader, items, index, writer_prefix);
  }
  return ReadsContains(comparison, reader, written) && is_readable;
}

}  // namespace quorate::json_schema
