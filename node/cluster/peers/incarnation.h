// Keeps one node ID to one process.
#pragma once

#include "node/cluster/context.h"

namespace guccho::cluster {

class Incarnations : Context {
 public:
  using Context::Context;

  // Returns false if the message must be ignored. The sender is a known node.
  bool admits_process(const Node& sender, const MessageReceived& e);
  // After each event.
  void review_rejections();

 private:
  bool still_answers(const Node& node) const;
  void send_rejection(LinkId link);
  bool rejects_this_process(const Node& peer) const;
  bool has_lasted() const;
};

}  // namespace guccho::cluster
