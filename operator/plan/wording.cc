// The user's words for places, nodes and steps.
#include "operator/plan/wording.h"

#include <fmt/format.h>

#include <algorithm>

namespace guccho::ops {
namespace {

std::string slots_text(const std::vector<SlotRange>& ranges) {
  SlotSet slots;
  for (const SlotRange& range : ranges) slots.insert(range);
  return slots.str();
}

struct StepWords {
  const Wording& words;
  const World& world;

  std::string operator()(const EnsureShard& s) const {
    const char* const noun = world.has_pods ? "pod" : "node";
    const auto in_shard = [&](const Instance& instance) { return instance.id.shard == s.shard; };
    if (std::ranges::count_if(world.instances, in_shard) == s.size) {
      return fmt::format("let new {}s of shard {} start with the current spec", noun, s.shard);
    }
    return fmt::format("let shard {} have {} {}{}", s.shard, s.size, noun, s.size == 1 ? "" : "s");
  }
  std::string operator()(const StartSuccessor& s) const {
    return fmt::format("start {} as the successor of {}", words.place(s.place), words.place(s.replaced));
  }
  std::string operator()(const RemoveHighest& s) const { return "remove " + words.place(s.place); }
  std::string operator()(const RemoveShard& s) const {
    return fmt::format("remove shard {}, which has no slots", s.shard);
  }
  std::string operator()(const Restart& s) const {
    const std::string name = words.place(s.at.place);
    switch (s.why) {
      case Restart::Why::kCannotRun:
        return fmt::format("restart {} with the current spec, since it cannot run with an earlier one", name);
      case Restart::Why::kAsked:
        return fmt::format("restart {}, as asked", name);
      case Restart::Why::kRollout:
        break;
    }
    return fmt::format("restart {} with the current spec", name);
  }
  std::string operator()(const Resize& s) const {
    const std::string name = words.place(s.place);
    return s.confirmed ? fmt::format("note that {} has the resources of the current spec", name)
                       : fmt::format("give {} the resources of the current spec, without a restart", name);
  }
  std::string operator()(const ReleaseStorage& s) const { return "delete storage: " + s.evidence; }
  std::string operator()(const ReplaceVolume& s) const {
    return fmt::format("replace {} and its volume, since the other nodes of its shard have the keys",
                       words.place(s.at.place));
  }
  std::string operator()(const Hibernate& s) const { return fmt::format("stop the pods of shard {}", s.shard); }
  std::string operator()(const Wake& s) const { return fmt::format("start the pods of shard {}", s.shard); }
  std::string operator()(const Meet& s) const {
    return fmt::format("introduce {} to {}", words.place(s.peer.place), words.place(s.at.place));
  }
  std::string operator()(const AssignSlots& s) const {
    return fmt::format("assign slots {} to {}", slots_text(s.slots), words.place(s.at.place));
  }
  std::string operator()(const Replicate& s) const {
    return fmt::format("make {} a replica of {}", words.place(s.at.place), words.place(s.primary.place));
  }
  std::string operator()(const Failover& s) const {
    const std::string name = words.place(s.at.place);
    if (!s.proof) return fmt::format("hand the primary's role in shard {} to {}", s.at.place.shard, name);
    if (!s.proof->ended_voters.empty()) {
      return fmt::format("let {} serve as primary without a vote, since {} voters have ended and no majority is left",
                         name, s.proof->ended_voters.size());
    }
    return fmt::format("promote {} in place of {}, whose process has ended", name, words.node(s.proof->node));
  }
  std::string operator()(const MoveSlots& s) const {
    return fmt::format("move slots {} from {} to {}", slots_text(s.slots), words.place(s.at.place),
                       words.place(s.target.place));
  }
  std::string operator()(const CancelMove& s) const {
    return fmt::format("cancel the move from {} to {}, since the spec has changed", words.place(s.at.place),
                       words.node(s.target));
  }
  std::string operator()(const Forget& s) const {
    return fmt::format("let {} forget {}{}", words.place(s.at.place), words.node(s.node),
                       s.proof ? ", whose data is gone" : "");
  }
  std::string operator()(const SetMaxmemory& s) const {
    return fmt::format("set maxmemory {} and maxmemory-policy {} at {}", s.bytes, s.policy, words.place(s.at.place));
  }
};

}  // namespace

std::string Wording::place(InstanceId id) const {
  return observed_.world.has_pods ? fmt::format("{}-{}", cluster_.key.name, id.str()) : id.str();
}

std::string Wording::node(const NodeId& id) const {
  for (const auto& [at, status] : observed_.nodes) {
    if (status.id == id) return place(at);
  }
  const auto before = std::ranges::find(cluster_.status.nodes, id, &NodeSummary::id);
  if (before == cluster_.status.nodes.end()) return fmt::format("node {}", id.view());
  const std::string name = place(before->instance);
  return observed_.nodes.contains(before->instance) ? "the former node of " + name : name;
}

std::string Wording::life(const Instance& instance) const {
  if (!observed_.world.unready_machines.contains(instance.host_name)) return describe(instance.life);
  return fmt::format("its Node {} is not ready", instance.host_name);
}

std::string Wording::step(const Step& step) const {
  return std::visit(StepWords{*this, observed_.world}, step);
}

std::string Wording::command(InstanceId at, std::string_view words) const {
  if (observed_.world.has_pods) {
    return fmt::format("kubectl exec -n {} {} -- guccho-cli {}", cluster_.key.namespace_name, place(at), words);
  }
  const Instance* instance = observed_.world.find(at);
  const Endpoints where = instance != nullptr ? instance->endpoints : Endpoints();
  return fmt::format("redis-cli -h {} -p {} {}", where.host, where.port, words);
}

std::string Wording::command_for_all(InstanceId at, std::string_view words) const {
  const Instance* instance = observed_.world.find(at);
  const Endpoints where = instance != nullptr ? instance->endpoints : Endpoints();
  const std::string call = fmt::format("--cluster call {}:{} {}", where.host, where.port, words);
  return observed_.world.has_pods ? command(at, call) : "redis-cli " + call;
}

}  // namespace guccho::ops
