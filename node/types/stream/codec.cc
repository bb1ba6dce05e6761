// Reads, loads and writes streams.
#include "node/types/stream/codec.h"

#include "node/rdb/dump.h"
#include "node/types/stream/stream_part.h"
#include "node/types/stream/stream_parts.h"
#include "node/types/stream/stream_reader.h"
#include "node/types/stream/stream_value.h"

namespace guccho::rdb {
namespace {

class StreamPartReader final : public ValueReader {
 public:
  explicit StreamPartReader(ValueType type) { reader_.start(type); }

  Status read(Input& in) override { return reader_.read(in); }
  bool done() const override { return reader_.done(); }
  size_t bytes() const override { return reader_.bytes(); }
  Value take() override { return std::make_unique<StreamPart>(done() ? reader_.take() : reader_.take_part()); }

 private:
  StreamReader reader_;
};

std::unique_ptr<ValueReader> make_stream_reader(ValueType type) {
  return std::make_unique<StreamPartReader>(type);
}

void append_id(std::string& out, const store::StreamId& id) {
  append_length(out, id.ms);
  append_length(out, id.seq);
}

void append_raw_id(std::string& out, const store::StreamId& id) {
  append_big_endian(out, id.ms, 8);
  append_big_endian(out, id.seq, 8);
}

void append_time(std::string& out, UnixMillis when) {
  append_little_endian(out, when.time_since_epoch().count());
}

void append_stream_block(std::string& out, const store::StreamParts::Block& block, bool compress) {
  std::string id;
  append_raw_id(id, block.master);
  append_string(out, id, compress);
  append_string(out, block.listpack, compress);
}

void append_pending(std::string& out, const store::StreamImage::Pending& pending) {
  append_raw_id(out, pending.id);
  append_time(out, pending.delivered);
  append_length(out, pending.deliveries);
}

void append_group_head(std::string& out, const store::GroupParts::Head& head, bool compress) {
  append_string(out, head.name, compress);
  append_id(out, head.last_id);
  append_length(out, static_cast<uint64_t>(head.entries_read));
  append_length(out, head.pending);
}

void append_consumer_head(std::string& out, std::string_view name, UnixMillis seen, size_t pending, bool compress) {
  append_string(out, name, compress);
  append_time(out, seen);
  append_length(out, pending);
}

void append_group(std::string& out, const store::StreamGroup& group, bool compress) {
  append_group_head(out, {std::string(group.name()), group.last_id, group.entries_read, group.pending().size()},
                    compress);
  for (auto at = group.pending().first(); at; at.next()) {
    const store::PendingEntry& pending = *store::StreamGroup::entry(at);
    append_pending(out, {at.id(), pending.delivered, pending.deliveries});
  }
  append_length(out, group.consumers().size());
  for (const store::StreamConsumer* consumer : group.consumers()) {
    append_consumer_head(out, consumer->name(), consumer->seen, consumer->pending().size(), compress);
    for (auto at = consumer->pending().first(); at; at.next()) append_raw_id(out, at.id());
  }
}

void append_group(std::string& out, const store::StreamImage::Group& group, bool has_history) {
  append_string(out, group.name, false);
  append_id(out, group.last_id);
  if (has_history) append_length(out, static_cast<uint64_t>(group.entries_read));
  append_length(out, group.pending.size());
  for (const store::StreamImage::Pending& pending : group.pending) append_pending(out, pending);
  append_length(out, group.consumers.size());
  for (const store::StreamImage::Consumer& consumer : group.consumers) {
    append_consumer_head(out, consumer.name, consumer.seen, consumer.pending.size(), false);
    for (const store::StreamId& id : consumer.pending) append_raw_id(out, id);
  }
}

// The numbers follow the blocks, and the groups follow the numbers.
void append_numbers(std::string& out, const store::StreamParts::Numbers& numbers) {
  append_length(out, numbers.length);
  append_id(out, numbers.last_id);
  append_id(out, numbers.first_id);
  append_id(out, numbers.max_deleted_id);
  append_length(out, numbers.entries_added);
  append_length(out, numbers.groups);
}

// Writes the items of a walk.
struct ItemWriter {
  using Group = store::GroupParts;
  std::string& out;
  bool compress;

  void operator()(const store::StreamParts::Block& block) const { append_stream_block(out, block, compress); }
  void operator()(const store::StreamParts::Numbers& numbers) const { append_numbers(out, numbers); }
  void operator()(const Group::Item& item) const { std::visit(*this, item); }
  void operator()(const Group::Head* head) const { append_group_head(out, *head, compress); }
  void operator()(Group::PendingEntries entries) const {
    for (const store::StreamImage::Pending& pending : entries) append_pending(out, pending);
  }
  void operator()(Group::ConsumerCount consumers) const { append_length(out, consumers.count); }
  void operator()(const Group::ConsumerHead* head) const {
    append_consumer_head(out, head->name, head->seen, head->pending, compress);
  }
  void operator()(Group::ConsumerIds ids) const {
    for (const store::StreamId& id : ids) append_raw_id(out, id);
  }
};

class StreamCodec final : public Codec {
 public:
  std::span<const TypeInfo> forms() const override {
    static constexpr TypeInfo kForms[] = {
        {15, "stream", Shape::kOwn, make_stream_reader},
        {19, "stream (second form)", Shape::kOwn, make_stream_reader},
        {21, "stream (third form)", Shape::kOwn, make_stream_reader},
        {26, "stream (fourth form)", Shape::kOwn, make_stream_reader},
        {27, "stream (fifth form)", Shape::kOwn, make_stream_reader},
    };
    return kForms;
  }

  Result<Value> decode(const TypeInfo& /*form*/, ValueParts& /*parts*/) const override {
    return fail("each form of a stream has its own reader");
  }

  // Writes type 19, the newest of version 10; stream_reader.h has the layout. It lacks the time of a consumer's last
  // activity.
  void save(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    append_type_and_key(out, ValueType::kStream2, entry, options.compress);
    const store::Stream& stream = store::stream_of(entry);
    append_length(out, stream.blocks().size());
    for (auto at = stream.blocks().first(); at; at.next()) {
      append_stream_block(out, {at.id(), store::Stream::block(at).listpack()}, options.compress);
    }
    append_numbers(out, store::StreamParts::Numbers(stream));
    for (const store::StreamGroup* group : stream.groups()) append_group(out, *group, options.compress);
  }

  ValueForm save_head(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    append_type_and_key(out, ValueType::kStream2, entry, options.compress);
    append_length(out, store::stream_of(entry).blocks().size());
    return {};
  }

  void save_items(std::string& out, const ValueForm& /*form*/, store::WalkedItems items,
                  const WriteOptions& options) const override {
    for (const void* item : items)
      std::visit(ItemWriter{out, options.compress}, *static_cast<const store::StreamParts::Item*>(item));
  }
};

}  // namespace

const Codec& stream_codec() {
  static const StreamCodec codec;
  return codec;
}

std::string dump_stream(const store::StreamImage& stream) {
  std::string out(1, static_cast<char>(stream.has_history ? ValueType::kStream2 : ValueType::kStream));
  append_length(out, stream.blocks.size());
  for (const auto& block : stream.blocks) append_stream_block(out, {block.master, block.listpack}, false);
  append_length(out, stream.length);
  append_id(out, stream.last_id);
  if (stream.has_history) {
    append_id(out, stream.first_id);
    append_id(out, stream.max_deleted_id);
    append_length(out, stream.entries_added);
  }
  append_length(out, stream.groups.size());
  for (const auto& group : stream.groups) append_group(out, group, stream.has_history);
  append_footer(out, kWrittenVersion);
  return out;
}

std::string dump_stream_groups(const store::Entry& entry) {
  const store::Stream& stream = store::stream_of(entry);
  std::string out(1, static_cast<char>(ValueType::kStream2));
  append_length(out, 0);  // blocks
  append_length(out, 0);  // entries
  for (int last_first_deleted = 0; last_first_deleted < 3; ++last_first_deleted) append_id(out, {});
  append_length(out, stream.entries_added);
  append_length(out, stream.groups().size());
  for (const store::StreamGroup* group : stream.groups()) append_group(out, *group, false);
  append_footer(out, kWrittenVersion);
  return out;
}

}  // namespace guccho::rdb
