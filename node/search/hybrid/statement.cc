// Reads SEARCH, VSIM and COMBINE, and leaves the rest to the readers of FT.AGGREGATE.
#include "node/search/hybrid/statement.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/search/aggregate/limits.h"
#include "node/search/schema/limits.h"

namespace guccho::search::hybrid {
namespace {

constexpr int kHybridDialect = 2;
constexpr size_t kDefaultRows = 10;

class StatementReader {
 public:
  explicit StatementReader(Args args) : args_(args) {}

  Result<Statement> read() {
    read_text_side();
    read_vector_side();
    if (args_.consume("COMBINE")) read_fusion();
    while (!args_.at_end()) read_step_or_option();
    if (args_.failed()) return args_.failure();
    statement_.fusion.window = window_.value_or(std::clamp(statement_.vector.k, statement_.fusion.window, kMaxWindow));
    std::vector<aggregate::Step>& steps = statement_.pipeline.steps;
    if (std::ranges::count(steps, aggregate::Step::Kind::kLimit, &aggregate::Step::kind) == 0)
      steps.push_back({.kind = aggregate::Step::Kind::kLimit, .count = kDefaultRows});
    return std::move(statement_);
  }

 private:
  void expect(std::string_view keyword) {
    if (!args_.consume(keyword)) args_.reject(fmt::format("Expected {} at position {}", keyword, args_.position()));
  }

  bool read_score_name(std::optional<std::string_view>& name) {
    if (!args_.consume("YIELD_SCORE_AS")) return false;
    name = args_.name();
    return true;
  }

  // A count, and that many arguments, which `read_option` takes in pairs.
  void read_counted(const auto& read_option) {
    const size_t count = args_.count(args_.rest().size());
    if (count % 2 != 0) args_.reject_value("Expected pairs of a name and a value");
    for (size_t i = 0; i < count && !args_.failed(); i += 2) {
      if (!read_option()) args_.reject_unknown();
    }
  }

  void read_text_side() {
    expect("SEARCH");
    statement_.pipeline.query = args_.text();
    while (read_score_name(statement_.text_score_name) ||
           (same_word(args_.peek(), "SCORER") && statement_.pipeline.options.read(args_))) {
    }
  }

  void read_vector_side() {
    VectorSide& side = statement_.vector;
    expect("VSIM");
    side.field = args_.name();
    side.field.remove_prefix(side.field.starts_with('@') ? 1 : 0);
    side.vector = args_.text();
    if (args_.consume("KNN")) {
      read_counted([this] { return read_knn_option(); });
    } else if (args_.consume("RANGE")) {
      read_counted([this] { return read_range_option(); });
      if (!side.radius) args_.reject("RANGE needs RADIUS");
    }
    read_score_name(statement_.vector_score_name);
    if (args_.consume("FILTER")) read_filter();
    read_score_name(statement_.vector_score_name);
  }

  bool read_knn_option() {
    if (args_.consume("K")) {
      statement_.vector.k = static_cast<size_t>(args_.integer(1, kMostNeighbours));
    } else if (args_.consume("EF_RUNTIME")) {
      statement_.vector.ef = static_cast<uint32_t>(args_.integer(1, kMostEfRuntime));
    } else if (args_.consume("SHARD_K_RATIO")) {
      args_.real(0, 1);  // Each shard gives its k nearest, so that the result does not depend on their number.
    } else {
      return read_score_name(statement_.vector_score_name);
    }
    return true;
  }

  bool read_range_option() {
    if (args_.consume("RADIUS")) {
      statement_.vector.radius = args_.real(0, std::numeric_limits<double>::infinity());
    } else if (args_.consume("EPSILON")) {
      statement_.vector.epsilon = args_.real(0, kMostEpsilon);
    } else {
      return read_score_name(statement_.vector_score_name);
    }
    return true;
  }

  // Newer clients count the filter and its options.
  void read_filter() {
    const int64_t count = to_integer(args_.peek()).value_or(0);
    if (count == 1 || count == 3 || count == 5) args_.text();
    statement_.vector.filter = args_.text();
    if (args_.consume("POLICY")) {
      constexpr std::string_view kPolicies[] = {"BATCHES", "ADHOC", "ADHOC_BF"};
      statement_.vector.policy = args_.choice(kPolicies) == 0 ? HybridPolicy::kGraph : HybridPolicy::kScan;
    }
    if (args_.consume("BATCH_SIZE")) args_.integer(1, INT64_MAX);
  }

  void read_fusion() {
    constexpr std::string_view kMethods[] = {"RRF", "LINEAR"};
    statement_.fusion.method = static_cast<Fusion::Method>(args_.choice(kMethods));
    read_counted([this] { return read_fusion_option(); });
    read_score_name(statement_.fused_score_name);
  }

  bool read_fusion_option() {
    Fusion& fusion = statement_.fusion;
    const bool is_linear = fusion.method == Fusion::Method::kLinear;
    if (args_.consume("WINDOW")) {
      window_ = static_cast<size_t>(args_.integer(1, kMaxWindow));
    } else if (!is_linear && args_.consume("CONSTANT")) {
      fusion.constant = args_.real(0, kMostWeight);
    } else if (is_linear && args_.consume("ALPHA")) {
      fusion.alpha = args_.real(-kMostWeight, kMostWeight);
    } else if (is_linear && args_.consume("BETA")) {
      fusion.beta = args_.real(-kMostWeight, kMostWeight);
    } else {
      return read_score_name(statement_.fused_score_name);
    }
    return true;
  }

  void read_step_or_option() {
    aggregate::Statement& pipeline = statement_.pipeline;
    if (const std::optional<aggregate::Step> step = aggregate::read_step(args_)) {
      pipeline.steps.push_back(*step);
      if (pipeline.steps.size() > aggregate::kMostSteps)
        args_.reject(fmt::format("The pipeline has more than {} steps", aggregate::kMostSteps));
    } else if (args_.consume("WITHCURSOR")) {
      args_.reject_unsupported();
    } else if (!args_.consume("NOSORT") && !pipeline.options.read(args_)) {
      args_.reject_unknown();
    }
  }

  ArgumentReader args_;
  Statement statement_{.pipeline = {.options = QueryOptions(kHybridDialect)}};
  std::optional<size_t> window_;
};

}  // namespace

Result<Statement> parse_statement(Args args) {
  return StatementReader(args).read();
}

}  // namespace guccho::search::hybrid
