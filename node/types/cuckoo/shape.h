// All that a cuckoo filter knows beside its slots. The numbers are those of Redis' module, so that a filter gives the
// same answers in both servers.
//
// A slot is one byte: an item's fingerprint, or 0. A bucket is a run of slots, and a table is a power of two of
// buckets. Each table has `expansion` times as many buckets as the one before it.
#pragma once

#include <cstdint>
#include <optional>

#include "node/types/sketches/format.h"

namespace guccho::cuckoo {

inline constexpr int64_t kMaxCapacity = int64_t{1} << 30;
inline constexpr int64_t kMaxBucketSize = 255;
inline constexpr int64_t kMaxIterations = 65535;
inline constexpr int64_t kMaxExpansion = 32768;
inline constexpr uint64_t kMaxTables = 1024;
inline constexpr uint64_t kMaxFilterBytes = uint64_t{8} << 30;
// The size of the first chunk of CF.SCANDUMP.
inline constexpr size_t kHeaderBytes = 38;

struct Settings {
  int64_t capacity = 0;
  int64_t bucket_size = 0;
  int64_t iterations = 0;
  int64_t expansion = 0;  // 0: the filter does not grow
};

struct Shape {
  uint64_t items = 0;
  uint64_t buckets = 0;  // of the first table
  uint64_t deletes = 0;  // since the last compaction
  uint64_t tables = 1;
  uint64_t bucket_size = 0;
  uint64_t iterations = 0;
  uint64_t expansion = 0;

  static Shape of(const Settings& settings);
  // The size of all tables. Nullopt if the numbers are impossible, or beyond the limits.
  std::optional<uint64_t> bytes() const;
};

const sketches::Format& format();

}  // namespace guccho::cuckoo
