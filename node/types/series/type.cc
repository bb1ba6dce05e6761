// The definition of time series.
#include "node/types/definition.h"
#include "node/types/series/chunk_walk.h"
#include "node/types/series/codec.h"
#include "node/types/series/commands/handlers.h"
#include "node/types/series/commands/links.h"
#include "node/types/series/image.h"
#include "node/types/series/rdb_chunks.h"

namespace guccho::types {
namespace {

// RESTORE brings the head and the first samples. TS.LOADCHUNK brings the others, since TS.ADD would run the rules.
class SeriesRecipe final : public Recipe {
 public:
  explicit SeriesRecipe(Rebuilder& out) : Recipe(out, "TS.LOADCHUNK") {}

  void begin_walk(const store::Entry& entry) override {
    unsent_head_ = {.key = std::string(entry.key()), .head = series::series_of(entry).head()};
  }
  void add_item(const void* item) override { add_run(static_cast<const series::WalkedRun*>(item)->samples); }
  Status add_record(rdb::Record& record, Spill& /*spill*/) override {
    const auto& image = static_cast<const series::Image&>(*record.image());
    if (record.first) unsent_head_ = image.saved();
    image.for_each_run([this](series::Run run) { add_run(run); });
    return {};
  }
  void finish() override { send_samples(); }

 private:
  void add_run(series::Run run) {
    if (samples_.size() + run.size() > series::kMostLoadedSamples) send_samples();
    samples_.append_range(run);
  }

  void send_samples() {
    if (unsent_head_) {
      out_.send({"RESTORE", out_.key(), "0", series::make_payload(unsent_head_->key, unsent_head_->head, samples_)});
    } else if (!samples_.empty()) {
      std::string chunk;
      series::append_rdb_chunk(chunk, samples_, true);
      out_.send({"TS.LOADCHUNK", out_.key(), chunk});
    }
    unsent_head_.reset();
    samples_.clear();
  }

  std::optional<series::SavedHead> unsent_head_;
  std::vector<series::Sample> samples_;
};

class SeriesType final : public Definition {
 public:
  store::Type id() const override { return store::Type::kSeries; }
  std::string_view name() const override { return series::kModuleType; }
  store::Encoding encoding(const store::Entry& /*entry*/) const override { return store::Encoding::kRaw; }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& /*alloc*/) const override {
    return std::make_unique<series::ChunkWalk>(id, slot, entry, sink);
  }
  void note_arrival(store::Keyspace& keyspace, const store::KeyRef& key, const store::Entry& entry) const override {
    series::series_of(entry).enter(keyspace, key);
  }
  commands::Families records() const override { return {commands::records::time_series()}; }
  void after_rename(commands::Context& c, const store::KeyRef& from, const store::KeyRef& to) const override {
    series::rename_links(c, from, to);
  }
  void after_copy(store::Keyspace& keyspace, const store::KeyRef& to) const override {
    series::drop_links(keyspace, to);
  }
  const rdb::Codec& codec() const override { return series::codec(); }
  std::unique_ptr<Digest> digest(UnixMillis now) const override {
    return std::make_unique<Digest>(Digest::Order::kCounts, now);
  }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<SeriesRecipe>(out); }
  Requests sample_requests() const override { return {{"RESTORE", "", "0", ""}, {"TS.LOADCHUNK", "", ""}}; }
};

}  // namespace

const Definition& series_type() {
  static const SeriesType type;
  return type;
}

}  // namespace guccho::types
