// A set of partitions, as the set of their locks.
#pragma once

#include <bit>
#include <cstdint>

namespace guccho::runtime {

class PartitionSet {
 public:
  // With more workers than this, several partitions share one lock.
  static constexpr uint16_t kLocks = 64;

  constexpr PartitionSet() = default;
  constexpr explicit PartitionSet(uint64_t bits) : bits_(bits) {}
  static constexpr PartitionSet of(uint16_t partition) { return PartitionSet(uint64_t{1} << (partition % kLocks)); }
  static constexpr PartitionSet all(uint16_t count) {
    return PartitionSet(count >= kLocks ? UINT64_MAX : (uint64_t{1} << count) - 1);
  }

  constexpr uint64_t bits() const { return bits_; }
  constexpr bool empty() const { return bits_ == 0; }
  constexpr bool includes(PartitionSet other) const { return (other.bits_ & ~bits_) == 0; }
  constexpr bool intersects(PartitionSet other) const { return (bits_ & other.bits_) != 0; }

  friend constexpr PartitionSet operator|(PartitionSet a, PartitionSet b) { return PartitionSet(a.bits_ | b.bits_); }
  friend constexpr PartitionSet operator&(PartitionSet a, PartitionSet b) { return PartitionSet(a.bits_ & b.bits_); }
  friend constexpr PartitionSet operator-(PartitionSet a, PartitionSet b) { return PartitionSet(a.bits_ & ~b.bits_); }
  constexpr PartitionSet& operator|=(PartitionSet other) { return *this = *this | other; }
  constexpr PartitionSet& operator-=(PartitionSet other) { return *this = *this - other; }
  friend constexpr bool operator==(PartitionSet, PartitionSet) = default;

  // Calls visit(uint16_t) with the number of each lock, in ascending order.
  template <class Visit>
  void for_each_lock(const Visit& visit) const {
    for (uint64_t rest = bits_; rest != 0; rest &= rest - 1) visit(static_cast<uint16_t>(std::countr_zero(rest)));
  }
  // Calls visit(uint16_t) with the index of each partition, of which the node has `count`.
  template <class Visit>
  void for_each(uint16_t count, const Visit& visit) const {
    for_each_lock([&](uint16_t lock) {
      for (uint16_t partition = lock; partition < count; partition += kLocks) visit(partition);
    });
  }

 private:
  uint64_t bits_ = 0;
};

}  // namespace guccho::runtime
