// CLUSTER: membership, roles and epochs, which are the member core's to decide. Slots are in cluster_slots.cc, the
// views of the cluster in cluster_views.cc.
#include "node/commands/cluster/cluster_request.h"
#include "node/commands/cluster/handlers.h"
#include "node/commands/help.h"
#include "node/commands/host.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"

namespace guccho::commands {
namespace {

namespace request = cluster::request;

bool is_port(int64_t number) {
  return number > 0 && number <= 65535;
}

}  // namespace

void ask_core(Context& c, cluster::Request request) {
  if (c.caller.in_script) {
    return c.reply.error("ERR CLUSTER " + std::string(c.spec.name) + " is not allowed in a script");
  }
  c.host.cluster.cluster_request(std::move(request), c.defer());
}

void unknown_node(Context& c, std::string_view id) {
  c.reply.error("ERR Unknown node " + std::string(id));
}

std::optional<NodeId> read_node_id(Context& c, std::string_view text) {
  const auto id = NodeId::parse(text);
  if (!id) unknown_node(c, text);
  return id;
}

namespace handlers {

void cluster_meet(Context& c) {
  if (c.argc() > 5) return subcommand_syntax_error(c);
  const auto port = parse_integer(c.arg(3));
  if (!port) return c.reply.error("ERR Invalid TCP base port specified: " + std::string(c.arg(3)));
  int64_t bus_port = *port + 10000;
  if (c.argc() == 5) {
    const auto given = parse_integer(c.arg(4));
    if (!given) return c.reply.error("ERR Invalid TCP bus port specified: " + std::string(c.arg(4)));
    bus_port = *given;
  }
  if (!is_port(*port) || !is_port(bus_port)) {
    return c.reply.error("ERR Invalid node address specified: " + std::string(c.arg(2)) + ":" + std::string(c.arg(3)));
  }
  ask_core(c, request::Meet{std::string(c.arg(2)), static_cast<uint16_t>(*port), static_cast<uint16_t>(bus_port)});
}

void cluster_forget(Context& c) {
  if (const auto id = read_node_id(c, c.arg(2))) ask_core(c, request::Forget{*id});
}

void cluster_replicate(Context& c) {
  if (c.argc() == 4 && equals_ignore_case("no", c.arg(2)) && equals_ignore_case("one", c.arg(3)))
    return ask_core(c, request::Detach{});
  if (c.argc() != 3) return c.wrong_arity();
  if (const auto id = read_node_id(c, c.arg(2))) ask_core(c, request::Replicate{*id});
}

void cluster_count_failure_reports(Context& c) {
  if (const auto id = read_node_id(c, c.arg(2))) ask_core(c, request::CountFailureReports{*id});
}

void cluster_failover(Context& c) {
  using Mode = request::Failover::Mode;
  const bool accepts_loss = c.argc() == 4 && equals_ignore_case("accept-loss", c.arg(3));
  if (c.argc() > 3 && !accepts_loss) return subcommand_syntax_error(c);
  Mode mode = Mode::kDefault;
  if (c.argc() >= 3) {
    if (equals_ignore_case("force", c.arg(2))) {
      mode = Mode::kForce;
    } else if (equals_ignore_case("takeover", c.arg(2))) {
      mode = Mode::kTakeover;
    } else {
      return c.syntax_error();
    }
  }
  ask_core(c, request::Failover{mode, accepts_loss});
}

void cluster_reset(Context& c) {
  if (c.argc() > 3) return subcommand_syntax_error(c);
  const bool hard = c.argc() == 3 && equals_ignore_case("hard", c.arg(2));
  if (c.argc() == 3 && !hard && !equals_ignore_case("soft", c.arg(2))) return c.syntax_error();
  ask_core(c, request::Reset{hard});
}

void cluster_set_config_epoch(Context& c) {
  const auto epoch = parse_integer(c.arg(2));
  if (!epoch) return c.not_an_integer();
  if (*epoch < 0) return c.reply.error("ERR Invalid config epoch specified: " + std::string(c.arg(2)));
  ask_core(c, request::SetConfigEpoch{ConfigEpoch(static_cast<uint64_t>(*epoch))});
}

void cluster_bumpepoch(Context& c) {
  ask_core(c, request::BumpEpoch{});
}
void cluster_saveconfig(Context& c) {
  ask_core(c, request::SaveConfig{});
}

void cluster_renewsecret(Context& c) {
  const Status done = c.host.config.renew_bus_secret();
  done ? c.reply.ok() : c.reply.error(done.error().text);
}

void readonly(Context& c) {
  c.session->readonly = true;
  c.reply.ok();
}

void readwrite(Context& c) {
  c.session->readonly = false;
  c.reply.ok();
}

void asking(Context& c) {
  c.session->asking = true;
  c.reply.ok();
}

void cluster_help(Context& c) {
  reply_help(c, {"ADDSLOTS <slot> [<slot> ...]",
                 "    Makes this node the owner of the slots, which must have no owner yet.",
                 "ADDSLOTSRANGE <start slot> <end slot> [<start slot> <end slot> ...]",
                 "    Acts as ADDSLOTS for each range, with both ends included.",
                 "BUMPEPOCH",
                 "    Gives this node the highest config epoch, unless it has it already. If a",
                 "    replica could have been elected, that replica or the voters must agree.",
                 "COUNT-FAILURE-REPORTS <node-id>",
                 "    Counts the peers that currently report that node as failing.",
                 "COUNTKEYSINSLOT <slot>",
                 "    Counts this node's keys of the slot in the selected database.",
                 "DELSLOTS <slot> [<slot> ...]",
                 "    Makes this node forget who owns the slots.",
                 "DELSLOTSRANGE <start slot> <end slot> [<start slot> <end slot> ...]",
                 "    Acts as DELSLOTS for each range, with both ends included.",
                 "FAILOVER [FORCE|TAKEOVER [ACCEPT-LOSS]]",
                 "    Makes this replica take over its primary's slots, once it has caught up. FORCE",
                 "    does not wait for the primary, and TAKEOVER replies when it is done. Both need",
                 "    ACCEPT-LOSS at a replica that is not in sync, and TAKEOVER then skips the vote.",
                 "    At a primary that waits for a replica with better data, ACCEPT-LOSS makes it",
                 "    serve what it has.",
                 "FORGET <node-id>",
                 "    Drops that node from this node's view, and ignores gossip about it for a",
                 "    while.",
                 "GETKEYSINSLOT <slot> <count>",
                 "    Lists up to <count> of this node's keys of the slot in the selected database.",
                 "FLUSHSLOT <slot> [ASYNC|SYNC]",
                 "    Deletes the slot's keys from all databases. ASYNC and SYNC act alike.",
                 "FLUSHSLOTS",
                 "    Gives up all slots that this node owns. The node must hold no keys.",
                 "INFO",
                 "    Reports the cluster's health, size and epochs as this node sees them.",
                 "KEYSLOT <key>",
                 "    Computes the slot to which the key belongs.",
                 "MEET <ip> <port> [<bus-port>]",
                 "    Introduces this node to the node at that address, so that both end up in one",
                 "    cluster. The bus port is <port> + 10000 by default.",
                 "MYID",
                 "    Tells this node's ID.",
                 "MYSHARDID",
                 "    Tells the ID that this node shares with the other nodes of its shard.",
                 "NODES",
                 "    Prints one line for each known node: ID, address, flags, primary, times of the",
                 "    last ping and pong, config epoch, link state and slots.",
                 "RENEWSECRET",
                 "    Gives the cluster bus a new secret, and ends the links that have proved the",
                 "    old one or a password.",
                 "REPLICATE <node-id>",
                 "    Makes this node follow that primary. If this node is a primary, it must have",
                 "    neither slots nor keys.",
                 "REPLICATE NO ONE",
                 "    Makes this replica an empty primary that stays in the cluster.",
                 "RESET [HARD|SOFT]",
                 "    Makes this node forget its peers and all slots. A replica drops its data, and",
                 "    a primary must be empty. HARD also gives the node a new ID and clears its",
                 "    epochs. SOFT is the default.",
                 "SET-CONFIG-EPOCH <epoch>",
                 "    Gives a first config epoch to a node that has none and knows no peer.",
                 "SETSLOT <slot> (IMPORTING <node-id>|MIGRATING <node-id>|STABLE|NODE <node-id>)",
                 "    Steers a move that goes key by key. IMPORTING opens the slot at the target,",
                 "    and MIGRATING at the source. NODE assigns it, and STABLE closes it.",
                 "REPLICAS <node-id>",
                 "    Prints the NODES line of each replica that follows that primary.",
                 "SAVECONFIG",
                 "    Writes this node's view of the cluster to its nodes.conf now.",
                 "TRANSACTIONS [COMMIT <id>|ABORT <id>]",
                 "    Lists the distributed transactions that are in doubt at this node, or decides",
                 "    one. Send the same decision to each primary that lists the ID.",
                 "SLOTS",
                 "    Lists each range of slots: its first and last slot, then the address and ID of",
                 "    its primary and of each available replica.",
                 "SHARDS",
                 "    Describes each shard: its ranges of slots, its primary and its replicas.",
                 "MIGRATESLOTS SLOTSRANGE <start> <end> [<start> <end> ...] NODE <node-id> [SLOTSRANGE ...]",
                 "    Starts to move whole slots, with their keys in all databases, from this",
                 "    primary to other Guccho primaries.",
                 "GETSLOTMIGRATIONS",
                 "    Describes the running and recent slot moves to and from this node.",
                 "CANCELSLOTMIGRATIONS",
                 "    Cancels the slot moves that this node is sending.",
                 "LINKS",
                 "    Describes this node's open connections on the cluster bus."});
}

}  // namespace handlers
}  // namespace guccho::commands
