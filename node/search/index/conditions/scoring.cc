// Computes scores from a record and the statistics of the whole cluster.
#include "node/search/index/conditions/scoring.h"

#include <cmath>

namespace guccho::search::indexing {
namespace {

constexpr double kSaturation = 1.2;    // BM25's k1
constexpr double kLengthShare = 0.75;  // BM25's b
// Clients compare all digits of the older BM25, whose k1 has single precision in Redis.
constexpr double kOldSaturation = 1.2F;

}  // namespace

Scoring::Scoring(Scorer scorer, const Statistics* statistics) : scorer_(scorer), statistics_(statistics) {
  if (wanted() && statistics->documents > 0 && statistics->total_length > 0) {
    average_length_ = static_cast<double>(statistics->total_length) / static_cast<double>(statistics->documents);
  }
}

double Scoring::rarity(std::string_view term_name) const {
  if (!wanted()) return 0;
  // A term may have been written after the statistics were taken.
  const auto found = statistics_->frequencies.find(term_name);
  const double having = found == statistics_->frequencies.end() ? 1 : std::max(1.0, static_cast<double>(found->second));
  const double all = std::max(having, static_cast<double>(statistics_->documents));
  if (scorer_ == Scorer::kBm25Std) return std::log(1 + (all - having + 0.5) / (having + 0.5));
  return std::logb(1 + (all + 1) / having);
}

double Scoring::of_term(double rarity, double frequency, const Record& record) const {
  switch (scorer_) {
    case Scorer::kBm25Std: {
      const double length = 1 - kLengthShare + kLengthShare * record.length / average_length_;
      return rarity * frequency * (kSaturation + 1) / (frequency + kSaturation * length);
    }
    case Scorer::kBm25:
      return rarity * frequency / (frequency + kOldSaturation * (1 + average_length_) / 2);
    case Scorer::kDisMax:
      return frequency;
    default:
      return rarity * frequency;
  }
}

double Scoring::normalize(double root_score, const Record& record) const {
  switch (scorer_) {
    case Scorer::kTfIdf:
      return record.score * root_score / (record.top_frequency > 0 ? record.top_frequency : 1);
    case Scorer::kTfIdfDocNorm:
      return record.score * root_score / std::max(record.length, 1U);
    case Scorer::kDisMax:
      return root_score;
    case Scorer::kDocScore:
      return record.score;
    case Scorer::kHamming:
      return 0;
    default:
      return record.score * root_score;
  }
}

double Scoring::of_document(double root_score, const Record& record) const {
  const double score = normalize(root_score, record);
  return std::isnan(score) ? 0 : score;
}

}  // namespace guccho::search::indexing
