// Converts raw vectors to their stored form.
#include "node/search/vectors/space.h"

#include "node/search/vectors/elements.h"

namespace guccho::search::vectors {
namespace {

template <class T>
void normalize(std::span<T> elements) {
  // Dividing by the largest element first keeps the squares from overflow and underflow.
  double largest = 0;
  for (const double element : elements) largest = std::max(largest, std::abs(element));
  if (largest == 0) return;
  double squares = 0;
  for (const double element : elements) squares += (element / largest) * (element / largest);
  const double scale = 1 / std::sqrt(squares);
  for (T& element : elements) element = static_cast<T>(element / largest * scale);
}

template <class T>
void convert(const VectorOptions& options, std::string_view raw, void* out) {
  const std::span elements(static_cast<T*>(out), options.dimensions);
  if (raw.size() == elements.size_bytes()) {
    std::memcpy(out, raw.data(), raw.size());
  } else {
    for (size_t i = 0; i < elements.size(); ++i) elements[i] = static_cast<T>(element_at(options.type, raw, i));
  }
  if (options.metric == Metric::kCosine) normalize(elements);
}

}  // namespace

Space::Space(const VectorOptions& options)
    : options_(options),
      bytes_(PreparedVector::padded(options.dimensions * (has_doubles() ? sizeof(double) : sizeof(float)))),
      kernel_(choose_kernel(options.metric == Metric::kL2 ? Term::kSquaredDifference : Term::kProduct, has_doubles())) {
}

PreparedVector Space::prepare(std::string_view raw) const {
  PreparedVector prepared(bytes_);
  (has_doubles() ? convert<double> : convert<float>)(options_, raw, prepared.data());
  return prepared;
}

}  // namespace guccho::search::vectors
