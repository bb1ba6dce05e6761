// Linked keys are kept as bits of their hashes, so the memory is fixed.
#include "operator/transfer/restore/log_survey.h"

#include <fmt/format.h>

#include "node/commands/dialects.h"
#include "node/commands/log_notes.h"
#include "node/commands/room.h"

namespace guccho::transfer {
namespace {

constexpr size_t kLinkBits = size_t{1} << 22;
constexpr size_t kNameBits = size_t{1} << 26;

size_t link_bit_of(std::string_view key) {
  return std::hash<std::string_view>()(key) % kLinkBits;
}

size_t name_bit_of(std::string_view key) {
  return std::hash<std::string_view>()(key) % kNameBits;
}

bool takes_patterns(const commands::CommandSpec& spec) {
  return std::ranges::any_of(spec.keys,
                             [](const commands::KeySpec& key) { return key.reaches_beyond_slot != nullptr; });
}

}  // namespace

LogSurvey LogSurvey::with_names() {
  LogSurvey survey([](std::string_view /*key*/) { return true; }, true);
  survey.named_hashes_.resize(kNameBits);
  return survey;
}

Status LogSurvey::add(Arguments command) {
  const commands::CommandSpec* spec = commands::resolve(command);
  if (spec == nullptr || !commands::arity_fits(*spec, command.size())) {
    if (commands::is_about_slots(command)) return {};
    return fail(
        fmt::format("it has the command {}, which needs a newer version of this program", quoted_key(command[0])));
  }
  if (spec->named_databases != nullptr) {
    for (const std::string_view number : spec->named_databases(command))
      need_.databases = std::max(need_.databases, static_cast<uint64_t>(number_in(number)) + 1);
  }
  if (spec->effect == commands::ShardEffect::kSwapsDatabases && !can_swap_) needs_other_keys_ = links_all_ = true;
  const bool has_keys = !spec->has(commands::kPubsub) && !spec->keys.empty() &&
                        commands::find_keys(*spec, command, keys_) && !keys_.empty();
  if (const auto catalog = commands::logged_catalog(command)) return need_.set_catalog(*catalog);
  if (!has_keys && spec->effect == commands::ShardEffect::kNone) return {};
  ++commands_;
  need_.add_command(command);
  for (const std::string_view word : command) need_.longest_argument = std::max(need_.longest_argument, word.size());
  changes_wanted_keys_ |= !has_keys;
  if (has_keys) add_keys(*spec, command);
  return {};
}

void LogSurvey::add_keys(const commands::CommandSpec& spec, Arguments command) {
  constexpr size_t kSampleWords = 15;
  constexpr size_t kSampleBytes = 1000;
  if (const auto [sample, is_new] = samples_.try_emplace(spec.id); is_new) {
    for (const std::string_view word : command.first(std::min(command.size(), kSampleWords)))
      sample->second.emplace_back(word.substr(0, kSampleBytes));
  }
  uint64_t bytes = 0;
  for (const std::string_view word : command) bytes += word.size() + commands::kElementOverhead;
  size_t wanted = 0;
  for (const commands::KeyPosition& key : keys_) {
    if (!named_hashes_.empty()) named_hashes_[name_bit_of(command[key.index])] = true;
    if (!is_wanted_(command[key.index])) continue;
    ++wanted;
    if (!written_.empty()) written_[key_slot(command[key.index]).value] += bytes / keys_.size();
  }
  changes_wanted_keys_ |= wanted != 0;
  // An AOF of Redis 6 may hold a script itself, and a script may use keys that it does not name.
  links_all_ |= (spec.categories & commands::kCatScripting) != 0;
  if (keys_.size() > 1 && spec.for_one_key.empty()) add_link(spec, command, wanted);
}

void LogSurvey::add_link(const commands::CommandSpec& spec, Arguments command, size_t wanted) {
  const auto slot_of = [&](const commands::KeyPosition& key) { return key_slot(command[key.index]); };
  if (wanted != 0 && std::ranges::count(keys_, slot_of(keys_[0]), slot_of) != std::ssize(keys_)) ++links_over_slots_;
  needs_other_keys_ |= wanted != 0 && wanted != keys_.size();
  linked_hashes_.resize(kLinkBits);
  for (const commands::KeyPosition& key : keys_) linked_hashes_[link_bit_of(command[key.index])] = true;
  const auto is_pattern = [](std::string_view word) { return word.contains('*'); };
  const bool reaches_all = commands::has_patterns_beyond_slot(spec, command);
  if (!reaches_all && !(takes_patterns(spec) && std::ranges::any_of(command, is_pattern))) return;
  needs_other_keys_ |= wanted != 0;
  links_all_ |= reaches_all;
  linked_slots_.insert(key_slot(command[1]));
}

bool LogSurvey::is_linked(std::string_view key) const {
  if (links_all_ || linked_hashes_.empty()) return links_all_;
  return linked_hashes_[link_bit_of(key)] || linked_slots_.contains(key_slot(key));
}

bool LogSurvey::is_named(std::string_view key) const {
  return named_hashes_.empty() || named_hashes_[name_bit_of(key)];
}

void LogSurvey::finish() {
  if (!needs_other_keys_ && links_over_slots_ == 0) linked_hashes_ = std::vector<bool>();
}

}  // namespace guccho::transfer
