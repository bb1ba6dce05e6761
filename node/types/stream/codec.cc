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

void append_group(std::string& out, const store::StreamGroup& group, bool compress) {
  append_string(out, group.name(), compress);
  append_id(out, group.last_id);
  append_length(out, static_cast<uint64_t>(group.entries_read));
  append_length(out, group.pending().size());
  for (auto at = group.pending().first(); at; at.next()) {
    const store::PendingEntry& pending = *store::StreamGroup::entry(at);
    append_raw_id(out, at.id());
    append_time(out, pending.delivered);
    append_length(out, pending.deliveries);
  }
  append_length(out, group.consumers().size());
  for (const store::StreamConsumer* consumer : group.consumers()) {
    append_string(out, consumer->name(), compress);
    append_time(out, consumer->seen);
    append_length(out, consumer->pending().size());
    for (auto at = consumer->pending().first(); at; at.next()) append_raw_id(out, at.id());
  }
}

void append_group(std::string& out, const store::StreamImage::Group& group, bool has_history) {
  append_string(out, group.name, false);
  append_id(out, group.last_id);
  if (has_history) append_length(out, static_cast<uint64_t>(group.entries_read));
  append_length(out, group.pending.size());
  for (const store::StreamImage::Pending& pending : group.pending) {
    append_raw_id(out, pending.id);
    append_time(out, pending.delivered);
    append_length(out, pending.deliveries);
  }
  append_length(out, group.consumers.size());
  for (const store::StreamImage::Consumer& consumer : group.consumers) {
    append_string(out, consumer.name, false);
    append_time(out, consumer.seen);
    append_length(out, consumer.pending.size());
    for (const store::StreamId& id : consumer.pending) append_raw_id(out, id);
  }
}

// The numbers and the groups follow the blocks.
void append_stream_tail(std::string& out, const store::Stream& stream, bool compress) {
  append_length(out, stream.length);
  append_id(out, stream.last_id);
  append_id(out, stream.first_id);
  append_id(out, stream.max_deleted_id);
  append_length(out, stream.entries_added);
  append_length(out, stream.groups().size());
  for (const store::StreamGroup* group : stream.groups()) append_group(out, *group, compress);
}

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
    append_stream_tail(out, stream, options.compress);
  }

  ValueForm save_head(std::string& out, const store::Entry& entry, const WriteOptions& options) const override {
    append_type_and_key(out, ValueType::kStream2, entry, options.compress);
    append_length(out, store::stream_of(entry).blocks().size());
    ValueForm form;
    append_stream_tail(form.tail, store::stream_of(entry), options.compress);
    return form;
  }

  void save_items(std::string& out, const ValueForm& /*form*/, store::WalkedItems items,
                  const WriteOptions& options) const override {
    for (const void* item : items)
      append_stream_block(out, *static_cast<const store::StreamParts::Block*>(item), options.compress);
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
