// The types of a program. CMake defines GUCCHO_TYPES as the list "string_type, list_type, ...". Each of these
// functions stands in the type.cc of its folder.
#include <array>
#include <stdexcept>

#include "node/types/definition.h"

namespace guccho::types {

using GetDefinition = const Definition&();
GetDefinition GUCCHO_TYPES;

std::span<const Definition* const> all_definitions() {
  static const auto all = [](auto... get) { return std::array{&get()...}; }(GUCCHO_TYPES);
  static_assert(all.size() <= store::kMostTypes);
  return all;
}

const Definition& definition_of(store::Type type) {
  static const auto by_id = [] {
    std::array<const Definition*, store::kMostTypes> table{};
    for (const Definition* each : all_definitions()) {
      if (std::exchange(table.at(static_cast<size_t>(each->id())), each) != nullptr)
        throw std::logic_error("two value types have one ID");
    }
    return table;
  }();
  return *by_id[static_cast<size_t>(type)];
}

}  // namespace guccho::types

namespace guccho {

const store::StoredType& store::stored_type(Type type) {
  return types::definition_of(type);
}

const rdb::Codec& rdb::codec_of(store::Type type) {
  return types::definition_of(type).codec();
}

std::vector<const rdb::Codec*> rdb::all_codecs() {
  std::vector<const Codec*> all;
  for (const types::Definition* each : types::all_definitions()) all.push_back(&each->codec());
  return all;
}

const commands::TypeCommands& commands::commands_of(store::Type type) {
  return types::definition_of(type);
}

commands::Families commands::records_of_all_types() {
  Families all;
  for (const types::Definition* each : types::all_definitions()) {
    for (const auto family : each->records()) all.push_back(family);
  }
  return all;
}

}  // namespace guccho
