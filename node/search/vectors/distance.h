// The SIMD kernels that compare two vectors.
#pragma once

#include <cstddef>

namespace guccho::search::vectors {

enum class Term { kSquaredDifference, kProduct };

// Sums a term over all pairs of elements, and prefetches the vector `next` meanwhile. `bytes` is a multiple of 64.
using Kernel = double (*)(const void* a, const void* b, const void* next, size_t bytes);

// Returns the kernel for the widest instruction set of this CPU.
Kernel choose_kernel(Term term, bool doubles);

}  // namespace guccho::search::vectors
