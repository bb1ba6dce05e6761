// The stored form of a catalog. docs/internals/search.md describes it.
#include "node/search/catalog/catalog.h"

#include "node/base/crc.h"
#include "node/search/schema/wire.h"

namespace guccho::search {
namespace {

constexpr uint64_t kCatalogFormat = 1;

std::string encode_catalog(const Catalog::Contents& contents) {
  std::string bytes;
  if (contents.version == 0) return bytes;
  WireWriter out(bytes);
  out.integer(kCatalogFormat);
  out.integer(contents.version);
  out.integer(contents.intake_run);
  out.integer(contents.indexes.size());
  for (const auto& [name, definition] : contents.indexes) {
    const std::vector<std::string> arguments = arguments_of(*definition);
    out.integer(arguments.size());
    for (const std::string& argument : arguments) out.text(argument);
    out.integer(contents.kept_names.count(name));
  }
  out.integer(contents.aliases.size());
  for (const auto& [alias, name] : contents.aliases) {
    out.text(alias);
    out.text(name);
    out.integer(contents.kept_names.count(alias));
  }
  return bytes;
}

Status read_index(WireReader& in, Catalog::Contents& contents) {
  std::vector<std::string_view> arguments;
  for (uint64_t left = in.integer(); left != 0 && !in.failed(); --left) arguments.push_back(in.text());
  Result<Definition> parsed = parse_definition(arguments);
  if (!parsed) return fail("a stored index definition is invalid: " + parsed.error().text);
  const auto definition = std::make_shared<const Definition>(std::move(*parsed));
  contents.indexes[definition->name] = definition;
  if (in.integer() != 0) contents.kept_names.insert(definition->name);
  return {};
}

}  // namespace

Catalog::Catalog(Contents contents)
    : contents_(std::move(contents)),
      encoded_(encode_catalog(contents_)),
      stamp_{contents_.version, crc64(0, encoded_)} {}

CatalogPtr Catalog::empty() {
  return std::make_shared<const Catalog>(Contents());
}

Result<CatalogPtr> Catalog::decode(std::string_view bytes) {
  if (bytes.empty()) return empty();
  WireReader in(bytes);
  if (in.integer() != kCatalogFormat) return fail("the index definitions have a format that this release lacks");
  Contents contents;
  contents.version = in.integer();
  contents.intake_run = in.integer();
  for (uint64_t left = in.integer(); left != 0 && !in.failed(); --left) {
    if (Status read = read_index(in, contents); !read) return std::unexpected(read.error());
  }
  for (uint64_t left = in.integer(); left != 0 && !in.failed(); --left) {
    const std::string_view alias = in.text();
    contents.aliases.emplace(alias, in.text());
    if (in.integer() != 0) contents.kept_names.emplace(alias);
  }
  if (in.failed() || !in.at_end() || contents.version == 0) return fail("the index definitions are malformed");
  return std::make_shared<const Catalog>(std::move(contents));
}

std::shared_ptr<const Definition> Catalog::find(std::string_view name) const {
  if (const auto alias = contents_.aliases.find(name); alias != contents_.aliases.end()) name = alias->second;
  const auto index = contents_.indexes.find(name);
  return index != contents_.indexes.end() ? index->second : nullptr;
}

}  // namespace guccho::search
