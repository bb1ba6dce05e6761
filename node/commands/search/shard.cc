// The commands that nodes send each other for search.
//
//   CLUSTER GETINDEXES [stamp]         this shard's catalog, or OK if it has that stamp
//   CLUSTER SETINDEXES catalog         takes the catalog if it is newer
//   CLUSTER SETINDEXES catalog NEXT    orders a change: only the owner of slot 0 takes it, and each version only once
//   CLUSTER SETINDEXES catalog FIRST   a node without slots takes it even if it is older
//   CLUSTER USEINDEXES catalog         for a shard that refuses writes: takes a newer catalog, and logs it later
//   CLUSTER SEARCH question            this shard's answer (node/indexer/answers.h)
#include <algorithm>

#include "node/cluster/view.h"
#include "node/commands/host.h"
#include "node/commands/intake.h"
#include "node/commands/log_notes.h"
#include "node/commands/search/handlers.h"
#include "node/commands/search/host.h"
#include "node/search/catalog/changes.h"
#include "node/search/catalog/question.h"

namespace guccho::commands {
namespace {

constexpr std::string_view kOnlyForNodes = "NOPERM For search, masteruser needs the right to PSYNC";

void install(Context& c, const search::CatalogPtr& catalog) {
  if (catalog->stamp() == c.host.search.catalog()->stamp() && !c.host.search.has_unlogged_catalog()) return;
  c.host.search.set_catalog(catalog);
  c.mark_dirty();
  c.replicate_as({"PING", std::string(kCatalogPing) + catalog->encoded()});
}

bool orders_changes(const Context& c) {
  const auto view = c.host.cluster.view();
  return view->lone || view->owns(Slot());
}

}  // namespace

void handlers::cluster_getindexes(Context& c) {
  if (!c.is_primary && c.caller.of_router) return c.reply.error("TRYAGAIN This node is a replica");
  if (c.argc() > 3) return c.syntax_error();
  const search::CatalogPtr catalog = c.host.search.catalog();
  if (c.argc() == 3 && c.arg(2) == catalog->stamp().text()) return c.reply.ok();
  c.reply.bulk(catalog->encoded());
}

void handlers::cluster_setindexes(Context& c) {
  const bool is_next = c.argc() == 4 && equals_ignore_case("next", c.arg(3));
  const bool is_first = c.argc() == 4 && equals_ignore_case("first", c.arg(3));
  if (c.argc() != 3 && !is_next && !is_first) return c.syntax_error();
  if (!c.session->is_trusted()) return c.reply.error(kOnlyForNodes);
  const Result<search::CatalogPtr> offered = search::Catalog::decode(c.arg(2));
  if (!offered) return c.reply.error("ERR " + offered.error().text);
  const search::CatalogStamp own = c.host.search.catalog()->stamp();
  const auto view = c.host.cluster.view();
  if (is_next) {
    const cluster::SlotTable::Moving* leaving = view->slots->migration_of(Slot());
    if (!orders_changes(c) || (leaving != nullptr && leaving->in_doubt))
      return c.reply.error("TRYAGAIN This node does not own slot 0");
    if ((*offered)->stamp().version <= own.version) return c.reply.error(search::kOtherCatalog);
  }
  // While slots arrive as a whole, only their source knows the newest catalog.
  const bool is_informed =
      c.caller.importing || std::ranges::none_of(view->slots->importing, &cluster::SlotTable::Moving::whole);
  if ((*offered)->stamp() >= own || (is_first && is_informed && view->self().slot_count == 0)) install(c, *offered);
  c.reply.ok();
}

void handlers::cluster_useindexes(Context& c) {
  if (!c.session->is_trusted()) return c.reply.error(kOnlyForNodes);
  if (!c.is_primary) return c.reply.error("TRYAGAIN This node is a replica");
  const Result<search::CatalogPtr> offered = search::Catalog::decode(c.arg(2));
  if (!offered) return c.reply.error("ERR " + offered.error().text);
  if ((*offered)->stamp() > c.host.search.catalog()->stamp()) c.host.search.set_unlogged_catalog(*offered);
  c.reply.ok();
}

void handlers::cluster_search(Context& c) {
  // The asking node has checked its client's right to the keys.
  if (!c.session->trusted_router) return c.reply.error(kOnlyForNodes);
  if (!c.is_primary) return c.reply.error("TRYAGAIN This node is a replica");
  const Result<search::Question> question = search::Question::decode(c.arg(2));
  if (!question) return c.reply.error(question.error().text);
  const search::CatalogPtr catalog = c.host.search.catalog();
  // This is routine after each change, so it is no error for the statistics.
  if (question->catalog != catalog->stamp()) return c.reply.simple(search::kOtherCatalog);
  c.host.search.answer(*question, catalog, c.caller.wants_ages, c.defer());
}

void drop_indexes_after_flush(Context& c) {
  const search::CatalogPtr catalog = c.host.search.catalog();
  if (c.caller.from_primary || catalog->contents().indexes.empty() || !orders_changes(c)) return;
  c.replicate_as(c.args);
  install(c, search::without_indexes(*catalog));
}

void import_indexes(Context& c, std::string_view catalog, bool is_current) {
  const uint64_t run = c.session->intake_run;
  if (!c.is_primary) return c.reply.error("TRYAGAIN This node is a replica");
  if (!c.host.intake.is_written_by(run)) return c.reply.error("OTHERMARK The shard has another mark");
  const Result<search::CatalogPtr> source = search::Catalog::decode(catalog);
  if (!source) return c.reply.error("ERR " + source.error().text);
  const search::CatalogPtr own = c.host.search.catalog();
  if (is_current) {
    install(c, search::with_followed(own, **source, std::max<uint64_t>(c.host.intake.mark().source, 1)));
  } else {
    install(c, catalog.empty() ? *source : search::with_imported(own, **source, run));
  }
  c.reply.ok();
}

}  // namespace guccho::commands
