// Asks FT._LIST, and then FT.INFO and FT.SYNDUMP for each index.
#include "operator/transfer/import/foreign_indexes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "node/commands/text.h"
#include "node/search/catalog/changes.h"
#include "operator/transfer/attempt.h"
#include "operator/transfer/import/index_info.h"
#include "operator/transfer/keys/key_sink.h"

namespace guccho::transfer {
namespace {

Result<search::Definition> read_definition(Connection& server, const std::string& name) {
  const Result<std::string_view> synonyms = server.call({"FT.SYNDUMP", name});
  if (synonyms && resp::Elements(*synonyms).left() != 0) return fail("Synonyms are not supported");
  const Result<std::string_view> info = server.call({"FT.INFO", name});
  return info ? definition_in_info(name, *info) : std::unexpected(info.error());
}

bool is_any(std::string_view word, Words names) {
  return std::ranges::any_of(names, [word](std::string_view name) { return commands::equals_ignore_case(name, word); });
}

}  // namespace

Result<SkippedModules> ForeignIndexes::judge(const std::string& server, bool skips) const {
  if (unreadable.empty()) return SkippedModules();
  if (!skips) {
    return fail(fmt::format("{} has {} index definitions that cannot be copied: {}. --skip-modules leaves them out",
                            server, unreadable.size(), fmt::join(unreadable, "; ")));
  }
  SkippedModules skipped{.records = unreadable.size()};
  for (const std::string& index : unreadable) skipped.add_name("the index " + index);
  return skipped;
}

Result<std::optional<ForeignIndexes>> read_foreign_indexes(Connection& server) {
  const Result<std::string_view> listed = server.call({"FT._LIST"});
  if (!listed && !is_reply(listed.error(), "NOPERM") && !is_reply(listed.error(), "ERR")) return error_of(listed);
  if (!listed) return std::nullopt;
  std::vector<std::string> names;
  for (resp::Elements each(*listed); each.left() > 0;) names.emplace_back(resp::text_of(each.next()));
  std::ranges::sort(names);
  ForeignIndexes indexes{.catalog = search::Catalog::empty()};
  for (const std::string& name : names) {
    const Result<search::Definition> definition = read_definition(server, name);
    if (server.is_broken()) return error_of(definition);
    // An index that was dropped meanwhile is no fault. Its command is in the stream.
    const Result<std::string_view> again = definition ? "" : server.call({"FT._LIST"});
    if (!definition && again && resp::Elements(*again).left() < names.size()) return read_foreign_indexes(server);
    const Result<search::CatalogPtr> wider =
        definition ? search::with_new_index(*indexes.catalog, *definition) : std::unexpected(definition.error());
    wider ? void(indexes.catalog = *wider)
          : indexes.unreadable.push_back(fmt::format("{} ({})", quoted_key(name), wider.error().text));
  }
  return indexes;
}

IndexCommand classify_index_command(Arguments command) {
  std::string_view name = command[0];
  name.remove_prefix(name.starts_with('_') ? 1 : 0);
  if (name.size() < 4 || !commands::equals_ignore_case("ft.", name.substr(0, 3))) return IndexCommand::kNone;
  name.remove_prefix(name[3] == '_' ? 4 : 3);
  const bool has_option = command.size() > 2;
  if (is_any(name, {"dropindex", "dropindexifx"})) {
    const bool deletes = has_option && commands::equals_ignore_case("dd", command[2]);
    return deletes ? IndexCommand::kDeletesDocuments : IndexCommand::kChangesDefinition;
  }
  if (is_any(name, {"drop", "dropifx"})) {
    const bool keeps = has_option && is_any(command[2], {"keepdocs", "_forcekeepdocs"});
    return keeps ? IndexCommand::kChangesDefinition : IndexCommand::kDeletesDocuments;
  }
  if (is_any(name, {"aliasadd", "aliasaddifnx", "aliasupdate", "aliasdel", "aliasdelifx"}))
    return IndexCommand::kChangesAlias;
  return is_any(name, {"create", "createifnx", "alter", "alterifnx", "synupdate", "internal_update"})
             ? IndexCommand::kChangesDefinition
             : IndexCommand::kNone;
}

}  // namespace guccho::transfer
