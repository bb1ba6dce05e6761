// The commands for each type.
#include "operator/transfer/target/key_writer.h"

#include <algorithm>
#include <array>
#include <cstring>

namespace guccho::transfer {
namespace {

// By KeyType.
constexpr std::array<std::string_view, 6> kElementCommands = {"SETRANGE", "RPUSH", "SADD", "ZADD", "HSET", "XADD"};

struct SpooledBlock {
  store::StreamId master;
  uint64_t size = 0;
};

// Commands refuse 0 and earlier.
std::string expiry_text(UnixMillis time) {
  return std::to_string(std::max<int64_t>(time.time_since_epoch().count(), 1));
}

}  // namespace

Status KeyWriter::function(std::string_view code) {
  feed_.add_to_all(Words{"FUNCTION", "LOAD", "REPLACE", code});
  return feed_.status();
}

void KeyWriter::flush() {
  if (!open_.empty()) feed_.add(slot_, db_, open_);
  open_.clear();
}

void KeyWriter::begin(Slot slot, std::string_view command, std::string_view key) {
  flush();
  slot_ = slot;
  db_ = database();
  command_ = command;
  key_ = key;
}

Status KeyWriter::take_string(Slot slot, std::string_view key, std::string_view value,
                              std::optional<UnixMillis> expiry) {
  if (expiry) {
    if (keys_ == Keys::kMayExist) flush();
    feed_.add(slot, database(), {"SET", key, value, "PXAT", expiry_text(*expiry)});
    return feed_.status();
  }
  // Our own snapshots have the keys of a slot in a row.
  if (open_.empty() || open_.is_full() || slot != slot_ || database() != db_) {
    begin(slot, "MSET", "");
    open_.add(command_);
  }
  open_.add(key);
  open_.add(value);
  return feed_.status();
}

Status KeyWriter::take(Slot slot, rdb::Record&& record) {
  if (const auto* whole = std::get_if<std::string>(&record.value))
    return take_string(slot, record.key, *whole, record.expiry);
  const KeyType type = type_of(record.value);
  begin(slot, kElementCommands.at(static_cast<size_t>(type)), record.key);
  if (record.first && keys_ == Keys::kMayExist) feed_.add(slot, db_, {"UNLINK", key_});
  const std::optional<UnixMillis> expiry = record.expiry;
  if (type == KeyType::kStream) {
    if (Status taken = take_stream(std::move(record)); !taken) return taken;
  } else if (type == KeyType::kString) {
    take_string_part(std::get<rdb::StringPart>(record.value), record.first);
  } else {
    for_each_element(record.value, *this);
  }
  flush();
  if (expiry) feed_.add(slot, db_, {"PEXPIREAT", key_, expiry_text(*expiry)});
  return feed_.status();
}

// The last byte comes first, so the node allocates the exact size. A string that grows gets up to twice as much.
void KeyWriter::take_string_part(const rdb::StringPart& part, bool is_first) {
  if (is_first) {
    feed_.add(slot_, db_, {command_, key_, std::to_string(part.whole_size - 1), " "});
    string_offset_ = 0;
  }
  feed_.add(slot_, db_, {command_, key_, std::to_string(string_offset_), part.bytes});
  string_offset_ += part.bytes.size();
}

void KeyWriter::element(Arguments words, int64_t expiry) {
  if (open_.empty()) open_.add(Words{command_, key_});
  open_.add(words);
  if (open_.is_full() || expiry != 0 || command_ == "XADD") flush();
  if (expiry != 0) feed_.add(slot_, db_, {"HPEXPIREAT", key_, std::to_string(expiry), "FIELDS", "1", words[0]});
}

Status KeyWriter::take_stream(rdb::Record&& record) {
  auto& part = std::get<store::StreamImage>(record.value);
  if (record.first && record.last) {
    feed_.add(slot_, db_, {"RESTORE", key_, "0", payload_of(part)});
    return {};
  }
  for (const store::StreamImage::Block& block : part.blocks) {
    const SpooledBlock head{block.master, block.listpack.size()};
    Status kept = blocks_.append({reinterpret_cast<const char*>(&head), sizeof head});
    if (kept) kept = blocks_.append(block.listpack);
    if (!kept) return kept;
  }
  add_numbers_and_groups(stream_, std::move(part));
  return record.last ? write_big_stream() : Status();
}

// No command makes a pending entry whose stream entry was deleted. So the groups come by RESTORE.
Status KeyWriter::write_big_stream() {
  store::StreamImage stream = std::exchange(stream_, {});
  const Spool blocks = std::exchange(blocks_, {});
  feed_.add(slot_, db_, {"RESTORE", key_, "0", payload_of({.groups = std::move(stream.groups)})});
  for (uint64_t at = 0; at < blocks.size() && feed_.status();) {
    SpooledBlock head;
    Result<std::string> bytes = blocks.part(at, sizeof head);
    if (bytes) std::memcpy(&head, bytes->data(), sizeof head);
    if (bytes) bytes = blocks.part(at + sizeof head, head.size);
    if (!bytes) return error_of(bytes);
    for_each_entry({head.master, std::move(*bytes)}, *this);
    at += sizeof head + head.size;
  }
  const uint64_t added = stream.has_history ? stream.entries_added : stream.length;
  feed_.add(slot_, db_,
            {"XSETID", key_, text_of(stream.last_id), "ENTRIESADDED", std::to_string(added), "MAXDELETEDID",
             text_of(stream.max_deleted_id)});
  return {};
}

}  // namespace guccho::transfer
