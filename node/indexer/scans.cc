// One scan for each topic.
#include "node/indexer/scans.h"

#include "node/indexer/answers.h"
#include "node/indexer/stored_keys.h"
#include "node/search/index/matcher.h"
#include "node/search/schema/wire.h"

namespace guccho::indexer {
namespace {

using search::ParsedQuestion;
using search::Progress;
using search::Visibility;

class MatchScan final : public Scan {
 public:
  MatchScan(const ParsedQuestion& question, LiveIndex& live, json::Budget::RoomCheck has_room)
      : keys_(live.keyspace(), has_room),
        matcher_(live.index(), question.request->query(),
                 question.request->uses_scores() ? &question.statistics : nullptr),
        collector_(question.request->collector(live.index(), keys_)),
        live_(live) {}
  Result<Progress> step(const Visibility& visibility, size_t budget) override {
    keys_.set_now(visibility.now);
    Result<Progress> progress = matcher_.step(visibility, budget, *collector_);
    if (!progress) return progress;
    const Status ended = collector_->end_step();
    if (!keys_.status()) return std::unexpected(keys_.status().error());
    return ended ? progress : std::unexpected(ended.error());
  }
  size_t memory() const override { return collector_->memory(); }
  std::string take_partial() override {
    live_.count_query();
    return collector_->take_partial();
  }

 private:
  StoredKeys keys_;
  search::Matcher matcher_;
  std::unique_ptr<search::Collector> collector_;
  LiveIndex& live_;
};

class TermScan final : public Scan {
 public:
  TermScan(const ParsedQuestion& question, LiveIndex& live) : scan_(live.index(), question.request->query()) {}
  Result<Progress> step(const Visibility& visibility, size_t budget) override { return scan_.step(visibility, budget); }
  std::string take_partial() override { return scan_.result().encode(); }

 private:
  search::StatisticsScan scan_;
};

// It counts the documents one by one only while the worker holds copies of another shard's keys.
class FigureScan final : public Scan {
 public:
  explicit FigureScan(LiveIndex& live) : live_(live) {}
  Result<Progress> step(const Visibility& visibility, size_t budget) override {
    if (visibility.slots == nullptr) {
      documents_ = live_.index().size();
      return Progress::kDone;
    }
    for (; next_ < live_.index().id_limit(); ++next_, store::spend(budget, 4)) {
      if (budget == 0) return Progress::kMore;
      const auto key = live_.index().key_of(next_);
      if (key && visibility.slots->contains(key->first)) ++documents_;
    }
    return Progress::kDone;
  }
  std::string take_partial() override {
    search::IndexFigures figures = live_.figures();
    figures.documents = documents_;
    if (live_.lacks_memory()) figures.last_error = kNoRoomForIndex;
    return encode_figures(figures);
  }

 private:
  LiveIndex& live_;
  search::DocumentId next_ = 0;
  uint64_t documents_ = 0;
};

class TagScan final : public Scan {
 public:
  TagScan(size_t field, LiveIndex& live) : field_(field), live_(live) {}
  Result<Progress> step(const Visibility& visibility, size_t budget) override {
    std::vector<std::string> tags;
    const bool is_done = live_.index().tag_values(field_, visibility, position_, budget, tags);
    for (const std::string& tag : tags) search::WireWriter(partial_).text(tag);
    count_ += tags.size();
    if (count_ > kMostTagValues) return fail(std::string(kTooManyTagValues));
    return is_done ? Progress::kDone : Progress::kMore;
  }
  size_t memory() const override { return partial_.capacity(); }
  std::string take_partial() override { return std::move(partial_); }

 private:
  const size_t field_;
  LiveIndex& live_;
  std::optional<std::string> position_;
  size_t count_ = 0;
  std::string partial_;
};

}  // namespace

std::unique_ptr<Scan> make_scan(const ParsedQuestion& question, LiveIndex& index, json::Budget::RoomCheck has_room) {
  switch (question.topic) {
    case search::Topic::kMatches:
      return std::make_unique<MatchScan>(question, index, has_room);
    case search::Topic::kStatistics:
      return std::make_unique<TermScan>(question, index);
    case search::Topic::kTagValues:
      return std::make_unique<TagScan>(question.field, index);
    case search::Topic::kFigures:
    case search::Topic::kBuild:
      break;
  }
  return std::make_unique<FigureScan>(index);
}

}  // namespace guccho::indexer
