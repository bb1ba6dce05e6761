// Reading the limits from INFO and CONFIG GET, and comparing them with the data.
#include "operator/transfer/target/room.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

#include "node/base/clock.h"
#include "node/base/memory_lines.h"
#include "node/resp/reply_reader.h"

namespace guccho::transfer {
namespace {

uint64_t info_count(std::string_view info, std::string_view field) {
  return static_cast<uint64_t>(number_in(info_field(info, field)));
}

uint64_t minus_or_zero(uint64_t a, uint64_t b) {
  return a - std::min(a, b);
}

std::string mebibytes_text(uint64_t bytes) {
  return fmt::format("{:.1f} MiB", static_cast<double>(bytes) / (1 << 20));
}

// Clients fill a node up to the line `rest`. A transfer may use two more bands, which leaves one for its requests.
uint64_t room_within_memory_limit(std::string_view info) {
  // An empty node has 1.2 MiB. A generous figure would refuse a small, full node its own backup.
  constexpr uint64_t kStaticData = uint64_t{1536} << 10;
  const MemoryLines lines = MemoryLines::of(info_count(info, "mem_limit"));
  if (lines.limit == 0) return 0;
  uint64_t overhead = kStaticData;
  for (const char* part : {"mem_account_threads", "mem_account_other", "mem_account_replication", "mem_kernel"})
    overhead += info_count(info, part);
  // The node's own figure is exact, but maxmemory and the data that is to be replaced may lower it.
  const uint64_t at_rest = std::max(info_count(info, "mem_data_limit"), minus_or_zero(lines.rest, overhead));
  const uint64_t unfilled_backlog =
      info_count(info, "repl_backlog_active") *
      minus_or_zero(info_count(info, "repl_backlog_size"), info_count(info, "mem_account_replication"));
  return std::max<uint64_t>(1, minus_or_zero(at_rest + 2 * lines.band, unfilled_backlog));
}

void read_memory_limits(std::string_view info, Room& room) {
  room.may_exceed_maxmemory = true;
  room.has_replica_without_bloom = info_count(info, "replica_lacks_bloom") != 0;
  // Our releases without sketches do not have the field.
  room.has_node_without_sketches =
      !info_field(info, "guccho_version").empty() && info_field(info, "replica_lacks_sketches") != "0";
  room.has_replica_without_json = info_count(info, "replica_lacks_json") != 0;
  room.has_replica_without_field_expiry = info_count(info, "replica_lacks_field_expiry") != 0;
  room.workers = static_cast<uint16_t>(info_count(info, "worker_threads"));
  room.maxmemory = info_count(info, "maxmemory");
  room.within_memory_limit = room_within_memory_limit(info);
  room.evicted_keys = info_count(info, "evicted_keys");
  room.evicts = info_field(info, "maxmemory_policy").starts_with("allkeys");
  if (const uint64_t limit = info_count(info, "mem_data_limit"); limit != 0)
    room.free = minus_or_zero(limit, info_count(info, "mem_account_data"));
}

// A user without the right to this command gets no count of the target's own indexes.
Status read_catalog(Connection& node, const IntakeMark& mark, Room& room) {
  // A shard that is being filled answers only the program that fills it.
  if (mark.is_partial()) (void)node.call({"CLUSTER", "INTAKE", "ATTACH", mark.str()});
  const Result<std::string_view> reply = node.call({"CLUSTER", "GETINDEXES"});
  if (!reply) return node.is_broken() ? status_of(reply) : Status();
  room.catalog = search::Catalog::decode(resp::text_of(*reply)).value_or(room.catalog);
  return {};
}

void read_size_directives(std::string_view reply, Room& room) {
  std::map<std::string_view, int64_t> values;
  for (resp::Elements each(reply); each.left() >= 2;) {
    const std::string_view name = resp::text_of(each.next());
    values[name] = number_in(resp::text_of(each.next()));
  }
  const auto read = [&]<class Number>(std::string_view name, Number& field) {
    if (values.contains(name)) field = static_cast<Number>(values[name]);
  };
  read("hash-max-listpack-entries", room.packing.hash_max_listpack_entries);
  read("hash-max-listpack-value", room.packing.hash_max_listpack_value);
  read("zset-max-listpack-entries", room.packing.zset_max_listpack_entries);
  read("zset-max-listpack-value", room.packing.zset_max_listpack_value);
  read("set-max-intset-entries", room.packing.set_max_intset_entries);
  read("set-max-listpack-entries", room.packing.set_max_listpack_entries);
  read("set-max-listpack-value", room.packing.set_max_listpack_value);
  read("list-max-listpack-size", room.packing.list_max_listpack_size);
  room.longest_argument =
      static_cast<uint64_t>(std::min(values["proto-max-bulk-len"], values["client-query-buffer-limit"]));
}

bool limits_memory(const Room& room) {
  return room.maxmemory != 0 || room.within_memory_limit != 0;
}

// A full node is above maxmemory by its last write, and by the writes that ran ahead of its evictions. The estimate may
// be 6 % too high. The node itself refuses only at twice maxmemory and a mebibyte.
uint64_t allowed_by_maxmemory(const Room& room, const Need& need) {
  constexpr uint64_t kLeastSlack = uint64_t{256} << 10;
  if (!room.may_exceed_maxmemory) return room.maxmemory;
  return room.maxmemory + room.maxmemory / 10 + kLeastSlack + std::min(need.largest_key, room.maxmemory / 4 * 3);
}

// Returns the node's count of evicted keys.
Result<uint64_t> wait_for_evictions(Connection& node, Attempt& attempt) {
  constexpr Millis kLongestStandstill{1000};
  uint64_t least = UINT64_MAX;
  uint64_t evicted = UINT64_MAX;
  for (Instant until{};;) {
    const Result<std::string_view> info = node.call({"INFO"});
    if (!info) return error_of(info);
    const uint64_t limit = info_count(*info, "mem_data_limit");
    const auto above_limit = [&](const char* field) {
      return limit == 0 ? 0 : minus_or_zero(info_count(*info, field), limit);
    };
    // Evictions also count the few kB of each worker's empty store.
    const uint64_t excess = above_limit("used_memory");
    if (excess < least) until = monotonic_now() + kLongestStandstill;
    least = std::min(least, excess);
    const bool may_evict = info_field(*info, "maxmemory_policy") != "noeviction" && monotonic_now() < until;
    // The node reads the count and the memory at different moments, so only a repeated count is final.
    const uint64_t before = std::exchange(evicted, info_count(*info, "evicted_keys"));
    if ((excess != 0 || evicted != before) && may_evict && pause_for(attempt.stop(), Millis(20))) continue;
    if (const uint64_t bytes = above_limit("mem_account_data"); bytes != 0)
      attempt.progress().say(fmt::format("{} is full: its data is {} bytes above its limit", node.name(), bytes));
    return evicted;
  }
}

}  // namespace

Result<std::vector<Room>> ask_rooms(const Cluster& cluster, const std::vector<Shard>& shards,
                                    const std::stop_token& stop) {
  std::vector<Room> rooms;
  for (const Shard& shard : shards) {
    Result<Connection> node = cluster.connect(shard.primary, stop);
    if (!node) return error_of(node);
    Room room{.name = shard.primary.address.str(),
              .slots = shard.slots,
              .databases = static_cast<uint64_t>(shard.number("databases")),
              .maxmemory = static_cast<uint64_t>(shard.number("room"))};
    std::string info(resp::text_of(node->call({"INFO"}).value_or("")));
    if (!info.empty()) info += resp::text_of(node->call({"INFO", "guccho"}).value_or(""));
    if (!info.empty()) read_memory_limits(info, room);
    const Status read = info_count(info, "search_indexes") != 0 ? read_catalog(*node, shard.mark, room) : Status();
    if (!read) return error_of(read);
    const auto directives = node->call({"CONFIG", "GET", "*-max-*", "client-query-buffer-limit"});
    if (directives) read_size_directives(*directives, room);
    if (!directives && node->is_broken()) return error_of(directives);
    rooms.push_back(std::move(room));
  }
  return rooms;
}

std::optional<store::PackedLimits> packing_of(const std::vector<Room>& rooms) {
  const auto limited = std::ranges::find_if(rooms, limits_memory);
  return limited != rooms.end() ? std::optional(limited->packing) : std::nullopt;
}

std::optional<IndexPlan> plan_indexes(const std::vector<Room>& rooms, const search::Catalog& source, bool keeps_own) {
  auto definitions = source.contents().indexes;
  IndexPlan plan;
  for (const Room& room : rooms) {
    const auto& own = room.catalog->contents().indexes;
    if (keeps_own) definitions.insert(own.begin(), own.end());
    plan.primaries.push_back({room.slots, room.workers});
  }
  for (const auto& [name, definition] : definitions) plan.definitions.push_back(definition);
  return definitions.empty() ? std::nullopt : std::optional(std::move(plan));
}

Need need_of(const Room& room, const std::vector<const Census*>& counts) {
  return Census::need_of(counts, room.slots);
}

Status check_room(const Room& room, const Need& need) {
  if (need.json && room.has_replica_without_json) {
    return fail(
        fmt::format("JsonUnknown: there are JSON documents or indexes, and a replica of {} is not Guccho", room.name));
  }
  if (need.bloom && room.has_replica_without_bloom) {
    return fail(fmt::format("TypeUnknown: there are Bloom filters or suggestions, and a replica of {} is not Guccho",
                            room.name));
  }
  if (need.sketches && room.has_node_without_sketches) {
    return fail(
        fmt::format("TypeUnknown: there are time series, cuckoo filters or sketches, and {} or its replica is older or "
                    "is not Guccho",
                    room.name));
  }
  if (need.field_expiry && room.has_replica_without_field_expiry) {
    return fail(
        fmt::format("FieldExpiryUnknown: there are hash fields that expire, and a replica of {} did not say "
                    "that it knows them",
                    room.name));
  }
  if (need.split_rule && room.slots.size() != kSlotCount) {
    return fail(
        fmt::format("the compaction rule from {} to {} has its keys in two slots, so it needs a cluster with one "
                    "primary. Use such a cluster, or give the two keys one hash tag at the source",
                    quoted_key(need.split_rule->source), quoted_key(need.split_rule->destination)));
  }
  if (need.databases > room.databases) {
    return fail(fmt::format("there are keys in database {}, and {} has only {} databases", need.databases - 1,
                            room.name, room.databases));
  }
  if (room.longest_argument != 0 && need.longest_argument > room.longest_argument) {
    return fail(
        fmt::format("an element has {} bytes, and {} takes {}: raise proto-max-bulk-len and "
                    "client-query-buffer-limit",
                    need.longest_argument, room.name, room.longest_argument));
  }
  const auto too_small = [&](uint64_t bytes, std::string_view limit, uint64_t most) {
    return fail(fmt::format("the cluster is too small: {} needs about {}, and its {} {}", room.name,
                            mebibytes_text(bytes), limit, mebibytes_text(most)));
  };
  if (room.maxmemory != 0 && need.bytes > allowed_by_maxmemory(room, need))
    return too_small(need.bytes, "maxmemory is", room.maxmemory);
  // While the node stores an element, the request and the log hold it too.
  const uint64_t peak = need.bytes + 2 * need.longest_argument;
  if (room.within_memory_limit != 0 && peak > room.within_memory_limit)
    return too_small(peak, "memory limit leaves", room.within_memory_limit);
  return {};
}

Status check_room(const std::vector<Room>& rooms, const std::vector<const Census*>& counts) {
  for (const Room& room : rooms) {
    if (Status fits = check_room(room, need_of(room, counts)); !fits) return fits;
  }
  return {};
}

Status check_free_room(const Room& room, const Need& need, uint64_t freed) {
  const uint64_t added = minus_or_zero(need.bytes, freed);
  const uint64_t peak = added + added / 16 + (room.within_memory_limit != 0 ? need.longest_argument : 0);
  // A node that is full refuses even a RESTORE that replaces a key.
  if (!room.free || need.bytes == 0 || peak < *room.free) return {};
  return fail(fmt::format("{} needs about {} for these keys, and has {} free", room.name, mebibytes_text(peak),
                          mebibytes_text(*room.free)));
}

uint64_t count_evictions(const Cluster& cluster, const std::vector<Shard>& shards, const std::vector<Room>& before,
                         Attempt& attempt) {
  uint64_t evicted = 0;
  for (const Shard& shard : shards) {
    const auto room = std::ranges::find(before, shard.primary.address.str(), &Room::name);
    if (room == before.end() || !limits_memory(*room)) continue;
    Result<Connection> node = cluster.connect(shard.primary, attempt.stop());
    const Result<uint64_t> now = node ? wait_for_evictions(*node, attempt) : error_of(node);
    if (!now) attempt.progress().say("evictions are not counted: " + now.error().text);
    evicted += minus_or_zero(now.value_or(0), room->evicted_keys);
  }
  return evicted;
}

}  // namespace guccho::transfer
