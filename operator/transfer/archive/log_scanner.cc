// Reads the headers and each command's name and the number of a SELECT, and skips all other bytes.
#include "operator/transfer/archive/log_scanner.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ranges>

#include "node/commands/log_notes.h"
#include "operator/transfer/client/connection.h"

namespace guccho::transfer {
namespace {

// Each of its arguments is a key.
bool only_removes_keys(const commands::CommandSpec& spec) {
  return spec.keys.size() == 1 && (spec.keys[0].flags & commands::kKeyRM) != 0 && spec.keys[0].last == -1;
}

}  // namespace

Status LogScanner::feed(std::string_view bytes) {
  constexpr size_t kLongestName = 64;
  while (!bytes.empty()) {
    size_t size = 1;
    if (at_.bytes_left != 0) {
      size = std::min<uint64_t>(at_.bytes_left, bytes.size());
      at_.bytes_left -= size;
      if (at_.word != Word::kOther) word_ += bytes.substr(0, std::min(size, kLongestName - word_.size()));
      if (at_.word != Word::kOther && at_.bytes_left == 0) end_word();
    } else if (!take_header_byte(bytes.front())) {
      return fail(fmt::format("its log has no command at offset {}", offset_));
    }
    bytes.remove_prefix(size);
    offset_ += static_cast<int64_t>(size);
  }
  return {};
}

bool LogScanner::take_header_byte(char byte) {
  if (!std::exchange(at_.is_in_header, true)) return byte == (at_.words_left == 0 ? '*' : '$');
  if (byte >= '0' && byte <= '9') {
    at_.number = at_.number * 10 + static_cast<uint64_t>(byte - '0');
    return at_.number <= UINT32_MAX;
  }
  if (byte != '\n') return byte == '\r';
  at_ = at_.words_left == 0 ? Place{.words_left = at_.number, .word = Word::kName}
                            : Place{.words_left = at_.words_left - 1, .bytes_left = at_.number + 2, .word = at_.word};
  return true;
}

void LogScanner::end_word() {
  const Word word = std::exchange(at_.word, Word::kOther);
  if (word == Word::kName) {
    note_command();
  } else if (word == Word::kNote) {
    if (word_.starts_with(commands::kCatalogPing)) last_write_ = offset_;
  } else {
    database_ = static_cast<uint64_t>(number_in(word_));
  }
  word_.clear();
}

void LogScanner::note_command() {
  constexpr size_t kMostWaitingFlushes = 10'000;
  using commands::Role;
  using commands::ShardEffect;
  if (word_ != last_name_) {
    last_name_ = word_;
    last_spec_ = commands::resolve(std::array{std::string_view(word_).substr(0, word_.size() - 2)});
  }
  const Role role = role_of(last_spec_);
  if (role == Role::kPing) at_.word = Word::kNote;
  if (role == Role::kPing || role == Role::kReplconf || role == Role::kMulti || role == Role::kExec) return;
  last_write_ = offset_;
  const ShardEffect effect = last_spec_ != nullptr ? last_spec_->effect : ShardEffect::kNone;
  const bool flushes = effect == ShardEffect::kClearsAll || effect == ShardEffect::kClearsDatabase;
  if (flushes && flushes_.size() < kMostWaitingFlushes)
    flushes_.push_back({offset_, effect == ShardEffect::kClearsAll ? std::nullopt : std::optional(database_)});
  if (role == Role::kSelect) at_.word = Word::kDatabase;
  if (last_spec_ != nullptr && only_removes_keys(*last_spec_)) note_deletion();
}

// Deletions that lie close together share an entry.
void LogScanner::note_deletion() {
  constexpr int64_t kLongestRun = 16 << 10;
  constexpr size_t kMostWaitingRuns = 100'000;
  for (LoggedDeletions& run : std::views::reverse(deletions_)) {
    if (offset_ - run.first > kLongestRun) break;
    if (run.database != database_) continue;
    run.last = offset_;
    run.keys += at_.words_left;
    return;
  }
  if (deletions_.size() < kMostWaitingRuns) deletions_.push_back({offset_, offset_, database_, at_.words_left});
}

void LogScanner::rewind(int64_t offset) {
  offset_ = offset;
  last_write_ = std::min(last_write_, offset);
  at_ = {};
  word_.clear();
  database_ = 0;
  std::erase_if(deletions_, [&](const LoggedDeletions& run) { return run.first >= offset; });
  std::erase_if(flushes_, [&](const LoggedFlush& flush) { return flush.offset >= offset; });
}

std::vector<LoggedFlush> LogScanner::take_flushes_before(int64_t offset) {
  const auto end = std::ranges::lower_bound(flushes_, offset, {}, &LoggedFlush::offset);
  std::vector<LoggedFlush> taken(flushes_.begin(), end);
  flushes_.erase(flushes_.begin(), end);
  return taken;
}

std::vector<LoggedDeletions> LogScanner::take_deletions_before(int64_t offset) {
  const auto end = std::ranges::lower_bound(deletions_, offset, {}, &LoggedDeletions::first);
  std::vector<LoggedDeletions> taken(deletions_.begin(), end);
  std::erase_if(deletions_, [&](const LoggedDeletions& run) { return run.last < offset; });
  return taken;
}

}  // namespace guccho::transfer
