// The source's side of a move. Functions that visit a worker do so between two of its commands.
#include "node/migration/slot_move.h"

#include <fmt/core.h>
#include <poll.h>

#include <algorithm>
#include <array>
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/base/random.h"
#include "node/cluster/view.h"
#include "node/cluster/whole_slots.h"
#include "node/migration/core_request.h"
#include "node/migration/host.h"
#include "node/migration/open_slot.h"
#include "node/migration/slot_purge.h"
#include "node/migration/worker_visit.h"
#include "node/rdb/dump.h"
#include "node/resp/writer.h"
#include "node/store/keyspace.h"

namespace guccho::migration {
namespace {

namespace request = cluster::request;

// A group has so many keys and bytes, or one slot: what the writes to it wait for grows with both.
constexpr uint64_t kGroupKeys = 16384;
constexpr uint64_t kGroupBytes = 64 << 20;
// A chunk is made in one turn of a worker, which takes about a millisecond.
constexpr size_t kChunkBytes = 1 << 20;
constexpr size_t kChunkKeys = 1024;
constexpr size_t kScanStep = 16;
// With so few changes, or after so many rounds, writes wait for the rest.
constexpr size_t kFewChanges = 64;
constexpr int kRounds = 10;
// The target may be silent for so long; it may have many keys to remove before it takes new ones.
constexpr Millis kSilence{10'000};
// Its replicas may need a sync first; once writes wait, they have little left to take.
constexpr Millis kReplicasCatchUp{60'000};
constexpr Millis kReplicasFollow{2'000};
constexpr Millis kLookAgain{50};

constexpr uint16_t kUnreachable = bus::kFlagFail | bus::kFlagPfail;

Status stopped() {
  return fail("this node stops");
}

// An error reply without its mark and the code that says nothing.
std::string plain(std::string_view reply) {
  if (reply.starts_with('-')) reply.remove_prefix(1);
  if (reply.starts_with("ERR ")) reply.remove_prefix(4);
  return std::string(reply);
}

// The slot that the target says is open there; nothing when it says something else.
std::optional<Slot> open_slot_in(std::string_view reply) {
  if (!reply.starts_with('-') || !reply.substr(1).starts_with(cluster::kOpenSlot)) return std::nullopt;
  reply.remove_prefix(1 + cluster::kOpenSlot.size());
  const auto slot = parse_slot(reply.substr(0, reply.find(' ')));
  return slot ? std::optional(*slot) : std::nullopt;
}

}  // namespace

SlotMove::SlotMove(Host& node, Migrations& migrations, const SlotOrder& order, const Wakeup& stop,
                   std::function<void(const Counts&)> count)
    : node_(node),
      migrations_(migrations),
      order_(order),
      stop_(stop),
      count_(std::move(count)),
      token_(random_node_id().str()),
      left_(order.slots) {}

bool SlotMove::pause_for(Millis time) const {
  pollfd stop{.fd = stop_.fd(), .events = POLLIN, .revents = 0};
  return poll(&stop, 1, static_cast<int>(time.count())) == 0;
}

// ---- the dialogue ----

Status SlotMove::connect() {
  const auto view = node_.view();
  const cluster::NodeView* target = view->find(order_.target);
  if (target == nullptr) return fail(fmt::format("{} is not known here", order_.target.view()));
  if (!target->is_primary()) return fail(fmt::format("{} is a replica", order_.target.view()));
  const auto config = node_.config();
  const std::shared_ptr<const net::TlsContexts> tls = config->tls_cluster ? node_.tls() : nullptr;
  there_.emplace(stop_);
  unread_ = 0;
  if (!there_->open(target->ip, tls ? target->tls_port : target->tcp_port, tls.get(), kSilence)) {
    return fail(fmt::format("{} cannot be reached: {}", order_.target.view(), there_->reason()));
  }
  const std::string& password = config->masterauth.empty() ? config->requirepass : config->masterauth;
  if (!password.empty()) {
    std::vector<std::string> auth = {"AUTH"};
    if (!config->masterauth.empty() && !config->masteruser.empty()) auth.push_back(config->masteruser);
    auth.push_back(password);
    const auto answer = ask(auth);
    if (!answer) return fail(answer.error().text);
    if (*answer != "+OK") return fail("the target refused our password (masterauth): " + plain(*answer));
  }
  // Addresses are given to others: who answers there may be of another cluster.
  auto id = ask({"CLUSTER", "MYID"});
  if (id && id->starts_with('$')) {
    std::string line;
    if (!there_->read_line(line)) return fail("the target does not say its ID: " + there_->reason());
    id = line;
  }
  if (!id) return fail(id.error().text);
  if (*id != order_.target.view()) {
    return fail(fmt::format("at the address of {} answers another node: {}", order_.target.view(), plain(*id)));
  }
  return {};
}

Result<std::string> SlotMove::ask(const std::vector<std::string>& request) {
  const std::vector<std::string_view> args(request.begin(), request.end());
  resp::Buffer out;
  resp::append_request(out, args);
  std::string line;
  if (!there_->write(out.view()) || !there_->read_line(line)) return fail("the target is lost: " + there_->reason());
  return line;
}

Result<std::string> SlotMove::ask_import(const char* step, const SlotSet& slots) {
  std::vector<std::string> request = {"CLUSTER", "IMPORTSLOTS", step, node_.my_id().str(), token_};
  for (const SlotRange& range : slots.ranges()) {
    request.push_back(std::to_string(range.first.value));
    request.push_back(std::to_string(range.last.value));
  }
  return ask(request);
}

// What is written is answered while the next chunk is made.
Status SlotMove::send(Chunk& chunk) {
  if (!node_.view()->self().is_primary()) return fail("this node is a replica now");
  chunk.select(Database());
  const size_t bytes = chunk.requests.size();
  if (!there_->write(chunk.requests.view())) return fail("the target is lost: " + there_->reason());
  if (Status s = read_replies(); !s) return s;
  unread_ = chunk.replies;
  sent_ += bytes;
  count_({.bytes = bytes});
  if (order_.bytes_per_second == 0) return {};
  const auto due =
      began_ +
      Micros(static_cast<int64_t>(static_cast<double>(sent_) * 1e6 / static_cast<double>(order_.bytes_per_second)));
  for (Instant now = monotonic_now(); now < due; now = monotonic_now()) {
    if (!pause_for(std::clamp(std::chrono::ceil<Millis>(due - now), Millis(1), Millis(1000)))) return stopped();
  }
  return {};
}

Status SlotMove::read_replies() {
  std::string line;
  for (; unread_ > 0; --unread_) {
    if (!there_->read_line(line)) return fail("the target is lost: " + there_->reason());
    if (line.starts_with('-')) return fail("the target refuses a key: " + plain(line));
  }
  return {};
}

// Until all replicas of the target have what was sent to it. Should it die then, the one that takes over has all keys.
Status SlotMove::wait_for_replicas(Millis limit) {
  if (Status s = read_replies(); !s) return s;
  const Instant until = monotonic_now() + limit;
  for (;;) {
    const auto view = node_.view();
    const auto replicas = std::ranges::count_if(
        view->nodes, [&](const cluster::NodeView& n) { return n.primary_id == order_.target && !n.has(kUnreachable); });
    if (replicas == 0) return {};
    const Millis left = std::chrono::ceil<Millis>(until - monotonic_now());
    if (left <= Millis(0)) return fail("replicas of the target do not acknowledge what it was sent");
    const auto answer = ask({"WAIT", std::to_string(replicas), std::to_string(std::min(left, Millis(500)).count())});
    if (!answer) return fail(answer.error().text);
    if (!answer->starts_with(':')) return fail("the target refuses to wait for its replicas: " + plain(*answer));
    if (std::stoll(answer->substr(1)) >= replicas) return {};
    if (!pause_for(Millis(5))) return stopped();
  }
}

// ---- at the workers ----

void SlotMove::Chunk::select(Database wanted) {
  if (std::exchange(db, wanted) == wanted) return;
  const std::string number = std::to_string(wanted.value);
  const std::string_view request[] = {"SELECT", number};
  resp::append_request(requests, request);
  ++replies;
}

void SlotMove::append_entry(Chunk& chunk, const store::Entry& entry) const {
  const std::string payload = rdb::dump(entry);
  const std::string expiry = std::to_string(entry.expiry() ? entry.expiry()->time_since_epoch().count() : 0);
  const std::string_view request[] = {"RESTORE-ASKING", entry.key(), expiry, payload, "REPLACE", "ABSTTL"};
  resp::append_request(chunk.requests, request);
  ++chunk.replies;
  ++chunk.keys;
}

void SlotMove::append_removal(Chunk& chunk, const std::string& key) const {
  const std::string_view asking[] = {"ASKING"};
  const std::string_view del[] = {"DEL", key};
  resp::append_request(chunk.requests, asking);
  resp::append_request(chunk.requests, del);
  chunk.replies += 2;
  ++chunk.keys;
}

// A limited stream comes in small pieces.
size_t SlotMove::chunk_bytes() const {
  if (order_.bytes_per_second == 0) return kChunkBytes;
  return std::clamp<size_t>(order_.bytes_per_second / 10, 4096, kChunkBytes);
}

// The next keys that are not copied yet; none are left when the chunk stays empty.
Status SlotMove::fill(Part& part, Chunk& chunk) {
  const uint32_t databases = node_.config()->database_count();
  const auto work = [&](Worker& worker) -> std::optional<bool> {
    while (part.db.value < databases && chunk.requests.size() < chunk_bytes() && chunk.keys < kChunkKeys) {
      store::Keyspace* keyspace = worker.databases().find(part.db);
      if (keyspace == nullptr || part.next == part.slots.size()) {
        ++part.db.value;
        part.next = 0;
        continue;
      }
      const Slot slot = part.slots[part.next];
      const auto position = keyspace->scan_slot(slot, part.position, kScanStep, [&](const store::Entry& entry) {
        if (entry.expired(worker.now())) return;
        chunk.select(part.db);
        append_entry(chunk, entry);
      });
      if (!position) ++part.next;
      part.position = position.value_or(0);
    }
    return true;
  };
  if (!visit<bool>(node_.worker(part.worker), stop_, work)) return stopped();
  return {};
}

// The present values of keys that changed.
Status SlotMove::fill_changed(Part& part, Chunk& chunk) {
  const auto work = [&](Worker& worker) -> std::optional<bool> {
    while (!part.changed.empty() && chunk.requests.size() < chunk_bytes() && chunk.keys < kChunkKeys) {
      const auto [db, key] = std::move(part.changed.back());
      chunk.select(db);
      part.changed.pop_back();
      const store::Entry* entry =
          worker.databases()[db].find_live({key_slot(key), key}, worker.now(), store::Touch::kNo);
      if (entry != nullptr) {
        append_entry(chunk, *entry);
      } else {
        append_removal(chunk, key);
      }
    }
    return true;
  };
  if (!visit<bool>(node_.worker(part.worker), stop_, work)) return stopped();
  return {};
}

// ---- a group ----

void SlotMove::choose_group() {
  group_.clear();
  uint64_t keys = 0;
  uint64_t bytes = 0;
  bool full = false;
  left_.for_each([&](Slot s) {
    if (full) return;
    keys += node_.keys_in_slot(s);
    bytes += node_.bytes_in_slot(s);
    full = !group_.empty() && (keys > kGroupKeys || bytes > kGroupBytes);
    if (!full) group_.insert(s);
  });
  parts_.assign(node_.worker_count(), {});
  group_.for_each([this](Slot s) {
    Part& part = parts_[node_.owner_of(s)];
    part.worker = node_.owner_of(s);
    part.set.insert(s);
    part.slots.push_back(s);
  });
  std::erase_if(parts_, [](const Part& part) { return part.slots.empty(); });
}

Status SlotMove::begin() {
  const auto view = node_.view();
  SlotSet there;
  left_.for_each([&](Slot s) {
    if (const cluster::NodeView* owner = view->owner_of(s); owner != nullptr && owner->id == order_.target)
      there.insert(s);
  });
  left_ -= there;
  count_({.slots = static_cast<uint32_t>(there.size())});
  if (left_.empty()) return {};
  if (Status s = find_open_slots(); !s) return s;
  if (Status s = connect(); !s) return s;
  return engage();
}

// Those that this node knows of: an interrupted reshard may have opened others at the target only (engage).
Status SlotMove::find_open_slots() {
  for (const cluster::SlotTable::Moving& moving : node_.view()->slots->migrating) {
    if (moving.whole || !left_.contains(moving.slot)) continue;
    if (moving.peer != order_.target) {
      return fail(
          fmt::format("slot {0} is open towards {1}, which may have some of its keys: move it there first, or run "
                      "redis-cli --cluster fix",
                      moving.slot.value, moving.peer.view()));
    }
    open_.insert(moving.slot);
  }
  left_ -= open_;
  return {};
}

// The target takes the next group, if there is one.
Status SlotMove::engage() {
  while (!left_.empty()) {
    choose_group();
    const auto answer = ask_import("BEGIN", group_);
    if (!answer) return fail(answer.error().text);
    engaged_ = *answer == "+OK";
    if (engaged_) return {};
    const std::optional<Slot> open = open_slot_in(*answer);
    if (!open || !left_.contains(*open)) return fail("the target refuses: " + plain(*answer));
    left_.erase(*open);
    open_.insert(*open);
  }
  return {};
}

Status SlotMove::run() {
  began_ = monotonic_now();
  for (;;) {
    if (!engaged_) {
      if (Status s = engage(); !s) return s;
    }
    if (left_.empty()) return finish_open_slots();
    engaged_ = false;
    const Status moved = move_group();
    release();
    if (!moved) return moved;
    const SlotSet done = std::exchange(group_, {});
    uint64_t keys = 0;
    done.for_each([&](Slot s) { keys += node_.keys_in_slot(s); });
    purge_foreign_keys(node_, done, stop_);
    left_ -= done;
    count_({.slots = static_cast<uint32_t>(done.size()), .keys = keys});
  }
}

Status SlotMove::finish_open_slots() {
  const auto ask_target = [this](const std::vector<std::string>& request) { return ask(request); };
  for (const SlotRange& range : open_.ranges()) {
    for (uint32_t s = range.first.value; s <= range.last.value; ++s) {
      const Slot slot(static_cast<uint16_t>(s));
      log::notice("Migration {}: slot {} was opened by CLUSTER SETSLOT: its keys go one by one", order_.id, s);
      const auto keys = finish_open_slot(node_, migrations_, slot, order_.target, ask_target, stop_);
      if (!keys) return fail(plain(keys.error().text));
      count_({.slots = 1, .keys = *keys});
    }
  }
  return {};
}

Status SlotMove::move_group() {
  // From here on commands on these slots go by the worker that owns them, which can put them off.
  if (const auto s = ask_core(node_, request::LeaveSlots{group_, order_.target}, stop_); !s) {
    return fail(plain(s.error().text));
  }
  if (Status s = copy_group(); !s) return s;
  if (Status s = wait_for_replicas(kReplicasCatchUp); !s) return s;
  if (Status s = hold(LeavingKeys::Held::kWrites); !s) return s;
  size_t sent = 0;
  if (Status s = send_changes(sent); !s) return s;
  if (Status s = wait_for_replicas(kReplicasFollow); !s) return s;
  if (Status s = hold(LeavingKeys::Held::kAll); !s) return s;
  if (Status s = claim(); !s) return s;
  return give_slots();
}

Status SlotMove::copy_group() {
  for (const Part& part : parts_) {
    const auto note = [&](Worker& worker) -> std::optional<bool> {
      worker.databases().note_changes(part.set);
      return true;
    };
    if (!visit<bool>(node_.worker(part.worker), stop_, note)) return stopped();
  }
  for (Part& part : parts_) {
    if (Status s = copy_all(part); !s) return s;
  }
  size_t sent = 0;
  int rounds = 0;
  do {
    if (Status s = send_changes(sent); !s) return s;
  } while (sent > kFewChanges && ++rounds < kRounds);
  return {};
}

Status SlotMove::copy_all(Part& part) {
  for (;;) {
    Chunk chunk;
    if (Status s = fill(part, chunk); !s) return s;
    if (chunk.keys == 0) return {};
    if (Status s = send(chunk); !s) return s;
  }
}

// What changed since the last time.
Status SlotMove::send_changes(size_t& sent) {
  sent = 0;
  for (Part& part : parts_) {
    const auto take = [&](Worker& worker) -> std::optional<bool> {
      worker.databases().for_each([&](Database db, store::Keyspace& keyspace) {
        auto changes = keyspace.take_changes();
        for (std::string& key : changes.keys) part.changed.emplace_back(db, std::move(key));
        part.flushed |= changes.flushed;
      });
      return true;
    };
    if (!visit<bool>(node_.worker(part.worker), stop_, take)) return stopped();
    if (part.flushed) return fail("the slots were emptied while they were copied (FLUSHALL)");
    sent += part.changed.size();
    while (!part.changed.empty()) {
      Chunk chunk;
      if (Status s = fill_changed(part, chunk); !s) return s;
      if (Status s = send(chunk); !s) return s;
    }
  }
  return {};
}

Status SlotMove::hold(LeavingKeys::Held held) {
  for (const Part& part : parts_) {
    const auto put_off = [&](Worker& worker) -> std::optional<bool> {
      worker.leaving().put_off(part.set, held);
      return true;
    };
    if (!visit<bool>(node_.worker(part.worker), stop_, put_off)) return stopped();
  }
  return {};
}

// ---- the change of the owner ----

Status SlotMove::claim() {
  const auto view = node_.view();
  bool all_ours = view->self().is_primary();
  group_.for_each([&](Slot s) { all_ours &= view->owns(s); });
  if (!all_ours) return fail("this node lost the slots to another one");
  if (node_.paused_for_failover(wall_now()) || node_.fenced()) return fail("this node hands its slots to a replica");
  const auto answer = ask_import("CLAIM", group_);
  if (!answer) return learn_outcome();
  if (*answer != "+OK") return fail("the target does not claim the slots: " + plain(*answer));
  return {};
}

// What the cluster says about an unanswered claim; nothing while it does not say.
std::optional<Status> SlotMove::outcome_by_view() {
  const auto view = node_.view();
  if (!view->self().is_primary()) return fail("this node is a replica now");
  bool all_ours = true;
  group_.for_each([&](Slot s) { all_ours &= view->owns(s); });
  if (!all_ours) return Status();
  const cluster::NodeView* target = view->find(order_.target);
  const bool followed =
      std::ranges::any_of(view->nodes, [&](const cluster::NodeView& n) { return n.primary_id == order_.target; });
  // Whoever took its place would have claimed the slots with it, in the same message.
  const bool replaced = target == nullptr || target->is_replica();
  if (!replaced && (followed || !target->has(bus::kFlagFail))) return std::nullopt;
  if (const auto kept = ask_core(node_, request::KeepSlots{group_}, stop_); !kept)
    return fail(plain(kept.error().text));
  return fail(fmt::format("{} failed before it claimed the slots", order_.target.view()));
}

// The target did not answer whether it claimed the slots. Until that is known, nobody may read or write them here.
Status SlotMove::learn_outcome() {
  log::warning("Migration {}: {} did not answer whether it took over slots {}: commands on them wait until it is known",
               order_.id, order_.target.view(), group_.str());
  for (;;) {
    if (const std::optional<Status> known = outcome_by_view()) return *known;
    if (connect()) {
      const auto answer = ask_import("END", {});
      if (answer && *answer == ":1") return {};
      if (answer && *answer == ":0") return fail("the connection to the target broke before it claimed the slots");
      // Another process: what the one before it held is gone with it, unless a replica takes over.
      const auto view = node_.view();
      const bool followed =
          std::ranges::any_of(view->nodes, [&](const cluster::NodeView& n) { return n.primary_id == order_.target; });
      if (answer && answer->starts_with('-') && !followed) {
        if (const auto kept = ask_core(node_, request::KeepSlots{group_}, stop_); kept) {
          return fail("the target restarted before it said that it claimed the slots");
        }
      }
    }
    if (!pause_for(kLookAgain)) return stopped();
  }
}

Status SlotMove::give_slots() {
  const auto given = ask_core(node_, request::GiveSlots{group_, order_.target}, stop_);
  if (given || !node_.view()->self().is_primary()) return {};
  // Another may have them already, by a newer claim than the target's.
  bool any_ours = false;
  group_.for_each([&](Slot s) { any_ours |= node_.view()->owns(s); });
  if (!any_ours) return {};
  return fail(plain(given.error().text));
}

void SlotMove::release() {
  for (const Part& part : parts_) {
    const auto end = [](Worker& worker) -> std::optional<bool> {
      // It must know by now who owns the slots: in the middle of a turn it may still go by what was.
      worker.refresh_routes();
      worker.leaving().put_off({}, LeavingKeys::Held::kWrites);
      worker.databases().note_changes(SlotSet());
      return true;
    };
    visit<bool>(node_.worker(part.worker), stop_, end);
  }
  // Refused only by a node that is a replica now, and has nothing to end.
  (void)ask_core(node_, request::LeaveSlots{}, stop_);
}

}  // namespace guccho::migration
