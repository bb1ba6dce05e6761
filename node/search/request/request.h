// A query command, parsed. Each worker of each shard collects a partial result, and one node merges them.
#pragma once

#include <memory>

#include "node/resp/writer.h"
#include "node/search/index/match.h"
#include "node/search/request/key_reader.h"

namespace guccho::search {

class Index;
struct Query;

class Collector : public MatchSink {
 public:
  // Keys change between steps, so this is the last moment to read the matches of the step.
  virtual Status end_step() = 0;
  virtual size_t memory() const = 0;
  virtual std::string take_partial() = 0;
};

// Its result does not depend on how the documents were divided, or on the order of the partial results.
class Merger {
 public:
  virtual ~Merger() = default;

  // Works for about `budget` units of 10 ns. Returns true once the result is ready.
  virtual Result<bool> step(size_t budget) = 0;
  // Writes a whole reply with the next rows, but without a cursor's ID. Returns whether rows are left.
  virtual bool write(resp::ReplyWriter& reply, size_t most_rows) = 0;
  // About the size of the reply that write() would make.
  virtual size_t reply_bytes(size_t most_rows) const = 0;
  virtual size_t memory() const = 0;
  // The hits of FT.SEARCH up to the end of its page.
  virtual size_t ranked_hits() const { return 0; }
  // The reply to FT.HYBRID tells how long the query took.
  virtual void set_duration(Micros /*duration*/) {}
};

// RESP's bytes around a row, and around a name and its value.
inline constexpr size_t kRowFraming = 96;
inline constexpr size_t kPairFraming = 16;

struct CursorOptions {
  size_t count = 1000;
  Millis max_idle{300'000};
};

// It owns its texts and never changes, so threads share it. It must outlive its collectors and mergers.
class Request {
 public:
  virtual ~Request() = default;

  virtual const Query& query() const = 0;
  // Whether the reply shows scores or is ordered by them.
  virtual bool uses_scores() const = 0;
  virtual std::optional<Millis> timeout() const = 0;
  virtual std::optional<CursorOptions> cursor() const { return std::nullopt; }

  virtual std::unique_ptr<Collector> collector(const Index& index, KeyReader& reader) const = 0;
  virtual std::unique_ptr<Merger> merger(std::vector<std::string> partials) const = 0;
};

using RequestPtr = std::shared_ptr<const Request>;
using DefinitionPtr = std::shared_ptr<const Definition>;

// `args` follow the index's name.
Result<RequestPtr> parse_search(DefinitionPtr definition, Args args, int default_dialect);
Result<RequestPtr> parse_aggregate(DefinitionPtr definition, Args args, int default_dialect);
// FT.HYBRID is two requests. The merger of either one takes the partial results of both.
enum class HybridSide : uint8_t { kText, kVector };
Result<RequestPtr> parse_hybrid(const Definition& definition, Args args, HybridSide side);

}  // namespace guccho::search
