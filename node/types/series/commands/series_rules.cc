// TS.CREATERULE and TS.DELETERULE.
#include "node/commands/numbers.h"
#include "node/types/series/commands/arguments.h"
#include "node/types/series/commands/handlers.h"
#include "node/types/series/commands/links.h"
#include "node/types/series/editor.h"

namespace guccho::series::handlers {
namespace {

// Each sample runs all rules of its series.
constexpr size_t kMostRules = 256;

Result<Rule> parse_rule(Args args) {
  if (args.size() > 7 || find_keyword(args.subspan(3), "aggregation").size() != args.size() - 3)
    return wrong_arity(args[0]);
  RangeQuery query;
  if (const Status parsed = parse_aggregation(args.subspan(3), query); !parsed) return std::unexpected(parsed.error());
  if (query.aggregations.size() != 1) return fail("ERR TSDB: CREATERULE requires exactly one aggregation type");
  query.grid.alignment = args.size() == 7 ? commands::parse_integer(args[6]).value_or(-1) : 0;
  if (query.grid.alignment < 0) return fail("ERR TSDB: Couldn't parse alignTimestamp");
  if (args[1] == args[2]) return fail("ERR TSDB: the source key and destination key should be different");
  return Rule{.grid = query.grid, .state = {.kind = query.aggregations.front()}};
}

// Empty: nothing does. Rules form no chains.
std::string_view what_prevents_rule(Context& c, const store::KeyRef& from, const Series& source,
                                    const store::KeyRef& to, const Series& destination) {
  if (!can_reach(c, from, to))
    return "CROSSSLOT The two keys of a compaction rule need one slot. Give them one hash tag";
  if (find_source(c, from, source) != nullptr) return "ERR TSDB: the source key already has a source rule";
  if (!shown_rules(c, to, destination).empty()) return "ERR TSDB: the destination key already has a dst rule";
  if (find_source(c, to, destination) != nullptr) return "ERR TSDB: the destination key already has a src rule";
  if (shown_rules(c, from, source).size() >= kMostRules) return "ERR TSDB: a series can have at most 256 rules";
  return {};
}

}  // namespace

void createrule(Context& c) {
  const Result<Rule> rule = parse_rule(c.args);
  if (!rule) return c.reply.error(rule.error().text);
  const store::KeyRef from = c.key(1);
  const store::KeyRef to = c.key(2);
  const store::Entry* source = c.find_for_write(from);
  if (expect_series(c, source) == nullptr) return;
  const store::Entry* destination = c.find_for_write(to);
  if (expect_series(c, destination) == nullptr) return;
  const std::string_view error = what_prevents_rule(c, from, series_of(*source), to, series_of(*destination));
  // A primary's stream has decided already, unless it comes from a restore whose rule has no place in this cluster.
  if (!error.empty() && (!c.caller.from_primary || !can_reach(c, from, to))) return c.reply.error(error);

  Head source_head = series_of(*source).head();
  source_head.source.reset();
  source_head.rules = shown_rules(c, from, series_of(*source));
  std::erase_if(source_head.rules, [&to](const NamedRule& each) { return each.destination == to.bytes; });
  source_head.rules.push_back({std::string(to.bytes), *rule});
  Head destination_head = series_of(*destination).head();
  destination_head.rules.clear();
  destination_head.source = from.bytes;
  Editor(c.data(from), from, *source).set_head(source_head);
  Editor(c.data(to), to, *destination).set_head(destination_head);
  c.changed(from.bytes, config::kNotifyModule, "ts.createrule:src");
  c.changed(to.bytes, config::kNotifyModule, "ts.createrule:dest");
  c.reply.ok();
}

// The destination is no key of this command, so that it can also end a rule whose destination is out of reach.
void deleterule(Context& c) {
  const store::KeyRef from = c.key(1);
  const store::KeyRef to = key_in_own_slot(c.arg(2));
  const store::Entry* source = c.find_for_write(from);
  if (expect_series(c, source) == nullptr) return;
  Head head = series_of(*source).head();
  const bool has_rule =
      std::erase_if(head.rules, [&to](const NamedRule& each) { return each.destination == to.bytes; }) != 0;
  const store::Entry* destination = has_rule ? find_destination(c, from, to) : nullptr;
  const bool is_shown = destination != nullptr || (has_rule && !can_reach(c, from, to));
  if (!is_shown && !c.caller.from_primary) return c.reply.error("ERR TSDB: compaction rule does not exist");
  Editor(c.data(), from, *source).set_head(head);
  c.effects.send_again(from);
  c.changed(from.bytes, config::kNotifyModule, "ts.deleterule:src");
  if (destination != nullptr) {
    drop_links(keyspace_of(c, to), to);
    note_linked_change(c, to, "ts.deleterule:dest");
  }
  c.reply.ok();
}

}  // namespace guccho::series::handlers
