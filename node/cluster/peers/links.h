// Opens and closes the links to peers, and removes a peer.
#pragma once

#include <optional>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Links : Context {
 public:
  using Context::Context;

  void open_link(Node& node);
  // When a node that does not answer may be looked for by its host name; nothing: it has none, or it answers.
  std::optional<Instant> name_due(const Node& n) const;
  void on_event(const LinkEstablished& e);
  void on_event(const LinkFailed& e);
  void on_event(const LinkLost& e);
  void maintain_link(Node& n);
  void close_link(Node& node);
  // Forgets the node: its slots become unassigned, its links are closed, its replicas lose their primary.
  void remove_node(Node& node);
  void rename_node(Node& node, const NodeId& id);

 private:
  bool stuck(const Node& n) const;
  void open_link(Node& node, OpenLink where);
};

}  // namespace guccho::cluster
