// Following the view and redirections.
#include "node/runtime/router/links/route.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/resp/reply_reader.h"

namespace guccho::runtime {

const cluster::NodeView* Route::next_node(const cluster::View& view) {
  if (const cluster::NodeView* named = redirected_ ? view.find(hint_) : nullptr) return named;
  asks_ = false;
  const cluster::NodeView* owner = view.owner_of(slot_);
  if (owner == nullptr) {
    refusal_ = "CLUSTERDOWN Hash slot not served";
  } else if (is_cluster_down(view) || (!view.cluster_ok && owner == &view.self())) {
    refusal_ = "CLUSTERDOWN The cluster is down";
  } else if (owner->has(bus::kFlagFail)) {
    refusal_.clear();
  } else {
    return owner;
  }
  return nullptr;
}

bool Route::follow(const cluster::View& view, Fault fault, std::string_view refusal, const NodeId& from) {
  const std::optional<Redirection> named = is_redirection(fault) ? redirection_in(refusal) : std::nullopt;
  refusal_ = named ? "" : resp::text_of(refusal);
  const cluster::NodeView* node = named ? named_node(view, *named, view.find(from)) : nullptr;
  redirected_ = node != nullptr && node->id != from;
  asks_ = redirected_ && fault == Fault::kAsk;
  if (!redirected_) return false;
  hint_ = node->id;
  // That we serve it ourselves we shall see in our own view.
  return ++hops_ <= kMaxHops && (asks_ || node != &view.self() || view.owns(slot_));
}

void Route::note_refused_connection(const cluster::View& view, const NodeId& node, std::string_view error) {
  if (error.empty()) return;
  const Fault fault = fault_of_error(error);
  const bool is_about_login = fault == Fault::kNoLogin || fault == Fault::kNoRights;
  // Clients know the first text. They would take NOAUTH and its kin for news about their own connection.
  refusal_ =
      fault == Fault::kTooManyClients
          ? fmt::format("ERR max number of clients reached at {}; the command was not executed", name_of(view, node))
          : fmt::format("CLUSTERDOWN The command was not executed, since {} refuses the router's connection: {}{}",
                        name_of(view, node), error, is_about_login ? " (check masteruser and masterauth)" : "");
}

void Route::forget_redirections() {
  redirected_ = asks_ = false;
  hops_ = 0;
}

std::string Route::failure(const cluster::View& view) const {
  if (refusal_.empty()) {
    const cluster::NodeView* owner = view.owner_of(slot_);
    return fmt::format(
        "CLUSTERDOWN The slot's primary could not be reached within router-max-wait; the command was not "
        "executed by {}",
        owner != nullptr ? name_of(view, owner->id) : "any node");
  }
  if (view.owner_of(slot_) == nullptr) return fmt::format("{}: slot {} has no owner", refusal_, slot_.value);
  const auto silent =
      std::ranges::find_if(view.nodes, [](const auto& n) { return n.slot_count != 0 && !is_reachable(n); });
  if (silent == view.nodes.end() || fault_of_error(refusal_) != Fault::kClusterDown) return refusal_;
  return fmt::format("{}: {} is silent", refusal_, name_of(view, silent->id));
}

std::string name_of(const cluster::View& view, const NodeId& node) {
  const cluster::NodeView* known = view.find(node);
  if (known == nullptr) return fmt::format("node {}", node.view());
  return fmt::format("node {} ({}:{})", node.view(), known->ip,
                     known->tcp_port != 0 ? known->tcp_port : known->tls_port);
}

}  // namespace guccho::runtime
