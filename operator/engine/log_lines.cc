// Log lines that stay one line of text, whatever a spec, a node or a webhook put into a message.
#include "operator/engine/log_lines.h"

#include <fmt/format.h>

#include "node/base/encoding.h"
#include "node/base/log.h"

namespace guccho::ops {
namespace {

// Writes the bytes of control characters as \xNN. In UTF-8, those from U+0080 to U+009F begin with 0xC2.
std::string terminal_safe(std::string_view bytes) {
  const std::string text = escape_invalid_utf8(bytes);
  const auto byte_at = [&](size_t i) { return static_cast<unsigned char>(text[i]); };
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool control = byte_at(i) < 0x20 || byte_at(i) == 0x7f || (byte_at(i) == 0xc2 && byte_at(i + 1) < 0xa0) ||
                         (i > 0 && byte_at(i - 1) == 0xc2 && byte_at(i) < 0xa0);
    out += control ? fmt::format("\\x{:02x}", byte_at(i)) : std::string(1, text[i]);
  }
  return out;
}

}  // namespace

void log_event(const ObjectKey& cluster, const Event& event) {
  log::write(event.severity == Event::Severity::kWarning ? log::Level::kWarning : log::Level::kNotice,
             terminal_safe(fmt::format("{}: {}: {}", cluster.str(), event.reason, event.message)));
}

void log_outcome(const ObjectKey& cluster, const Outcome& outcome) {
  if (outcome.error.empty() || outcome.error_is_event) return;
  log::write(log::Level::kWarning, terminal_safe(fmt::format("{}: {}", cluster.str(), outcome.error)));
}

}  // namespace guccho::ops
