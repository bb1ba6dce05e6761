// Which commands may run on copies.
#include "node/runtime/router/commit/copies.h"

#include <algorithm>

#include "node/base/memory_limit.h"
#include "node/resp/reply_reader.h"
#include "node/resp/writer.h"

namespace guccho::runtime {

namespace {

// A round trip costs less than to run a longer command twice.
constexpr size_t kLongestPredicted = size_t{32} << 10;
constexpr size_t kMostCopyBytes = size_t{32} << 20;
constexpr size_t kBytesPerName = 64;
constexpr size_t kUncheckedNameBytes = size_t{256} << 10;

// Subcommands, such as OBJECT ENCODING, tell how the owner stores a value.
bool depends_only_on_values(const commands::CommandSpec& spec) {
  return spec.where == commands::Where::kOwner && spec.parent == nullptr && spec.named_databases == nullptr &&
         spec.spanning != commands::Spanning::kSort && !spec.has(commands::kPubsub) && !spec.has(commands::kAdmin) &&
         !spec.has(commands::kWritesAtRandom) && !spec.has(commands::kSendsKeysAway) &&
         (!spec.has(commands::kUsesLinkedKeys) || spec.renames());
}

// As SETEX does, and SET without options.
bool replaces_blindly(const commands::CommandSpec& spec, size_t argc, const commands::KeyPosition& key) {
  constexpr uint16_t kReplaces = commands::kKeyOW | commands::kKeyUpdate;
  return spec.one_key && (spec.categories & commands::kCatString) != 0 && (key.flags & kReplaces) == kReplaces &&
         std::cmp_equal(argc, std::abs(spec.arity));
}

}  // namespace

Copies::Copies(const Job& job, const commands::Caller& caller) : scratch_(job, caller) {
  scratch_.caller.in_exec = true;
  scratch_.caller.may_block = false;
}

void Copies::take(std::span<const std::string> keys, std::string_view reply) {
  resp::Elements copies(reply);
  for (const std::string& key : keys) {
    const std::string_view copy = copies.next();
    scratch_.erase(key);
    copy.empty() || copy.starts_with(':') ? void(known_.erase(key))
                                          : void(known_[key] = copy.starts_with('*') ? copy : "");
  }
}

void Copies::note_existing(std::string_view keys) {
  resp::Elements names(keys);
  const size_t bytes = std::min(keys.size() + kBytesPerName * names.left(), kMostCopyBytes);
  if (is_memory_short() || (bytes > kUncheckedNameBytes && !has_room_for(2 * bytes))) return;
  while (names.left() != 0 && existing_bytes_ < kMostCopyBytes) {
    const auto [name, is_new] = existing_.emplace(resp::text_of(names.next()));
    if (is_new) existing_bytes_ += name->size() + kBytesPerName;
  }
}

// Any write may remove its keys. Returns the reply if the command deletes only keys that were known to exist.
std::optional<std::string> Copies::forget_existing(const commands::CommandSpec& spec,
                                                   std::span<const std::string_view> args, Database db) {
  if (existing_.empty() || !spec.has(commands::kWrite)) return std::nullopt;
  size_t count = 0;
  for (const commands::KeyPosition& key : keys_) {
    const auto found = existing_.find(args[key.index]);
    if (found == existing_.end()) continue;
    existing_bytes_ -= found->size() + kBytesPerName;
    existing_.erase(found);
    ++count;
  }
  const bool deletes = spec.deletes_keys() && spec.scope == commands::Scope::kEachKey && db == scratch_.caller.db;
  return deletes && count == keys_.size() ? std::optional(":" + std::to_string(count) + "\r\n") : std::nullopt;
}

bool Copies::prepare(std::string_view key, bool is_replaced) {
  const auto found = known_.find(key);
  if (found == known_.end()) return is_replaced;
  if (found->second.empty() || is_replaced) return true;
  const std::string copy = std::exchange(found->second, {});
  resp::Elements parts(copy);
  const std::string_view payload = resp::text_of(parts.next());
  return !scratch_.load(key, payload, resp::integer_of(parts.next())).starts_with('-');
}

std::optional<std::string> Copies::run(const commands::CommandSpec& spec, std::span<const std::string_view> args,
                                       Database db, resp::Version version) {
  if (spec.keys.empty() || !commands::find_keys(spec, args, keys_)) keys_.clear();
  if (keys_.empty()) return std::nullopt;
  std::optional<std::string> deleted = forget_existing(spec, args, db);
  const bool is_blind = replaces_blindly(spec, args.size(), keys_.front());
  if (!deleted && db == scratch_.caller.db && depends_only_on_values(spec) &&
      resp::request_bytes(args) <= kLongestPredicted && scratch_.bytes() <= kMostCopyBytes && !is_memory_short() &&
      std::ranges::all_of(keys_,
                          [&](const commands::KeyPosition& key) { return prepare(args[key.index], is_blind); })) {
    scratch_.caller.resp = version;
    std::string reply = scratch_.run(args);
    if (is_blind && !reply.starts_with('-')) known_[std::string(args[1])].clear();
    if (!lacks_memory(fault_of(reply))) return reply;
  }
  for (const commands::KeyPosition& key : keys_) {
    if (const auto found = known_.find(args[key.index]); found != known_.end()) known_.erase(found);
    scratch_.erase(args[key.index]);
  }
  return deleted;
}

}  // namespace guccho::runtime
