// The one way to drop keys or a copy, apart from clients' commands, expiry and eviction. Each function that erases such
// keys takes a Permit, and only pass() makes one.
#pragma once

#include <functional>
#include <optional>

#include "node/base/result.h"
#include "node/discard/proof.h"
#include "node/timelines/comparison.h"

namespace guccho::discard {

struct Request {
  // For a copy that a full sync is about to replace.
  static Request of_full_sync(const timelines::Remainder& remainder);

  Proof proof = Proof::kNone;
  bool has_keys = true;
  bool may_set_aside = true;  // set-aside-copies is not 0
  bool is_tail = false;       // the keys belong to the shard, which has gone on without their last writes
};

// Returns true when the keys are safely in a file, and false while another thread still writes it.
using SetAside = std::function<Result<bool>()>;

class Permit;

// Calls `set_aside` unless there is a proof. After nullopt the caller asks again, and after an error the keys stay.
Result<std::optional<Permit>> pass(const Request& request, const SetAside& set_aside);

class Permit {
 public:
  Proof proof() const { return proof_; }

 private:
  friend Result<std::optional<Permit>> pass(const Request& request, const SetAside& set_aside);
  explicit Permit(Proof proof) : proof_(proof) {}

  Proof proof_;
};

// For a caller that cannot write a file. Without a proof, it gets nullopt and the keys stay.
std::optional<Permit> pass(Proof proof);
// For a command that drops the whole copy.
Permit pass_by_order();

}  // namespace guccho::discard
