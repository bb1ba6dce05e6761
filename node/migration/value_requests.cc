// The requests for each type of value.
#include "node/migration/value_requests.h"

#include <fmt/core.h>

#include <algorithm>
#include <span>

#include "node/base/real.h"
#include "node/rdb/dump.h"
#include "node/types/hash/hash_table.h"
#include "node/types/hash/hash_value.h"
#include "node/types/list/list_blocks.h"
#include "node/types/set/set_table.h"
#include "node/types/stream/stream_block.h"
#include "node/types/stream/stream_value.h"
#include "node/types/string/string_value.h"
#include "node/types/zset/zset_tree.h"

namespace guccho::migration {
namespace {

constexpr size_t kShortString = 512;
// One request keeps a worker of the target for about a tenth of a millisecond.
constexpr size_t kMostArguments = 1024;
constexpr size_t kMostRequestBytes = size_t{64} << 10;

// 0 would mean no expiry.
std::string expiry_text(const store::Entry& entry) {
  return entry.has_expiry() ? std::to_string(std::max<int64_t>(entry.expiry_millis(), 1)) : "0";
}

std::string id_text(const store::StreamId& id) {
  return fmt::format("{}-{}", id.ms, id.seq);
}

void add_field_expiry(Requests& out, Database db, std::string_view key, std::string_view field, int64_t expiry) {
  if (expiry == store::HashValue::kNoExpiry) return;
  out.add(db, {"HPEXPIREAT", key, std::to_string(expiry), "FIELDS", "1", field});
}

}  // namespace

void WholeValues::add(Database db, const store::Entry& entry) {
  if (!old_target_ && entry.has_timed_fields()) return add_timed_hash(db, entry);
  if (old_target_ || entry.type() != store::Type::kString) {
    const std::string_view command = old_target_ ? "RESTORE-ASKING" : "RESTORE";
    return out_.add(db, {command, entry.key(), expiry_text(entry), rdb::dump(entry, false), "REPLACE", "ABSTTL"});
  }
  store::IntText scratch;
  const std::string_view value = store::string_bytes(entry, scratch);
  if (entry.has_expiry()) return out_.add(db, {"SET", entry.key(), value, "PXAT", expiry_text(entry)});
  if (value.size() > kShortString) return out_.add(db, {"SET", entry.key(), value});
  if (db != strings_db_ || strings_.arguments() >= kMostArguments) flush();
  strings_db_ = db;
  strings_.add(entry.key());
  strings_.add(value);
}

// Redis and Valkey each have their own payload for such a hash.
void WholeValues::add_timed_hash(Database db, const store::Entry& entry) {
  LongRequest fields;
  Requests expiries;
  store::for_each_timed_field(entry, [&](std::string_view field, std::string_view value, int64_t expiry) {
    fields.add(field);
    fields.add(value);
    add_field_expiry(expiries, db, entry.key(), field, expiry);
  });
  add_removal(db, entry.key());
  fields.flush(out_, db, {"HSET", entry.key()});
  out_.take(expiries);
  if (entry.has_expiry()) out_.add(db, {"PEXPIREAT", entry.key(), expiry_text(entry)});
}

void WholeValues::add_removal(Database db, std::string_view key) {
  if (old_target_) out_.add(db, {"ASKING"});
  out_.add(db, {"DEL", key});
}

void ValueParts::begin_value(uint64_t /*id*/, const store::Entry& entry) {
  using store::Type;
  key_ = entry.key();
  const Type type = entry.type();
  command_ = type == Type::kHash ? "HSET" : type == Type::kSet ? "SADD" : type == Type::kZset ? "ZADD" : "RPUSH";
  out_.add(db_, {"UNLINK", key_});
  if (type == Type::kStream) {
    // No command makes a pending entry whose stream entry was deleted.
    const store::Stream& stream = store::stream_of(entry);
    out_.add(db_, {"RESTORE", key_, "0", rdb::dump_stream_groups(entry)});
    at_end_.add(db_, {"XSETID", key_, id_text(stream.last_id), "ENTRIESADDED", std::to_string(stream.entries_added),
                      "MAXDELETEDID", id_text(stream.max_deleted_id)});
  }
  if (entry.has_expiry()) at_end_.add(db_, {"PEXPIREAT", key_, expiry_text(entry)});
}

void ValueParts::elements(uint64_t /*id*/, store::Type type, std::span<void* const> items) {
  for (const void* item : items) {
    if (type == store::Type::kSet) {
      elements_.add(store::SetTable::text(item));
    } else if (type == store::Type::kZset) {
      const auto& scored = *static_cast<const store::ScoredItem*>(item);
      RealText scratch;
      elements_.add(print_real(scored.score(), scratch));
      elements_.add(scored.member());
    } else {
      const auto& pair = *static_cast<const store::FieldPair*>(item);
      elements_.add(pair.field());
      elements_.add(pair.value());
      add_field_expiry(field_expiries_, db_, key_, pair.field(), pair.expiry());
    }
    flush_if_long();
  }
}

void ValueParts::list_block(uint64_t /*id*/, const store::ListBlock& block) {
  store::IntText scratch;
  for (store::ListCursor at(std::span(&block, 1), block.count, 0); !at.at_end(); at.next()) {
    elements_.add(at.element().text(scratch));
    flush_if_long();
  }
}

void ValueParts::stream_block(uint64_t /*id*/, const store::StreamId& master, std::string_view listpack) {
  store::StreamBlockWalk walk(listpack, master);
  store::IntText scratch;
  for (store::StreamEntry entry; walk.next(entry);) {
    if (entry.deleted) continue;
    entry.for_each_field([&](const store::ListpackElement& field, const store::ListpackElement& value) {
      elements_.add(field.text(scratch));
      elements_.add(value.text(scratch));
    });
    elements_.flush(out_, db_, {"XADD", key_, id_text(entry.id)});
  }
}

void ValueParts::string_part(uint64_t /*id*/, std::string_view bytes) {
  out_.add(db_, {"APPEND", key_, bytes});
}

void ValueParts::end_value(uint64_t /*id*/) {
  flush();
  out_.take(at_end_);
}

void ValueParts::flush_if_long() {
  if (elements_.arguments() >= kMostArguments || elements_.size() >= kMostRequestBytes) flush();
}

void ValueParts::flush() {
  elements_.flush(out_, db_, {command_, key_});
  out_.take(field_expiries_);
}

}  // namespace guccho::migration
