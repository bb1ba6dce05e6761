// The additions of a fragment.
#include "node/types/json/fragment.h"

#include "node/types/json/text.h"

namespace guccho::json {

std::vector<Fragment::Addition> Fragment::additions() const {
  std::vector<Addition> all;
  Value container = root();
  for (const OpenContainers::Level& level : continued.levels) {
    Run added = container.run();
    if (&level != &continued.levels.back()) {
      const Element inner = container.child(0);
      added = {added.bytes.substr(inner.bytes().size()), added.count - 1};
      container = inner.value;
    }
    const std::string_view path = std::string_view(continued.path).substr(0, level.path_size);
    if (added.count != 0) all.push_back({path, level.kind, level.count, added});
  }
  return all;
}

void print_selector(Buffer& path, Kind container, const Element& element) {
  path.push_back('[');
  container == Kind::kObject ? print_string(path, element.name()) : path.append(std::to_string(element.position));
  path.push_back(']');
}

}  // namespace guccho::json
