// A question's form between nodes, and its meaning under one catalog.
#include "node/search/catalog/question.h"

#include <utility>

#include "node/search/catalog/changes.h"
#include "node/search/schema/arguments.h"
#include "node/search/schema/wire.h"

namespace guccho::search {
namespace {

constexpr uint64_t kQuestionFormat = 1;

Status read_tag_field(Args args, ParsedQuestion& parsed) {
  const std::optional<size_t> field = args.empty() ? std::nullopt : parsed.definition->find(args.front());
  if (!field) return fail("No such field");
  if (parsed.definition->fields[*field].type != FieldType::kTag) return fail("Not a tag field");
  parsed.field = *field;
  return {};
}

Result<RequestPtr> parse_request(const Question& question, const DefinitionPtr& definition) {
  const Args args = Args(question.args).subspan(1);
  if (question.kind == QueryKind::kSearch) return parse_search(definition, args, question.default_dialect);
  if (question.kind == QueryKind::kAggregate) return parse_aggregate(definition, args, question.default_dialect);
  return parse_hybrid(*definition, args,
                      question.kind == QueryKind::kHybridText ? HybridSide::kText : HybridSide::kVector);
}

Status read_request(const Question& question, ParsedQuestion& parsed) {
  Result<RequestPtr> request = parse_request(question, parsed.definition);
  if (!request) return std::unexpected(request.error());
  parsed.request = std::move(*request);
  return question.statistics.empty() ? Status() : parsed.statistics.add(question.statistics);
}

}  // namespace

std::string Question::encode() const {
  std::string bytes;
  WireWriter out(bytes);
  out.integer(kQuestionFormat);
  out.integer(catalog.version);
  out.integer(catalog.digest);
  out.integer(std::to_underlying(topic));
  out.integer(std::to_underlying(kind));
  out.integer(static_cast<uint64_t>(default_dialect));
  out.integer(static_cast<uint64_t>(timeout.count()));
  out.text(statistics);
  for (const std::string_view arg : args) out.text(arg);
  return bytes;
}

Result<Question> Question::decode(std::string_view bytes) {
  WireReader in(bytes);
  if (in.integer() != kQuestionFormat) return fail("ERR The search request has a format that this release lacks");
  Question question{.catalog = {in.integer(), in.integer()},
                    .topic = static_cast<Topic>(static_cast<uint8_t>(in.integer())),
                    .kind = static_cast<QueryKind>(static_cast<uint8_t>(in.integer())),
                    .default_dialect = static_cast<uint8_t>(in.integer()),
                    .timeout = Millis(static_cast<uint32_t>(in.integer())),
                    .statistics = std::string(in.text())};
  while (!in.at_end()) question.args.push_back(in.text());
  if (in.failed() || question.args.empty() || question.topic > Topic::kTagValues ||
      question.kind > QueryKind::kHybridVector)
    return fail("ERR The search request is malformed");
  return question;
}

Result<ParsedQuestion> parse_question(const Question& question, const Catalog& catalog) {
  const std::string_view name = question.args.front();
  const bool is_query = question.topic == Topic::kMatches || question.topic == Topic::kStatistics;
  ParsedQuestion parsed{.topic = question.topic, .timeout = question.timeout, .definition = catalog.find(name)};
  if (!parsed.definition) return fail(is_query ? excerpt(name) + ": no such index" : std::string(kUnknownIndex));
  Status read;
  if (is_query) read = read_request(question, parsed);
  if (question.topic == Topic::kTagValues) read = read_tag_field(Args(question.args).subspan(1), parsed);
  if (!read) return std::unexpected(read.error());
  return parsed;
}

}  // namespace guccho::search
