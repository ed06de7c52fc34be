// registry/formats/protobuf/name_clashes.h
//
// Stand-ins for names that Confluent's registry accepts and libprotobuf 3.21 does not link.
//
//   proto3 fields that differ only in case and underscores   renamed, validated, then restored
//   values of one name in several enums of a scope           renamed for good; see DeclaredName
//
// Pure.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <string>
#include <string_view>

namespace quorate::protobuf_format {

namespace pb = ::google::protobuf;

// Returns whether a field was renamed. A map keeps its name, which its entry type has to match.
bool RenameClashingFields(pb::FileDescriptorProto* file);
void RestoreFieldNames(pb::FileDescriptorProto* file);

void RenameClashingEnumValues(pb::FileDescriptorProto* file);
// Returns the name that the value has in the schema's text.
std::string DeclaredName(const pb::EnumValueDescriptor& value);
// The reverse. Returns null if the enum has no such value.
const pb::EnumValueDescriptor* EnumValueFor(const pb::EnumDescriptor& type, std::string_view name);

}  // namespace quorate::protobuf_format
