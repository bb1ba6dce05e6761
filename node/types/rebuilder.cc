// The steps that all types share: deleting the old value, batches of elements, and the expiry.
#include "node/types/rebuilder.h"

#include <algorithm>

#include "node/rdb/dump.h"
#include "node/types/definition.h"

namespace guccho::types {
namespace {

constexpr size_t kShortString = 512;
// One request keeps a worker of the target for about a tenth of a millisecond.
constexpr size_t kMostWords = 1024;
constexpr size_t kMostRequestBytes = size_t{64} << 10;

// Commands refuse 0 and earlier times, or take 0 for no expiry.
std::string expiry_text(UnixMillis time) {
  return std::to_string(std::max<int64_t>(time.time_since_epoch().count(), 1));
}

}  // namespace

Status Recipe::add_record(rdb::Record& record, Spill& /*spill*/) {
  record.image()->for_each_element(*this);
  return {};
}

void Recipe::element(std::span<const std::string_view> words, int64_t /*expiry*/) {
  out_.add_element(command_, words);
}

void Rebuilder::add_string(std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) {
  if (expiry || value.size() > kShortString) {
    if (keys_ == Keys::kMayRepeat) flush();
    return expiry ? send({"SET", key, value, "PXAT", expiry_text(*expiry)}) : send({"SET", key, value});
  }
  if (open_.words() == 0) open_.add("MSET");
  open_.add(key);
  open_.add(value);
  flush_if_full();
}

void Rebuilder::add_entry(const store::Entry& entry) {
  definition_of(entry.type()).rebuild_small(entry, *this);
}

void Rebuilder::add_payload(std::string_view command, const store::Entry& entry) {
  if (keys_ == Keys::kMayRepeat) flush();
  const std::string expiry = entry.has_expiry() ? expiry_text(*entry.expiry()) : "0";
  send({command, entry.key(), expiry, rdb::dump(entry, false), "REPLACE", "ABSTTL"});
}

Status Rebuilder::add_record(rdb::Record&& record, Spill& spill) {
  if (record.image() == nullptr) {
    add_string(record.key, std::get<std::string>(record.value), record.expiry);
    return {};
  }
  if (record.first) begin_key(record.key, record.image()->type());
  Status added = recipe_->add_record(record, spill);
  if (added && record.last) end_key(record.expiry);
  return added;
}

void Rebuilder::begin_value(uint64_t /*id*/, const store::Entry& entry) {
  walked_expiry_ = entry.expiry();
  begin_key(entry.key(), entry.type()).begin_walk(entry);
}

void Rebuilder::elements(uint64_t /*id*/, store::Type /*type*/, store::WalkedItems items) {
  for (const void* item : items) recipe_->add_item(item);
}

Recipe& Rebuilder::begin_key(std::string_view key, store::Type type) {
  flush();
  key_ = key;
  if (keys_ != Keys::kAbsent) send({"UNLINK", key_});
  recipe_ = definition_of(type).recipe(*this);
  return *recipe_;
}

void Rebuilder::end_key(std::optional<UnixMillis> expiry) {
  flush();
  std::exchange(recipe_, nullptr)->finish();
  if (expiry) send({"PEXPIREAT", key_, expiry_text(*expiry)});
}

bool Rebuilder::add_element(std::string_view command, std::span<const std::string_view> words) {
  if (open_.words() == 0) {
    open_.add(command);
    open_.add(key_);
  }
  open_.add(words);
  return flush_if_full();
}

bool Rebuilder::flush_if_full() {
  const bool is_full = open_.words() >= kMostWords || open_.bytes() >= kMostRequestBytes + key_.size();
  if (is_full) flush();
  return is_full;
}

void Rebuilder::flush() {
  if (open_.words() != 0) sink_.add_request(open_);
  open_.clear();
}

}  // namespace guccho::types
