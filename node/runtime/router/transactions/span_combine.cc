// Set operations, SORT and related commands: the ordinary handler runs at the coordinator, on copies of the values.
#include <algorithm>
#include <set>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/scratch.h"
#include "node/runtime/router/transactions/span_gather.h"
#include "node/store/journal.h"

namespace guccho::runtime::spanning {

namespace {

bool is_set(const Dumped& value) {
  return value.type == "+set\r\n";
}

bool has_members(const Dumped& value) {
  return is_set(value) || value.type == "+zset\r\n";
}

// The source whose members alone can be in the result. Nullopt: the command has none.
std::optional<std::string_view> bounding_source(const SpanCommand& c, const Gathered& values) {
  if (values.empty()) return std::nullopt;
  if (c.spec.spanning == commands::Spanning::kIntersect)
    return std::ranges::min_element(values, {}, [](const auto& entry) { return entry.second.bytes; })->first;
  if (c.spec.spanning != commands::Spanning::kSubtract) return std::nullopt;
  return c.args[std::ranges::find_if(c.keys, [](const auto& key) {
                  return (key.flags & commands::kKeyAccess) != 0;
                })->index];
}

// Takes out the sets that cost more to copy than to look up the members of `bound`.
Gathered take_big_sets(Gathered& values, std::string_view bound) {
  const uint64_t least = 4 * values.at(bound).bytes + (uint64_t{8} << 10);
  Gathered big;
  for (auto at = values.begin(); at != values.end();) {
    const auto one = at++;
    if (has_members(one->second) && one->second.bytes > least) big.insert(values.extract(one));
  }
  return big;
}

Steps load(Attempt& attempt, const SpanCommand& c, Gathered& values, Scratch& scratch) {
  co_await gather(attempt, c, values);
  if (has_failed(attempt, c, c.reply)) co_return;
  for (auto& [key, value] : values) {
    if (value.exists() && has_failed(attempt, c,
                                     scratch.load(key, resp::text_of(value.payload),
                                                  expiry_of(value, -attempt.locks.clock_skew(key_slot(key))))))
      co_return;
    value = {};
  }
}

// Each big set gets only the members that `bound` has too, and one that `bound` lacks, so that its key exists.
Steps load_common_members(Attempt& attempt, const SpanCommand& c, Gathered& big, std::string_view bound,
                          Scratch& scratch) {
  const std::string all = scratch.run({"ZUNION", "1", bound});
  std::vector<std::string_view> words(2);
  std::string stranger;
  for (resp::Elements members(all); members.left() != 0;) {
    words.push_back(resp::text_of(members.next()));
    stranger.resize(std::max(stranger.size(), words.back().size() + 1), '-');
  }
  for (auto& [key, value] : big) {
    words[0] = is_set(value) ? "SMISMEMBER" : "ZMSCORE";
    words[1] = key;
    if (words.size() > 2) attempt.add(key_slot(key), words, &value.payload);
  }
  co_await attempt.flush();
  for (const auto& [key, value] : big) {
    if (has_failed(attempt, c, value.payload)) co_return;
    is_set(value) ? scratch.run({"SADD", key, stranger}) : scratch.run({"ZADD", key, "0", stranger});
    resp::Elements found(value.payload);
    for (const std::string_view member : Words(words).subspan(2)) {
      const std::string_view one = found.next();
      if (is_null_reply(one) || one == ":0\r\n") continue;
      const std::string_view score = one.starts_with(',') ? one.substr(1, one.size() - 3) : resp::text_of(one);
      is_set(value) ? scratch.run({"SADD", key, member}) : scratch.run({"ZADD", key, score, member});
    }
  }
}

// A run on the copies shows which keys the patterns name. With LIMIT, those of GET depend on the values of those of BY.
Steps load_pattern_keys(Attempt& attempt, const SpanCommand& c, Scratch& scratch) {
  std::set<std::string> known;
  for (size_t i = 0; i < c.keys.size(); ++i) known.emplace(c.key(i));
  while (!has_failed(attempt, c, c.reply)) {
    {
      store::Journal journal(store::Journal::WhenFull::kThrow, [](size_t, size_t) { return true; });
      const store::Journal::Scope journaled(&journal);
      scratch.run(c.args);
      journal.undo();
    }
    Gathered values;
    std::vector<std::string_view> keys;
    for (const std::string& key : scratch.missed_keys()) {
      if (const auto [place, is_new] = known.insert(key); is_new) values[keys.emplace_back(*place)];
    }
    if (keys.empty()) co_return;
    co_await attempt.locks.extend(keys);
    if (!attempt.is_good()) co_return;
    co_await measure(attempt, c, values);
    co_await load(attempt, c, values, scratch);
  }
}

Steps store_results(Attempt& attempt, const SpanCommand& c, Scratch& scratch) {
  std::string written;
  std::string expiry;
  const std::map<std::string, KeyEvent> changes = scratch.changed_keys();
  for (const auto& [key, event] : changes) {
    const Dumped result{.payload = scratch.run({"DUMP", key}), .expiry = scratch.run({"PEXPIRETIME", key})};
    if (has_failed(attempt, c, result.payload)) co_return;
    std::vector<std::string_view> words{"DEL", key};
    if (result.exists()) words = restore_words(key, result, attempt.locks.clock_skew(key_slot(key)), expiry);
    co_await add_as_event(attempt, words, event, &written);
    co_await attempt.flush();
    if (has_failed(attempt, c, written)) co_return;
  }
}

}  // namespace

Steps combine(Attempt& attempt, const SpanCommand& c) {
  const bool sorts = c.spec.spanning == commands::Spanning::kSort;  // a pattern may name its destination
  Gathered values;
  for (const commands::KeyPosition& key : c.keys) {
    if (sorts || (key.flags & commands::kKeyAccess) != 0) values[c.args[key.index]];
  }
  Scratch scratch(attempt.job, attempt.caller);
  scratch.caller.resp = attempt.version();
  scratch.caller.in_script = attempt.in_script;
  if (sorts) scratch.now = attempt.locks.clock();
  // A key that is only overwritten gets a stand-in, so that the handler tells when it deletes the key.
  for (size_t i = 0; i < c.keys.size(); ++i) {
    if (!values.contains(c.key(i))) scratch.run({"SET", c.key(i), ""});
  }
  co_await measure(attempt, c, values);
  const std::optional<std::string_view> bound = bounding_source(c, values);
  Gathered big = bound ? take_big_sets(values, *bound) : Gathered();
  co_await load(attempt, c, values, scratch);
  if (!big.empty() && !has_failed(attempt, c, c.reply)) co_await load_common_members(attempt, c, big, *bound, scratch);
  if (sorts) co_await load_pattern_keys(attempt, c, scratch);
  if (has_failed(attempt, c, c.reply)) co_return;
  c.reply = scratch.run(c.args);
  if (!has_failed(attempt, c, c.reply)) co_await store_results(attempt, c, scratch);
}

}  // namespace guccho::runtime::spanning
