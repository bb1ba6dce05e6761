// Unpacking each form of value.
#include "operator/transfer/keys/elements.h"

#include <fmt/format.h>

#include <deque>

#include "node/base/real.h"
#include "node/rdb/functions.h"
#include "node/rdb/writer.h"
#include "node/store/listpack.h"
#include "node/types/set/intset.h"
#include "node/types/stream/stream_block.h"

namespace guccho::transfer {
namespace {

using store::StreamImage;

struct Unpacker {
  void give(std::initializer_list<std::string_view> words, int64_t expiry = 0) const { sink.element(words, expiry); }
  void give_scored(std::string_view member, double score) const {
    RealText text;
    give({print_real(score == 0 ? 0 : score, text), member});  // packed sets have no negative zero
  }
  // `take` gets each element of a listpack, or each pair.
  template <class Take>
  static void walk(std::string_view listpack, bool pairs, const Take& take) {
    const store::Listpack pack(listpack);
    store::IntText first;
    store::IntText second;
    for (size_t at = pack.first(); at != store::Listpack::kEnd; at = pack.next(at)) {
      const std::string_view head = pack.get(at).text(first);
      if (pairs) at = pack.next(at);
      take(head, pack.get(at).text(second));
    }
  }
  void give_each(std::string_view listpack) const {
    walk(listpack, false, [this](std::string_view item, std::string_view) { give({item}); });
  }

  void operator()(const std::string& bytes) const { give({bytes}); }
  void operator()(const rdb::StringPart& part) const { give({part.bytes}); }
  void operator()(const rdb::PackedHash& hash) const {
    walk(hash.listpack, true, [this](std::string_view field, std::string_view value) { give({field, value}); });
  }
  void operator()(const rdb::FieldList& fields) const {
    for (const auto& [field, value] : fields) give({field, value});
  }
  void operator()(const rdb::TimedFieldList& fields) const {
    for (const rdb::TimedField& each : fields) give({each.field, each.value}, each.expiry);
  }
  void operator()(const rdb::ListNodes& nodes) const {
    for (const rdb::ListNode& node : nodes) node.listpack ? give_each(node.bytes) : give({node.bytes});
  }
  void operator()(const rdb::PackedSet& set) const { give_each(set.listpack); }
  void operator()(const rdb::IntegerSet& set) const {
    const store::Intset numbers(set.intset);
    for (size_t i = 0; i < numbers.count(); ++i) give({std::to_string(numbers.at(i))});
  }
  void operator()(const rdb::MemberList& members) const {
    for (const std::string& member : members) give({member});
  }
  void operator()(const rdb::PackedZset& set) const {
    walk(set.listpack, true, [this](std::string_view member, std::string_view score) {
      const std::optional<double> number = parse_real(score);
      number ? give_scored(member, *number) : give({score, member});
    });
  }
  void operator()(const rdb::ScoredList& members) const {
    for (const auto& [member, score] : members) give_scored(member, score);
  }
  void operator()(const StreamImage& stream) const {
    for (const StreamImage::Block& block : stream.blocks) for_each_entry(block, sink);
  }

  ElementSink& sink;
};

template <class... Forms>
bool is_one_of(const rdb::Value& value) {
  return (std::holds_alternative<Forms>(value) || ...);
}

template <class Item>
void move_behind(std::vector<Item>& to, std::vector<Item>& from) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

std::string bytes_of_id(const store::StreamId& id) {
  std::string bytes;
  for (const uint64_t half : {id.ms, id.seq}) {
    for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(half >> shift);
  }
  return bytes;
}

void append_lengths(std::string& out, std::initializer_list<uint64_t> lengths) {
  for (const uint64_t length : lengths) rdb::append_length(out, length);
}

void append_time(std::string& out, UnixMillis time) {
  for (int shift = 0; shift < 64; shift += 8) out += static_cast<char>(time.time_since_epoch().count() >> shift);
}

void append_group(std::string& out, const StreamImage::Group& group, bool has_history) {
  rdb::append_string(out, group.name, false);
  append_lengths(out, {group.last_id.ms, group.last_id.seq});
  if (has_history) rdb::append_length(out, static_cast<uint64_t>(group.entries_read));
  rdb::append_length(out, group.pending.size());
  for (const StreamImage::Pending& pending : group.pending) {
    out += bytes_of_id(pending.id);
    append_time(out, pending.delivered);
    rdb::append_length(out, pending.deliveries);
  }
  rdb::append_length(out, group.consumers.size());
  for (const StreamImage::Consumer& consumer : group.consumers) {
    rdb::append_string(out, consumer.name, false);
    append_time(out, consumer.seen);
    rdb::append_length(out, consumer.pending.size());
    for (const store::StreamId& id : consumer.pending) out += bytes_of_id(id);
  }
}

}  // namespace

KeyType type_of(const rdb::Value& value) {
  if (is_one_of<std::string, rdb::StringPart>(value)) return KeyType::kString;
  if (is_one_of<rdb::PackedHash, rdb::FieldList, rdb::TimedFieldList>(value)) return KeyType::kHash;
  if (is_one_of<rdb::PackedSet, rdb::IntegerSet, rdb::MemberList>(value)) return KeyType::kSet;
  if (is_one_of<rdb::PackedZset, rdb::ScoredList>(value)) return KeyType::kSortedSet;
  return is_one_of<rdb::ListNodes>(value) ? KeyType::kList : KeyType::kStream;
}

void for_each_element(const rdb::Value& value, ElementSink& sink) {
  std::visit(Unpacker{sink}, value);
}

void for_each_entry(const StreamImage::Block& block, ElementSink& sink) {
  store::StreamBlockWalk walk(block.listpack, block.master);
  std::deque<store::IntText> numbers;
  std::vector<std::string_view> words;
  for (store::StreamEntry entry; walk.next(entry);) {
    if (entry.deleted) continue;
    const std::string id = text_of(entry.id);
    numbers.clear();
    words.assign({id});
    entry.for_each_field([&](const store::ListpackElement& field, const store::ListpackElement& value) {
      words.push_back(field.text(numbers.emplace_back()));
      words.push_back(value.text(numbers.emplace_back()));
    });
    sink.element(words, 0);
  }
}

std::string text_of(const store::StreamId& id) {
  return fmt::format("{}-{}", id.ms, id.seq);
}

void add_numbers_and_groups(StreamImage& whole, StreamImage&& part) {
  std::vector<StreamImage::Group> groups = std::move(whole.groups);
  for (StreamImage::Group& group : part.groups) {
    if (!group.continued) {
      groups.push_back(std::move(group));
      continue;
    }
    move_behind(groups.back().pending, group.pending);
    std::vector<StreamImage::Consumer>& consumers = groups.back().consumers;
    for (StreamImage::Consumer& consumer : group.consumers) {
      consumer.continued ? move_behind(consumers.back().pending, consumer.pending)
                         : consumers.push_back(std::move(consumer));
    }
  }
  if (part.has_numbers) whole = std::move(part);
  whole.blocks.clear();
  whole.groups = std::move(groups);
}

std::string payload_of(const StreamImage& stream) {
  std::string out(1, static_cast<char>(stream.has_history ? rdb::ValueType::kStream2 : rdb::ValueType::kStream));
  rdb::append_length(out, stream.blocks.size());
  for (const StreamImage::Block& block : stream.blocks) {
    rdb::append_string(out, bytes_of_id(block.master), false);
    rdb::append_string(out, block.listpack, false);
  }
  append_lengths(out, {stream.length, stream.last_id.ms, stream.last_id.seq});
  if (stream.has_history) {
    append_lengths(out, {stream.first_id.ms, stream.first_id.seq, stream.max_deleted_id.ms, stream.max_deleted_id.seq,
                         stream.entries_added});
  }
  rdb::append_length(out, stream.groups.size());
  for (const StreamImage::Group& group : stream.groups) append_group(out, group, stream.has_history);
  rdb::append_payload_footer(out);
  return out;
}

}  // namespace guccho::transfer
