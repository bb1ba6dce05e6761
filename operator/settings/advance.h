// From one record to the next. docs/internals/live-settings.md has the steps of each change.
//
// A step that takes something away, or that relies on the nodes, waits until every node has the stored record. So the
// nodes of two successive records always work together, and the operator may end between any two.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "operator/settings/sources.h"

namespace guccho::ops {

// The answer to "would a node take these settings?".
struct Judgement {
  enum class Kind { kTaken, kRefused, kNobodyAnswers };
  Kind kind = Kind::kNobodyAnswers;
  std::string reason = {};
};

enum class Knowledge : uint8_t { kAllKnow, kSomeLack, kUnknown };

struct Situation {
  const RedisCluster& cluster;
  const SettingsSources& sources;
  UnixMillis now;
  bool agreed = false;                      // every node that may run has the stored settings
  bool has_strangers = false;               // the cluster has members that the operator did not make
  Knowledge of_auto = Knowledge::kUnknown;  // whether the nodes know `appendfsync auto`
  bool rolled_out = false;                  // every node runs the spec's revision
  std::optional<Trouble> lacks_room;        // the data does not fit the spec's maxmemory
  std::function<Judgement(const config::LiveSettings&)> judge;
  // Whether one node has served with these tried_directives(). Without this function, none need a trial.
  std::function<bool(const config::LiveDirectives&)> has_served = {};
};

struct Advanced {
  SettingsRecord record;
  std::vector<Trouble> troubles;
  std::map<std::string, Trouble> user_problems;  // by name
};

// Those that one node tries before the others. The rest must be the same on all nodes, or are the operator's own.
config::LiveDirectives tried_directives(config::LiveDirectives all);
// `all` with `tried` in place of its own tried_directives().
config::LiveDirectives with_tried(config::LiveDirectives all, const config::LiveDirectives& tried);

Result<Advanced> advance(const SettingsRecord& stored, const Situation& situation);

// The first record. With `is_new` no node has run yet, so it has the whole spec at once. Otherwise the nodes
// have run before, and get it in steps. An error is for the operator's log. Without a record, the troubles say why.
struct FirstRecord {
  std::optional<SettingsRecord> record;
  std::vector<Trouble> troubles;
};
Result<FirstRecord> first_record(const Situation& situation, bool is_new);

// The record for a lost one, from the settings that a node has. Authorities lack their keys, so they are replaced next.
SettingsRecord recovered_record(config::LiveSettings live, const Situation& situation);

// The record for a copy of a cluster. Its nodes trust no node of the original, and send no client to the original's
// listeners. The clients' passwords and CA stay.
Result<SettingsRecord> with_new_identity(SettingsRecord record, const ObjectKey& cluster, UnixMillis now);

Millis grace_of(const RedisClusterSpec& spec);

}  // namespace guccho::ops
