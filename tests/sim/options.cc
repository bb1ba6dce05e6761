// Parsing of the simulator's command line.
#include "tests/sim/options.h"

#include <fmt/core.h>

#include <charconv>
#include <functional>
#include <string_view>
#include <utility>

namespace guccho::sim {

const char* const kUsage =
    R"(sim: whole clusters of member cores under a seeded network, clocks, disks and crashes

  --seeds N | A..B    seeds 1 to N, or A to B (default 1)
  --seed S            one seed
  --primaries P       shape of the cluster; what is not given is chosen by the seed
  --replicas R        replicas of each primary
  --apart A           so many of the primaries begin as a cluster of their own, which meets the other later
  --nodes N           members in all, up to 1000 (alone: one replica for each primary)
  --minutes M         simulated minutes with faults (default 1.5); the cluster must converge afterwards
  --jobs J            threads that share the seeds (default 1)
  --moves             clients write while slots move, and faults aim at the moves
  --plots             written executions, one for each rule of the moves or the defaults that chance hardly reaches
  --acknowledge       as --moves with acknowledge replica; routers send writes again, and faults aim at the members
  --defaults          as --acknowledge with the default settings, in small clusters whose machines lose their power
  --liveness          nodes die for good, and each shard that may serve must come back; both modes of acknowledge
  --copies            older and foreign copies meet the good one; both modes of acknowledge
  --net-only          with --copies: a worse copy may win if the better one is set aside
  --identities        a copied volume starts beside its original, and a MEET names another cluster
  --zones             nodes announce three zones, and an administrator switches between chosen and classic voters
  --flat              small clusters use the flat bus too, as those of more than 16 nodes always do
  --cost              holds the traffic of an idle cluster over three zones to a budget, and times the loss of a zone
  --idle-phases       with --acknowledge: each node gets no requests for seconds, so it can be replaced without noticing
  --old-switch        with --moves: the unconfirmed switch of clusters with other servers, which loses writes
  --no-faults         a quiet world
  --no-codec          hand messages over without encoding them
  --trace             print every event
  --replay            run every seed twice and compare the hashes of the traces
  --hashes            print the hash of each seed's trace, to compare two versions of the core
  --reach A,B         succeed only if the seeds reach these rare branches (node/cluster/marks.h)
  --expect INVARIANT  succeed only if this invariant breaks (used for the mutants)

Exit: 0 all seeds held, 1 an invariant broke (its name, the seed and the last events are printed), 2 bad usage.
)";

namespace {

template <class T>
Result<T> number(std::string_view name, std::string_view text, T min, T max) {
  T value{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size() || value < min || value > max) {
    return fail(fmt::format("{}: want a number from {} to {}, got '{}'", name, min, max, text));
  }
  return value;
}

// Writes the number to `target`, which may be an optional.
template <class T, class Target>
Status store(std::string_view name, std::string_view text, T min, T max, Target& target) {
  const auto value = number<T>(name, text, min, max);
  if (!value) return std::unexpected(value.error());
  target = *value;
  return {};
}

Status parse_seeds(std::string_view text, Options& o) {
  const auto dots = text.find("..");
  if (dots == std::string_view::npos) {
    o.first_seed = 1;
    return store<uint64_t>("--seeds", text, 1, UINT64_MAX, o.last_seed);
  }
  if (auto s = store<uint64_t>("--seeds", text.substr(0, dots), 0, UINT64_MAX, o.first_seed); !s) return s;
  return store<uint64_t>("--seeds", text.substr(dots + 2), o.first_seed, UINT64_MAX, o.last_seed);
}

Status set_option(std::string_view name, std::string_view value, Options& o) {
  if (name == "--seeds") return parse_seeds(value, o);
  if (name == "--seed") {
    auto s = store<uint64_t>(name, value, 0, UINT64_MAX, o.first_seed);
    o.last_seed = o.first_seed;
    return s;
  }
  if (name == "--primaries") return store<int>(name, value, 1, 1000, o.primaries);
  if (name == "--replicas") return store<int>(name, value, 0, 100, o.replicas);
  if (name == "--apart") return store<int>(name, value, 0, 999, o.apart);
  if (name == "--nodes") return store<int>(name, value, 1, 1000, o.nodes);
  if (name == "--minutes") return store<double>(name, value, 0.0, 100'000.0, o.minutes);
  if (name == "--jobs") return store<int>(name, value, 1, 64, o.jobs);
  if (name == "--reach") return o.reach.demand(value);
  if (name == "--expect") {
    o.expect = std::string(value);
    return {};
  }
  return fail(std::string(name) + ": no such option, see --help");
}

bool set_flag(std::string_view name, Options& o) {
  if (name == "--no-faults") return o.faults = false, true;
  if (name == "--no-codec") return o.codec = false, true;
  if (name == "--moves") return o.moves = true;
  if (name == "--plots") return o.moves = o.plots = true;
  if (name == "--acknowledge") return o.moves = o.acknowledge = true;
  if (name == "--defaults") return o.moves = o.acknowledge = o.defaults = true;
  if (name == "--liveness") return o.moves = o.liveness = true;
  if (name == "--copies") return o.copies = true;
  if (name == "--identities") return o.identities = true;
  if (name == "--net-only") return o.net_only = true;
  if (name == "--zones") return o.zones = true;
  if (name == "--flat") return o.flat = true;
  if (name == "--cost") return o.zones = o.cost = true;
  if (name == "--idle-phases") return o.idle_phases = true;
  if (name == "--old-switch") return o.old_switch = true;
  if (name == "--trace") return o.trace = true;
  if (name == "--replay") return o.replay = true;
  if (name == "--hashes") return o.hashes = true;
  if (name == "--help") return o.help = true;
  return false;
}

}  // namespace

Result<Options> parse_options(const std::vector<std::string>& args) {
  Options o;
  for (size_t i = 0; i < args.size(); ++i) {
    if (set_flag(args[i], o)) continue;
    const bool missing = i + 1 == args.size();
    const auto status = missing ? set_option(args[i], "", o) : set_option(args[i], args[i + 1], o);
    if (!status) return std::unexpected(status.error());
    ++i;
  }
  if (o.nodes && o.primaries && o.replicas && *o.nodes != *o.primaries * (1 + *o.replicas)) {
    return fail("--nodes: does not match --primaries times (1 + --replicas)");
  }
  if (o.liveness && o.replicas == 0) return fail("--liveness: needs replicas");
  if (o.apart > 0 && (!o.primaries || !o.replicas || o.apart >= *o.primaries)) {
    return fail("--apart: needs --replicas, and more --primaries");
  }
  return o;
}

}  // namespace guccho::sim
