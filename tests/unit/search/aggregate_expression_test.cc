// The expressions of APPLY and FILTER.
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <ctime>

#include "node/base/random.h"
#include "node/search/aggregate/calendar.h"
#include "node/search/aggregate/expression.h"

namespace guccho::search::aggregate::expression_test {
namespace {

class FixedScope final : public Scope {
 public:
  Result<Column> property(std::string_view name) override {
    const std::vector<std::string_view> names{"n", "t", "gone", "a.b", "long"};
    const auto found = std::ranges::find(names, name);
    if (found == names.end()) return fail("no property");
    return found - names.begin();
  }
  Result<std::string_view> parameter(std::string_view) override { return "42"; }
};

std::string outcome_of(std::string_view text) {
  static const Row kRow{"key", {Value(7), Value("Hello"), Value(), Value(1.5), Value(std::string(600'000, 'a'))}};
  FixedScope scope;
  const Result<Expression> expression = parse_expression(text, scope);
  if (!expression) return expression.error().text;
  Work work;
  const Result<Value> value = evaluate(*expression, kRow, work);
  if (!value) return value.error().text;
  if (!value->is_list()) return value->exists() ? value->to_text() : "nil";
  std::string list;
  for (const Value& element : value->elements()) list += "<" + element.to_text() + ">";
  return list;
}

std::string repeated(std::string_view text, size_t times) {
  std::string out;
  for (size_t i = 0; i < times; ++i) out += text;
  return out;
}

struct Example {
  const char* expression;
  const char* outcome;
};

void check(std::initializer_list<Example> examples) {
  for (const auto& [expression, outcome] : examples) EXPECT_EQ(outcome_of(expression), outcome) << expression;
}

TEST(AggregateExpression, Operators) {
  check({{"1+2*3", "7"},
         {"(1+2)*3", "9"},
         {"10-3-2", "5"},
         {"2*2^3^2", "1024"},
         {"@n -1", "6"},
         {"-@n%4", "-3"},
         {"1/3", "0.333333333333"},
         {"1/0", "nan"},
         {"+inf-inf", "nan"},
         {"0*-1", "0"},
         {"2^62", "4611686018427387904"},
         {"1e19", "1e+19"},
         {"'2'+''+.5", "2.5"},
         {"$p+@a\\.b", "43.5"},
         {"'10'<'9'", "1"},
         {"'10'<9", "0"},
         {"1<=1==2>=2", "1"},
         {"1>1", "0"},
         {"@t==0", "0"},
         {"@t!=0", "1"},
         {"NULL==null", "1"},
         {"null<-inf", "1"},
         {"1||0&&0", "1"},
         {"0||@t", "1"},
         {"!''", "1"},
         {"'a\\'b\"'", "a'b\""}});
}

TEST(AggregateExpression, EvaluatesOnlyTheBranchThatItNeeds) {
  check({{"exists(@gone) && @gone>1", "0"},
         {"exists(@n) || @gone", "1"},
         {"exists(lower(1))", "0"},
         {"case(@n>1, @t, @gone)", "Hello"},
         {"1+case(0, @gone, case(1, 2, 3))", "3"}});
}

TEST(AggregateExpression, NumberFunctions) {
  check({{"ABS(-2)", "2"},
         {"ceil(1.2)", "2"},
         {"floor(-1.2)", "-2"},
         {"log(exp(2))", "2"},
         {"log2(8)", "3"},
         {"sqrt('9')", "3"},
         {"sqrt(@t)", "nan"},
         {"to_number('1e3')", "1000"},
         {"geodistance('0,0', '1,0')", "111226.3"},
         {"geodistance('0,0', 0, 1)", "111226.3"},
         {"geodistance(5, 1, '5,2')", "111226.3"},
         {"geodistance(1, 2, 1, 2)", "0"},
         {"geodistance(1, 2, 3)", "nan"}});
}

TEST(AggregateExpression, TextFunctions) {
  check({{"upper('é\xffz')", "É\xffZ"},
         {"lower(@t)", "hello"},
         {"strlen('é')", "2"},
         {"startswith(@t, 'He')", "1"},
         {"startswith(@t, 'e')", "0"},
         {"contains('aababaaba', 'aba')", "3"},
         {"contains(@t, '')", "6"},
         {"contains(@long, substr(@long, 0, 300000))", "300001"},
         {"substr(@t, 1, -1)", "ell"},
         {"substr(@t, -2, inf)", "lo"},
         {"substr(@t, -9, 2)", ""},
         {"substr(@t, 1/0, 1)", ""},
         {"format('%s:%s%%%s', @t, @n, null)", "Hello:7%(null)"},
         {"split(' a, b c ,,')", "<a><b c>"},
         {"split('a.;.b|c', ';|', '.')", "<a><b><c>"},
         {"strlen(to_str(100))", "3"}});
}

TEST(AggregateExpression, TimeFunctions) {
  check({{"timefmt(1709214330)", "2024-02-29T13:45:30Z"},
         {"timefmt(-1, '%F')", "1969-12-31"},
         {"timefmt(inf)", "nil"},
         {"minute(1709214330)", "1709214300"},
         {"hour(1709214330)", "1709211600"},
         {"day(1709214330)", "1709164800"},
         {"month(1709214330)", "1706745600"},
         {"dayofweek(1709214330)", "4"},
         {"dayofmonth(1709214330)", "29"},
         {"dayofyear(1709214330)", "59"},
         {"monthofyear(1709214330)", "1"},
         {"year(1709214330)", "2024"},
         {"year(-1)", "nil"},
         {"parsetime('1970-01-01 -01:30', '%F %z')", "5400"},
         {"parsetime('19700102120000', '%Y%m%d')", "86400"},
         {"parsetime('1970-01-45', '%F')", "nil"},
         {"parsetime('1970-01-01 10:75', '%F %R')", "nil"},
         {"parsetime('1970-01-01 EST', '%F %Z')", "nil"},
         {"parsetime('1970-13-01', '%F')", "nil"}});
}

TEST(AggregateExpression, TimesIgnoreTheTimeZoneOfTheProcess) {
  const char* const zone = std::getenv("TZ");
  const std::optional<std::string> before = zone != nullptr ? std::optional<std::string>(zone) : std::nullopt;
  setenv("TZ", "EST5EDT", 1);
  tzset();
  check({{"timefmt(1719841530, '%c %z %Z %s')", "Mon Jul  1 13:45:30 2024 +0000 GMT 1719841530"},
         {"parsetime('2024-07-01 13:45:30', '%F %T')", "1719841530"}});
  before ? setenv("TZ", before->c_str(), 1) : unsetenv("TZ");
  tzset();
}

TEST(AggregateExpression, TimesAgreeWithTheCLibrary) {
  Rng rng(1);
  for (int i = 0; i < 1000; ++i) {
    const auto seconds = static_cast<std::time_t>(rng.below(3'000'000'000));
    const CivilTime time = *CivilTime::at(static_cast<double>(seconds));
    std::tm fields{};
    gmtime_r(&seconds, &fields);
    for (const char* format : {"%c", "%D %r", "%Y%j%H%M%S%z", "%A%t%B %d %Y %X %Z %%F"}) {
      char text[100];
      ASSERT_GT(std::strftime(text, sizeof text, fmt::format("{} %C %u %w %U %W %V %G", format).c_str(), &fields), 0U);
      ASSERT_EQ(format_time(time, fmt::format("{} %C %u %w %U %W %V %G", format)), text);
      ASSERT_EQ(parse_time(text, format), seconds) << text;
    }
  }
}

TEST(AggregateExpression, Errors) {
  constexpr Example kErrors[] = {{"", "Syntax error at offset 0"},
                                 {"1 + * 2", "Syntax error at offset 4 near '* 2'"},
                                 {"(1", "offset 2"},
                                 {"1 2", "offset 2"},
                                 {"'a\\", "offset 3"},
                                 {"exists()", "offset 7"},
                                 {"case(1, 2)", "offset 9"},
                                 {"@x", "no property"},
                                 {"n", "Unknown symbol 'n'"},
                                 {"f(1)", "Unknown function name 'f'"},
                                 {"abs()", "does not take 0"},
                                 {"abs(1, 2)", "does not take 2"},
                                 {"matched_terms()", "not supported"},
                                 {"@gone", "consider using EXISTS"},
                                 {"@t+1", "convert `Hello`"},
                                 {"1<@t", "convert `Hello`"},
                                 {"strlen(1)", "Invalid type"},
                                 {"format('%s')", "Not enough"},
                                 {"format('%')", "Unknown format"},
                                 {"timefmt(0, '%')", "not supported"},
                                 {"timefmt(0, '%Q')", "not supported"},
                                 {"timefmt(0, @long)", "at most 128"},
                                 {"format('%s%s', @long, @long)", "longer than"}};
  for (const auto& [expression, error] : kErrors) EXPECT_THAT(outcome_of(expression), testing::HasSubstr(error));
}

TEST(AggregateExpression, LimitsNestingAndWorkButNotChains) {
  for (const char* opening : {"(", "!", "2^", "abs(", "case("}) {
    EXPECT_THAT(outcome_of(repeated(opening, 10'000)), testing::HasSubstr("more than 64 levels"));
  }
  EXPECT_EQ(outcome_of(repeated("(", 64) + "7" + repeated(")", 64)), "7");
  EXPECT_THAT(outcome_of(repeated("(", 65) + "7" + repeated(")", 65)), testing::HasSubstr("more than 64 levels"));
  EXPECT_EQ(outcome_of(repeated("1+", 10'000) + "1"), "10001");
  EXPECT_EQ(outcome_of(repeated("@n==1||", 5'000) + "@n==7"), "1");
  EXPECT_THAT(outcome_of(repeated("strlen(@long)+", 8) + "1"), testing::HasSubstr("too much work"));
  EXPECT_EQ(outcome_of("split('" + repeated("a,", 1025) + "')"), "split gives more than 1024 parts");
}

}  // namespace
}  // namespace guccho::search::aggregate::expression_test
