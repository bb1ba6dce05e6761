// An address has an entry only until a key succeeds, or for kMemory after the last attempt.
#include "node/guard/dialler.h"

namespace guccho::guard {

void Dialler::note_order(const Address& address, Instant until) {
  orders_[address] = until;
  attempts_.erase(address);
}

bool Dialler::is_ordered(const Address& address, Instant now) const {
  const auto found = orders_.find(address);
  return found != orders_.end() && now < found->second;
}

void Dialler::end_order(const Address& address) {
  orders_.erase(address);
}

std::optional<size_t> Dialler::choose_key(const Address& address, bool has_proved, Instant now) const {
  const auto found = attempts_.find(address);
  const Attempts attempts = found != attempts_.end() ? found->second : Attempts();
  const bool offers_key = attempts.wants_proof || (has_proved && !is_ordered(address, now));
  return offers_key ? std::optional(attempts.next_key) : std::nullopt;
}

void Dialler::want_proof(const Address& address, Instant now) {
  Attempts& attempts = attempts_[address];
  attempts.wants_proof = true;
  attempts.changed_at = now;
}

bool Dialler::has_given_up(const Address& address, Instant now) const {
  const auto found = attempts_.find(address);
  const std::optional<Instant> since = found != attempts_.end() ? found->second.given_up_at : std::nullopt;
  return since && now - *since < kMemory;
}

bool Dialler::note_refused_key(const Address& address, size_t keys, Instant now) {
  Attempts& attempts = attempts_[address];
  attempts.changed_at = now;
  if (++attempts.next_key < keys) return true;
  attempts = {.given_up_at = now, .changed_at = now};
  return false;
}

void Dialler::note_proof(const Address& address) {
  attempts_.erase(address);
}

void Dialler::forget_old(Instant now) {
  std::erase_if(attempts_, [now](const auto& entry) { return now - entry.second.changed_at >= kMemory; });
  std::erase_if(orders_, [now](const auto& entry) { return now >= entry.second; });
}

}  // namespace guccho::guard
