// Reading versions and tags.
#include "operator/model/releases.h"

#include <charconv>

namespace guccho::ops {

std::optional<VersionNumbers> version_numbers(std::string_view version) {
  if (version.starts_with('v')) version.remove_prefix(1);
  VersionNumbers out{};
  const char* at = version.data();
  const char* const end = at + version.size();
  for (size_t i = 0; i < out.size(); ++i) {
    if (i > 0 && (at == end || *at != '.')) return std::nullopt;
    const auto [stop, error] = std::from_chars(i > 0 ? at + 1 : at, end, out[i]);
    if (error != std::errc()) return std::nullopt;
    at = stop;
  }
  return at == end ? std::optional(out) : std::nullopt;
}

std::string_view image_tag(std::string_view image) {
  image = image.substr(0, image.find('@'));
  const size_t colon = image.find_last_of(":/");  // a colon before the last slash is a port's
  return colon == image.npos || image[colon] == '/' ? std::string_view() : image.substr(colon + 1);
}

bool is_too_old(std::string_view version) {
  const auto numbers = version_numbers(version);
  return numbers && numbers < version_numbers(kOldestRelease);
}

}  // namespace guccho::ops
