// Reading numbers and elements, whether a container is packed or chunked.
#include "node/types/json/value.h"

#include <algorithm>

#include "node/types/json/container.h"

namespace guccho::json {

std::optional<int64_t> Value::integer() const {
  if (tag() >= kSmallInteger && tag() < kDecimal) return tag() - kSmallInteger;
  if (tag() == kInt16) return field<int16_t>();
  if (tag() == kInt32) return field<int32_t>();
  return tag() == kInt64 ? std::optional(field<int64_t>()) : std::nullopt;
}

double Value::real() const {
  if (kind() == Kind::kInteger) return static_cast<double>(exact());
  return tag() == kDouble ? field<double>() : field<int32_t>() / kPowersOfTen[tag() - kDecimal];
}

long double Value::exact() const {
  if (kind() == Kind::kReal) return real();
  return tag() == kUint64 ? static_cast<long double>(field<uint64_t>()) : static_cast<long double>(*integer());
}

uint32_t Value::count() const {
  return chunked() != nullptr ? chunked()->count() : run().count;
}

Children Value::children(uint32_t from) const {
  return chunked() != nullptr ? chunked()->children(from) : Children(kind(), run().bytes).skip_to(from);
}

Element Value::child(uint32_t position) const {
  return *children(position);
}

Element Value::member(std::string_view name) const {
  return chunked() != nullptr ? chunked()->member(name) : Children(Kind::kObject, run().bytes).find(name);
}

Value Value::at(Location location) const {
  Value value = *this;
  for (const uint32_t position : location) value = value.child(position).value;
  return value;
}

Children::Children(const Container& container, size_t chunk, uint32_t position)
    : Children(container.kind(), {}, position) {
  container_ = &container;
  next_chunk_ = chunk;
  enter_next_chunk();
}

void Children::enter_next_chunk() {
  if (next_chunk_ == container_->chunks().size()) return;
  const std::string_view elements = container_->chunks()[next_chunk_++]->elements();
  at_ = elements.begin();
  end_ = elements.end();
}

Element Children::find(std::string_view name) const {
  for (const Element element : *this) {
    if (element.name() == name) return element;
  }
  return {};
}

std::string_view name_of(Kind kind) {
  constexpr std::array kNames = {"null", "boolean", "integer", "number", "string", "array", "object"};
  return kNames.at(static_cast<size_t>(kind));
}

size_t depth_of(Value value) {
  if (!value.is_container()) return 0;
  size_t deepest = 0;
  for (const Element element : value.children()) deepest = std::max(deepest, depth_of(element.value));
  return deepest + 1;
}

}  // namespace guccho::json
