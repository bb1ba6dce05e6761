// hnswlib in process, for search.py, which compiles it. Arguments: FILE IMAGES QUERIES M EF_CONSTRUCTION.
// The file has the pixels of the images, then those of the queries. The program prints the true neighbors of each
// query, then the CPU microseconds of an insert. It answers each ef on its input with a query's CPU time and the
// recall.
#include <hnswlib/hnswlib.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <fstream>
#include <iostream>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace {

constexpr size_t kPixels = 784;
constexpr size_t kNeighbors = 10;
using Image = std::array<float, kPixels>;
using Nearest = std::priority_queue<std::pair<float, size_t>>;
using Truth = std::vector<std::set<size_t>>;

double cpu_micros() {
  return 1e6 * static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
}

std::vector<Image> read_images(std::istream& file, size_t count) {
  std::vector<Image> images(count);
  std::array<unsigned char, kPixels> pixels{};
  for (Image& image : images) {
    file.read(reinterpret_cast<char*>(pixels.data()), kPixels);
    std::ranges::copy(pixels, image.begin());
  }
  return images;
}

Truth scan(hnswlib::L2Space& space, std::span<const Image> images, std::span<const Image> queries) {
  std::vector<Nearest> nearest(queries.size());
  for (size_t i = 0; i < images.size(); ++i) {
    for (size_t q = 0; q < queries.size(); ++q) {
      const float distance = space.get_dist_func()(&images[i], &queries[q], space.get_dist_func_param());
      if (i < kNeighbors || distance < nearest[q].top().first) nearest[q].emplace(distance, i);
      if (nearest[q].size() > kNeighbors) nearest[q].pop();
    }
  }
  Truth truth(queries.size());
  for (size_t q = 0; q < queries.size(); ++q) {
    for (; !nearest[q].empty(); nearest[q].pop()) truth[q].insert(nearest[q].top().second);
  }
  return truth;
}

void measure_queries(const hnswlib::HierarchicalNSW<float>& index, std::span<const Image> queries, const Truth& truth) {
  const auto count = static_cast<double>(queries.size());
  std::vector<Nearest> found(queries.size());
  const double start = cpu_micros();
  for (size_t q = 0; q < queries.size(); ++q) found[q] = index.searchKnn(&queries[q], kNeighbors);
  const double micros = (cpu_micros() - start) / count;
  size_t hits = 0;
  for (size_t q = 0; q < queries.size(); ++q) {
    for (; !found[q].empty(); found[q].pop()) hits += truth[q].count(found[q].top().second);
  }
  std::cout << micros << ' ' << static_cast<double>(hits) / kNeighbors / count << '\n';
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 6) return 2;
  std::ifstream file(argv[1], std::ios::binary);
  file.exceptions(std::ios::failbit);
  const std::vector<Image> images = read_images(file, std::stoul(argv[2]));
  const std::vector<Image> queries = read_images(file, std::stoul(argv[3]));
  hnswlib::L2Space space(kPixels);
  const Truth truth = scan(space, images, queries);
  for (const auto& neighbors : truth) {
    for (const size_t neighbor : neighbors) std::cout << neighbor << ' ';
    std::cout << '\n';
  }

  const double start = cpu_micros();
  hnswlib::HierarchicalNSW<float> index(&space, images.size(), std::stoul(argv[4]), std::stoul(argv[5]));
  for (size_t i = 0; i < images.size(); ++i) index.addPoint(&images[i], i);
  std::cout << (cpu_micros() - start) / static_cast<double>(images.size()) << '\n';
  // Reading from std::cin flushes std::cout.
  for (size_t ef = 0; std::cin >> ef;) {
    index.setEf(ef);
    measure_queries(index, queries, truth);
  }
}
