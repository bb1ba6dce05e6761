// Makes one visitor of several lambdas.
#pragma once

namespace guccho::sim {

template <class... Functions>
struct Overloaded : Functions... {
  using Functions::operator()...;
};

}  // namespace guccho::sim
