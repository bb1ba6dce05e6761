// The content of a hit. It is encoded as 0, or 1 and a payload, and then pairs of a name and a value.
#pragma once

#include "node/search/request/search_plan.h"
#include "node/search/request/word_finder.h"
#include "node/search/schema/wire.h"

namespace guccho::search {

struct HitContent {
  std::optional<std::string_view> payload;
  size_t pair_count = 0;
  std::string_view pairs;  // encoded
};

// Returns nullopt if the bytes are damaged.
std::optional<HitContent> decode_content(std::string_view bytes);

class ContentReader {
 public:
  ContentReader(const SearchPlan& plan, KeyReader& keys);

  bool reads_keys() const { return reads_keys_; }
  // Returns the encoded content. It stops early once that exceeds `most_bytes`.
  Result<std::string> read(std::string_view key, std::span<const double> distances, size_t most_bytes);
  // The budget that the last read() spent on HIGHLIGHT and SUMMARIZE.
  size_t markup_cost() const { return kMostMarkupCost - markup_budget_.left; }

 private:
  static constexpr size_t kMostMarkupCost = 750'000;  // for one hit, which a step cannot divide

  void write_pair(WireWriter& out, std::string_view name, std::string_view identifier, std::string_view value);
  std::optional<std::string> value_of(const HitProperty& property, std::span<const double> distances);
  bool is_hidden(std::string_view name) const;

  const SearchPlan& plan_;
  KeyReader& keys_;
  bool reads_payload_;
  bool reads_keys_;
  std::vector<size_t> marked_fields_;
  std::optional<WordFinder> finder_;
  indexing::Budget markup_budget_;
};

}  // namespace guccho::search
