// A short list, from which the longest silent archiver drops out.
#include "node/replication/archive_news.h"

namespace guccho::replication {

void ArchiveNews::note_report(ArchiverReport report, Instant now) {
  constexpr size_t kMostArchivers = 8;
  const std::lock_guard lock(mutex_);
  std::erase_if(reports_, [&](const auto& each) { return each.first.id == report.id; });
  if (reports_.size() == kMostArchivers) reports_.pop_back();
  reports_.emplace(reports_.begin(), std::move(report), now);
}

std::vector<ArchiverReport> ArchiveNews::reports(Instant now) const {
  const std::lock_guard lock(mutex_);
  std::vector<ArchiverReport> out;
  for (const auto& [report, came] : reports_) {
    if (now - came > kLongestAbsence) break;
    out.emplace_back(report).silence = std::max(std::chrono::duration_cast<Millis>(now - came), Millis(0));
  }
  return out;
}

}  // namespace guccho::replication
