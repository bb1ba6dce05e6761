// FT.SUGADD, FT.SUGDEL, FT.SUGGET and FT.SUGLEN. As in Redis, a write breaks a WATCH but publishes no keyspace event.
#include <fmt/format.h>

#include "node/base/words.h"
#include "node/commands/context.h"
#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/types/suggestions/changes.h"
#include "node/types/suggestions/commands/handlers.h"
#include "node/types/suggestions/completion.h"
#include "node/types/suggestions/dictionary.h"

namespace guccho::suggestions::handlers {
namespace {

using commands::Context;
using commands::equals_ignore_case;

// Returns true after an error reply.
bool refuse_other_type(Context& c, const store::Entry* entry) {
  const bool is_other = entry != nullptr && entry->type() != store::Type::kSuggestions;
  if (is_other) c.wrong_type();
  return is_other;
}

void reply_size(Context& c, const store::Entry* entry) {
  c.reply.integer(entry != nullptr ? static_cast<int64_t>(dictionary_of(*entry).elements()) : 0);
}

const Suggestion* find_suggestion(const store::Entry* entry, std::string_view text) {
  return entry != nullptr ? dictionary_of(*entry).find(text) : nullptr;
}

// A replica of an earlier release erases a payload that the command does not name.
void replicate_with_payload(Context& c, std::string_view payload) {
  std::vector<std::string_view> request(c.args.begin(), c.args.end());
  request.insert(request.end(), {"PAYLOAD", payload});
  c.replicate_as(request);
}

struct Query {
  Tolerance tolerance = Tolerance::kNone;
  size_t count = 5;
  bool with_scores = false;
  bool with_payloads = false;
  bool trims = false;
};

Result<Query> read_query(std::span<const std::string_view> options) {
  Query query;
  for (size_t i = 0; i < options.size(); ++i) {
    if (equals_ignore_case("fuzzy", options[i])) {
      query.tolerance = Tolerance::kOneEdit;
    } else if (equals_ignore_case("withscores", options[i])) {
      query.with_scores = true;
    } else if (equals_ignore_case("withpayloads", options[i])) {
      query.with_payloads = true;
    } else if (equals_ignore_case("trim", options[i])) {
      query.trims = true;
    } else if (equals_ignore_case("max", options[i])) {
      const int64_t count = ++i < options.size() ? commands::parse_integer(options[i]).value_or(0) : 0;
      if (count < 1) return fail("ERR MAX needs a number of at least 1");
      query.count = static_cast<size_t>(count);
    } else if (!equals_ignore_case("optimize", options[i])) {
      return fail(fmt::format("ERR Unrecognized argument: {}", quote_word(options[i])));
    }
  }
  return query;
}

// TRIM keeps the completions that have at least a tenth of the best rank. Texts that equal the prefix do not count.
void trim(std::vector<Completion>& completions) {
  const auto best = std::ranges::find_if(completions, [](const auto& each) { return each.rank != kRankOfEqualText; });
  if (best == completions.end() || best->rank <= 0) return;
  const auto is_poor = [least = best->rank / 10](const Completion& each) { return each.rank < least; };
  completions.erase(std::find_if(best, completions.end(), is_poor), completions.end());
}

}  // namespace

void sugadd(Context& c) {
  bool increments = false;
  std::string_view payload;
  for (size_t i = 4; i < c.argc(); ++i) {
    if (equals_ignore_case("incr", c.arg(i))) {
      increments = true;
    } else if (!equals_ignore_case("payload", c.arg(i))) {
      return c.reply.error(fmt::format("ERR Unknown argument {}", quote_word(c.arg(i))));
    } else if (++i == c.argc()) {
      return c.reply.error("ERR Invalid payload: PAYLOAD needs a value");
    } else {
      payload = c.arg(i);
    }
  }
  const store::KeyRef key = c.key(1);
  store::Entry* entry = c.find_for_write(key);
  if (refuse_other_type(c, entry)) return;
  const std::optional<double> number = commands::parse_double(c.arg(3));
  if (!number) return c.reply.error("ERR invalid score");
  // Redis passes over an empty or a very long text, and logs the command all the same.
  const std::string_view text = c.arg(2);
  if (text.size() > kMaxTextBytes && !c.caller.from_primary)
    return c.reply.error("ERR a suggestion may have at most 4096 bytes");
  if (text.empty() || text.size() > kMaxTextBytes) return reply_size(c, entry);

  float score = to_score(*number);
  const Suggestion* old = find_suggestion(entry, text);
  if (old != nullptr && increments) score = to_score(double{score} + old->score);
  const std::string kept_payload(old != nullptr && payload.empty() ? old->payload() : "");
  const bool is_new = entry == nullptr;
  entry = put(c.data(), key, entry, text, score, kept_payload.empty() ? payload : kept_payload);
  if (is_new) c.created(key.bytes);
  c.changed(key.bytes, 0, c.spec.name);
  if (!kept_payload.empty()) replicate_with_payload(c, kept_payload);
  reply_size(c, entry);
}

void sugdel(Context& c) {
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (refuse_other_type(c, entry)) return;
  if (find_suggestion(entry, c.arg(2)) == nullptr) return c.reply.integer(0);
  erase(c.data(), key, *entry, c.arg(2));
  c.changed(key.bytes, 0, c.spec.name);
  c.reply.integer(1);
}

void sugget(Context& c) {
  if (c.arg(2).size() > kMaxPrefixBytes) return c.reply.error("ERR Invalid query length: at most 400 bytes");
  const Result<Query> query = read_query(c.args.subspan(3));
  if (!query) return c.reply.error(query.error().text);
  const store::Entry* entry = c.find_for_read(c.key(1));
  if (refuse_other_type(c, entry)) return;
  if (entry == nullptr) return c.reply.array(0);
  std::vector<Completion> completions =
      complete(dictionary_of(*entry).tree(), c.arg(2), query->tolerance, query->count);
  if (query->trims) trim(completions);

  c.reply.array(completions.size() * (1U + (query->with_scores ? 1 : 0) + (query->with_payloads ? 1 : 0)));
  for (const auto& [suggestion, rank] : completions) {
    const std::string_view payload = query->with_payloads ? suggestion->payload() : "";
    c.reply.bulk(suggestion->text());
    if (query->with_scores) c.reply.real(rank);
    if (query->with_payloads) payload.empty() ? c.reply.null() : c.reply.bulk(payload);
  }
}

void suglen(Context& c) {
  const store::Entry* entry = c.find_for_read(c.key(1));
  if (!refuse_other_type(c, entry)) reply_size(c, entry);
}

}  // namespace guccho::suggestions::handlers
