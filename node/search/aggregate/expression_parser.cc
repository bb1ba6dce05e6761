// Compiles the text of an expression, by recursive descent and precedence climbing.
#include <fmt/core.h>

#include <algorithm>
#include <charconv>
#include <cmath>

#include "node/search/aggregate/expression.h"
#include "node/search/schema/arguments.h"

namespace guccho::search::aggregate {
namespace {

const Function* find_function(std::string_view name) {
  for (const std::span<const Function> family : {number_functions(), text_functions(), time_functions()}) {
    for (const Function& function : family) {
      if (same_word(function.name, name)) return &function;
    }
  }
  return nullptr;
}

bool is_decimal_digit(char byte) {
  return byte >= '0' && byte <= '9';
}

bool is_name_byte(char byte) {
  return is_decimal_digit(byte) || (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') || byte == '_' ||
         static_cast<uint8_t>(byte) >= 0x80;
}

// The first error drops the rest of the text, which ends all loops.
class ExpressionParser {
 public:
  ExpressionParser(std::string_view text, Scope& scope) : size_(text.size()), rest_(text), scope_(&scope) {}

  Result<Expression> parse() {
    disjunction();
    if (!peek().empty()) reject_syntax();
    if (error_) return fail(*error_);
    return std::move(code_);
  }

 private:
  using Kind = Instruction::Kind;

  void disjunction() {
    conjunction();
    while (consume("||")) {
      branch([&] { emit_constant(Value::boolean(true)); }, [&] { conjunction(); });
      emit_call(truth_of, 1);
    }
  }

  void conjunction() {
    binary(0);
    while (consume("&&")) {
      branch([&] { binary(0); }, [&] { emit_constant(Value::boolean(false)); });
      emit_call(truth_of, 1);
    }
  }

  // Every recursion passes through this function.
  void binary(int least_precedence) {
    if (depth_++ > kMostExpressionDepth) {
      reject(fmt::format("Syntax error at offset {}: the expression has more than {} levels", offset(),
                         kMostExpressionDepth));
    }
    unary();
    while (const BinaryOperator* found = leading_operator(peek())) {
      if (found->precedence < least_precedence) break;
      expect(found->symbol);
      binary(found->precedence + (found->right_associative ? 0 : 1));
      emit_call(found->call, 2);
    }
    --depth_;
  }

  void unary() {
    const Implementation call = consume("!")   ? logical_not
                                : consume("-") ? unary_minus
                                : consume("+") ? unary_plus
                                               : nullptr;
    if (call == nullptr) return primary();
    binary(std::numeric_limits<int>::max());
    emit_call(call, 1);
  }

  void primary() {
    if (peek().empty()) return reject_syntax();
    if (is_decimal_digit(rest_.front()) || rest_.front() == '.') return number();
    if (consume("\"")) return quoted("\"");
    if (consume("'")) return quoted("'");
    if (consume("@")) return property(read_name());
    if (consume("$")) return parameter(read_name());
    if (!consume("(")) return word(read_name());
    disjunction();
    expect(")");
  }

  void number() {
    double value = 0;
    const auto [end, error] = std::from_chars(rest_.begin(), rest_.end(), value);
    if (error != std::errc()) return reject_syntax();
    rest_.remove_prefix(end - rest_.begin());
    emit_constant(Value(value));
  }

  void quoted(std::string_view quote) {
    std::string text;
    while (!rest_.empty() && !rest_.starts_with(quote)) text.push_back(read_byte());
    expect(quote);
    emit_constant(Value(std::move(text)));
  }

  void property(const std::string& name) {
    const Result<Column> column = scope_->property(name);
    if (!column) return reject(column.error().text);
    code_.push_back({.kind = Kind::kProperty, .argument = *column, .value = Value(name)});
  }

  void parameter(const std::string& name) {
    const Result<std::string_view> text = scope_->parameter(name);
    if (!text) return reject(text.error().text);
    emit_constant(Value(std::string(*text)));
  }

  void word(const std::string& name) {
    if (same_word(name, "null")) return emit_constant(Value::null());
    if (same_word(name, "inf")) return emit_constant(Value(INFINITY));
    if (!consume("(")) return reject("Unknown symbol '" + excerpt(name) + "'");
    if (same_word(name, "exists")) return exists_call();
    if (same_word(name, "case")) return case_call();
    if (same_word(name, "matched_terms")) return reject("matched_terms is not supported");
    if (const Function* function = find_function(name)) return function_call(*function);
    reject("Unknown function name '" + excerpt(name) + "'");
  }

  void exists_call() {
    const size_t start = code_.size();
    operand_before(")");
    if (code_.size() == start + 1 && code_.back().kind == Kind::kProperty) {
      code_.back().kind = Kind::kExists;
    } else {
      emit_call(existence_of, 1);
    }
  }

  void case_call() {
    operand_before(",");
    branch([&] { operand_before(","); }, [&] { operand_before(")"); });
  }

  void function_call(const Function& function) {
    size_t count = 0;
    for (bool more = !peek().starts_with(')'); more; more = consume(",")) {
      disjunction();
      ++count;
    }
    expect(")");
    if (count < function.least_operands || count > function.most_operands) {
      reject(fmt::format("Function '{}' does not take {} arguments", function.name, count));
    }
    emit_call(function.call, count);
  }

  void operand_before(std::string_view delimiter) {
    disjunction();
    expect(delimiter);
  }

  // The value on top of the stack decides which of the two pieces of code runs.
  void branch(auto emit_if_true, auto emit_if_false) {
    const size_t test = code_.size();
    code_.push_back({.kind = Kind::kJumpUnless});
    emit_if_true();
    const size_t skip = code_.size();
    code_.push_back({.kind = Kind::kJump});
    code_[test].argument = code_.size();
    emit_if_false();
    code_[skip].argument = code_.size();
  }

  void emit_constant(Value value) { code_.push_back({.kind = Kind::kConstant, .value = std::move(value)}); }
  void emit_call(Implementation call, size_t operands) {
    code_.push_back({.kind = Kind::kCall, .argument = operands, .call = call});
  }

  std::string read_name() {
    std::string name;
    while (!rest_.empty() && (is_name_byte(rest_.front()) || rest_.front() == '\\')) name.push_back(read_byte());
    if (name.empty()) reject_syntax();
    return name;
  }

  // A backslash escapes punctuation and white space.
  char read_byte() {
    if (rest_.size() > 1 && rest_[0] == '\\' && (rest_[1] == '_' || !is_name_byte(rest_[1]))) rest_.remove_prefix(1);
    const char byte = rest_.front();
    rest_.remove_prefix(1);
    return byte;
  }

  std::string_view peek() {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\r\n"), rest_.size()));
    return rest_;
  }
  bool consume(std::string_view token) {
    if (!peek().starts_with(token)) return false;
    rest_.remove_prefix(token.size());
    return true;
  }
  void expect(std::string_view token) {
    if (!consume(token)) reject_syntax();
  }

  size_t offset() const { return size_ - rest_.size(); }
  void reject_syntax() { reject(fmt::format("Syntax error at offset {} near '{}'", offset(), excerpt(rest_))); }
  void reject(std::string text) {
    if (!error_) error_ = std::move(text);
    rest_ = {};
  }

  size_t size_;
  std::string_view rest_;
  Scope* scope_;
  size_t depth_ = 0;
  Expression code_;
  std::optional<std::string> error_;
};

}  // namespace

Result<Expression> parse_expression(std::string_view text, Scope& scope) {
  return ExpressionParser(text, scope).parse();
}

}  // namespace guccho::search::aggregate
