// The voter's side of an election.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Voting : Context {
 public:
  using Context::Context;

  void on_auth_request(const Node& sender, const bus::Message& request);

 private:
  std::string reason_to_refuse(const Node& sender, const bus::Header& h);
  void report_refusal(const Node& sender, const bus::Header& h, std::string_view why);
  bool same_electorate(const bus::Header& h);

  std::pair<NodeId, CurrentEpoch> last_denied_;  // whose request in which epoch we refused last
};

}  // namespace guccho::cluster
