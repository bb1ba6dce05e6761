// The commands that change definitions and aliases.
#include "node/indexer/answers.h"
#include "node/indexer/json_paths.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/search/procedures.h"
#include "node/search/catalog/changes.h"
#include "node/search/schema/arguments.h"

namespace guccho::runtime::procedures {
namespace {

using search::Catalog;
using search::CatalogPtr;
using search::Definition;

Status check_definition(const SearchJob& search, const Result<Definition>& definition) {
  if (!definition) return std::unexpected(definition.error());
  // Such a replica would drop the definitions, and could not search after a failover.
  if (search.job.worker.routes().has_other_server) return fail("ERR Search needs Guccho on all members");
  const Status valid = indexer::check_paths(*definition);
  return valid ? search.check_rights(*definition, acl::kRead) : valid;
}

// JedisCluster sends each change to all primaries, and throws unless all answer OK. The first one has made the change.
bool may_be_repeated(const SearchJob& search) {
  const Connection* client = search.job.client;
  return search.library == ClientLibrary::kJedis && client != nullptr && !client->router &&
         search.job.worker.routes().shard_slots.size() > 1;
}

// If a repeated command finds its change made, that is no error.
Steps change_once(SearchJob& search, ClusterCatalog::Change change, std::function<bool(const Catalog&)> is_made) {
  const bool tolerates_repeat = may_be_repeated(search);
  bool was_made = false;
  const ClusterCatalog::Change checked = [&](const Catalog& catalog) -> Result<CatalogPtr> {
    was_made = tolerates_repeat && is_made(catalog);
    return was_made ? fail("ERR The change is made already") : change(catalog);
  };
  co_await search.change_catalog(checked);
  if (was_made) search.status = {};
}

bool has_fields(const Definition& definition, search::Args args) {
  Definition bare;
  bare.key_type = definition.key_type;
  const Result<Definition> added = with_fields(std::move(bare), args);
  const auto is_there = [&](const search::Field& field) {
    const std::optional<size_t> place = definition.find(field.name);
    return place && definition.fields[*place] == field;
  };
  return added && std::ranges::all_of(added->fields, is_there);
}

// Waits until all shards have built the index. If one lacks the memory, `previous` is restored, or the index dropped.
// After any other failure the definition holds, and the shards go on building.
Steps await_build(SearchJob& search, const Definition& built, search::DefinitionPtr previous) {
  if (!search.status) co_return;
  search::Question question{.topic = search::Topic::kBuild, .args = {built.name}};
  SearchJob::Answers answers;
  co_await search.ask_shards(std::move(question), answers);
  if (search.status || search.status.error().text != indexer::kNoRoomForIndex) {
    search.status = {};
    co_return search.reply.ok();
  }
  const ClusterCatalog::Change take_back = [&](const Catalog& catalog) -> Result<CatalogPtr> {
    const search::DefinitionPtr current = catalog.find(built.name);
    if (!current || arguments_of(*current) != arguments_of(built)) return fail("another client has changed the index");
    return previous ? with_changed_index(catalog, *previous) : without_index(catalog, built.name);
  };
  Status undone;
  co_await search.catalog.change(search.job, take_back, undone);
  if (!undone) search.status.error().text += ", and the change could not be taken back: " + undone.error().text;
}

// Deletes one page of the index's documents. `found` gets the number of all its documents.
// A full node has room only for a short page. It refuses a long one after a wait, so `short_pages` follow each refusal.
Steps delete_page(SearchJob& search, std::string_view index, int& short_pages, int64_t& found, int64_t& deleted) {
  constexpr size_t kKeysAtOnce = 500;
  constexpr int kShortPagesInARow = 100;
  std::array<std::string_view, 6> query = {index, "*", "NOCONTENT", "LIMIT", "0", short_pages > 0 ? "100" : "10000"};
  short_pages = std::max(short_pages - 1, 0);
  Cursor result;
  co_await search.run_query(query, search::QueryKind::kSearch, result);
  if (!search.status && search.status.error().text == indexer::kNoRoomForResult) {
    search.status = {};
    query.back() = "100";
    short_pages = kShortPagesInARow;
    result.rows.reset();
    co_await search.run_query(query, search::QueryKind::kSearch, result);
  }
  if (search.status) search.status = search.check_rights(*result.definition, acl::kReadWrite);
  if (!search.status) co_return;
  resp::Buffer page;
  resp::ReplyWriter writer(page, resp::Version::kResp2);
  result.rows->write(writer, SIZE_MAX);
  resp::Elements keys(page.view());
  found = resp::integer_of(keys.next());
  while (keys.left() != 0 && search.status) {
    std::vector<Call> calls;
    while (keys.left() != 0 && calls.size() < kKeysAtOnce) {
      const std::string_view key = resp::text_of(keys.next());
      calls.push_back({.message = {.request = encode({"UNLINK", key}), .writes = true}, .route = Route(key_slot(key))});
    }
    search.job.renew_deadline();
    co_await search.job.at_owners(calls);
    search.status = status_of(search.job, calls);
    deleted += std::ssize(calls);
  }
}

// The index goes last, so a client can repeat the command after an error.
Steps delete_documents(SearchJob& search, std::string_view name) {
  co_await search.catalog.refresh(search.job, search.status);
  const search::DefinitionPtr definition = search.catalog.cached()->find(name);
  if (!definition) co_return;
  int short_pages = 0;
  for (int64_t before = INT64_MAX; search.status;) {
    int64_t found = 0;
    int64_t deleted = 0;
    co_await delete_page(search, definition->name, short_pages, found, deleted);
    if (!search.status || deleted >= found) co_return;
    if (found >= std::exchange(before, found)) search.fail("ERR Documents are added faster than they are deleted");
  }
}

// An unknown name passes, since the change itself has the error for it.
Status check_rights_to(const SearchJob& search, const Catalog& catalog, std::string_view name) {
  const search::DefinitionPtr definition = catalog.find(name);
  return definition ? search.check_rights(*definition, acl::kRead) : Status();
}

}  // namespace

Steps create_index(SearchJob& search) {
  const Result<Definition> definition = search::parse_definition(search::Args(search.job.command().args).subspan(1));
  search.status = check_definition(search, definition);
  if (!search.status) co_return;
  const ClusterCatalog::Change create = [&](const Catalog& catalog) { return with_new_index(catalog, *definition); };
  const std::function<bool(const Catalog&)> exists = [&](const Catalog& catalog) {
    const search::DefinitionPtr known = catalog.find(definition->name);
    return known && arguments_of(*known) == arguments_of(*definition);
  };
  co_await change_once(search, create, exists);
  co_await await_build(search, *definition, nullptr);
}

Steps alter_index(SearchJob& search) {
  const search::Args args = search.job.command().args;
  if (!search::same_word(args[2], "SCHEMA") || !search::same_word(args[3], "ADD"))
    co_return search.fail("The index's name must be followed by SCHEMA ADD");
  search::DefinitionPtr previous;
  Definition altered;
  const ClusterCatalog::Change alter = [&](const Catalog& catalog) -> Result<CatalogPtr> {
    previous = catalog.find(args[1]);
    if (!previous) return fail(std::string(search::kUnknownIndex));
    Result<Definition> wider = with_fields(*previous, args.subspan(4));
    if (Status valid = check_definition(search, wider); !valid) return std::unexpected(valid.error());
    altered = std::move(*wider);
    return with_changed_index(catalog, altered);
  };
  const std::function<bool(const Catalog&)> is_altered = [&](const Catalog& catalog) {
    const search::DefinitionPtr known = catalog.find(args[1]);
    return known && has_fields(*known, args.subspan(4));
  };
  co_await change_once(search, alter, is_altered);
  if (previous) co_return co_await await_build(search, altered, previous);
  search.reply.ok();
}

Steps drop_index(SearchJob& search) {
  const search::Args args = search.job.command().args;
  const bool keeps_by_default = search.job.command().spec->search == commands::SearchAction::kDrop;
  // Older versions of redis-py send an empty argument for the default.
  const bool has_option = args.size() > 2 && !args[2].empty();
  const bool deletes = has_option == keeps_by_default;
  if (args.size() > 3 || (has_option && !search::same_word(args[2], keeps_by_default ? "DD" : "KEEPDOCS")))
    co_return search.fail("Unknown argument `" + search::excerpt(args.back()) + "`");
  if (deletes) co_await delete_documents(search, args[1]);
  const ClusterCatalog::Change drop = [&](const Catalog& catalog) -> Result<CatalogPtr> {
    if (Status allowed = check_rights_to(search, catalog, args[1]); !allowed) return std::unexpected(allowed.error());
    return without_index(catalog, args[1]);
  };
  const std::function<bool(const Catalog&)> is_gone = [&](const Catalog& catalog) { return !catalog.find(args[1]); };
  co_await change_once(search, drop, is_gone);
  search.reply.ok();
}

Steps change_alias(SearchJob& search) {
  const search::Args args = search.job.command().args;
  const commands::SearchAction action = search.job.command().spec->search;
  const ClusterCatalog::Change change = [&](const Catalog& catalog) -> Result<CatalogPtr> {
    for (const std::string_view name : args.subspan(1)) {
      if (Status allowed = check_rights_to(search, catalog, name); !allowed) return std::unexpected(allowed.error());
    }
    if (action == commands::SearchAction::kDeleteAlias) return without_alias(catalog, args[1]);
    using enum search::ExistingAlias;
    return with_alias(catalog, args[1], args[2], action == commands::SearchAction::kAddAlias ? kRefuse : kReplace);
  };
  const std::function<bool(const Catalog&)> is_changed = [&](const Catalog& catalog) {
    const search::DefinitionPtr target = catalog.find(args[1]);
    return action == commands::SearchAction::kDeleteAlias ? !target
                                                          : target && target->name == args[2] && args[1] != args[2];
  };
  co_await change_once(search, change, is_changed);
  search.reply.ok();
}

}  // namespace guccho::runtime::procedures
