// Random splices in a big document, against the same splices in packed bytes, while snapshots walk and journals undo.
#include <gtest/gtest.h>

#include "node/rdb/snapshot_writer.h"
#include "node/store/value_walk.h"
#include "node/types/json/document.h"
#include "node/types/json/printer.h"
#include "tests/unit/rdb/support.h"

namespace guccho::json {
namespace {

std::string text_of(Value value) {
  Buffer text;
  print_compact(text, value);
  return std::string(text.view());
}

class JsonTree : public ::testing::Test {
 protected:
  void pack_random_elements(Buffer& out, Kind kind, uint32_t count, int depth) {
    for (; count > 0; --count) {
      if (kind == Kind::kObject) pack_string(out, std::to_string(++names_));
      if (depth > 0 && rng_.below(8) == 0) {
        pack_random_container(out, rng_.below(3) == 0 ? below(200) : below(4), depth - 1);
      } else {
        pack_string(out, std::string(below(100) == 0 ? 1500 : below(40), 'x'));
      }
    }
  }

  void pack_random_container(Buffer& out, uint32_t count, int depth) {
    const Kind kind = below(2) == 0 ? Kind::kArray : Kind::kObject;
    const size_t start = open_container(out);
    pack_random_elements(out, kind, count, depth);
    close_container(out, start, kind, count);
  }

  void splice_both() {
    std::vector<uint32_t> location;
    Value container(model_.data());
    for (uint32_t tries = below(30); tries > 0 && container.count() != 0; --tries) {
      const Element child = container.child(below(container.count()));
      if (container.kind() == Kind::kObject) {
        ASSERT_EQ(document().root().at(location).member(child.name()).position, child.position);
      }
      if (!child.value.is_container()) continue;
      location.push_back(child.position);
      container = child.value;
    }
    const uint32_t most = below(5) == 0 ? 80 : 3;
    const uint32_t position = below(4) == 0 ? container.count() : below(container.count() + 1);
    const uint32_t count = below(most);
    Buffer added;
    pack_random_elements(added, container.kind(), count, 1);
    const Splice splice{location, position, std::min(below(most), container.count() - position), {added.view(), count}};
    Buffer scratch;
    document().splice(splice, scratch);
    scratch.clear();
    pack_spliced(scratch, Value(model_.data()), splice);
    model_ = scratch.view();
  }

  void splice_and_undo() {
    const std::string before = model_;
    store::Journal journal(store::Journal::WhenFull::kThrow, [](size_t, size_t) { return true; });
    {
      const store::Journal::Scope scope(&journal);
      for (int i = 0; i < 3; ++i) splice_both();
    }
    journal.undo();
    model_ = before;
  }

  std::string loaded_text(rdb::SnapshotWriter& writer) {
    std::string file = rdb::kHead;
    for (const std::string& chunk : writer.take_records()) file += chunk;
    file += rdb::kEnd;
    rdb::Loader loader;
    rdb::Reader reader(loader, rdb::Parts());
    for (size_t at = 0; at < file.size(); at += 999) {
      if (const auto fed = reader.feed(std::string_view(file).substr(at, 999)); !fed) return fed.error().text;
    }
    return reader.finished() ? text_of(root_of(*loader.keyspace.find(key_))) : "the file is not whole";
  }

  uint32_t below(uint32_t bound) { return static_cast<uint32_t>(rng_.below(bound)); }
  Document document() { return {keyspace_, key_, keyspace_.find(key_)}; }

  Rng rng_{1};
  store::Keyspace keyspace_{0, 1};
  const store::KeyRef key_{key_slot("key"), "key"};
  std::string model_;
  uint64_t names_ = 0;
};

TEST_F(JsonTree, ASnapshotHasTheDocumentOfItsCut) {
  keyspace_.allow_journals();
  for (int round = 0; round < 8; ++round) {
    if (round % 2 == 0) {
      Buffer packed;
      pack_random_container(packed, 700, 2);
      model_ = packed.view();
      document().assign(Value(model_.data()));
    }
    ASSERT_TRUE(store::ValueWalk::suits(*document().entry()));
    const std::string at_cut = text_of(Value(model_.data()));
    rdb::SnapshotWriter writer({.compress = false});
    keyspace_.begin_value_snapshot(key_.slot, *document().entry(), writer);
    size_t most_overhead = 0;
    do {
      below(4) == 0 ? splice_and_undo() : splice_both();
      most_overhead = std::max(most_overhead, keyspace_.snapshot_overhead());
    } while (keyspace_.snapshot_step(4000));
    EXPECT_TRUE(most_overhead > 0 && most_overhead < at_cut.size()) << most_overhead;
    ASSERT_TRUE(loaded_text(writer) == at_cut);
    ASSERT_TRUE(text_of(document().root()) == text_of(Value(model_.data())));
  }
  document().erase();
  keyspace_.free_step(SIZE_MAX);
  EXPECT_EQ(keyspace_.used_bytes(), keyspace_.slot_bytes(key_.slot));
  EXPECT_LE(keyspace_.used_bytes(), sizeof(store::Bucket));
  EXPECT_EQ(keyspace_.values_with(store::Feature::kJson), 0U);
}

}  // namespace
}  // namespace guccho::json
