// The checks, and then the writes.
#include "operator/transfer/merge/merge.h"

#include <fmt/format.h>

#include "node/base/clock.h"
#include "operator/transfer/keys/dump.h"
#include "operator/transfer/merge/key_pipelines.h"
#include "operator/transfer/merge/live_values.h"
#include "operator/transfer/target/rights.h"
#include "operator/transfer/target/room.h"

namespace guccho::transfer {
namespace {

std::string bulk_of(std::string_view word) {
  return fmt::format("${}\r\n{}\r\n", word.size(), word);
}

class Merger {
 public:
  Merger(const Payloads& payloads, Cluster& cluster, const MergeOrder& order, const Run& run)
      : payloads_(payloads), cluster_(cluster), order_(order), run_(run), pipelines_(cluster, run) {}

  Result<Merged> run() {
    run_.progress.begin("comparing", Progress::Unit::kKeys, payloads_.count());
    Status status = order_.only_compares ? Status() : repeat(run_, std::bind_front(&Merger::check_rights, this));
    if (status) status = find_existing();
    if (status) status = check_rooms();
    if (!status) return fail(status.error().text + ". No key was changed");
    result_.expired = payloads_.expired();
    result_.skipped = payloads_.skipped();
    if (order_.is_dry_run || order_.only_compares) return result_;
    run_.progress.begin("writing", Progress::Unit::kKeys, payloads_.count());
    if (status = write(); status) return result_;
    return fail(
        fmt::format("{}. At least {} of {} keys were written, each of them whole. The same command brings the rest",
                    status.error().text, result_.keys, payloads_.count()));
  }

 private:
  struct OfSlot {
    uint64_t added = 0;
    uint64_t freed = 0;
    uint64_t longest_payload = 0;
  };

  Status check_rights(Attempt& attempt) {
    if (Status connected = pipelines_.connect(attempt); !connected) return connected;
    Result<std::vector<Room>> rooms = ask_rooms(cluster_, pipelines_.shards(), attempt.stop());
    if (!rooms) return error_of(rooms);
    rooms_ = std::move(*rooms);
    Need need = payloads_.need();
    if (order_.returns_own_keys) need.split_rule.reset();
    Status status = rehearse(cluster_, pipelines_.shards(), attempt, [&](Feed& feed) {
      return payloads_.for_each_batch([&](const std::vector<Payload>& batch) {
        for (const Payload& each : batch) {
          feed.add(key_slot(each.key), each.db(), {"RESTORE", each.key, "0", ""});
          need.databases = std::max(need.databases, each.facts.db + 1);
        }
        return feed.status();
      });
    });
    for (const Room& room : rooms_) status = status ? attempt.give_up_unless(check_room(room, need)) : status;
    return status;
  }

  // `live_bytes` is the memory of the key that the cluster has.
  void count_key(const Payload& payload, LiveKey live, uint64_t live_bytes) {
    constexpr uint64_t kTableBytesOfKey = 12;
    const bool exists = live != LiveKey::kAbsent;
    const bool stays = exists && (!order_.overwrites || live == LiveKey::kEqual);
    if (order_.on_compared) order_.on_compared(payload, live);
    is_kept_[payload.facts.number] = stays;
    if (exists) ++(stays ? result_.kept : result_.overwritten);
    if (stays) return;
    ++result_.keys;
    OfSlot& own = by_slot_[key_slot(payload.key).value];
    own.added += payload.facts.memory + (exists ? 0 : kTableBytesOfKey);
    own.freed += live_bytes;
    own.longest_payload = std::max(own.longest_payload, payload.facts.bytes);
  }

  Status find_existing() {
    std::map<uint64_t, uint64_t> live_bytes;
    const auto request = [](const Payload& payload, const TakeBytes& out) {
      return out("*3\r\n" + bulk_of("MEMORY") + bulk_of("USAGE") + bulk_of(payload.key));
    };
    const auto reply = [&live_bytes](const Payload& payload, const Result<std::string_view>& usage) {
      if (usage && usage->starts_with(':'))
        live_bytes[payload.facts.number] = static_cast<uint64_t>(resp::integer_of(*usage));
      return status_of(usage);
    };
    LiveValues values(payloads_, pipelines_);
    return payloads_.for_each_batch([&](const std::vector<Payload>& batch) -> Status {
      live_bytes.clear();
      if (Status sent = pipelines_.send(batch, {request, reply}); !sent) return sent;
      const auto equal = order_.on_compared ? values.find_equal(batch, live_bytes) : std::set<uint64_t>();
      if (!equal) return error_of(equal);
      for (const Payload& payload : batch) {
        const auto live = live_bytes.find(payload.facts.number);
        if (live == live_bytes.end()) {
          count_key(payload, LiveKey::kAbsent, 0);
        } else {
          count_key(payload, equal->contains(live->first) ? LiveKey::kEqual : LiveKey::kDifferent, live->second);
        }
      }
      return {};
    });
  }

  Status check_rooms() const {
    for (const Room& room : rooms_) {
      Need need;
      uint64_t freed = 0;
      room.slots.for_each([&](Slot slot) {
        need.bytes += by_slot_[slot.value].added;
        need.longest_argument = std::max(need.longest_argument, by_slot_[slot.value].longest_payload);
        freed += by_slot_[slot.value].freed;
      });
      if (Status fits = check_room(room, need); !fits) return fits;
      Status fits = check_free_room(room, need, freed);
      if (!fits && !(room.evicts && order_.may_evict)) return fits;
      if (!fits) run_.progress.say(fits.error().text + ". It will evict keys, as its maxmemory-policy says");
    }
    return {};
  }

  Status write() {
    const auto request = [this](const Payload& payload, const TakeBytes& out) {
      Status status =
          out(fmt::format("*{}\r\n{}{}{}${}\r\n", order_.overwrites ? 6 : 5, bulk_of("RESTORE"), bulk_of(payload.key),
                          bulk_of(std::to_string(payload.facts.expiry)), payload.facts.bytes));
      if (status) status = payloads_.read(payload, out);
      return status ? out("\r\n" + bulk_of("ABSTTL") + (order_.overwrites ? bulk_of("REPLACE") : "")) : status;
    };
    const auto reply = [this](const Payload& /*payload*/, const Result<std::string_view>& done) -> Status {
      if (!done && !is_reply(done.error(), "BUSYKEY")) return error_of(done);
      ++(done ? result_.keys : result_.kept);
      return {};
    };
    result_.keys = 0;
    return payloads_.for_each_batch([&](std::vector<Payload> batch) {
      run_.progress.add(std::erase_if(batch, [&](const Payload& each) { return is_kept_[each.facts.number]; }));
      // RESTORE with REPLACE and a past time would delete the cluster's key.
      result_.expired += std::erase_if(batch, [now = wall_now()](const Payload& each) {
        return each.facts.expiry != 0 && UnixMillis(Millis(each.facts.expiry)) <= now;
      });
      return pipelines_.send(batch, {request, reply, true});
    });
  }

  const Payloads& payloads_;
  Cluster& cluster_;
  const MergeOrder& order_;
  const Run& run_;
  KeyPipelines pipelines_;
  std::vector<Room> rooms_;
  std::vector<OfSlot> by_slot_ = std::vector<OfSlot>(kSlotCount);
  std::vector<bool> is_kept_ = std::vector<bool>(payloads_.count());
  Merged result_;
};

// A scan misses the keys of a slot that moves.
Status scan_owner(Cluster& source, const ListedNode& owner, KeySink& sink, Attempt& attempt) {
  Result<Connection> node = source.connect(owner, attempt.stop());
  if (!node) return error_of(node);
  attempt.progress().expect_more(count_keys(*node).value_or(0));
  const Status scanned = scan_keys(*node, sink, [&](size_t count) { attempt.progress().add(count); });
  if (!scanned)
    return node->is_broken() || is_passing_refusal(scanned.error()) ? scanned : attempt.give_up_unless(scanned);
  const Result<Topology> after = ask_topology(*node, owner.address);
  if (!after) return error_of(after);
  const bool is_same = after->myself().slots == owner.slots && after->myself().leaving.empty();
  return is_same ? Status() : fail(node->name() + ": its slots are moving");
}

}  // namespace

Result<Merged> merge_keys(const Payloads& payloads, Cluster& cluster, const MergeOrder& order, const Run& run) {
  return Merger(payloads, cluster, order, run).run();
}

Result<Merged> import_selected(Cluster& source, Cluster& cluster, const MergeOrder& order, const Run& run) {
  std::optional<Payloads> payloads;
  const Status read = repeat(run, [&](Attempt& attempt) -> Status {
    const Result<Topology> topology = source.topology(attempt.stop());
    const Result<Topology> target = topology ? cluster.topology(attempt.stop()) : error_of(topology);
    if (!target) return error_of(target);
    if (!target->myself().id.empty() &&
        std::ranges::count(topology->members, target->myself().id, &ListedNode::id) != 0)
      return attempt.give_up("the source is the cluster itself");
    std::vector<Shard> shards;
    for (const ListedNode& owner : topology->owners()) shards.push_back({.primary = owner, .slots = owner.slots});
    Status status = check_division(shards);
    payloads.emplace(order.selection, order.skips_modules);
    attempt.progress().begin("scanning", Progress::Unit::kKeys, 0);
    for (const Shard& shard : shards)
      status = status ? scan_owner(source, shard.primary, *payloads->sink(shard.slots), attempt) : status;
    return status ? attempt.give_up_unless(payloads->finish(source.address().str())) : status;
  });
  return read ? merge_keys(*payloads, cluster, order, run) : fail(read.error().text + ". No key was changed");
}

}  // namespace guccho::transfer
