// The distance kernels. Highway compiles this file once for each instruction set.
#include "node/search/vectors/distance.h"

#include "node/base/prefetch.h"

// Further targets would take seconds to compile, and memory limits the speed of these already.
#define HWY_DISABLED_TARGETS (~(HWY_AVX3 | HWY_AVX2 | HWY_NEON | HWY_BASELINE_TARGETS))
#define HWY_TARGET_INCLUDE "node/search/vectors/distance.cc"
#include <hwy/foreach_target.h>
#include <hwy/highway.h>

HWY_BEFORE_NAMESPACE();
namespace guccho::search::vectors::HWY_NAMESPACE {
namespace {

namespace hn = hwy::HWY_NAMESPACE;

template <class T, Term kTerm>
struct Summation {
  static constexpr size_t kLine = 64 / sizeof(T);
  using Tag = hn::CappedTag<T, kLine>;
  using Sum = hn::Vec<Tag>;

  static HWY_INLINE Sum add_line(Sum sum, const T* a, const T* b, const T* next) {
    prefetch(next);
#pragma GCC unroll 4
    for (size_t i = 0; i < kLine; i += hn::Lanes(Tag())) {
      const Sum x = hn::LoadU(Tag(), a + i);
      const Sum y = hn::LoadU(Tag(), b + i);
      sum = kTerm == Term::kProduct ? hn::MulAdd(x, y, sum) : hn::MulAdd(hn::Sub(x, y), hn::Sub(x, y), sum);
    }
    return sum;
  }

  static double run(const void* first, const void* second, const void* ahead, size_t bytes) {
    const auto* a = static_cast<const T*>(first);
    const auto* b = static_cast<const T*>(second);
    const auto* next = static_cast<const T*>(ahead);
    const size_t count = bytes / sizeof(T);
    // Four sums hide the latency of an addition.
    Sum s0 = hn::Zero(Tag()), s1 = s0, s2 = s0, s3 = s0;
    size_t i = 0;
    for (; i + 4 * kLine <= count; i += 4 * kLine) {
      s0 = add_line(s0, a + i, b + i, next + i);
      s1 = add_line(s1, a + i + kLine, b + i + kLine, next + i + kLine);
      s2 = add_line(s2, a + i + 2 * kLine, b + i + 2 * kLine, next + i + 2 * kLine);
      s3 = add_line(s3, a + i + 3 * kLine, b + i + 3 * kLine, next + i + 3 * kLine);
    }
    for (; i < count; i += kLine) s0 = add_line(s0, a + i, b + i, next + i);
    return hn::GetLane(hn::SumOfLanes(Tag(), hn::Add(hn::Add(s0, s1), hn::Add(s2, s3))));
  }
};

Kernel kernel_of_target(Term term, bool doubles) {
  using enum Term;
  if (term == kProduct) return doubles ? Summation<double, kProduct>::run : Summation<float, kProduct>::run;
  return doubles ? Summation<double, kSquaredDifference>::run : Summation<float, kSquaredDifference>::run;
}

}  // namespace
}  // namespace guccho::search::vectors::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace guccho::search::vectors {

HWY_EXPORT(kernel_of_target);

Kernel choose_kernel(Term term, bool doubles) {
  return HWY_DYNAMIC_DISPATCH(kernel_of_target)(term, doubles);
}

}  // namespace guccho::search::vectors
#endif
