// A health note's payload is the node ID `about`, a space, and the delay in milliseconds.
#include "node/cluster/links/health_note.h"

#include <fmt/core.h>

#include <charconv>

namespace guccho::cluster {
namespace {

constexpr uint64_t kHealthModule = 0x47756363686f4874;  // "GucchoHt"

}  // namespace

bus::ModuleBody print_health_note(const HealthNote& note) {
  return {.module_id = kHealthModule,
          .type = std::to_underlying(note.kind),
          .payload = fmt::format("{} {}", note.about.view(), note.delay.count())};
}

std::optional<HealthNote> parse_health_note(const bus::ModuleBody& body) {
  const std::string_view text = body.payload;
  const size_t space = text.find(' ');
  const bool is_known = body.type != 0 && body.type <= std::to_underlying(HealthNote::Kind::kDuplicateWrote);
  if (body.module_id != kHealthModule || !is_known || space == std::string_view::npos) return std::nullopt;
  const auto about = NodeId::parse(text.substr(0, space));
  uint32_t delay = 0;
  if (!about || std::from_chars(text.data() + space + 1, text.data() + text.size(), delay).ec != std::errc())
    return std::nullopt;
  return HealthNote{.kind = static_cast<HealthNote::Kind>(body.type), .about = *about, .delay = Millis(delay)};
}

}  // namespace guccho::cluster
