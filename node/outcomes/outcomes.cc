// The ring of replies, and the table that says how complete it is for each session.
#include "node/outcomes/outcomes.h"

#include <algorithm>
#include <utility>

namespace guccho::outcomes {

void Outcomes::begin_lineage(uint64_t lineage) {
  lineage_ = lineage;
  sessions_.clear();
  chunks_.clear();
  memory_ = 0;
  unlisted_below_ = UINT64_MAX;
}

// The epoch keeps the sessions of a shard's successive primaries apart, and in order.
void Outcomes::lead(uint64_t epoch, uint64_t slots) {
  if (!std::exchange(leads_, true)) {
    first_own_ = next_session_ = std::max(next_session_, epoch << 32 | 1U);
    unlisted_below_ = std::min(unlisted_below_, first_own_);
    // The predecessor may have lost slots in an election, and have ended before it learned of that.
    if (slots_ != slots) drop_replies();
  }
  if (std::exchange(slots_, slots) == slots) return;
  sessions_.erase(sessions_.begin(), sessions_.lower_bound(first_own_));
  unlisted_below_ = std::max(unlisted_below_, first_own_);
  want_summary();
}

void Outcomes::drop_replies() {
  while (!chunks_.empty()) drop_oldest_chunk();
  want_summary();
  reset_due_ = summary_due_;
}

uint64_t Outcomes::open_session() {
  if (lineage_ == 0) {
    lineage_ = seed_ += 2;
    unlisted_below_ = first_own_;
    want_summary();
  }
  sessions_[next_session_].open = true;
  return next_session_++;
}

void Outcomes::close_session(uint64_t session, uint64_t unsettled) {
  const auto found = sessions_.find(session);
  if (found == sessions_.end()) return;
  found->second.open = false;
  found->second.unknown_up_to = std::max(found->second.unknown_up_to, unsettled);
  if (++closings_ % (kMostClosedSessions / 8) == 0) trim_sessions();
}

void Outcomes::trim_sessions() {
  auto closed = static_cast<size_t>(std::ranges::count_if(sessions_, [](const auto& s) { return !s.second.open; }));
  if (closed <= kMostClosedSessions) return;
  for (auto it = sessions_.begin(); closed > kMostClosedSessions / 2;) {
    if (it->second.open) {
      ++it;
      continue;
    }
    unlisted_below_ = std::max(unlisted_below_, it->first + 1);
    it = sessions_.erase(it);
    --closed;
  }
  if (leads_) want_summary();
}

Outcomes::Session* Outcomes::session_of(uint64_t session) {
  const auto found = sessions_.find(session);
  if (found != sessions_.end()) return &found->second;
  return session >= unlisted_below_ ? &sessions_[session] : nullptr;
}

void Outcomes::note_highest(Chunk& chunk, Request request) {
  if (request.number == 0) return;
  if (Session* s = session_of(request.session)) s->highest = std::max(s->highest, request.number);
  const auto known = std::ranges::find(chunk.highest, request.session, &Request::session);
  if (known == chunk.highest.end()) return chunk.highest.push_back(request);
  known->number = std::max(known->number, request.number);
}

void Outcomes::add(std::string_view entries) {
  if (chunks_.empty() || chunks_.back().entries.size() + entries.size() > chunks_.back().entries.capacity()) {
    std::string& room = chunks_.emplace_back().entries;
    room.reserve(std::max(kChunkBytes, entries.size()));
    memory_ += room.capacity();
  }
  Chunk& chunk = chunks_.back();
  chunk.entries += entries;
  Request highest;
  for_each_entry(entries, [&](Request request, const auto&) {
    if (request.session != highest.session) note_highest(chunk, std::exchange(highest, request));
    highest.number = std::max(highest.number, request.number);
  });
  note_highest(chunk, highest);
  while (memory_ > capacity_ && !chunks_.empty()) drop_oldest_chunk();
}

void Outcomes::drop_oldest_chunk() {
  for (const Request& highest : chunks_.front().highest) {
    if (Session* s = session_of(highest.session)) s->unknown_up_to = std::max(s->unknown_up_to, highest.number);
  }
  memory_ -= chunks_.front().entries.capacity();
  chunks_.pop_front();
}

std::string Outcomes::take_summary() {
  std::string out(kSummaryPrefix);
  // A summary without a lineage makes the replicas drop their replies too. The real summary stays due.
  if (std::exchange(reset_due_, false)) {
    put_number(out, 0);
    return out;
  }
  summary_due_ = false;
  for (const uint64_t number : {lineage_, slots_, unlisted_below_}) put_number(out, number);
  for (const auto& [id, session] : sessions_) {
    put_number(out, id);
    put_number(out, std::max(session.highest, session.unknown_up_to));
  }
  return out;
}

void Outcomes::read_summary(std::string_view text) {
  text.remove_prefix(std::min(text.size(), kSummaryPrefix.size()));
  const auto next = [&text] { return take_number(text).value_or(UINT64_MAX); };
  if (const uint64_t lineage = next(); lineage != lineage_) begin_lineage(lineage);
  slots_ = next();
  unlisted_below_ = next();
  sessions_.clear();
  while (!text.empty()) {
    Session& session = sessions_[next()];
    session.highest = session.unknown_up_to = next();
  }
  // A batch may have overtaken the summary.
  for (const Chunk& chunk : chunks_) {
    for (const Request& highest : chunk.highest) {
      if (Session* s = session_of(highest.session)) s->highest = std::max(s->highest, highest.number);
    }
  }
}

void Outcomes::take_batch(const BatchRecord& record) {
  if (record.lineage != lineage_) begin_lineage(record.lineage);
  add(record.entries);
}

Findings Outcomes::find(uint64_t lineage, Request first) const {
  Findings out;
  if (lineage != lineage_ || is_of_successor(lineage, first.session)) return out;
  if (const auto s = sessions_.find(first.session); s != sessions_.end()) {
    out.unknown_up_to = std::min(s->second.unknown_up_to, Findings::kAll);
  } else if (first.session >= unlisted_below_) {
    out.unknown_up_to = 0;
  }
  const auto is_wanted = [&](Request r) { return r.session == first.session && r.number >= first.number; };
  for (const Chunk& chunk : chunks_) {
    if (std::ranges::none_of(chunk.highest, is_wanted)) continue;
    for_each_entry(chunk.entries, [&](Request request, std::optional<std::string_view> reply) {
      if (is_wanted(request)) out.found.push_back({request.number, std::optional<std::string>(reply)});
    });
  }
  return out;
}

}  // namespace guccho::outcomes
