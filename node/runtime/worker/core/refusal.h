// Why a command does not run here. Logic reads the kind, and only the client reads the text.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "node/commands/command.h"
#include "node/metrics/worker_stats.h"
#include "node/routing/routing.h"

namespace guccho::runtime {

struct Refusal {
  enum class Kind : uint8_t {
    kNone,
    kMoved,
    kClusterDown,
    kReadsOnly,  // the cluster is down, and serves reads
    kNoMemory,
    kLocked,  // only a router gets it, and tries again
    kOther,
  };
  Kind kind = Kind::kNone;
  std::string text;  // the error reply, without its '-'

  explicit operator bool() const { return kind != Kind::kNone; }

  // An empty text is no refusal.
  static Refusal other(std::string_view text) { return {text.empty() ? Kind::kNone : Kind::kOther, std::string(text)}; }
  static Refusal no_memory(std::string_view text) { return {Kind::kNoMemory, std::string(text)}; }
  static Refusal of(const cluster::View& view, const routing::Decision& decision, routing::Client client) {
    if (std::holds_alternative<routing::Serve>(decision)) return {};
    Refusal refusal{.kind = Kind::kOther, .text = routing::error_text(view, decision, client)};
    if (std::holds_alternative<routing::Moved>(decision)) refusal.kind = Kind::kMoved;
    if (decision == routing::Decision(routing::Down{routing::DownReason::kState})) refusal.kind = Kind::kClusterDown;
    if (decision == routing::Decision(routing::Down{routing::DownReason::kReadOnly})) refusal.kind = Kind::kReadsOnly;
    return refusal;
  }
};

// The error of an EXEC that is refused for this reason.
inline std::string exec_abort(std::string_view reason) {
  return "EXECABORT Transaction discarded because of: " + std::string(reason);
}

// For a refusal that its client is told. `spec` is null for an unknown command.
inline void count_refusal(metrics::WorkerStats& stats, const commands::CommandSpec* spec, const Refusal& refusal) {
  if (refusal.kind == Refusal::Kind::kLocked) return;
  if (spec != nullptr) stats.commands[spec->id].rejected.add();
  stats.errors.record(refusal.text);
  if (refusal.kind == Refusal::Kind::kMoved) stats.redirects_moved.add();
  if (refusal.kind == Refusal::Kind::kNoMemory) stats.memory_refusals.add();
}

}  // namespace guccho::runtime
