#include "registry/formats/protobuf/name_clashes.h"

#include <map>
#include <set>

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"

namespace quorate::protobuf_format {
namespace {

constexpr char kStandInMark[] = "__quorate_clash_";

std::string StandInName(std::string_view name, int index) {
  return absl::StrFormat("%s%s%d", name, kStandInMark, index);
}

std::string WithoutMark(const std::string& name) {
  return name.substr(0, name.rfind(kStandInMark));
}

// Visits the messages at all levels.
template <typename Visit>
void ForEachMessage(pb::RepeatedPtrField<pb::DescriptorProto>* messages, const Visit& visit) {
  for (pb::DescriptorProto& message : *messages) {
    visit(message);
    ForEachMessage(message.mutable_nested_type(), visit);
  }
}

bool MayBeMap(const pb::FieldDescriptorProto& field) {
  return field.label() == pb::FieldDescriptorProto::LABEL_REPEATED &&
         field.type_name().ends_with("Entry");
}

void RenameValuesInScope(pb::RepeatedPtrField<pb::EnumDescriptorProto>* enums) {
  std::map<std::string, int> first_enum_of;
  for (int i = 0; i < enums->size(); ++i) {
    for (pb::EnumValueDescriptorProto& value : *enums->Mutable(i)->mutable_value()) {
      if (first_enum_of.emplace(value.name(), i).first->second == i) continue;
      value.set_name(StandInName(value.name(), i));
    }
  }
}

}  // namespace

bool RenameClashingFields(pb::FileDescriptorProto* file) {
  if (file->syntax() != "proto3") return false;
  bool has_renamed = false;
  ForEachMessage(file->mutable_message_type(), [&](pb::DescriptorProto& message) {
    std::set<std::string> names;
    std::set<std::string> folded_names;
    for (const bool takes_maps : {true, false}) {
      for (pb::FieldDescriptorProto& field : *message.mutable_field()) {
        // A true duplicate is left for libprotobuf to report.
        if (MayBeMap(field) != takes_maps || !names.insert(field.name()).second) continue;
        std::string folded = absl::AsciiStrToLower(field.name());
        std::erase(folded, '_');
        if (folded_names.insert(folded).second || takes_maps) continue;
        field.set_name(StandInName(field.name(), field.number()));
        has_renamed = true;
      }
    }
  });
  return has_renamed;
}

void RestoreFieldNames(pb::FileDescriptorProto* file) {
  ForEachMessage(file->mutable_message_type(), [](pb::DescriptorProto& message) {
    for (auto& field : *message.mutable_field()) field.set_name(WithoutMark(field.name()));
  });
}

void RenameClashingEnumValues(pb::FileDescriptorProto* file) {
  RenameValuesInScope(file->mutable_enum_type());
  ForEachMessage(file->mutable_message_type(), [](pb::DescriptorProto& message) {
    RenameValuesInScope(message.mutable_enum_type());
  });
}

std::string DeclaredName(const pb::EnumValueDescriptor& value) { return WithoutMark(value.name()); }

const pb::EnumValueDescriptor* EnumValueFor(const pb::EnumDescriptor& type, std::string_view name) {
  const pb::EnumValueDescriptor* value = type.FindValueByName(std::string(name));
  return value != nullptr ? value : type.FindValueByName(StandInName(name, type.index()));
}

}  // namespace quorate::protobuf_format
