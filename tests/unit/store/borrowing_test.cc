// Values that move to another keyspace without a copy, and the objects that go back to their arena.
#include <gtest/gtest.h>

#include <cstring>
#include <thread>

#include "node/base/random.h"
#include "node/store/keyspace.h"
#include "node/types/set/set_value.h"

namespace guccho::store {
namespace {

constexpr auto kPages = SlabAllocator::Backing::kPages;

void settle(SlabAllocator& alloc) {
  size_t budget = SIZE_MAX;
  alloc.take_returned(budget);
  alloc.release_free();
}

TEST(Borrowing, ObjectsOfAllSizesTravelBetweenThreeAllocators) {
  struct Object {
    char* data;
    size_t size;
    size_t holder;
  };
  constexpr std::array<size_t, 6> kSizes = {8, 200, 1024, 5000, 300'000, 3'000'000};
  std::array all = {SlabAllocator(kPages), SlabAllocator(kPages), SlabAllocator(kPages)};
  Rng random(1);
  std::vector<Object> objects;
  for (int step = 0; step < 3000; ++step) {
    const size_t size = kSizes[random.below(kSizes.size())];
    const size_t other = random.below(all.size());
    if (objects.size() < 30) {
      objects.push_back({static_cast<char*>(all[other].allocate(size)), size, other});
      std::memcpy(objects.back().data, "contents", 8);
    }
    std::swap(objects[random.below(objects.size())], objects.back());
    Object& object = objects.back();
    ASSERT_EQ(std::string_view(object.data, 8), "contents");
    if (step % 4 == 0) {
      all[object.holder].free(object.data, object.size);
      objects.pop_back();
    } else if (step % 4 == 1) {
      object.data = static_cast<char*>(all[object.holder].reallocate(object.data, object.size, size));
      object.size = size;
    } else if (other != object.holder) {
      all[other].borrow(all[std::exchange(object.holder, other)], SlabAllocator::footprint(object.size));
    }
    if (step % 50 == 0) settle(all[other]);
    ASSERT_GE(all[other].held(), all[other].used());
  }
  for (const Object& object : objects) all[object.holder].free(object.data, object.size);
  for (SlabAllocator& alloc : all) {
    settle(alloc);
    EXPECT_EQ(alloc.used(), 0U);
    EXPECT_LT(alloc.held(), size_t{64} << 10);
  }
}

TEST(Borrowing, TheLenderWorksWhileAnotherThreadHandsObjectsBack) {
  constexpr size_t kSize = 40;
  SlabAllocator lender(kPages);
  SlabAllocator borrower(kPages);
  std::vector<void*> objects(100'000);
  for (void*& object : objects) object = lender.allocate(kSize);
  borrower.borrow(lender, objects.size() * kSize);
  {
    const std::jthread other([&] {
      for (void* object : objects) borrower.free(object, kSize);
    });
    while (borrower.used() != 0) {
      size_t budget = 10;
      lender.take_returned(budget);
      lender.free(lender.allocate(kSize), kSize);
    }
  }
  settle(lender);
  EXPECT_EQ(lender.held() + borrower.held(), 0U);
}

class MovedValueTest : public ::testing::Test {
 protected:
  MovedValueTest() {
    source_->allow_journals();
    target_.allow_journals();
    SetValue set(*source_, from_, nullptr);
    for (size_t i = 0; i < kMembers; ++i) set.add("member:" + std::to_string(i));
    structure_ = source_->find(from_)->external().structure();
  }

  static constexpr size_t kMembers = 5000;
  const KeyRef from_{Slot(0), "from"};
  const KeyRef to_{Slot(1), "to"};
  Keyspace target_{1, 2};
  std::unique_ptr<Keyspace> source_ = std::make_unique<Keyspace>(0, 2);
  const Structure* structure_ = nullptr;
};

TEST_F(MovedValueTest, ItStaysInPlaceAndOutlivesItsFirstKeyspace) {
  const size_t used = source_->used_bytes();
  Entry* moved = target_.move_from(*source_, from_, to_);
  EXPECT_EQ(moved->external().structure(), structure_);
  EXPECT_GT(target_.slot_bytes(to_.slot), used * 9 / 10);
  EXPECT_LT(source_->used_bytes(), used / 10);
  source_.reset();
  EXPECT_TRUE(SetValue(target_, to_, moved).erase("member:7"));
}

TEST_F(MovedValueTest, AJournalTakesTheMoveBack) {
  Journal journal(Journal::WhenFull::kThrow, [](size_t, size_t) { return true; });
  {
    const Journal::Scope scope(&journal);
    EXPECT_TRUE(SetValue(target_, to_, target_.move_from(*source_, from_, to_)).erase("member:7"));
  }
  journal.undo();
  EXPECT_EQ(target_.keys(), 0U);
  EXPECT_EQ(source_->find(from_)->external().structure(), structure_);
  EXPECT_EQ(SetValue(*source_, from_, source_->find(from_)).size(), kMembers);
}

}  // namespace
}  // namespace guccho::store
