// A damaged segment counts as a later one, so the times before it can still be found.
#include "operator/transfer/backups/checkpoint_search.h"

#include <algorithm>
#include <ranges>

namespace guccho::transfer {

Result<FoundCheckpoint> find_checkpoint(Store& store, const Backup& base, const ChainTip& tip, UnixMillis time) {
  const Result<ChainReader> reader = ChainReader::open(store, base);
  Result<std::vector<std::string>> names = reader ? reader->names_up_to(tip.last_segment) : error_of(reader);
  if (!names) return error_of(names);
  const auto head_of = [&](size_t number) -> Result<SegmentHead> {
    if (number == 0) return head_of_base(*base.manifest);
    return (*names)[number - 1].empty() ? reader->missing(number) : reader->read_head((*names)[number - 1]);
  };
  const auto place_in = [&](const SegmentHead& head, const Moment& moment) {
    return log_place_of(*base.manifest, moment, head.coverage);
  };
  const auto numbers = std::views::iota(size_t{0}, names->size());
  size_t number = static_cast<size_t>(std::ranges::partition_point(numbers,
                                                                   [&](size_t each) {
                                                                     const Result<SegmentHead> head = head_of(each);
                                                                     return head && head->coverage.newest < time;
                                                                   }) -
                                      numbers.begin());
  Result<SegmentHead> head = head_of(number);
  if (head && number != 0 && head->moments.front().times.front() > time) head = head_of(--number);
  if (!head) return error_of(head);
  const auto later =
      std::ranges::upper_bound(head->moments, time, {}, [](const Moment& each) { return each.times.front(); });
  if (later == head->moments.begin())
    return fail(store.path_of(base.folder) + ": its windows do not fit its checkpoints");
  const Moment& moment = *std::prev(later);
  FoundCheckpoint out{.moment = moment, .segments = {}, .place = place_in(*head, moment)};
  if (later != head->moments.end()) {
    out.next = place_in(*head, *later);
  } else if (number == names->size()) {
    if (moment.times.size() == 1) out.next = out.place;
  } else if (const Result<SegmentHead> next = head_of(number + 1)) {
    out.next = place_in(*next, next->moments.front());
  }
  out.moment.times = {*std::prev(std::ranges::upper_bound(moment.times, time))};
  names->resize(number);
  out.segments = std::move(*names);
  return out;
}

}  // namespace guccho::transfer
