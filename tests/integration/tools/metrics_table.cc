// Prints the node's table of measurements, a row a line with tabs between: section, field of INFO, name for Prometheus,
// meaning, and why it is constant.
#include <fmt/core.h>

#include "node/metrics/registry.h"

int main() {
  using namespace guccho::metrics;
  for (const Metric& m : registry()) {
    std::string section = fmt::format("INFO {}", title(m.section));
    if (m.section == Section::kClusterInfo) section = "CLUSTER INFO";
    if (m.section == Section::kNone) section = "Prometheus only";
    fmt::print("{}\t{}\t{}\t{}\t{}\n", section, m.field, m.prometheus, m.help, why_constant(m));
  }
}
