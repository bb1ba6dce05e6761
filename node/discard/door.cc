// Keys without a proof are set aside first.
#include "node/discard/door.h"

#include <cstdlib>

namespace guccho::discard {

Request Request::of_full_sync(const timelines::Remainder& remainder) {
  using Kind = timelines::Remainder::Kind;
  if (remainder.kind == Kind::kNothing) return {.proof = Proof::kContainingHistory};
  if (remainder.kind == Kind::kReleased) return {.proof = Proof::kReleasedCopy};
  return {.is_tail = remainder.kind != Kind::kWholeCopy};
}

// A tail must not wait for room, or a full disk would keep an ordinary failover from healing.
Result<std::optional<Permit>> pass(const Request& request, const SetAside& set_aside) {
  if (request.proof != Proof::kNone) return Permit(request.proof);
  if (!request.has_keys) return Permit(Proof::kNoKeys);
  if (!request.may_set_aside) return Permit(Proof::kOrder);
  const Result<bool> is_in_file = set_aside();
  if (is_in_file) return *is_in_file ? std::optional(Permit(Proof::kFile)) : std::nullopt;
  if (request.is_tail) return Permit(Proof::kUndoneByFailover);
  return fail(is_in_file.error().text);
}

std::optional<Permit> pass(Proof proof) {
  return pass({.proof = proof}, [] { return false; }).value_or(std::nullopt);
}

Permit pass_by_order() {
  const std::optional<Permit> permit = pass(Proof::kOrder);
  if (!permit) std::abort();
  return *permit;
}

}  // namespace guccho::discard
