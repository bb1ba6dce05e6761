// The trees and the errors of the query parser.
#include <fmt/core.h>
#include <gmock/gmock.h>

#include "node/search/query/parser.h"
#include "tests/unit/search/request_support.h"

namespace guccho::search::request_parser_test {

using namespace request_support;

struct Printer {
  std::string list(std::string name, const auto& items) const {
    for (const auto& item : items) name += (&item == items.data() ? "(" : " ") + (*this)(item);
    return name + ")";
  }
  std::string operator()(const Clause& c) const {
    return std::visit(*this, c.node) + (c.weight == 1 ? "" : fmt::format("^{}", c.weight));
  }
  std::string operator()(const Pattern& p) const {
    constexpr const char* kKinds[] = {"", "prefix:", "suffix:", "infix:", "wild:", "fuzzy:"};
    return kKinds[static_cast<int>(p.kind)] + p.text + repeated("%", p.distance);
  }
  std::string operator()(MatchNone) const { return "none"; }
  std::string operator()(MatchAll) const { return "all"; }
  std::string operator()(const Word& w) const {
    return (w.verbatim ? "=" : "") + (*this)(w.pattern) +
           (w.fields.all() ? "" : fmt::format("@{}", w.fields.to_ulong()));
  }
  std::string operator()(const Tags& t) const { return list("tags", t.patterns); }
  std::string operator()(const NumericRange& r) const {
    return fmt::format("{}{} {}{}", r.min_exclusive ? '(' : '[', r.min, r.max, r.max_exclusive ? ')' : ']');
  }
  std::string operator()(const GeoCircle& g) const {
    return fmt::format("geo({} {} {})", g.longitude, g.latitude, g.metres);
  }
  std::string operator()(const Missing& m) const { return fmt::format("missing({})", m.field); }
  std::string operator()(const VectorRange& r) const {
    return fmt::format("near({} {} {})", r.vector, r.radius, r.epsilon.value_or(0));
  }
  std::string operator()(const Intersection& i) const {
    return list((i.in_order == true ? "ordered" : "and") + (i.slop ? std::to_string(*i.slop) : ""), i.children);
  }
  std::string operator()(const Union& u) const { return list("or", u.children); }
  std::string operator()(const Negation& n) const { return list("not", n.children); }
  std::string operator()(const Optional& o) const { return list("maybe", o.children); }
};

std::string parsed(std::string_view text, int dialect) {
  static const Line schema(
      "i schema t text u text indexempty c tag indexempty indexmissing n numeric g geo v vector hnsw 6 dim 2 type int8 "
      "distance_metric l2");
  static const Definition definition = parse_definition(schema.args()).value();
  static const std::string big(kMostQueryBytes / 2, 'x');
  const Result<Query> query =
      parse_query(definition, text, {dialect, {{"p", "x|y*"}, {"k", "3"}, {"v", "AB"}, {"big", big}}});
  if (!query) return query.error().text;
  std::string out = Printer()(query->root);
  if (const auto& knn = query->knn)
    out += fmt::format(" knn({} {} {} {})", knn->k, knn->vector, knn->ef.value_or(0), static_cast<int>(knn->policy));
  for (const std::string& name : query->distance_names) out += " " + name;
  return out;
}

void check(std::initializer_list<int> dialects, std::initializer_list<Case> cases) {
  for (const int dialect : dialects) {
    for (const auto& [input, expected] : cases) EXPECT_EQ(parsed(input, dialect), expected) << dialect << ": " << input;
  }
}

TEST(SearchParser, Words) {
  check({1, 2}, {
                    {"", "none"},
                    {" * ", "all"},
                    {"x,y.z!", "and(x y z)"},
                    {"x's y's", "and(x s y s)"},
                    {"x-y", "and(x not(y))"},
                    {R"(x\-y -1.5)", "and(x-y -1.5)"},
                    {"The x -the", "x"},
                    {"the|a", "none"},
                    {R"("x the y")", "ordered0(=x =y)"},
                    {R"("the" x)", "and(none x)"},
                    {R"(@t:("users\.u1"))", "=users.u1@1"},
                    {"xy*|*xy|*xy*|x*|%%xy%%", "or(prefix:xy suffix:xy infix:xy prefix:x fuzzy:xy%%)"},
                    {"@t|u:(x ~y)", "and(x@3 maybe(y@3))"},
                    {"@t:x | @u:y", "or(x@1 y@2)"},
                    {"@t:(x y) => { $weight: 0.5; $slop:2; $inorder:true; }", "ordered2(x@1 y@1)^0.5"},
                });
  check({2}, {{"$p", "or(x|y* ordered0(=x =y))"},
              {R"(w'x?\*')", R"(wild:x?\*)"},
              {"@u:''", "@2"},
              {"'x y'", "ordered0(=x =y)"}});
}

TEST(SearchParser, DialectsDifferInPrecedence) {
  const std::string_view cases[][3] = {
      {"-x y", "not(and(x y))", "and(not(x) y)"},
      {"-x -y", "and(not(x) not(y))", "and(not(x) not(y))"},
      {"@t: x y", "and(x@1 y@1)", "and(x@1 y)"},
      {"@t:x|y", "or(x@1 y@1)", "or(x@1 y)"},
      {"w x | (y) z", "and(or(and(w x) y) z)", "or(and(w x) and(y z))"},
      {"(*)", "Syntax error at offset 2 near )", "all"},
      {"@t:(@n:[1])", "[1 1]", "Syntax error at offset 4 near @n:[1])"},
      {"@no:{x}", "none", "Unknown field at offset 0 near no"},
      {"@n:{x}", "none", "Expected a TAG field at offset 1 near n:{x}"},
      {"$k", "Syntax error at offset 0 near $k: parameters need DIALECT 2", "3"},
  };
  for (const auto& [text, first, second] : cases) {
    EXPECT_EQ(parsed(text, 1), first);
    EXPECT_EQ(parsed(text, 2), second);
  }
}

TEST(SearchParser, TagsNumbersAndPoints) {
  check({1, 2}, {
                    {R"(@c:{ a\|b | new york |x\  | a\\b})", R"(tags(a|b new york x  a\b))"},
                    {R"(@c:{"a-b|c"|""})", "tags(a-b|c )"},
                    {R"(@c:{ab*|*ab|*ab*|ab\*|\$p})", "tags(prefix:ab suffix:ab infix:ab ab* $p)"},
                    {"(@c:{x})| -(@n:[(1 +inf])", "or(tags(x) not((1 inf]))"},
                    {"@n:[-inf, (-1e3]", "[-inf -1000)"},
                    {"@g:[-1.5 2 3 KM]", "geo(-1.5 2 3000)"},
                    {"-ismissing(@c)", "not(missing(2))"},
                });
  check({2}, {
                 {"@c:{$p}", "tags(x|y*)"},
                 {"@n:[-$k ($k]", "[-3 3)"},
                 {"@n>1 @n <= $k|(@n!=-2) @n==4", "or(and((1 inf] [-inf 3]) and(not([-2 -2]) [4 4]))"},
             });
}

TEST(SearchParser, Vectors) {
  check({2, 3}, {
                    {"*=>[KNN 5 @v $v ]", "all knn(5 AB 0 0) __v_score"},
                    {"(x)=>[knn $k @v $v HYBRID_POLICY BATCHES BATCH_SIZE 9 EF_RUNTIME $k as d]", "x knn(3 AB 3 2) d"},
                    {"*=>[KNN 1 @v $v]=>{$yield_distance_as: d; $hybrid_policy: adhoc_bf}", "all knn(1 AB 0 1) d"},
                    {"@v:[VECTOR_RANGE $k $v]=>{$YIELD_DISTANCE_AS: d; $EPSILON: 0.5} x", "and(near(AB 3 0.5) x) d"},
                });
}

TEST(SearchParser, ErrorsAndLimits) {
  const Case cases[] = {
      {"x (y", "Syntax error at offset 4 near (y"},
      {"x) y", "Syntax error at offset 1 near )"},
      {"x|", "Syntax error at offset 2"},
      {"\"x", "Syntax error at offset 0"},
      {"%x", "Syntax error at offset 2"},
      {"@c:{}", "Syntax error at offset 4"},
      {"@n:[1 nan]", "Bad upper range: nan"},
      {"@n:[1 2 3]", "expected a minimum and a maximum"},
      {"@g:[181 0 1 m]", "Invalid GeoFilter lat/lon"},
      {"@t:''", "Use `INDEXEMPTY` in field creation"},
      {"ismissing(@t)", "INDEXMISSING"},
      {"$no", "No such parameter `no`"},
      {"x=>{$size: 1}", "Invalid attribute at offset 5"},
      {"*=>[KNN 1 @v $p]", "query vector blob size (4)"},
      {"*=>[KNN 1 @t $v]", "Expected a VECTOR field"},
      {"*=>[KNN 2147483648 @v $v]", "KNN must be an integer from 0 to 2147483647"},
      {"*=>[KNN 1 @v $v AS n]", "Property `n` already exists in schema"},
      {repeated("(", kMostQueryDepth) + "xy*" + repeated(")", kMostQueryDepth), "prefix:xy"},
      {repeated("-(", 100'000), "exceeds 128 levels of nesting at offset 129"},
      {repeated("x ", kMostQueryTerms + 1), "exceeds 16384 terms"},
      {"@c:{$big|$big}", "exceeds 1048576 bytes"},
  };
  for (const auto& [input, expected] : cases) EXPECT_THAT(parsed(input, 2), testing::HasSubstr(expected));
}

}  // namespace guccho::search::request_parser_test
