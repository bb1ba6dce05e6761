// The replies of all nodes at one look, and the overview that two looks give. Pure.
#pragma once

#include <map>
#include <string>

#include "node/base/time.h"
#include "operator/top/overview.h"
#include "operator/transfer/client/topology.h"

namespace guccho::top {

// A reply that is missing is empty.
struct Reading {
  transfer::ListedNode node;
  std::string name;
  std::string problem;
  Instant info_at;
  std::string info;      // the text
  std::string hot_keys;  // in RESP2
  std::string slow_log;  // likewise
  std::string clients;   // the text
};
using Readings = std::map<std::string, Reading>;  // by node ID

Overview overview_of(const Readings& before, const Readings& now);

}  // namespace guccho::top
