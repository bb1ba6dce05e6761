// Reads and prints a struct by a table of its fields. fields.cc has the tables.
//
// The JSON has passed the schema, so each value has the right type. An absent field leaves its member at the struct's
// default. Fields are printed in the order of their rows, so equal values give equal bytes.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <vector>

#include "node/base/result.h"
#include "node/base/types.h"
#include "operator/model/print.h"

namespace guccho::ops::field_table {

using Json = nlohmann::json;
using Ordered = nlohmann::ordered_json;

// A struct's table specializes this with a tuple of Fields.
template <class Struct>
constexpr std::nullptr_t kFields = nullptr;

template <class T>
concept HasTable = !std::is_null_pointer_v<decltype(kFields<T>)>;

// An error begins with ": ", and each enclosing field or list entry puts its name in front.
inline Status within(std::string_view name, const Status& status) {
  if (status) return status;
  const std::string& rest = status.error().text;
  return fail(fmt::format("{}{}{}", name, name.empty() || rest[0] == ':' || rest[0] == '[' ? "" : ".", rest));
}

// A codec has read(in, value) and print(value). This one is the default, and goes by the member's type.
struct Plain {
  // A directive or a quantity may be written as a number: 1000 and "1000" mean the same.
  static Status read(const Json& in, std::string& out) {
    out = in.is_string() ? in.get<std::string>() : in.dump();
    return {};
  }

  static Status read(const Json& in, UnixMillis& out) {
    const Result<UnixMillis> time = parse_time(in.get_ref<const std::string&>());
    if (!time) return fail(": " + time.error().text);
    out = *time;
    return {};
  }

  static Status read(const Json& in, NodeId& out) {
    const std::optional<NodeId> id = NodeId::parse(in.get_ref<const std::string&>());
    if (!id) return fail(": is not a node ID");
    out = *id;
    return {};
  }

  static Status read(const Json& in, std::map<std::string, std::string>& out) {
    for (const auto& [name, value] : in.items()) (void)read(value, out[name]);
    return {};
  }

  template <class T>
  static Status read(const Json& in, std::vector<T>& out) {
    for (size_t i = 0; i < in.size(); ++i) {
      if (const Status status = read(in[i], out.emplace_back()); !status) return within(fmt::format("[{}]", i), status);
    }
    return {};
  }

  template <class T>
  static Status read(const Json& in, T& out) {
    Status status;
    if constexpr (HasTable<T>) {
      std::apply([&](const auto&... field) { (void)((status = field.read(in, out)) && ...); }, kFields<T>);
    } else if constexpr (requires { out.value; }) {  // a strong type
      in.get_to(out.value);
    } else {
      in.get_to(out);
    }
    return status;
  }

  static Ordered print(UnixMillis time) { return time_text(time); }
  static Ordered print(const NodeId& id) { return id.str(); }

  template <class T>
  static Ordered print(const std::vector<T>& list) {
    Ordered out = Ordered::array();
    for (const T& entry : list) out.push_back(print(entry));
    return out;
  }

  template <class T>
  static Ordered print(const T& in) {
    if constexpr (HasTable<T>) {
      Ordered out = Ordered::object();
      std::apply([&](const auto&... field) { (field.print(in, out), ...); }, kFields<T>);
      return out;
    } else if constexpr (requires { in.value; }) {
      return in.value;
    } else {
      return in;
    }
  }
};

// A value that cannot be read counts as absent.
struct Lenient : Plain {};

// An absent field means this value, and not the struct's default.
template <class T, class Codec>
struct IfAbsent : Codec {
  constexpr IfAbsent(T value, Codec codec) : Codec(codec), absent(value) {}
  T absent;
};

// A number that is brought into a range when it is read.
template <class T>
struct Clamped {
  T lowest;
  T highest;

  Status read(const Json& in, T& out) const {
    out = std::clamp(in.get<T>(), lowest, highest);
    return {};
  }
  static Ordered print(T number) { return number; }
};

// An enumerator, by the name that to_string() gives it.
template <class Enum, size_t kCount>
struct OneOf {
  std::array<Enum, kCount> values;

  Status read(const Json& in, Enum& out) const {
    const auto found = std::ranges::find_if(values, [&](Enum value) { return in == to_string(value); });
    if (found == values.end()) return fail(": " + in.dump() + " is not known");
    out = *found;
    return {};
  }
  static Ordered print(Enum value) { return to_string(value); }
};
template <class Enum, class... More>
OneOf(Enum, More...) -> OneOf<Enum, 1 + sizeof...(More)>;

// The names of false and true, or of the enumerators in their order.
template <size_t kCount>
struct Words {
  std::array<std::string_view, kCount> words;

  template <class T>
  Status read(const Json& in, T& out) const {
    const auto found = std::ranges::find(words, in.get_ref<const std::string&>());
    if (found == words.end()) return fail(": " + in.dump() + " is not known");
    out = static_cast<T>(found - words.begin());
    return {};
  }
  Ordered print(auto value) const { return words.at(static_cast<size_t>(value)); }
};
template <class... Word>
Words(Word...) -> Words<sizeof...(Word)>;

// When a field is printed. kIfSet leaves out zero, false, an empty value, and a struct that has only its defaults.
enum Printed : uint8_t { kIfSet, kAlways, kNever };

// The path of a member whose own fields stand beside those of its struct.
inline constexpr std::string_view kInline;

// Removes the first name from a path such as "updateStrategy.type".
inline std::string take_name(std::string_view& path) {
  const std::string_view name = path.substr(0, path.find('.'));
  path.remove_prefix(std::min(name.size() + 1, path.size()));
  return std::string(name);
}

inline const Json* find_at(const Json& object, std::string_view path) {
  if (path.empty()) return &object;
  const auto found = object.find(take_name(path));
  return found == object.end() ? nullptr : find_at(*found, path);
}

// Several rows may print into one object. A codec leaves its field out by printing null.
inline void put_at(Ordered& out, std::string_view path, Ordered value) {
  if (value.is_null()) return;
  Ordered* place = &out;
  while (!path.empty()) place = &(*place)[take_name(path)];
  if (place->is_object()) return place->update(value);
  *place = std::move(value);
}

// One row of a table. The codec of an optional member sees only its value.
template <class Struct, class T, class Codec = Plain>
class Field {
 public:
  constexpr Field(std::string_view path, T Struct::* member, Printed printed = kIfSet, Codec codec = {})
      : path_(path), member_(member), printed_(printed), codec_(codec) {}

  Status read(const Json& object, Struct& out) const {
    if constexpr (requires { codec_.absent; }) out.*member_ = codec_.absent;
    const Json* in = find_at(object, path_);
    if (in == nullptr) return {};
    T value = out.*member_;
    if constexpr (kIsOptional) value.emplace();
    const Status status = codec_.read(*in, contents(value));
    if (!status) return std::is_same_v<Codec, Lenient> ? Status() : within(path_, status);
    out.*member_ = std::move(value);
    return {};
  }

  void print(const Struct& in, Ordered& object) const {
    const T& value = in.*member_;
    if (printed_ == kNever || ((printed_ == kIfSet || kIsOptional) && value == T())) return;
    put_at(object, path_, codec_.print(contents(value)));
  }

 private:
  static constexpr bool kIsOptional = requires(T value) { value.has_value(); };

  static auto& contents(auto& value) {
    if constexpr (kIsOptional) {
      return *value;
    } else {
      return value;
    }
  }

  std::string_view path_;
  T Struct::* member_;
  Printed printed_;
  Codec codec_;
};

}  // namespace guccho::ops::field_table
