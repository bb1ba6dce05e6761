// A greedy division by bytes: the fullest shard gives to the emptiest, until no transfer is worth its cost.
#include "operator/plan/balance.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <vector>

namespace guccho::ops {
namespace {

// An empty slot weighs this much, so that empty slots are spread too and a few small keys decide nothing.
constexpr uint64_t kEmptySlot = 256;
constexpr uint64_t kToleranceDivisor = 20;

struct Shard {
  Holding holding;
  SlotSet movable;  // its own slots that this plan has not moved
  uint64_t load = 0;
  bool gives = false;
  bool takes = false;
  bool has_nothing_to_give = false;
};

struct Batch {
  SlotSet slots;
  uint64_t weight = 0;
};

// How much a move of this weight narrows the gap between two shards, halved.
uint64_t gain_of(uint64_t weight, uint64_t gap) {
  return weight < gap ? std::min(weight, gap - weight) : 0;
}

uint64_t even_share(std::vector<uint64_t> weights, uint64_t shards) {
  uint64_t total = std::accumulate(weights.begin(), weights.end(), uint64_t{0});
  std::ranges::make_heap(weights);
  for (; shards > 1 && weights.front() > total / shards; --shards) {
    total -= weights.front();
    std::ranges::pop_heap(weights);
    weights.pop_back();
  }
  return total / shards;
}

class Balancer {
 public:
  Balancer(std::span<const Holding> holdings, std::span<const uint64_t> bytes) : weights_(bytes.begin(), bytes.end()) {
    for (uint64_t& weight : weights_) weight += kEmptySlot;
    for (const Holding& holding : holdings) {
      Shard shard{.holding = holding, .movable = holding.slots};
      holding.slots.for_each([&](Slot slot) { shard.load += weights_[slot.value]; });
      shards_.push_back(shard);
    }
    share_ = even_share(weights_, static_cast<uint64_t>(std::ranges::count(holdings, true, &Holding::stays)));
    tolerance_ = share_ / kToleranceDivisor;
  }

  // Each turn of a loop moves a slot that has not moved yet, or takes a shard out.
  Transfers run() {
    for (Shard& shard : shards_) {
      while (!shard.holding.stays && !shard.movable.empty()) empty_further(shard);
    }
    while (Shard* giver = fullest_giver()) {
      Shard& taker = emptiest_taker();
      const Batch batch = batch_between(*giver, taker);
      giver->has_nothing_to_give = batch.weight == 0;
      if (batch.weight != 0) move(*giver, taker, batch);
    }
    return std::move(transfers_);
  }

 private:
  // A giver always has a taker that gives nothing, so there is one.
  Shard& emptiest_taker() {
    return *std::ranges::min_element(
        shards_, {}, [](const Shard& shard) { return std::pair(!shard.holding.stays || shard.gives, shard.load); });
  }

  Shard* fullest_giver() {
    const bool one_is_empty = emptiest_taker().load == 0;
    Shard* fullest = nullptr;
    for (Shard& shard : shards_) {
      if (!shard.holding.stays || shard.takes || shard.has_nothing_to_give) continue;
      if (shard.holding.has_received && !one_is_empty) continue;
      if (fullest == nullptr || shard.load > fullest->load) fullest = &shard;
    }
    return fullest;
  }

  // Large slots go first, so that the small ones can even the result out.
  void empty_further(Shard& giver) {
    Shard& taker = emptiest_taker();
    const Batch largest = best_slot(giver, std::identity());
    if (largest.weight > tolerance_ / 2) return move(giver, taker, largest);
    move(giver, taker, neighbours(giver, taker, std::max(share_ - std::min(share_, taker.load), tolerance_ / 2)));
  }

  Batch batch_between(const Shard& giver, const Shard& taker) const {
    const uint64_t tolerance = taker.load == 0 ? 0 : tolerance_;
    if (giver.load <= taker.load + tolerance) return {};
    const uint64_t gap = giver.load - taker.load;
    uint64_t wanted = gap / 2;
    if (giver.load > share_ && taker.load < share_) {
      wanted = std::min(wanted, std::max(std::min(giver.load - share_, share_ - taker.load), tolerance_ / 2));
    }
    const Batch many = neighbours(giver, taker, wanted);
    if (many.weight != 0 && many.weight + tolerance_ / 4 >= wanted) return many;
    const Batch one = best_slot(giver, [gap](uint64_t weight) { return gain_of(weight, gap); });
    const Batch& better = gain_of(one.weight, gap) > many.weight ? one : many;
    return gain_of(better.weight, gap) > tolerance / 2 ? better : Batch();
  }

  Batch best_slot(const Shard& giver, const auto& worth_of) const {
    Slot best;
    uint64_t most = 0;
    giver.movable.for_each([&](Slot slot) {
      const uint64_t worth = worth_of(weights_[slot.value]);
      if (worth > most) best = slot;
      most = std::max(most, worth);
    });
    Batch batch;
    if (most != 0) add(batch, best);
    return batch;
  }

  // Slots of at most this weight together, in few ranges and next to the taker's own. It leaves out only large slots.
  Batch neighbours(const Shard& giver, const Shard& taker, uint64_t wanted) const {
    const auto taker_has = [&](int slot) {
      return slot >= 0 && slot < kSlotCount && taker.holding.slots.contains(Slot(static_cast<uint16_t>(slot)));
    };
    std::vector<SlotRange> ranges = giver.movable.ranges();
    std::ranges::sort(ranges, std::greater(), [&](SlotRange range) {
      return std::pair(taker_has(range.first.value - 1) || taker_has(range.last.value + 1), range.first);
    });
    Batch batch;
    for (const SlotRange range : ranges) {
      const bool upwards = taker_has(range.first.value - 1);
      for (int i = 0; i <= range.last.value - range.first.value; ++i) {
        const Slot slot(static_cast<uint16_t>(upwards ? range.first.value + i : range.last.value - i));
        if (batch.weight + weights_[slot.value] <= wanted) {
          add(batch, slot);
        } else if (wanted - batch.weight <= tolerance_ / 4) {
          return batch;
        }
      }
    }
    return batch;
  }

  void add(Batch& batch, Slot slot) const {
    batch.slots.insert(slot);
    batch.weight += weights_[slot.value];
  }

  void move(Shard& giver, Shard& taker, const Batch& batch) {
    giver.movable -= batch.slots;
    giver.load -= batch.weight;
    giver.gives = true;
    taker.holding.slots |= batch.slots;
    taker.load += batch.weight;
    taker.takes = true;
    transfers_[{static_cast<size_t>(&giver - shards_.data()), static_cast<size_t>(&taker - shards_.data())}] |=
        batch.slots;
  }

  std::vector<uint64_t> weights_;
  std::vector<Shard> shards_;
  uint64_t share_ = 0;
  uint64_t tolerance_ = 0;
  Transfers transfers_;
};

}  // namespace

Transfers balance(std::span<const Holding> holdings, std::span<const uint64_t> bytes) {
  return Balancer(holdings, bytes).run();
}

}  // namespace guccho::ops
