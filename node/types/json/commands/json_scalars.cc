// The commands that change numbers, strings and booleans.
#include <cmath>
#include <functional>

#include "node/types/json/commands/each_match.h"
#include "node/types/json/commands/handlers.h"

namespace guccho::json::handlers {
namespace {

// Two integers give an integer, if the result is one. A long double computes all results of 64 bits exactly.
template <class Operation>
void pack_computed(Call& call, Buffer& out, Value left, Value right, Operation operation) {
  if (left.kind() == Kind::kInteger && right.kind() == Kind::kInteger) {
    const long double exact = operation(left.exact(), right.exact());
    if (exact < INT64_MIN || exact > UINT64_MAX) return call.refuse("numeric overflow");
    if (exact <= -1) return pack_integer(out, static_cast<int64_t>(exact));
    if (exact >= 1 || exact == 0) return pack_unsigned(out, static_cast<uint64_t>(exact));
  }
  const double real = operation(left.real(), right.real());
  std::isfinite(real) ? pack_real(out, real) : call.refuse("result is not a number");
}

void reply_numbers(Call& call) {
  if (call.c.reply.resp3()) return reply_all_results(call, [&](Value number) { call.reply_number(number); });
  if (call.path.is_legacy) return reply_texts(call, "a number");
  call.reply_text([&](Printer& out) {
    constexpr auto kPackedNull = static_cast<char>(kNull);
    out.open(Kind::kArray);
    for (const Workspace::Outcome& outcome : call.space.outcomes) {
      out.begin_element();
      out.print(outcome.has_right_kind ? result_of(call, outcome) : Value(&kPackedNull));
    }
    out.close(Kind::kArray);
  });
}

template <class Operation>
void compute_each(Call& call, Operation operation) {
  call.read_path(2);
  const std::optional<Value> operand = call.read_value(3);
  if (!operand || !operand->is_number()) return call.refuse("bad input number");
  const auto compute = [&](const Target& target) {
    if (!target.value.is_number()) return false;
    const size_t offset = target.result.size();
    pack_computed(call, target.result, target.value, *operand, operation);
    if (!call.budget.failed())
      call.editor.replace(target.document, target.location, Value(target.result.data() + offset));
    return true;
  };
  if (change_each_match(call, compute)) reply_numbers(call);
}

}  // namespace

void numincrby(Call& call) {
  compute_each(call, std::plus());
}

void nummultby(Call& call) {
  compute_each(call, std::multiplies());
}

void numpowby(Call& call) {
  compute_each(call, [](auto base, auto exponent) { return std::pow(base, exponent); });
}

void strappend(Call& call) {
  const size_t argc = call.c.argc();
  if (argc > 4) return call.refuse_arity();
  call.read_path(argc == 4 ? 2 : argc);
  const std::optional<Value> more = call.read_value(argc - 1);
  if (!more || more->kind() != Kind::kString) return call.refuse("the value must be a JSON string, with its quotes");
  const auto append = [&](const Target& target) {
    if (target.value.kind() != Kind::kString) return false;
    const size_t length = target.value.string().size() + more->string().size();
    if (!call.budget.take(length)) return true;
    call.space.new_value.clear();
    pack_string(call.space.new_value, target.value.string(), more->string());
    call.editor.replace(target.document, target.location, Value(call.space.new_value.data()));
    pack_unsigned(target.result, length);
    return true;
  };
  if (change_each_match(call, append)) reply_lengths(call, "a string");
}

void toggle(Call& call) {
  const auto flip = [&](const Target& target) {
    if (target.value.kind() != Kind::kBoolean) return false;
    pack_boolean(target.result, !target.value.boolean());
    call.editor.replace(target.document, target.location, Value(&target.result.view().back()));
    return true;
  };
  if (!call.read_path(2) || !change_each_match(call, flip)) return;
  if (call.path.is_legacy) return reply_texts(call, "a bool");
  reply_all_results(call, [&](Value value) { call.c.reply.integer(value.boolean() ? 1 : 0); });
}

}  // namespace guccho::json::handlers
