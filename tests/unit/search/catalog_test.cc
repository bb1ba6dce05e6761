// The catalog's stored form, its rules for names, and the catalogs of a restore.
#include <gtest/gtest.h>

#include "node/search/catalog/changes.h"

namespace guccho::search::catalog_test {
namespace {

CatalogPtr with(const CatalogPtr& catalog, std::string_view name, std::string_view field = "n") {
  const std::array<std::string_view, 4> args = {name, "SCHEMA", field, "NUMERIC"};
  return with_new_index(*catalog, parse_definition(args).value()).value();
}

TEST(Catalog, ReadsItsFirstFormat) {
  using namespace std::string_view_literals;
  const CatalogPtr read = Catalog::decode("\1\7\0\1\4\1i\6SCHEMA\1n\3TAG\0\1\1a\1i\0"sv).value();
  EXPECT_EQ(read->stamp().version, 7U);
  EXPECT_EQ(read->find("a")->fields.at(0).type, FieldType::kTag);
}

TEST(Catalog, RefusesEachTruncation) {
  const CatalogPtr catalog = with_alias(*with(Catalog::empty(), "i"), "a", "i", ExistingAlias::kRefuse).value();
  const std::string_view bytes = catalog->encoded();
  EXPECT_EQ(Catalog::decode(bytes).value()->stamp(), catalog->stamp());
  for (size_t size = 1; size < bytes.size(); ++size) EXPECT_FALSE(Catalog::decode(bytes.substr(0, size))) << size;
}

TEST(Catalog, AliasesAndIndexesShareOneSetOfNames) {
  const CatalogPtr two = with(with(Catalog::empty(), "i"), "j");
  const CatalogPtr named = with_alias(*two, "a", "i", ExistingAlias::kRefuse).value();
  EXPECT_FALSE(with_alias(*named, "j", "i", ExistingAlias::kReplace));
  EXPECT_FALSE(with_alias(*named, "a", "j", ExistingAlias::kRefuse));
  EXPECT_FALSE(with_alias(*named, "b", "a", ExistingAlias::kRefuse));
  EXPECT_FALSE(with_new_index(*named, Definition{.name = "a"}));
  EXPECT_EQ(with_alias(*named, "a", "j", ExistingAlias::kReplace).value()->find("a")->name, "j");
  EXPECT_TRUE(without_index(*named, "a").value()->contents().aliases.empty());
}

TEST(Catalog, ARestoreEndsAlikeInAnyOrderAndKeepsTheTargetsOtherIndexes) {
  const CatalogPtr older = with(with(Catalog::empty(), "both", "source"), "dropped");
  const CatalogPtr newer = without_index(*older, "dropped").value();
  CatalogPtr target = with(Catalog::empty(), "both", "target");
  for (const std::string_view name : {"a", "b", "c", "d"}) target = with(target, name);
  const CatalogPtr restored = with_imported(with_imported(target, *older, 1), *newer, 1);
  EXPECT_EQ(restored->stamp(), with_imported(with_imported(target, *newer, 1), *older, 1)->stamp());
  EXPECT_EQ(restored->find("both")->fields.at(0).name, "source");
  EXPECT_TRUE(restored->find("a"));
  EXPECT_FALSE(restored->find("dropped"));
}

TEST(Catalog, AnImportKeepsTheTargetsAliasesAndFollowsThoseOfTheSource) {
  const auto named = [](const CatalogPtr& catalog, std::string_view alias) {
    return with_alias(*catalog, alias, "both", ExistingAlias::kRefuse).value();
  };
  CatalogPtr source = named(with(Catalog::empty(), "both"), "theirs");
  CatalogPtr target = named(with(Catalog::empty(), "both"), "own");
  const auto follow = [&] { target = Catalog::decode(with_imported(target, *source, 1)->encoded()).value(); };
  follow();
  EXPECT_TRUE(target->find("own") && target->find("theirs"));
  source = without_alias(*source, "theirs").value();
  follow();
  EXPECT_TRUE(target->find("own"));
  EXPECT_FALSE(target->find("theirs"));
  source = without_index(*source, "both").value();
  follow();
  EXPECT_TRUE(target->contents().aliases.empty());
}

TEST(Catalog, AStandbyFollowsItsSourceBackInTimeAndKeepsItsOwnIndexes) {
  const CatalogPtr good = with(Catalog::empty(), "good");
  const CatalogPtr bad = without_index(*with(good, "bad"), "good").value();
  const CatalogPtr before = with(with_followed(Catalog::empty(), *bad, 7), "own");
  EXPECT_TRUE(before->find("bad"));
  const CatalogPtr after = with_followed(Catalog::decode(before->encoded()).value(), *good, 7);
  EXPECT_GT(after->stamp().version, before->stamp().version);
  EXPECT_TRUE(after->find("good") && after->find("own"));
  EXPECT_FALSE(after->find("bad"));
  EXPECT_EQ(with_followed(after, *good, 7), after);
  EXPECT_EQ(with_followed(after, *Catalog::empty(), 7)->contents().indexes.size(), 1U);
  EXPECT_EQ(with_followed(after, *Catalog::empty(), 8), after) << "another source has brought none of them";
}

}  // namespace
}  // namespace guccho::search::catalog_test
