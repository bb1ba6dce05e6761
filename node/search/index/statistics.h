// The counts from which scores are computed. They are integers, so their sum over all workers is exact in any order.
#pragma once

#include <map>
#include <memory>

#include "node/search/index/match.h"

namespace guccho::search {

class Index;
struct Query;

struct Statistics {
  uint64_t documents = 0;
  uint64_t total_length = 0;
  std::map<std::string, uint64_t, std::less<>> frequencies;  // for each term, the documents that have it

  std::string encode() const;
  Status add(std::string_view encoded);
};

bool needs_statistics(const Query& query);

// Counts the documents of Visibility::slots. The index and the query must outlive it.
class StatisticsScan {
 public:
  StatisticsScan(Index& index, const Query& query);
  ~StatisticsScan();

  Result<Progress> step(const Visibility& visibility, size_t budget);
  const Statistics& result() const;

 private:
  class Counter;
  std::unique_ptr<Counter> counter_;
};

}  // namespace guccho::search
