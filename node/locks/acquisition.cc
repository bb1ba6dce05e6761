// The next step.
#include "node/locks/acquisition.h"

#include <algorithm>

namespace guccho::locks {

Acquisition::Acquisition(size_t primaries, uint32_t pauses)
    : primaries_(primaries), patience_(kFirstPatience * (1 << std::min(pauses, 2U))), step_{.patience = patience_} {}

void Acquisition::advance(std::span<const Answer> answers) {
  if (std::ranges::count(answers, Answer::kNotNow) != 0) {
    step_ = {.kind = Step::Kind::kPause};
    return;
  }
  const size_t held = step_.keeps + static_cast<size_t>(std::ranges::find(answers, Answer::kBusy) - answers.begin());
  step_ = {.kind = held == primaries_ ? Step::Kind::kHeld : Step::Kind::kWait, .keeps = held};
  if (held != 0) step_.patience = patience_;
}

}  // namespace guccho::locks
