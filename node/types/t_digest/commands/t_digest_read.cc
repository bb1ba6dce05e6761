// The TDIGEST commands that read a digest. An empty digest answers nan, and -2 for a rank.
#include <cmath>
#include <limits>

#include "node/commands/numbers.h"
#include "node/types/t_digest/commands/handlers.h"
#include "node/types/t_digest/estimates.h"

namespace guccho::t_digest::handlers {
namespace {

constexpr double kNoValue = std::numeric_limits<double>::quiet_NaN();
constexpr double kInfinity = std::numeric_limits<double>::infinity();
enum class Direction : bool { kAscending, kDescending };
// An argument's number, or the error text.
using Argument = std::expected<double, std::string_view>;

// Returns null after an error reply.
const sketches::Sketch* read_digest(Context& c) {
  return sketches::read_sketch(c, c.key(1), store::Type::kTDigest, kNoKey);
}

Argument read_number(std::string_view text, std::string_view error) {
  const std::optional<double> number = commands::parse_double(text);
  return number ? Argument(*number) : std::unexpected(error);
}

Argument read_quantile(std::string_view text) {
  const Argument quantile = read_number(text, "ERR T-Digest: error parsing quantile");
  if (quantile && (*quantile < 0 || *quantile > 1)) return std::unexpected("ERR T-Digest: quantile should be in [0,1]");
  return quantile;
}

Argument read_rank(std::string_view text) {
  const std::optional<int64_t> rank = commands::parse_integer(text);
  if (!rank) return std::unexpected("ERR T-Digest: error parsing rank");
  if (*rank < 0) return std::unexpected("ERR T-Digest: rank needs to be non negative");
  return static_cast<double>(*rank);
}

// Reads all arguments after the key, and then replies with `answer(estimates, argument)` for each.
template <class Number, class Read, class Answer>
void answer_each(Context& c, const Read& read, Number if_empty, const Answer& answer) {
  const sketches::Sketch* sketch = read_digest(c);
  if (sketch == nullptr) return;
  const sketches::Words texts = c.args.subspan(2);
  for (const std::string_view text : texts) {
    if (const Argument argument = read(text); !argument) return c.reply.error(argument.error());
  }
  const Estimates estimates(*sketch);
  c.reply.array(texts.size());
  for (const std::string_view text : texts) {
    const Number number = estimates.weight() == 0 ? if_empty : answer(estimates, *read(text));
    if constexpr (std::is_integral_v<Number>) {
      c.reply.integer(number);
    } else {
      c.reply.real(number);
    }
  }
}

// A rank is a position, whose half is rounded down. A value before the first one has the rank -1.
void answer_ranks(Context& c, Direction direction) {
  const auto read = [](std::string_view text) { return read_number(text, "ERR T-Digest: error parsing value"); };
  answer_each(c, read, int64_t{-2}, [direction](const Estimates& estimates, double value) -> int64_t {
    const bool ascends = direction == Direction::kAscending;
    if (ascends ? value < estimates.min() : value > estimates.max()) return -1;
    const double position = estimates.position_of(value);
    return static_cast<int64_t>(std::ceil((ascends ? position : estimates.weight() - position) - 0.5));
  });
}

void answer_values_of_ranks(Context& c, Direction direction) {
  answer_each(c, read_rank, kNoValue, [direction](const Estimates& estimates, double rank) {
    const bool ascends = direction == Direction::kAscending;
    if (rank >= estimates.weight()) return ascends ? kInfinity : -kInfinity;
    return estimates.value_at(ascends ? rank : estimates.weight() - 1 - rank);
  });
}

void answer_limit(Context& c, double Shape::* limit) {
  const sketches::Sketch* sketch = read_digest(c);
  if (sketch == nullptr) return;
  const auto shape = sketch->head().as<Shape>();
  c.reply.real(shape.weight == 0 ? kNoValue : shape.*limit);
}

}  // namespace

void min(Context& c) {
  answer_limit(c, &Shape::min);
}

void max(Context& c) {
  answer_limit(c, &Shape::max);
}

void quantile(Context& c) {
  answer_each(c, read_quantile, kNoValue, [](const Estimates& estimates, double fraction) {
    return estimates.value_at(fraction * estimates.weight());
  });
}

void cdf(Context& c) {
  const auto read = [](std::string_view text) { return read_number(text, "ERR T-Digest: error parsing cdf"); };
  answer_each(c, read, kNoValue, [](const Estimates& estimates, double value) {
    return estimates.position_of(value) / estimates.weight();
  });
}

void rank(Context& c) {
  answer_ranks(c, Direction::kAscending);
}

void revrank(Context& c) {
  answer_ranks(c, Direction::kDescending);
}

void byrank(Context& c) {
  answer_values_of_ranks(c, Direction::kAscending);
}

void byrevrank(Context& c) {
  answer_values_of_ranks(c, Direction::kDescending);
}

void trimmed_mean(Context& c) {
  const sketches::Sketch* sketch = read_digest(c);
  if (sketch == nullptr) return;
  const Argument low = read_number(c.arg(2), "ERR T-Digest: error parsing low_cut_percentile");
  const Argument high = read_number(c.arg(3), "ERR T-Digest: error parsing high_cut_percentile");
  if (!low || !high) return c.reply.error(low ? high.error() : low.error());
  if (std::min(*low, *high) < 0 || std::max(*low, *high) > 1)
    return c.reply.error("ERR T-Digest: low_cut_percentile and high_cut_percentile should be in [0,1]");
  if (*low >= *high) return c.reply.error("ERR T-Digest: low_cut_percentile should be lower than high_cut_percentile");
  const Estimates estimates(*sketch);
  const double weight = estimates.weight();
  c.reply.real(weight == 0 ? kNoValue : estimates.mean_between(std::floor(*low * weight), std::ceil(*high * weight)));
}

void info(Context& c) {
  // The size is the one that Redis reports. MEMORY USAGE tells what the digest takes here.
  constexpr uint64_t kBytesPerDigest = 80;
  const sketches::Sketch* sketch = read_digest(c);
  if (sketch == nullptr) return;
  const auto shape = sketch->head().as<Shape>();
  sketches::reply_figures(c, {{"Compression", shape.compression},
                              {"Capacity", shape.capacity()},
                              {"Merged nodes", shape.merged_centroids},
                              {"Unmerged nodes", shape.centroids - shape.merged_centroids},
                              {"Merged weight", static_cast<uint64_t>(shape.merged_weight)},
                              {"Unmerged weight", static_cast<uint64_t>(shape.weight - shape.merged_weight)},
                              {"Observations", static_cast<uint64_t>(shape.weight)},
                              {"Total compressions", shape.compressions},
                              {"Memory usage", kBytesPerDigest + sketch->size()}});
}

}  // namespace guccho::t_digest::handlers
