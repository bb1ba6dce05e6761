// Writes version 9, with one chunk for each block that has a visible sample.
#include "node/types/series/codec.h"

#include <cfloat>

#include "node/rdb/dump.h"
#include "node/rdb/module_fields.h"
#include "node/types/series/chunk_walk.h"
#include "node/types/series/rdb_chunks.h"

namespace guccho::series {
namespace {

using rdb::append_double_field;
using rdb::append_unsigned_field;

void append_text_field(std::string& out, std::string_view text) {
  rdb::append_tag(out, rdb::ModuleTag::kString);
  rdb::append_string(out, text, false);
}

void append_time_field(std::string& out, Time time) {
  append_unsigned_field(out, static_cast<uint64_t>(time));
}

void append_area(std::string& out, const Rule& rule) {
  const Accumulator& state = rule.state;
  const Bucket bucket = rule.grid.bucket_of(std::max<Time>(rule.open, 0));
  append_double_field(out, state.value);
  append_time_field(out, state.latest_time);
  append_double_field(out, state.second);
  for (const Time time : {bucket.start, bucket.end(), state.area_start, state.latest_time})
    append_time_field(out, time);
  append_unsigned_field(out, state.has_previous ? 0 : 1);
  append_unsigned_field(out, state.count);
  append_unsigned_field(out, 0);  // it does not run backwards
}

void append_state(std::string& out, const Rule& rule) {
  const Accumulator& state = rule.state;
  switch (state.kind) {
    case Aggregation::kMin:
    case Aggregation::kMax:
    case Aggregation::kRange:
      append_double_field(out, state.count == 0 ? -DBL_MAX : state.value);
      return append_double_field(out, state.count == 0 ? DBL_MAX : state.second);
    case Aggregation::kSum:
    case Aggregation::kLast:
      return append_double_field(out, state.value);
    case Aggregation::kCount:
    case Aggregation::kCountNan:
    case Aggregation::kCountAll:
      return append_double_field(out, static_cast<double>(state.count));
    case Aggregation::kAvg:
      append_double_field(out, state.value);
      append_double_field(out, static_cast<double>(state.count));
      return append_unsigned_field(out, state.is_mean ? 1 : 0);
    case Aggregation::kFirst:
      append_double_field(out, state.value);
      return append_unsigned_field(out, state.count == 0 ? 1 : 0);
    case Aggregation::kStdP:
    case Aggregation::kStdS:
    case Aggregation::kVarP:
    case Aggregation::kVarS:
      append_double_field(out, state.value);
      append_double_field(out, state.second);
      return append_unsigned_field(out, state.count);
    case Aggregation::kTwa:
      return append_area(out, rule);
  }
}

struct Extent {
  Sample last{0, 0};
  size_t samples = 0;
  size_t chunks = 1;
};

void append_up_to_chunks(std::string& out, std::string_view key, const Head& head, const Extent& extent) {
  constexpr uint64_t kCompressedOption = 2;
  const Settings& settings = head.settings;
  rdb::append_length(out, rdb::module_id(kModuleType, kWrittenVersion));
  append_text_field(out, key);
  append_time_field(out, settings.retention);
  append_unsigned_field(out, settings.chunk_size);
  append_unsigned_field(out, settings.is_compressed ? kCompressedOption : kUncompressedOption);
  append_time_field(out, extent.last.time);
  append_double_field(out, extent.last.value);
  append_unsigned_field(out, extent.samples);
  append_unsigned_field(out, std::to_underlying(settings.policy));
  append_unsigned_field(out, head.source ? 1 : 0);
  if (head.source) append_text_field(out, *head.source);
  append_time_field(out, settings.ignored_time);
  append_double_field(out, settings.ignored_difference);
  append_unsigned_field(out, head.labels.size());
  for (const Label& label : head.labels) {
    append_text_field(out, label.name);
    append_text_field(out, label.value);
  }
  append_unsigned_field(out, head.rules.size());
  for (const auto& [destination, rule] : head.rules) {
    append_text_field(out, destination);
    append_time_field(out, rule.grid.duration);
    append_time_field(out, rule.grid.alignment);
    append_unsigned_field(out, std::to_underlying(rule.state.kind));
    append_time_field(out, rule.open);
    append_unsigned_field(out, rule.state.count == 0 ? 0 : 1);
    append_state(out, rule);
  }
  append_unsigned_field(out, extent.chunks);
}

class SeriesCodec final : public rdb::Codec {
 public:
  std::span<const rdb::TypeInfo> forms() const override {
    static constexpr auto kForms = [] {
      std::array<rdb::TypeInfo, kWrittenVersion + 1> forms{};
      for (uint64_t version = 0; version < forms.size(); ++version) {
        forms[version] =
            rdb::module_form(rdb::module_id(kModuleType, version), store::Type::kSeries, "time series", make_reader);
      }
      return forms;
    }();
    return kForms;
  }

  Result<rdb::Value> decode(const rdb::TypeInfo& /*form*/, rdb::ValueParts& /*parts*/) const override {
    return fail("time series have their own reader");
  }

  void save(std::string& out, const store::Entry& entry, const rdb::WriteOptions& options) const override {
    const rdb::ValueForm form = save_head(out, entry, options);
    const Series& series = series_of(entry);
    const auto append = [&](Run run) { append_rdb_chunk(out, run, series.settings().is_compressed); };
    series.samples().empty() ? append({}) : series.samples().for_each_run(series.horizon(), kLatestTime, append);
    out += form.tail;
  }

  rdb::ValueForm save_head(std::string& out, const store::Entry& entry,
                           const rdb::WriteOptions& options) const override {
    const Series& series = series_of(entry);
    const Samples& samples = series.samples();
    const size_t blocks = samples.chunks().size() + 1 - samples.block_from(series.horizon());
    rdb::append_type_and_key(out, rdb::ValueType::kModule, entry, options.compress);
    append_up_to_chunks(out, entry.key(), series.head(),
                        samples.empty() ? Extent() : Extent{samples.last(), series.count_visible(), blocks});
    return rdb::form_of_module();
  }

  void save_items(std::string& out, const rdb::ValueForm& /*form*/, store::WalkedItems items,
                  const rdb::WriteOptions& /*options*/) const override {
    for (const void* item : items) {
      const auto& run = *static_cast<const WalkedRun*>(item);
      append_rdb_chunk(out, run.samples, run.is_compressed);
    }
  }
};

}  // namespace

const rdb::Codec& codec() {
  static const SeriesCodec codec;
  return codec;
}

std::string make_payload(std::string_view key, const Head& head, Run samples) {
  std::string payload(1, static_cast<char>(rdb::ValueType::kModule));
  append_up_to_chunks(payload, key, head, samples.empty() ? Extent() : Extent{samples.back(), samples.size()});
  append_rdb_chunk(payload, samples, head.settings.is_compressed);
  payload += rdb::form_of_module().tail;
  rdb::append_footer(payload, rdb::kWrittenVersion);
  return payload;
}

}  // namespace guccho::series
