// The steps of `redis-cli --cluster reshard`, taken by the slot's owner.
#include "node/migration/open_slot.h"

#include <fmt/core.h>
#include <poll.h>

#include <future>
#include <memory>
#include <optional>

#include "node/cluster/view.h"
#include "node/migration/core_request.h"
#include "node/migration/host.h"
#include "node/migration/migration.h"
#include "node/migration/worker_visit.h"
#include "node/net/peer_login.h"
#include "node/store/keyspace.h"

namespace guccho::migration {
namespace {

namespace request = cluster::request;

constexpr size_t kKeysAtOnce = 1000;
constexpr Millis kSilence{10'000};
constexpr int kLookMillis = 5;

bool stops(const Wakeup& stop) {
  pollfd stopped{.fd = stop.fd(), .events = POLLIN, .revents = 0};
  return poll(&stopped, 1, kLookMillis) > 0;
}

std::optional<std::vector<std::string>> some_keys(Host& node, Slot slot, const Wakeup& stop) {
  using Keys = std::vector<std::string>;
  return visit<Keys>(node.worker(node.owner_of(slot)), stop, [slot](Worker& worker) -> std::optional<Keys> {
    Keys keys;
    // SETSLOT opens no slot that has keys in other databases.
    worker.databases()[Database()].scan_slot(slot, 0, kKeysAtOnce,
                                             [&](const store::Entry& entry) { keys.emplace_back(entry.key()); });
    return keys;
  });
}

// MIGRATE of these keys, in its turn with those that clients send. It logs in as the rest of the move does.
Result<std::string> carry(const Host& node, Migrations& migrations, Slot slot, std::vector<std::string> keys,
                          const NodeId& target, const Wakeup& stop) {
  const auto view = node.view();
  const cluster::NodeView* peer = view->find(target);
  if (peer == nullptr) return fail(fmt::format("{} is not known here", target.view()));
  auto login = net::peer_login(*node.config(), net::LinkPurpose::kSlotMove, {peer->tcp_port, peer->tls_port});
  if (!login) return fail(fmt::format("{} cannot be reached: {}", target.view(), login.error().text));
  commands::Migration migration{.host = peer->ip,
                                .port = login->port,
                                .slot = slot,
                                .keys = std::move(keys),
                                .timeout = kSilence,
                                .replace = true};
  // Shared: the reply may come after this call has given up.
  const auto promise = std::make_shared<std::promise<std::string>>();
  std::future<std::string> reply = promise->get_future();
  migrations.submit(std::move(migration), std::move(*login),
                    [promise](std::string text) { promise->set_value(std::move(text)); });
  while (reply.wait_for(Millis(0)) != std::future_status::ready) {
    if (stops(stop)) return fail("this node stops");
  }
  std::string text = reply.get();
  if (text.starts_with('-')) return fail(text.substr(1, text.find('\r') - 1));
  return text;
}

}  // namespace

Result<uint64_t> finish_open_slot(Host& node, Migrations& migrations, Slot slot, const NodeId& target,
                                  const AskTarget& ask, const Wakeup& stop) {
  const auto tell = [&](const char* action, const NodeId& id) -> Status {
    const auto answer = ask({"CLUSTER", "SETSLOT", std::to_string(slot.value), action, id.str()});
    if (!answer) return fail(answer.error().text);
    if (*answer != "+OK") return fail(fmt::format("the target refuses slot {}: {}", slot.value, *answer));
    return {};
  };
  if (Status s = tell("IMPORTING", node.my_id()); !s) return fail(s.error().text);
  if (const auto s = ask_core(node, request::SetSlotMigrating{slot, target}, stop); !s) return fail(s.error().text);
  uint64_t moved = 0;
  for (;;) {
    auto keys = some_keys(node, slot, stop);
    if (!keys) return fail("this node stops");
    if (keys->empty()) break;
    const size_t count = keys->size();
    const auto reply = carry(node, migrations, slot, std::move(*keys), target, stop);
    if (!reply) return fail(fmt::format("slot {}: {}", slot.value, reply.error().text));
    // Those that have expired are removed by and by.
    if (reply->starts_with("+OK")) moved += count;
    if (!reply->starts_with("+OK") && stops(stop)) return fail("this node stops");
  }
  // Nothing can appear here any more: clients are sent to the target for what is not here.
  if (Status s = tell("NODE", target); !s) return fail(s.error().text);
  const auto given = ask_core(node, request::SetSlotNode{slot, target}, stop);
  // The target's claim may have been faster, and have left this node without slots: a replica is asked for nothing.
  if (!given && node.view()->owns(slot)) return fail(given.error().text);
  return moved;
}

}  // namespace guccho::migration
