// Reads versions 0 to 9 from RDB. A unit is one label, rule or chunk, so no count makes it allocate ahead of the bytes.
#include <cmath>

#include "node/rdb/module_fields.h"
#include "node/types/series/codec.h"
#include "node/types/series/image.h"
#include "node/types/series/rdb_chunks.h"

namespace guccho::series {
namespace {

using rdb::read_double_field;
using rdb::read_unsigned_field;

std::string read_text_field(rdb::Input& in) {
  rdb::expect_tag(in, rdb::ModuleTag::kString);
  return in.string();
}

Time read_time_field(rdb::Input& in) {
  return static_cast<Time>(std::min<uint64_t>(read_unsigned_field(in), kLatestTime));
}

uint64_t read_count_as_double(rdb::Input& in) {
  const double count = read_double_field(in);
  if (count >= 0 && count < 0x1p63) return static_cast<uint64_t>(count);
  in.refuse("a compaction rule with a damaged count");
  return 0;
}

void read_area(rdb::Input& in, Accumulator& state) {
  state.value = read_double_field(in);
  state.latest_time = read_time_field(in);
  state.second = read_double_field(in);
  read_time_field(in);  // the two ends of the bucket
  read_time_field(in);
  state.area_start = read_time_field(in);
  read_time_field(in);  // the end of the area
  state.has_previous = read_unsigned_field(in) == 0;
  state.count = read_unsigned_field(in);
  read_unsigned_field(in);  // whether it runs backwards
}

// `state` has its kind, and a count that says whether the bucket has a sample.
void read_state(rdb::Input& in, uint64_t version, Accumulator& state) {
  switch (state.kind) {
    case Aggregation::kMin:
    case Aggregation::kMax:
    case Aggregation::kRange:
      state.value = read_double_field(in);
      state.second = read_double_field(in);
      if (version < 6) read_text_field(in);
      return;
    case Aggregation::kSum:
    case Aggregation::kLast:
      state.value = read_double_field(in);
      break;
    case Aggregation::kCount:
    case Aggregation::kCountNan:
    case Aggregation::kCountAll:
      state.count = read_count_as_double(in);
      break;
    case Aggregation::kAvg:
      state.value = read_double_field(in);
      state.count = read_count_as_double(in);
      state.is_mean = version >= 4 && read_unsigned_field(in) != 0;
      return;
    case Aggregation::kFirst:
      state.value = read_double_field(in);
      if (version >= 3 && read_unsigned_field(in) != 0) state.count = 0;
      return;
    case Aggregation::kStdP:
    case Aggregation::kStdS:
    case Aggregation::kVarP:
    case Aggregation::kVarS:
      state.value = read_double_field(in);
      state.second = read_double_field(in);
      state.count = read_unsigned_field(in);
      return;
    case Aggregation::kTwa:
      return read_area(in, state);
  }
  if (version >= 3 && version <= 6) read_unsigned_field(in);  // a flag without a meaning
}

class SeriesReader final : public rdb::ValueReader {
 public:
  Status read(rdb::Input& in) override {
    if (section_ == Section::kSettings) return read_settings(in);
    if (left_ == 0) return begin_next_section(in);
    const Status status = section_ == Section::kLabels  ? read_label(in)
                          : section_ == Section::kRules ? read_rule(in)
                                                        : read_samples(in);
    if (in.whole()) --left_;
    return status;
  }
  bool done() const override { return section_ == Section::kDone; }
  size_t bytes() const override { return packed_bytes_; }
  rdb::Value take() override {
    packed_bytes_ = 0;
    return std::make_unique<Image>(saved_, std::exchange(chunks_, {}), done());
  }

 private:
  enum class Section : uint8_t { kSettings, kLabels, kRules, kSamples, kDone };

  Status read_settings(rdb::Input& in) {
    version_ = rdb::version_in_module_id(in.length());
    SavedHead saved;
    Settings& settings = saved.head.settings;
    saved.key = read_text_field(in);
    settings.retention = read_time_field(in);
    const uint64_t chunk_size = std::min<uint64_t>(read_unsigned_field(in), kMostChunkSize);
    settings.chunk_size = static_cast<uint32_t>(
        std::clamp<uint64_t>(version_ < 2 ? chunk_size * sizeof(Sample) : chunk_size, kLeastChunkSize, kMostChunkSize));
    settings.is_compressed = version_ >= 1 && (read_unsigned_field(in) & kUncompressedOption) == 0;
    uint64_t policy = 0;
    if (version_ >= 2) {
      saved.last_time = read_time_field(in);
      read_double_field(in);    // the last value
      read_unsigned_field(in);  // the number of samples
      policy = version_ >= 3 ? read_unsigned_field(in) : 0;
      if (read_unsigned_field(in) != 0) saved.head.source = read_text_field(in);
    }
    if (version_ >= 8) {
      settings.ignored_time = read_time_field(in);
      settings.ignored_difference = read_double_field(in);
    }
    left_ = read_unsigned_field(in);
    if (!in.whole()) return {};
    if (policy >= kDuplicatePolicyNames.size()) return fail("a time series with an unknown duplicate policy");
    settings.policy = static_cast<DuplicatePolicy>(policy);
    *saved_ = std::move(saved);
    section_ = Section::kLabels;
    return {};
  }

  Status begin_next_section(rdb::Input& in) {
    uint64_t count = 0;
    section_ == Section::kSamples ? rdb::expect_tag(in, rdb::ModuleTag::kEnd) : void(count = read_unsigned_field(in));
    if (!in.whole()) return {};
    left_ = count;
    section_ = static_cast<Section>(std::to_underlying(section_) + 1);
    if (done() && !unpacked_.empty()) pack();
    return {};
  }

  Status read_label(rdb::Input& in) {
    Label label{read_text_field(in), read_text_field(in)};
    if (in.whole()) saved_->head.labels.push_back(std::move(label));
    return {};
  }

  Status read_rule(rdb::Input& in) {
    std::string destination = read_text_field(in);
    Rule rule;
    rule.grid = {.duration = read_time_field(in), .alignment = version_ >= 6 ? read_time_field(in) : 0};
    const uint64_t kind = read_unsigned_field(in);
    rule.open = static_cast<Time>(read_unsigned_field(in));
    const bool has_sample = version_ >= 9 ? read_unsigned_field(in) != 0 : rule.open != Rule::kNoBucket;
    if (!in.whole()) return {};
    if (kind == 0 || kind > kAggregationNames.size() || rule.grid.duration == 0 || rule.open < Rule::kNoBucket)
      return fail("a time series with a damaged compaction rule");
    rule.state = {.kind = static_cast<Aggregation>(kind), .count = has_sample ? 1U : 0U};
    read_state(in, version_, rule.state);
    if (in.whole()) saved_->head.rules.push_back({std::move(destination), rule});
    return {};
  }

  Status read_samples(rdb::Input& in) {
    if (version_ >= 2)
      return read_rdb_chunk(in, saved_->head.settings.is_compressed, [this](Sample s) { return add(s); });
    const Sample sample{static_cast<Time>(read_unsigned_field(in)), read_double_field(in)};
    return !in.whole() || add(sample) ? Status() : fail("a time series whose samples are out of order");
  }

  bool add(Sample sample) {
    if (sample.time <= std::exchange(last_time_, sample.time)) return false;
    unpacked_.push_back({sample.time, std::isnan(sample.value) ? kNan : sample.value});
    if (unpacked_.size() == kMostChunkSamples) pack();
    return true;
  }

  void pack() {
    packed_bytes_ += chunks_.emplace_back(PackedRun(unpacked_).bytes()).size();
    unpacked_.clear();
  }

  Section section_ = Section::kSettings;
  uint64_t version_ = 0;
  uint64_t left_ = 0;  // units of the section
  std::shared_ptr<SavedHead> saved_ = std::make_shared<SavedHead>();
  Time last_time_ = -1;
  std::vector<Sample> unpacked_;
  std::vector<std::string> chunks_;
  size_t packed_bytes_ = 0;
};

}  // namespace

std::unique_ptr<rdb::ValueReader> make_reader(rdb::ValueType /*type*/) {
  return std::make_unique<SeriesReader>();
}

}  // namespace guccho::series
