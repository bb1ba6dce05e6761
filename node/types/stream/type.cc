// The definition of streams.
#include <cstring>

#include "node/types/definition.h"
#include "node/types/stream/codec.h"
#include "node/types/stream/commands/handlers.h"
#include "node/types/stream/stream_part.h"
#include "node/types/stream/stream_parts.h"
#include "node/types/stream/stream_value.h"

namespace guccho::types {
namespace {

store::StreamImage& stream_in(rdb::Image& image) {
  return static_cast<rdb::StreamPart&>(image).stream;
}

// No command makes a pending entry whose stream entry was deleted. So RESTORE makes a big stream with its groups, XADD
// adds the entries, and XSETID sets the numbers.
class StreamRecipe final : public Recipe {
 public:
  explicit StreamRecipe(Rebuilder& out) : Recipe(out, "XADD") {}

  void add_item(const void* item) override {
    const auto* block = std::get_if<store::StreamParts::Block>(static_cast<const store::StreamParts::Item*>(item));
    if (block != nullptr) rdb::for_each_entry(block->master, block->listpack, *this);
  }

  void begin_walk(const store::Entry& entry) override {
    const store::Stream& stream = store::stream_of(entry);
    restore(rdb::dump_stream_groups(entry));
    big_ = store::StreamImage{
        .last_id = stream.last_id, .max_deleted_id = stream.max_deleted_id, .entries_added = stream.entries_added};
  }

  // The groups come last in RDB, so the blocks of a big stream wait in the spill.
  Status add_record(rdb::Record& record, Spill& spill) override {
    store::StreamImage& part = stream_in(*record.image());
    if (record.first && record.last) {
      restore(rdb::dump_stream(part));
      return {};
    }
    for (const store::StreamImage::Block& block : part.blocks) {
      const SpilledBlock head{block.master, block.listpack.size()};
      Status kept = spill.append({reinterpret_cast<const char*>(&head), sizeof head});
      if (kept) kept = spill.append(block.listpack);
      if (!kept) return kept;
      spilled_ += sizeof head + head.size;
    }
    if (record.first) big_.emplace();
    rdb::add_numbers_and_groups(*big_, std::move(part));
    if (!record.last) return {};
    restore(rdb::dump_stream({.groups = std::move(big_->groups)}));
    return add_spilled_blocks(spill);
  }

  // XADD takes one entry.
  void element(std::span<const std::string_view> words, int64_t expiry) override {
    Recipe::element(words, expiry);
    out_.flush();
  }

  void finish() override {
    if (!big_) return;
    const uint64_t added = big_->has_history ? big_->entries_added : big_->length;
    out_.send({"XSETID", out_.key(), rdb::text_of(big_->last_id), "ENTRIESADDED", std::to_string(added), "MAXDELETEDID",
               rdb::text_of(big_->max_deleted_id)});
  }

 private:
  struct SpilledBlock {
    store::StreamId master;
    uint64_t size = 0;
  };

  void restore(std::string_view payload) { out_.send({"RESTORE", out_.key(), "0", payload}); }

  Status add_spilled_blocks(Spill& spill) {
    for (uint64_t at = 0; at < spilled_;) {
      SpilledBlock head;
      Result<std::string> bytes = spill.read(at, sizeof head);
      if (bytes) std::memcpy(&head, bytes->data(), sizeof head);
      if (bytes) bytes = spill.read(at + sizeof head, head.size);
      if (!bytes) return std::unexpected(bytes.error());
      rdb::for_each_entry(head.master, *bytes, *this);
      at += sizeof head + head.size;
    }
    return {};
  }

  std::optional<store::StreamImage> big_;  // without blocks
  uint64_t spilled_ = 0;                   // bytes
};

// It leaves out the times of consumers.
class StreamDigest final : public Digest {
 public:
  explicit StreamDigest(UnixMillis now) : Digest(Order::kCounts, now) {}

  void add(rdb::Image& part) override {
    Digest::add(part);
    rdb::add_numbers_and_groups(stream_, std::move(stream_in(part)));
  }

  std::optional<uint64_t> result() const override {
    uint64_t sum = chained(content_.value_or(0), rdb::text_of(stream_.last_id));
    for (const store::StreamImage::Group& group : stream_.groups) {
      const uint64_t of_group = chained(chained(0, group.name), rdb::text_of(group.last_id));
      sum += of_group;
      for (const store::StreamImage::Consumer& consumer : group.consumers) {
        // A primary does not replicate every consumer that only asked.
        for (const store::StreamId& id : consumer.pending)
          sum += chained(chained(of_group, consumer.name), rdb::text_of(id));
      }
    }
    return sum;
  }

 private:
  store::StreamImage stream_;
};

class StreamType final : public Definition {
 public:
  store::Type id() const override { return store::Type::kStream; }
  std::string_view name() const override { return "stream"; }
  store::Encoding encoding(const store::Entry& /*entry*/) const override { return store::Encoding::kStream; }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& /*alloc*/) const override {
    return std::make_unique<store::StreamParts>(id, slot, entry, sink);
  }
  commands::Families records() const override { return {commands::records::stream()}; }
  const rdb::Codec& codec() const override { return rdb::stream_codec(); }
  std::unique_ptr<Digest> digest(UnixMillis now) const override { return std::make_unique<StreamDigest>(now); }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<StreamRecipe>(out); }
  Requests sample_requests() const override {
    return {{"RESTORE", "", "0", ""}, {"XADD", "", "1", "", ""}, {"XSETID", "", "1"}};
  }
  // XACK breaks no WATCH.
  bool watch_sees_all_changes() const override { return false; }
};

}  // namespace

const Definition& stream_type() {
  static const StreamType type;
  return type;
}

}  // namespace guccho::types
