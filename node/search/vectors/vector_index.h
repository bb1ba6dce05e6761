// The vectors of one field, FLAT or HNSW. See docs/internals/search-vectors.md.
#pragma once

#include <functional>
#include <memory>
#include <memory_resource>

#include "node/search/schema/document.h"
#include "node/search/vectors/prepared_vector.h"

namespace guccho::search {

namespace vectors {
class Builder;
class Graph;
class Store;
}  // namespace vectors

struct Neighbor {
  DocumentId id = 0;
  double distance = 0;
};

struct NearestOptions {
  size_t k = 0;
  size_t ef = 0;              // 0: the field's EF_RUNTIME
  size_t matches = SIZE_MAX;  // about how many documents a scan would visit
  size_t filter_cost = 2;     // of one call, in the units of a budget
};

// It gets only documents that have a vector, in any order and perhaps twice. An empty filter accepts all.
using DocumentFilter = std::function<bool(DocumentId)>;

// One approximate search. The index may change between steps, and may be destroyed before the search is.
class NearestSearch {
 public:
  enum class Outcome : uint8_t {
    kMore,
    kDone,
    kScan,  // the caller must scan: the field is FLAT, fewer than k were found, or a scan is cheaper
  };

  virtual ~NearestSearch() = default;
  virtual Outcome step(size_t& budget, const DocumentFilter& filter) = 0;
  // After kDone: k different documents, nearest first, and those that tie with the last one. Their distances and
  // the filter's verdicts are those of the last step.
  virtual std::span<const Neighbor> neighbors() const = 0;
};

// All raw vectors must have passed check_vector(). Functions subtract their cost from `budget`, in units of 10 ns.
class VectorIndex {
 public:
  VectorIndex(const VectorOptions& options, std::pmr::memory_resource* memory);
  ~VectorIndex();

  // Replaces the document's vectors. A vector that equals the one at its position keeps its place in the graph.
  void set(DocumentId id, std::span<const std::string_view> raw_vectors);
  void remove(DocumentId id) { set(id, {}); }
  bool contains(DocumentId id) const;
  // The number of documents that have a vector.
  size_t size() const;

  // The number of vectors that work() has yet to link or unlink.
  size_t backlog() const;
  // About how much memory work() will free.
  size_t retired_bytes() const;
  void work(size_t& budget);

  PreparedVector prepare(std::string_view raw_vector) const;
  // The least distance of the document's vectors, which is never NaN. Returns nullopt if it has none.
  std::optional<double> distance(DocumentId id, const PreparedVector& query, size_t& budget) const;
  // `query` must live until the last step.
  std::unique_ptr<NearestSearch> search(const PreparedVector& query, const NearestOptions& options) const;

  // Returns true once the destructor has little left to free. No other function may follow the first call.
  bool free_step(size_t& budget);

 private:
  std::unique_ptr<vectors::Store> store_;
  std::unique_ptr<vectors::Graph> graph_;
  std::unique_ptr<vectors::Builder> builder_;  // null without a backlog, so an idle index has no scratch memory
};

}  // namespace guccho::search
