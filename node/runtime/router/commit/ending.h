// How an attempt of a transaction ends.
#pragma once

#include <string>
#include <vector>

#include "node/runtime/router/links/router_reply.h"

namespace guccho::runtime {

struct Ending {
  enum class State : uint8_t {
    kGood,    // so far, or committed
    kRepeat,  // nothing was written, and a new attempt may succeed
    kFailed,  // the client gets `error`
  };
  enum class Cause : uint8_t {
    kConflict,
    kLockLost,
    kMisprediction,
    kRefused,
    kLimit,
    kKilled,
    kTimeout,     // no lock came within router-max-wait
    kCannotLock,  // a slot moves key by key, or the nodes' user may take no locks. Only with Span::has_fallback
    kUncertain,
    kNeedsLocks,  // it cannot commit at once
  };

  State state = State::kGood;
  Cause cause = Cause::kLockLost;
  Fault fault = Fault::kNone;  // of `error`
  std::string error = {};
  // See Connection::Routed.
  std::vector<uint32_t> wrote_at = {};
  bool has_lost_finish = false;

  bool is_good() const { return state == State::kGood; }
  bool is_for(Cause why) const { return !is_good() && cause == why; }
  // The first failure counts, and it overrides a repeat.
  void fail(Cause why, std::string_view text) {
    if (state != State::kFailed) set(State::kFailed, why, text);
  }
  void repeat(Cause why, std::string_view text) {
    if (is_good()) set(State::kRepeat, why, text);
  }

 private:
  void set(State its_state, Cause why, std::string_view text) {
    state = its_state;
    cause = why;
    fault = fault_of_error(text);
    error = text;
  }
};

}  // namespace guccho::runtime
