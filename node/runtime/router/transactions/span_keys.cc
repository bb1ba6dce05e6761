// Commands on keys of several primaries that fall into commands for single keys.
#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <ranges>

#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/commit/scratch.h"
#include "node/runtime/router/transactions/span_commands.h"

namespace guccho::runtime::spanning {
namespace {

// With more, one round first finds the keys that exist.
constexpr size_t kMostBlindPops = 2;

// One command for each group. `width`: its arguments for each key.
std::map<size_t, std::vector<std::string_view>> split_by_group(Attempt& attempt, const SpanCommand& c,
                                                               std::string_view name, size_t width) {
  std::map<size_t, std::vector<std::string_view>> commands;
  for (size_t i = 0; i < c.keys.size(); ++i) {
    std::vector<std::string_view>& words = commands.try_emplace(attempt.group_of(c.slot(i)), 1, name).first->second;
    const Words own = c.args.subspan(c.keys[i].index, width);
    words.insert(words.end(), own.begin(), own.end());
  }
  return commands;
}

// Adds the commands of split_by_group(), and holds their replies.
struct Shares {
  std::map<size_t, std::string> by_group;

  // Each command ends with `options`. A command of the original's name counts its keys if the original does.
  Shares(Attempt& attempt, const SpanCommand& c, std::string_view name, size_t width, Words options = {}) {
    for (auto& [group, words] : split_by_group(attempt, c, name, width)) {
      const Slot slot = key_slot(words[1]);
      const std::string count = std::to_string((words.size() - 1) / width);
      if (name == c.args[0] && c.spec.counts_keys()) words.insert(words.begin() + 1, count);
      words.insert(words.end(), options.begin(), options.end());
      attempt.add(slot, words, &by_group[group]);
    }
  }

  // Empty: none.
  std::string_view error() const {
    const auto failed = std::ranges::find_if(by_group, [](const auto& s) { return is_error_reply(s.second); });
    return failed != by_group.end() ? std::string_view(failed->second) : "";
  }
  int64_t sum() const {
    int64_t total = 0;
    for (const auto& [group, reply] : by_group) total += resp::integer_of(reply);
    return total;
  }
};

bool lacks_value(const SpanCommand& c) {
  if (has_whole_pairs(c.spec, c.args)) return false;
  c.reply = fmt::format("-ERR wrong number of arguments for '{}' command\r\n", c.spec.name);
  return true;
}

// Keys that follow each other in one group.
struct KeyRun {
  Words keys;
  std::string exists = ":1\r\n";
};

std::vector<KeyRun> key_runs(Attempt& attempt, const SpanCommand& c) {
  const auto are_together = [&attempt](std::string_view a, std::string_view b) {
    return attempt.group_of(key_slot(a)) == attempt.group_of(key_slot(b));
  };
  std::vector<KeyRun> runs;
  for (const Words keys : c.key_names() | std::views::chunk_by(are_together)) runs.push_back({keys});
  return runs;
}

void add_with_keys(Attempt& attempt, const SpanCommand& c, Words keys, std::string& reply) {
  std::string count;
  attempt.add(key_slot(keys.front()), c.with_keys(keys, count), &reply);
}

// XREADGROUP delivers nothing if one of its streams is wrong. The first such stream gives the error. Empty: none is.
Steps check_groups(Attempt& attempt, const SpanCommand& c, Scratch& scratch) {
  const std::string_view* group = c.stream_option("group");
  if (group == nullptr) co_return;
  std::vector<std::string> found(c.keys.size());
  for (size_t i = 0; i < found.size(); ++i) {
    const std::string_view words[] = {"XPENDING", c.key(i), *group, "-", "+", "0"};
    attempt.add(c.slot(i), words, &found[i]);
  }
  co_await attempt.flush();
  for (size_t i = 0; i < found.size() && attempt.is_good(); ++i) {
    const std::string_view id = c.args[c.keys[i].index + c.keys.size()];
    const bool is_bad_id =
        id == "$" || id == "+" || (id != ">" && is_error_reply(scratch.run({"XREAD", "STREAMS", "k", id})));
    if (!is_bad_id && !is_error_reply(found[i])) continue;
    // A shard that is down has answered already.
    if (!is_bad_id && fault_of(found[i]) != Fault::kNoGroup) co_return void(c.reply = found[i]);
    add_with_keys(attempt, c, c.key_names().subspan(i, 1), c.reply);
    co_return co_await attempt.flush();
  }
}

}  // namespace

Steps by_key(Attempt& attempt, const SpanCommand& c) {
  if (lacks_value(c)) co_return;
  const auto width = static_cast<size_t>(c.spec.key_step);
  // These commands go with the next step. MSET can fail only together with its transaction.
  if (c.spec.fanout != commands::Fanout::kValues) {
    const bool counts = c.spec.fanout != commands::Fanout::kOk;
    c.reply = counts ? ":0\r\n" : "+OK\r\n";
    for (const auto& [group, words] : split_by_group(attempt, c, c.args[0], width))
      counts ? attempt.add_to_sum(key_slot(words[1]), words, c.reply) : attempt.add(key_slot(words[1]), words, nullptr);
    co_return;
  }
  const Shares shares(attempt, c, c.args[0], width, c.args.last(c.spec.shared_arguments()));
  co_await attempt.flush();
  if (!shares.error().empty()) co_return void(c.reply = shares.error());
  std::map<size_t, resp::Elements> values;
  for (const auto& [group, reply] : shares.by_group) values.emplace(group, reply);
  c.reply = fmt::format("*{}\r\n", c.keys.size());
  for (size_t i = 0; i < c.keys.size(); ++i) c.reply += values.at(attempt.group_of(c.slot(i))).next();
}

Steps delete_at_commit(Attempt& attempt, const SpanCommand& c) {
  c.reply = ":0\r\n";
  auto by_group = split_by_group(attempt, c, "EXISTS", 1);
  for (auto& [group, words] : by_group) {
    std::sort(words.begin() + 1, words.end());
    words.erase(std::unique(words.begin() + 1, words.end()), words.end());
    attempt.add_to_sum(key_slot(words[1]), words, c.reply);
  }
  co_await attempt.flush();
  for (auto& [group, words] : by_group) {
    words[0] = c.args[0];
    attempt.add(key_slot(words[1]), words, nullptr);
  }
  co_await attempt.flush_deferred();
}

Steps set_together(Attempt& attempt, const SpanCommand& c) {
  const bool has_options = c.spec.counts_keys();
  if (!has_options && lacks_value(c)) co_return;
  const Words options = c.args.subspan(std::min<size_t>(c.keys.back().index + 2, c.args.size()));
  const auto has = [&](std::string_view word) {
    return std::ranges::any_of(options,
                               [&](std::string_view option) { return commands::equals_ignore_case(word, option); });
  };
  if (has_options) c.reply = Scratch(attempt.job, attempt.caller).run(c.args);
  if (has_options && is_error_reply(c.reply)) co_return;
  if (!has_options || has("nx") || has("xx")) {
    const Shares existing(attempt, c, "EXISTS", 1);
    co_await attempt.flush();
    c.reply = existing.error().empty() ? ":0\r\n" : existing.error();
    if (!existing.error().empty() || existing.sum() != (has("xx") ? std::ssize(c.keys) : 0)) co_return;
  }
  const Shares set(attempt, c, has_options ? c.args[0] : "MSET", 2, options);
  co_await attempt.flush();
  c.reply = set.error().empty() ? ":1\r\n" : set.error();
}

Steps dry_run_first(Attempt& attempt, const SpanCommand& c) {
  const auto width = static_cast<size_t>(c.spec.key_step);
  const bool is_dry_run =
      c.args.size() == 2 + width * c.keys.size() && commands::equals_ignore_case(commands::kDryRunWord, c.args.back());
  if (!is_dry_run && lacks_value(c)) co_return;
  const Shares tried(attempt, c, c.args[0], width, Words(&commands::kDryRunWord, 1));
  co_await attempt.flush();
  c.reply = "+OK\r\n";
  for (size_t i = 0; i < c.keys.size() && !is_error_reply(c.reply); ++i) {
    const std::string& reply = tried.by_group.at(attempt.group_of(c.slot(i)));
    if (is_error_reply(reply) || is_null_reply(reply)) c.reply = reply;
  }
  if (is_dry_run || is_error_reply(c.reply) || !attempt.is_good()) co_return;
  const Shares written(attempt, c, c.args[0], width);
  co_await attempt.flush();
  // Only a lack of memory can fail a share now.
  if (attempt.is_good() && !written.error().empty())
    attempt.give_up(Attempt::Cause::kLimit, resp::text_of(written.error()));
}

Steps pop_first(Attempt& attempt, const SpanCommand& c) {
  c.reply = Scratch(attempt.job, attempt.caller).run(c.args);
  if (is_error_reply(c.reply)) co_return;
  c.reply = attempt.version() == resp::Version::kResp3 ? "_\r\n" : "*-1\r\n";
  std::vector<KeyRun> runs = key_runs(attempt, c);
  const auto is_absent = [&attempt](std::string_view key) { return attempt.read_copy({"EXISTS", key}) == ":0\r\n"; };
  std::erase_if(runs, [&](const KeyRun& run) { return std::ranges::all_of(run.keys, is_absent); });
  if (runs.size() > kMostBlindPops) {
    for (KeyRun& run : runs) {
      std::vector<std::string_view> words{"EXISTS"};
      words.append_range(run.keys);
      attempt.add(key_slot(words[1]), words, &run.exists);
    }
    co_await attempt.flush();
  }
  for (const KeyRun& run : runs) {
    if (is_error_reply(run.exists)) co_return void(c.reply = run.exists);
    if (resp::integer_of(run.exists) == 0) continue;
    add_with_keys(attempt, c, run.keys, c.reply);
    if (&run == &runs.back()) co_return;
    co_await attempt.flush();
    if (!attempt.is_good() || !is_null_reply(c.reply)) co_return;
  }
}

Steps read_streams(Attempt& attempt, const SpanCommand& c) {
  Scratch scratch(attempt.job, attempt.caller);
  const std::string error = scratch.run(c.args);
  // An ID's error comes after those of earlier streams.
  const bool is_balanced = c.keys.front().index + 2 * c.keys.size() == c.args.size();
  const bool is_of_stream = is_balanced && (fault_of(error) == Fault::kNoGroup || error.contains(" ID "));
  if (is_error_reply(error) && !is_of_stream) co_return void(c.reply = error);
  c.reply.clear();
  if (c.spec.has(commands::kWrite)) co_await check_groups(attempt, c, scratch);
  if (!c.reply.empty()) co_return;
  std::vector<std::string> replies(c.keys.size());
  for (size_t i = 0; i < replies.size(); ++i) add_with_keys(attempt, c, c.key_names().subspan(i, 1), replies[i]);
  co_await attempt.flush();
  std::string streams;
  size_t count = 0;
  for (const std::string& reply : replies) {
    if (is_error_reply(reply) || is_null_reply(reply) || reply.empty()) continue;
    streams += std::string_view(reply).substr(reply.find('\n') + 1);
    ++count;
  }
  // Entries that a group has delivered must reach the client, also if another shard is down.
  const auto failed = std::ranges::find_if(replies, is_error_reply);
  if (failed != replies.end() && (count == 0 || !c.spec.has(commands::kWrite))) co_return void(c.reply = *failed);
  const char type = attempt.version() == resp::Version::kResp3 ? '%' : '*';
  c.reply = count == 0 ? replies.front() : fmt::format("{}{}\r\n{}", type, count, streams);
}

}  // namespace guccho::runtime::spanning
