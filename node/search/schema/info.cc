// The reply to FT.INFO. Some clients read it by position, so its order is that of Redis.
#include "node/search/schema/info.h"

#include <limits>

#include "node/search/schema/keywords.h"

namespace guccho::search {
namespace {

// Counts the pairs of a map while they are written.
class InfoMap {
 public:
  explicit InfoMap(resp::ReplyWriter& reply) : reply_(reply), mark_(reply.begin_deferred()) {}

  // The caller writes the value.
  resp::ReplyWriter& key(std::string_view name) {
    ++pairs_;
    reply_.simple(name);
    return reply_;
  }
  void count(std::string_view name, uint64_t value) { key(name).integer(static_cast<int64_t>(value)); }
  void texts(std::string_view name, const std::vector<std::string>& values) {
    key(name).array(values.size());
    for (const std::string& value : values) reply_.bulk(value);
  }
  // Clients expect these names, which describe the internals of Redis' indexes. Redisson fails at a null.
  void unmeasured(std::initializer_list<std::string_view> names) {
    for (const std::string_view name : names) key(name).bulk("nan");
  }

  void end() { reply_.end_map(mark_, pairs_); }
  void end_with_flags(const std::vector<std::string>& flags) {
    if (reply_.resp3()) {
      texts("flags", flags);
      end();
    } else {
      for (const std::string& flag : flags) reply_.bulk(flag);
      reply_.end_array(mark_, 2 * pairs_ + flags.size());
    }
  }

 private:
  resp::ReplyWriter& reply_;
  size_t mark_;
  size_t pairs_ = 0;
};

std::vector<std::string> set_flags(const auto& flags, const auto& owner) {
  std::vector<std::string> names;
  for (const auto& flag : flags) {
    if (owner.*flag.member) names.emplace_back(flag.name);
  }
  return names;
}

void write_index_definition(resp::ReplyWriter& reply, const Definition& definition) {
  InfoMap map(reply);
  map.key("key_type").simple(kKeyTypes[definition.key_type]);
  map.texts("prefixes", definition.prefixes);
  if (definition.language != Definition().language) map.key("default_language").bulk(definition.language);
  map.key("default_score").real(definition.score);
  if (!definition.score_field.empty()) map.key("score_field").bulk(definition.score_field);
  if (!definition.payload_field.empty()) map.key("payload_field").bulk(definition.payload_field);
  map.end();
}

void write_vector_options(InfoMap& map, const VectorOptions& vector) {
  map.key("algorithm").simple(kAlgorithms[vector.algorithm]);
  map.key("data_type").simple(kElementTypes[vector.type]);
  map.count("dim", vector.dimensions);
  map.key("distance_metric").simple(kMetrics[vector.metric]);
  if (vector.algorithm != Algorithm::kHnsw) return;
  map.count("M", vector.m);
  map.count("ef_construction", vector.ef_construction);
}

void write_attribute(resp::ReplyWriter& reply, const Field& field) {
  InfoMap map(reply);
  map.key("identifier").bulk(field.identifier);
  map.key("attribute").bulk(field.name);
  map.key("type").simple(kFieldTypes[field.type]);
  if (field.type == FieldType::kText) map.key("WEIGHT").real(field.weight);
  if (field.type == FieldType::kTag) map.key("SEPARATOR").bulk(field.separator ? std::string(1, *field.separator) : "");
  if (field.type == FieldType::kVector) write_vector_options(map, field.vector);
  map.end_with_flags(set_flags(kFieldFlags, field));
}

double average(uint64_t sum, uint64_t count) {
  return count == 0 ? std::numeric_limits<double>::quiet_NaN() : static_cast<double>(sum) / static_cast<double>(count);
}

void write_figures(InfoMap& map, const IndexFigures& figures) {
  map.count("num_docs", figures.documents);
  map.unmeasured({"max_doc_id"});
  map.count("num_terms", figures.terms);
  map.count("num_records", figures.records);
  map.unmeasured({"inverted_sz_mb", "vector_index_sz_mb", "total_inverted_index_blocks", "offset_vectors_sz_mb",
                  "doc_table_size_mb", "sortable_values_size_mb", "key_table_size_mb"});
  map.key("total_index_memory_sz_mb").real(static_cast<double>(figures.bytes) / (1 << 20));
  map.key("records_per_doc_avg").real(average(figures.records, figures.documents));
  map.unmeasured({"bytes_per_record_avg", "offsets_per_term_avg", "offset_bits_per_record_avg"});
  map.count("hash_indexing_failures", figures.failures);
  map.count("indexing", figures.indexing ? 1 : 0);
  map.key("percent_indexed").real(figures.percent_indexed);
  map.count("number_of_uses", figures.queries);
}

void write_index_errors(resp::ReplyWriter& reply, const IndexFigures& figures) {
  InfoMap map(reply);
  map.count("indexing failures", figures.failures);
  map.key("last indexing error").bulk(figures.last_error.empty() ? "N/A" : figures.last_error);
  map.key("last indexing error key").bulk(figures.last_error.empty() ? "N/A" : figures.last_error_key);
  map.end();
}

}  // namespace

void write_info(resp::ReplyWriter& reply, const Definition& definition, const IndexFigures& figures) {
  InfoMap map(reply);
  map.key("index_name").bulk(definition.name);
  map.texts("index_options", set_flags(kIndexFlags, definition));
  write_index_definition(map.key("index_definition"), definition);
  map.key("attributes").array(definition.fields.size());
  for (const Field& field : definition.fields) write_attribute(reply, field);
  write_figures(map, figures);
  if (definition.stop_words) map.texts("stopwords_list", *definition.stop_words);
  write_index_errors(map.key("Index Errors"), figures);
  map.count("vector_backlog", figures.vector_backlog);
  map.end();
}

}  // namespace guccho::search
