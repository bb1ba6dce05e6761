// The recursive descent behind Path::parse(). After the first error, the input counts as ended.
#pragma once

#include "node/types/json/path.h"

namespace guccho::json {

class PathParser {
 public:
  explicit PathParser(Path& path) : path_(path), rest_(path.text) {}
  Status run();

 private:
  char peek() const { return rest_.empty() ? '\0' : rest_.front(); }
  size_t offset() const { return path_.text.size() - rest_.size(); }
  std::string_view take(size_t bytes);
  bool consume(std::string_view token);
  // These two skip blanks first.
  bool consume_token(std::string_view token);
  void expect(std::string_view token);
  void skip_blanks();
  void refuse(std::string_view reason);

  // ---- path_parser.cc ----
  void read_segments(std::vector<Selector>& query);
  void read_segment(std::vector<Selector>& query, bool descends);
  Selector read_shorthand();
  Selector read_selector();
  std::optional<int64_t> read_integer();
  std::string_view read_string();

  // ---- filter_parser.cc ----
  Expression read_filter();
  Expression read_chain(Expression::Operator op);
  Expression read_condition();
  Expression read_operand();
  Expression read_call(std::string_view name);
  Expression read_literal(size_t bytes);
  Expression as_value(Expression operand);
  Expression as_test(Expression operand);
  void deepen();

  Path& path_;
  std::string_view rest_;
  size_t quoted_bytes_ = 0;
  size_t depth_ = 0;
  Status status_;
};

}  // namespace guccho::json
