// XXH3, inlined from its header.
#include "node/persistence/aof_checksum.h"

#include <fmt/compile.h>
#include <fmt/format.h>

#define XXH_INLINE_ALL
#define XXH_NO_INLINE_HINTS 1  // g++ cannot follow its forced inlining at -Og
#include <xxhash.h>

#include <iterator>

#include "node/persistence/mark.h"

namespace guccho::persistence {

struct AofChecksum::State {
  XXH3_state_t hash;
};

AofChecksum::AofChecksum() : state_(std::make_unique<State>()) {
  reset();
}

AofChecksum::~AofChecksum() = default;

void AofChecksum::reset() {
  XXH3_64bits_reset(&state_->hash);
}

void AofChecksum::copy_from(const AofChecksum& other) {
  XXH3_copyState(&state_->hash, &other.state_->hash);
}

void AofChecksum::add(std::string_view commands) {
  if (!commands.empty()) XXH3_64bits_update(&state_->hash, commands.data(), commands.size());
}

uint32_t AofChecksum::value() const {
  return static_cast<uint32_t>(XXH3_64bits_digest(&state_->hash));
}

void AofChecksum::append_line(std::string& out, int64_t offset) const {
  fmt::format_to(std::back_inserter(out), FMT_COMPILE("{}{} {:08x}\r\n"), kSumLine, offset, value());
}

bool AofChecksum::matches(std::string_view line) const {
  return line.ends_with(fmt::format(FMT_COMPILE(" {:08x}"), value()));
}

std::optional<LastSumLine> last_sum_line(std::string_view bytes) {
  constexpr size_t kLongestSumLine = 40;
  constexpr size_t kAfterOffset = std::string_view(" 01234567\r\n").size();
  bytes.remove_prefix(bytes.size() - std::min(bytes.size(), kLongestSumLine));
  const size_t begin = bytes.rfind(kSumLine);
  if (begin == std::string_view::npos || !bytes.ends_with("\r\n")) return std::nullopt;
  const std::string_view rest = bytes.substr(begin + kSumLine.size());
  const auto offset = parse_count(rest.substr(0, rest.size() - std::min(rest.size(), kAfterOffset)));
  return offset ? std::optional(LastSumLine{bytes.size() - begin, *offset}) : std::nullopt;
}

}  // namespace guccho::persistence
