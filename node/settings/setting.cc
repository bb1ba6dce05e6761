// The names and versions of settings.
#include "node/settings/setting.h"

#include <charconv>
#include <utility>

#include "node/base/crc.h"

namespace guccho::settings {
namespace {

constexpr std::string_view kUserPrefix = "user ";

}  // namespace

Kind kind_of(std::string_view name) {
  if (name.starts_with(kUserPrefix)) return Kind::kUser;
  return name.starts_with("bus ") ? Kind::kBus : Kind::kDirective;
}

std::string name_of_user(std::string_view user) {
  return std::string(kUserPrefix).append(user);
}

std::string_view user_in(std::string_view name) {
  return name.substr(kUserPrefix.size());
}

Setting make_setting(std::string name, int64_t stamp, std::string value) {
  const Version version{stamp, crc64(0, value)};
  return {std::move(name), version, std::move(value)};
}

std::optional<uint64_t> take_number(std::string_view& text) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  if (error != std::errc() || (end != text.end() && *end != ' ')) return std::nullopt;
  text = {end == text.end() ? end : end + 1, text.end()};
  return number;
}

std::optional<Version> take_version(std::string_view& text) {
  const std::optional<uint64_t> stamp = take_number(text);
  const std::optional<uint64_t> tie = take_number(text);
  if (!stamp || !tie || *stamp > Version::kGreatest) return std::nullopt;
  return Version{static_cast<int64_t>(*stamp), *tie};
}

}  // namespace guccho::settings
