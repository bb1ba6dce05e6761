// The arguments of FT.HYBRID: two queries, the way to fuse their results, and the steps of an aggregation.
#pragma once

#include "node/search/aggregate/steps.h"

namespace guccho::search::hybrid {

// The fusion takes one turn of a worker.
inline constexpr size_t kMaxWindow = 10'000;

struct Fusion {
  enum class Method : uint8_t { kReciprocalRank, kLinear };
  Method method = Method::kReciprocalRank;
  double constant = 60;
  double alpha = 0.3;  // the weight of the text's score
  double beta = 0.7;
  size_t window = 20;  // the best documents that each query contributes
};

struct VectorSide {
  std::string_view field;
  std::string_view vector;  // raw bytes, or $name
  size_t k = 10;
  std::optional<uint32_t> ef;
  std::optional<double> radius;  // in place of `k`
  std::optional<double> epsilon;
  std::string_view filter = "*";
  HybridPolicy policy = HybridPolicy::kAutomatic;
};

// It refers to the command's arguments.
struct Statement {
  aggregate::Statement pipeline;  // its query is that of the text
  VectorSide vector;
  Fusion fusion;
  std::optional<std::string_view> text_score_name;
  std::optional<std::string_view> vector_score_name;
  std::optional<std::string_view> fused_score_name;
};

Result<Statement> parse_statement(Args args);

}  // namespace guccho::search::hybrid
