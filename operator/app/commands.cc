// The short commands: status, plan, scale, rebalance, kill, list.
#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>

#include "operator/app/last_backup.h"
#include "operator/app/look.h"
#include "operator/app/resource_file.h"
#include "operator/app/run.h"
#include "operator/app/state_path.h"
#include "operator/app/status_json.h"
#include "operator/app/table.h"
#include "operator/app/terminal.h"
#include "operator/backend/local/admission.h"
#include "operator/backend/local/local_backend.h"
#include "operator/backend/local/local_store.h"
#include "operator/backend/local/twins.h"
#include "operator/backend/nodes/grpc_node_admin.h"
#include "operator/engine/settings_keeper.h"
#include "operator/model/parse.h"
#include "operator/model/print.h"
#include "operator/model/render.h"
#include "operator/plan/capacity.h"
#include "operator/plan/wording.h"
#include "operator/plan/archive.h"

namespace guccho::ops::app {
namespace {

constexpr Millis kLookTimeout{1000};

// A cluster with the status that is true now, which may be newer than what an operator wrote, and the look behind it.
struct Seen {
  local::StateDir state;
  RedisCluster cluster;
  Observed observed;
  bool shut_down = false;  // by `guccho down`
};

Result<Seen> see(const Where& where) {
  auto state = find_state(where);
  if (!state) return std::unexpected(state.error());
  if (const Status own = local::check_records_are_own(*state); !own) return std::unexpected(own.error());
  auto cluster = state->resource();
  if (!cluster) return std::unexpected(cluster.error());
  if (!*cluster) return fail(state->path() + ": the cluster was deleted");
  const auto nodes = make_grpc_node_admin();
  auto observed = look(*state, *nodes, kLookTimeout);
  if (!observed) return std::unexpected(observed.error());
  recall_settings(**cluster, *observed);
  (*cluster)->status = plan(*observed, **cluster, wall_clock()).status;
  // A cluster looks the same while its operator has started no node yet.
  const bool shut_down = local::is_shut_down(*state) && !state->has_leader();
  return Seen{std::move(*state), std::move(**cluster), std::move(*observed), shut_down};
}

// One line, which may quote users' text.
void print(std::string_view line) {
  std::puts(printable(line).c_str());
}

// As print(), but on a terminal it breaks a long line between words.
void print_folded(std::string_view line) {
  const auto terminal = terminal_size();
  for (const std::string& part : folded(printable(line), terminal ? terminal->columns : SIZE_MAX)) print(part);
}

int say_that_it_is_down(const RedisCluster& cluster) {
  const bool keeps_files = cluster.spec.persistence.mode != PersistenceMode::kNone;
  print_folded(fmt::format("{}: Down, by `guccho down`; `guccho up` starts it again{}", cluster.key.name,
                           keeps_files ? " from its files" : ", empty"));
  return 0;
}

void say_if_no_operator(const local::StateDir& state) {
  if (!state.has_leader()) print_folded("  no operator runs: changes and repairs wait until `guccho up` starts one");
}

void warn_of_cross_slot_use(const Plan& next, const RedisCluster& cluster) {
  const Condition* use = next.status.condition("CrossSlotCommands");
  if (use != nullptr && cluster.spec.primaries > 1) print(fmt::format("warning: {}", use->message));
}

int print_plan(const Observed& observed, const RedisCluster& cluster, bool has_said_more = false) {
  const Plan next = plan(observed, cluster, wall_clock());
  warn_of_cross_slot_use(next, cluster);
  for (const Step& step : next.steps) print(Wording(observed, cluster).step(step));
  for (const Hold& hold : next.holds) print(fmt::format("held back: {}: {}", hold.name, hold.message));
  if (next.steps.empty() && next.holds.empty() && !has_said_more) print("nothing is to be done");
  return 0;
}

std::set<std::string> changed_live_directives(const RedisCluster& present, const RedisClusterSpec& wanted) {
  std::vector<std::pair<std::string, std::string>> changed;
  std::ranges::set_symmetric_difference(present.spec.config, wanted.config, std::back_inserter(changed));
  std::set<std::string> names;
  for (const auto& [name, value] : changed) {
    if (!needs_restart(name)) names.insert(name);
  }
  return names;
}

// What the planner would refuse the change for; empty when it would be carried out. What only has to be waited for,
// such as a node that is silent now, refuses nothing.
std::string refusal_of(const Plan& plan) {
  const Condition* blocked = plan.status.condition("ScaleInBlocked");
  if (!blocked || blocked->status != ConditionStatus::kTrue || blocked->reason != kNotEnoughMemory) return {};
  return fmt::format("{}: {}: {}", blocked->type, blocked->reason, blocked->message);
}

// The resource with these options in its spec. The schema judges it, as it would a file.
Result<RedisCluster> with_options(RedisCluster cluster, const MoveOptions& options) {
  SlotMovesSpec& moves = cluster.spec.slot_moves;
  if (!options.bytes_per_second.empty()) moves.bytes_per_second = printable(options.bytes_per_second);
  for (const BalanceBy measure : {BalanceBy::kSlots, BalanceBy::kMemory}) {
    if (options.balance_by == to_string(measure)) moves.balance_by = measure;
  }
  return parse_resource(to_json(cluster));
}

// KILL, SIGKILL or 9. 0 when it is none of those that a node can be sent.
int signal_number(std::string_view text) {
  struct Named {
    std::string_view name;
    int number;
  };
  constexpr std::array<Named, 7> kSignals = {{{"KILL", SIGKILL},
                                              {"TERM", SIGTERM},
                                              {"STOP", SIGSTOP},
                                              {"CONT", SIGCONT},
                                              {"INT", SIGINT},
                                              {"SEGV", SIGSEGV},
                                              {"ABRT", SIGABRT}}};
  if (text.starts_with("SIG")) text.remove_prefix(3);
  const auto named = std::ranges::find(kSignals, text, &Named::name);
  if (named != kSignals.end()) return named->number;
  int number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc() && end == text.data() + text.size() && number > 0 && number < NSIG ? number : 0;
}

}  // namespace

int run(const StatusCommand& command) {
  auto seen = see(command.where);
  if (!seen) return complain(seen.error().text);
  const auto rows = rows_of(seen->observed, seen->cluster.status);
  seen->cluster.status.transfers.backup = last_backup(seen->state);
  if (auto& archive = seen->cluster.status.transfers.archive) {
    archive->last_checkpoint.reset();  // the stored one may be some seconds old
    archive = archive_of(seen->cluster, seen->observed, wall_clock());
  }
  if (command.json) {
    std::puts(status_json(seen->cluster, rows, seen->shut_down).c_str());
    return 0;
  }
  if (seen->shut_down) return say_that_it_is_down(seen->cluster);
  for (const std::string& line : summary_lines(seen->cluster)) print_folded(line);
  say_if_no_operator(seen->state);
  if (const std::string line = moves_line(seen->cluster.status); !line.empty()) print_folded(line);
  for (const std::string& line : transfer_lines(seen->cluster.status.transfers, wall_clock())) print_folded(line);
  print("");
  const auto terminal = terminal_size();
  for (const std::string& line : table_lines(rows, terminal ? terminal->columns : SIZE_MAX)) print_folded(line);
  return 0;
}

int run(const PlanCommand& command) {
  if (command.file.empty()) {
    const auto seen = see(command.where);
    if (!seen) return complain(seen.error().text);
    return seen->shut_down ? say_that_it_is_down(seen->cluster) : print_plan(seen->observed, seen->cluster);
  }
  auto read = read_local_resource(command.file);
  if (!read) return complain(read.error().text, kBadUsage);
  const RedisCluster* wanted = &read->cluster;
  if (auto meant = check_name(command.where, wanted->key.name); !meant) return complain(meant.error().text);
  const Where where{.state = command.where.state, .name = wanted->key.name};
  read->choose_persistence_mode(nullptr);
  if (!find_state(where)) return print_plan({.world = {.complete = true, .at = wall_clock()}}, *wanted);
  auto seen = see(where);
  if (!seen) return complain(seen.error().text);
  read->choose_persistence_mode(&seen->cluster);
  if (wanted->key != seen->cluster.key) return complain(fmt::format("{} is {}", command.file, wanted->key.str()));
  if (seen->shut_down) return say_that_it_is_down(seen->cluster);
  const std::set<std::string> live = changed_live_directives(seen->cluster, wanted->spec);
  seen->cluster.spec = wanted->spec;
  const std::optional<Hold> too_full = live.contains("maxmemory") ? lacks_room(seen->observed, seen->cluster) : std::nullopt;
  if (too_full) print(fmt::format("held back: {}: {}", too_full->name, too_full->message));
  if (!live.empty() && !too_full) print(fmt::format("set {} on every node, without a restart", fmt::join(live, ", ")));
  return print_plan(seen->observed, seen->cluster, !live.empty());
}

int run(const Scale& command) {
  auto seen = see(command.where);
  if (!seen) return complain(seen.error().text);
  RedisCluster wanted = seen->cluster;
  if (command.replicas_per_primary) wanted.spec.replicas_per_primary = *command.replicas_per_primary;
  if (command.primaries) wanted.spec.primaries = *command.primaries;
  const auto valid = with_options(wanted, command.moves);
  if (!valid) return complain(valid.error().text, kBadUsage);
  if (auto ok = local::admissible(valid->spec); !ok) return complain(ok.error().text);
  if (command.primaries) {
    const Plan next = plan(seen->observed, *valid, wall_clock());
    if (const std::string refused = refusal_of(next); !refused.empty()) return complain(refused);
    warn_of_cross_slot_use(next, wanted);
  }
  const auto applied = local::apply(seen->state, *valid);
  if (!applied) return complain(applied.error().text);
  print(fmt::format("{}: {} primaries with {} replicas each are asked for now (generation {})", applied->key.name,
                    applied->spec.primaries, applied->spec.replicas_per_primary, applied->generation));
  say_if_no_operator(seen->state);
  return 0;
}

int run(const Rebalance& command) {
  auto seen = see(command.where);
  if (!seen) return complain(seen.error().text);
  auto wanted = with_options(seen->cluster, command.moves);
  if (!wanted) return complain(wanted.error().text, kBadUsage);
  wanted->rebalance = time_text(wall_clock());  // one that was not there before
  const auto applied = local::apply(seen->state, *wanted);
  if (!applied) return complain(applied.error().text);
  if (seen->shut_down) return say_that_it_is_down(*applied);
  const auto moves = plan(seen->observed, *wanted, wall_clock()).status.moves;
  const bool by_memory = applied->spec.slot_moves.balance_by == BalanceBy::kMemory;
  print(fmt::format("{}: {} slots are to move until all {} primaries have {}", applied->key.name,
                    moves ? moves->slots_left : 0, applied->spec.primaries,
                    by_memory ? "about the same amount of data" : "the same number"));
  say_if_no_operator(seen->state);
  return 0;
}

int run(const Kill& command) {
  const int number = signal_number(command.signal);
  if (number == 0) return complain(fmt::format("--signal: '{}' is no signal", command.signal), kBadUsage);
  const auto seen = see(command.where);
  if (!seen) return complain(seen.error().text);
  std::vector<Row> meant;
  for (const Row& row : rows_of(seen->observed, seen->cluster.status)) {
    const bool by_id = command.node.size() >= 4 && row.id.starts_with(command.node);
    if (row.place.str() == command.node || by_id) meant.push_back(row);
  }
  if (meant.size() != 1) {
    return complain(fmt::format("'{}' names {} nodes: give a place of `guccho status`", command.node, meant.size()));
  }
  const Row& row = meant[0];
  const auto process = supervise::ProcessIdentity::parse(row.incarnation.value);
  // The identity, not the number alone: a number may belong to another process by now.
  if (!process || !supervise::is_running(*process)) {
    return complain(fmt::format("{} does not run: {}", row.place.str(), row.state));
  }
  if (::kill(process->pid, number) != 0) return complain(fmt::format("process {} cannot be signalled", process->pid));
  print(fmt::format("signal {} sent to process {}: {} {} {}", number, process->pid, row.place.str(),
                    row.id.substr(0, 8), row.role));
  return 0;
}

int run(const List&) {
  for (const std::string& name : known_clusters()) {
    const Where where{.state = {}, .name = name};
    const auto state = find_state(where);
    // The stored status is as old as the last operator.
    const auto seen = see(where);
    std::string_view phase = "unreadable";
    if (seen) phase = seen->shut_down ? "Down" : to_string(seen->cluster.status.phase);
    print(fmt::format("{}  {}  {}", name, phase, state ? state->path() : ""));
  }
  return 0;
}

}  // namespace guccho::ops::app
