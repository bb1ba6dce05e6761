// Equality and order by RFC 9535.
#include "node/types/json/compare.h"

namespace guccho::json {
namespace {

bool have_equal_elements(Value a, Value b, Budget& budget, Numbers numbers) {
  if (a.count() != b.count()) return false;
  Children others = b.children();
  for (const Element element : a.children()) {
    Element other = *others;
    ++others;
    if (a.kind() == Kind::kObject && budget.spend(steps_to_read(element.name())) && other.name() != element.name()) {
      budget.spend(steps_to_look_up(b));
      other = b.member(element.name());
    }
    if (!are_equal(element.value, other.value, budget, numbers)) return false;
  }
  return true;
}

}  // namespace

bool are_equal(Value a, Value b, Budget& budget, Numbers numbers) {
  if (!budget.spend(1)) return false;
  if (!a || !b) return !a && !b;
  if (a.is_number() && b.is_number())
    return (numbers == Numbers::kByValue || a.kind() == b.kind()) && a.exact() == b.exact();
  if (a.kind() != b.kind()) return false;
  if (a.is_container()) return have_equal_elements(a, b, budget, numbers);
  return a.bytes().size() == b.bytes().size() && budget.spend(steps_to_read(a.bytes())) && a.bytes() == b.bytes();
}

bool is_less(Value a, Value b, Budget& budget) {
  if (!a || !b) return false;
  if (a.is_number() && b.is_number()) return a.exact() < b.exact();
  // The bytes of UTF-8 have the order of its code points.
  return a.kind() == Kind::kString && b.kind() == Kind::kString &&
         budget.spend(std::min(steps_to_read(a.string()), steps_to_read(b.string()))) && a.string() < b.string();
}

}  // namespace guccho::json
