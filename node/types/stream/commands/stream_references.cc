// XDELEX, XACKDEL, and such trims. The stream's key is the first argument.
#include "node/types/stream/commands/stream_references.h"

#include <algorithm>
#include <string>
#include <vector>

#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/types/stream/commands/handlers.h"
#include "node/types/stream/commands/stream_arguments.h"

namespace guccho::commands {
namespace {

using store::Stream;
using store::StreamGroup;
using store::StreamId;

// What is answered for each ID.
enum class Removal : int8_t { kMissing = -1, kDone = 1, kStillNeeded = 2 };

bool is_unread(const Stream& stream, const StreamId& id) {
  return std::ranges::any_of(stream.groups(), [&](const StreamGroup* group) { return group->last_id < id; });
}

bool is_pending(const Stream& stream, const StreamId& id) {
  return std::ranges::any_of(stream.groups(), [&](const StreamGroup* group) { return group->find(id) != nullptr; });
}

// Changes a stream, and replicates each change.
struct Remover {
  bool acknowledge(StreamGroup& group, const StreamId& id) const {
    if (!group.acknowledge(id, alloc)) return false;
    StreamIdText text;
    c.mark_dirty();
    c.replicate_as({"XACK", c.arg(1), group.name(), print_stream_id(id, text)});
    return true;
  }

  void acknowledge_everywhere(const StreamId& id) const {
    for (StreamGroup* group : stream.groups()) acknowledge(*group, id);
  }

  Removal remove(const StreamId& id, References references) const {
    if (references == References::kAcked && (is_unread(stream, id) || is_pending(stream, id)))
      return Removal::kStillNeeded;
    if (references == References::kDelete) acknowledge_everywhere(id);
    if (!stream.erase(id, alloc)) return Removal::kMissing;
    StreamIdText text;
    c.replicate_as({"XDEL", c.arg(1), print_stream_id(id, text)});
    return Removal::kDone;
  }

  void trim_front(const store::StreamTrim& trim) const {
    if (stream.trim(trim, alloc) > 0) c.replicate_as({"XTRIM", c.arg(1), "MAXLEN", std::to_string(stream.length)});
  }

  // Entry by entry, so that "~" only brings its limit.
  void trim_each(const store::StreamTrim& trim, References references) const {
    using By = store::StreamTrim::By;
    uint64_t count = 0;
    bool one_stays = false;
    std::vector<StreamId> behind_it;
    store::StreamWalk walk(stream, StreamId::min(), StreamId::max());
    for (store::StreamEntry entry; (trim.limit == 0 || count < trim.limit) && walk.next(entry);) {
      if (trim.by == By::kMaxLength ? stream.length - count <= trim.max_length : entry.id >= trim.min_id) break;
      if (references == References::kDelete) {
        acknowledge_everywhere(entry.id);
      } else if (is_unread(stream, entry.id)) {
        break;
      } else if (is_pending(stream, entry.id)) {
        one_stays = true;
        continue;
      }
      ++count;
      if (one_stays) behind_it.push_back(entry.id);
    }
    const uint64_t left = stream.length - count;
    for (const StreamId& id : behind_it) remove(id, References::kKeep);
    trim_front({.by = By::kMaxLength, .max_length = left, .min_id = {}});
  }

  Context& c;
  Stream& stream;
  store::SlabAllocator& alloc;
};

struct RemovalRequest {
  References references = References::kKeep;
  std::span<const std::string_view> ids;
};

// [KEEPREF | DELREF | ACKED] and IDS count id..., in any order.
Result<RemovalRequest> parse_removal(std::span<const std::string_view> words) {
  RemovalRequest request;
  for (bool has_references = false; !words.empty();) {
    if (const auto references = references_named(words[0]); references && !has_references) {
      request.references = *references;
      has_references = true;
      words = words.subspan(1);
      continue;
    }
    if (words.size() < 2 || !equals_ignore_case("ids", words[0])) return fail("ERR syntax error");
    const int64_t count = parse_integer(words[1]).value_or(0);
    if (count < 1) return fail("ERR Number of IDs must be a positive integer");
    if (count > std::ssize(words) - 2) return fail("ERR The `numids` parameter must match the number of arguments");
    request.ids = words.subspan(2, static_cast<size_t>(count));
    words = words.subspan(2 + request.ids.size());
  }
  return request;
}

void remove_entries(Context& c, bool acknowledges) {
  const store::KeyRef key = c.key(1);
  store::Entry* entry = c.find_for_write(key);
  if (!is_stream_or_missing(c, entry)) return;
  const Result<RemovalRequest> request = parse_removal(c.args.subspan(acknowledges ? 3 : 2));
  if (!request) return c.reply.error(request.error().text);
  std::vector<StreamId> ids;
  for (const std::string_view text : request->ids) {
    const auto id = read_strict_id(c, text);
    if (!id) return;
    ids.push_back(*id);
  }
  store::StreamValue value(c.data(key), key, entry);
  StreamGroup* group = acknowledges && entry != nullptr ? value->find_group(c.arg(2)) : nullptr;
  std::vector<Removal> outcomes(ids.size(), Removal::kMissing);
  if (entry != nullptr && (group != nullptr || !acknowledges)) {
    const uint64_t before = value->length;
    value.change([&](Stream& stream, store::SlabAllocator& alloc) {
      const Remover remover{c, stream, alloc};
      for (size_t i = 0; i < ids.size(); ++i) {
        if (group == nullptr) {
          outcomes[i] = remover.remove(ids[i], request->references);
        } else if (remover.acknowledge(*group, ids[i])) {
          outcomes[i] = std::max(remover.remove(ids[i], request->references), Removal::kDone);
        }
      }
    });
    if (value->length < before) c.changed(key.bytes, config::kNotifyStream, "xdel");
  }
  c.reply.array(outcomes.size());
  for (const Removal outcome : outcomes) c.reply.integer(static_cast<int64_t>(outcome));
}

}  // namespace

std::optional<References> references_named(std::string_view word) {
  if (equals_ignore_case("keepref", word)) return References::kKeep;
  if (equals_ignore_case("delref", word)) return References::kDelete;
  if (equals_ignore_case("acked", word)) return References::kAcked;
  return std::nullopt;
}

uint64_t trim_with_references(Context& c, store::StreamValue& stream, const store::StreamTrim& trim,
                              References references) {
  if (trim.by == store::StreamTrim::By::kNothing) return 0;
  const uint64_t before = stream->length;
  stream.change([&](Stream& changed, store::SlabAllocator& alloc) {
    const Remover remover{c, changed, alloc};
    references == References::kKeep ? remover.trim_front(trim) : remover.trim_each(trim, references);
  });
  if (stream->length < before) c.changed(c.arg(1), config::kNotifyStream, "xtrim");
  return before - stream->length;
}

namespace handlers {

void xackdel(Context& c) {
  remove_entries(c, true);
}

void xdelex(Context& c) {
  remove_entries(c, false);
}

}  // namespace handlers
}  // namespace guccho::commands
