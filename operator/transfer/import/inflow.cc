// The file is read to its end before the link is read directly again.
#include "operator/transfer/import/inflow.h"

#include <algorithm>

#include "node/base/clock.h"

namespace guccho::transfer {

Status Inflow::put_aside() {
  constexpr int kMostReads = 64;
  for (int i = 0; i < kMostReads && (!link_.input().empty() || link_.read_within(Millis(0)).value_or(false)); ++i) {
    if (Status kept = aside_.append(link_.input().view()); !kept) return kept;
    link_.input().clear();
  }
  return {};
}

Status Inflow::fetch(Millis wait) {
  constexpr uint64_t kPart = uint64_t{256} << 10;
  pending_.shrink(4 * kPart);
  if (fetched_ < aside_.size()) {
    const Result<std::string> part = aside_.part(fetched_, std::min(kPart, aside_.size() - fetched_));
    if (!part) return std::unexpected(part.error());
    pending_.append(*part);
    fetched_ += part->size();
    return put_aside();
  }
  aside_ = {};
  fetched_ = 0;
  const Result<bool> came = link_.input().empty() ? link_.read_within(wait) : true;
  if (!came) return std::unexpected(came.error());
  // Each fetch ends a batch, so it takes more than one read. The next fetch reports a broken link.
  for (bool more = *came; more && link_.input().size() < kPart;) more = link_.read_within(Millis(0)).value_or(false);
  pending_.append(link_.input().view());
  link_.input().clear();
  return {};
}

void Inflow::acknowledge(int64_t applied, bool at_once) {
  constexpr Millis kPeriod{100};
  if (!at_once && monotonic_now() - acknowledged_ < kPeriod) return;
  acknowledged_ = monotonic_now();
  (void)link_.send({"REPLCONF", "ACK", std::to_string(applied)});  // fetch() tells of a broken link
}

}  // namespace guccho::transfer
