// The rules for names, and the limits of a catalog.
#include "node/search/catalog/changes.h"

#include <fmt/core.h>

namespace guccho::search {
namespace {

Catalog::Contents next_of(const Catalog& catalog) {
  Catalog::Contents next = catalog.contents();
  ++next.version;
  return next;
}

// The source's definitions, and those of the target that did not come from there and whose names are free.
Catalog::Contents merged_contents(const Catalog::Contents& old, const Catalog& source, uint64_t run) {
  Catalog::Contents next = source.contents();
  next.intake_run = run;
  next.kept_names.clear();
  const auto stays = [&](const std::string& name) {
    return !source.find(name) && (old.intake_run != run || old.kept_names.contains(name));
  };
  for (const auto& [name, definition] : old.indexes) {
    if (!stays(name)) continue;
    next.indexes[name] = definition;
    next.kept_names.insert(name);
  }
  for (const auto& [alias, name] : old.aliases) {
    if (!stays(alias) || !next.indexes.contains(name)) continue;
    next.aliases[alias] = name;
    next.kept_names.insert(alias);
  }
  return next;
}

Result<CatalogPtr> within_limits(Catalog::Contents contents) {
  if (contents.indexes.size() > Catalog::kMostIndexes)
    return fail(fmt::format("A cluster can have at most {} indexes", Catalog::kMostIndexes));
  CatalogPtr catalog = std::make_shared<const Catalog>(std::move(contents));
  if (catalog->encoded().size() <= Catalog::kMostBytes) return catalog;
  return fail(fmt::format("All index definitions and aliases together can have at most {} bytes", Catalog::kMostBytes));
}

}  // namespace

Result<CatalogPtr> with_new_index(const Catalog& catalog, const Definition& definition) {
  if (catalog.find(definition.name)) return fail("Index already exists");
  return with_changed_index(catalog, definition);
}

Result<CatalogPtr> with_changed_index(const Catalog& catalog, const Definition& definition) {
  Catalog::Contents next = next_of(catalog);
  if (next.intake_run != 0 && !next.indexes.contains(definition.name)) next.kept_names.insert(definition.name);
  next.indexes[definition.name] = std::make_shared<const Definition>(definition);
  return within_limits(std::move(next));
}

Result<CatalogPtr> without_index(const Catalog& catalog, std::string_view name) {
  const auto definition = catalog.find(name);
  if (!definition) return fail(std::string(kUnknownIndexToDrop));
  Catalog::Contents next = next_of(catalog);
  next.indexes.erase(definition->name);
  std::erase_if(next.aliases, [&](const auto& alias) { return alias.second == definition->name; });
  return std::make_shared<const Catalog>(std::move(next));
}

CatalogPtr without_indexes(const Catalog& catalog) {
  return std::make_shared<const Catalog>(Catalog::Contents{.version = catalog.stamp().version + 1});
}

Result<CatalogPtr> with_alias(const Catalog& catalog, std::string_view alias, std::string_view index,
                              ExistingAlias existing) {
  Catalog::Contents next = next_of(catalog);
  if (!next.indexes.contains(index)) return fail("Unknown index name (or name is an alias itself)");
  if (next.indexes.contains(alias)) return fail("Alias conflicts with an existing index name");
  if (next.aliases.contains(alias) && existing == ExistingAlias::kRefuse) return fail("Alias already exists");
  if (next.intake_run != 0 && !next.aliases.contains(alias)) next.kept_names.emplace(alias);
  next.aliases[std::string(alias)] = index;
  return within_limits(std::move(next));
}

Result<CatalogPtr> without_alias(const Catalog& catalog, std::string_view alias) {
  Catalog::Contents next = next_of(catalog);
  if (next.aliases.erase(std::string(alias)) == 0) return fail("Alias does not exist");
  return std::make_shared<const Catalog>(std::move(next));
}

CatalogPtr with_imported(const CatalogPtr& own, const Catalog& source, uint64_t run) {
  const CatalogPtr merged = std::make_shared<const Catalog>(merged_contents(own->contents(), source, run));
  return own->contents().intake_run != run || merged->stamp() > own->stamp() ? merged : own;
}

// The version only rises, or the other shards would bring the old definitions back.
CatalogPtr with_followed(const CatalogPtr& own, const Catalog& source, uint64_t origin) {
  if (source.contents().indexes.empty() && own->contents().intake_run != origin) return own;
  Catalog::Contents next = merged_contents(own->contents(), source, origin);
  next.version = own->stamp().version;
  if (next.version != 0 && Catalog(next).stamp() == own->stamp()) return own;
  next.version = std::max(next.version + 1, source.stamp().version);
  return std::make_shared<const Catalog>(std::move(next));
}

}  // namespace guccho::search
