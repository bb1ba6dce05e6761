// Whom to ask, and what the answer means for each message.
#include "node/runtime/router/links/inquiries.h"

#include <algorithm>
#include <unordered_map>

#include "node/base/log.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/links/lost_publications.h"
#include "node/runtime/router/links/upstreams.h"

namespace guccho::runtime {
namespace {

bool is_kept(const Inquiries::Lost& message) {
  return message.kept_number != 0;
}

void give_up(const std::vector<Inquiries::Lost>& lost) {
  for (const Inquiries::Lost& message : lost) message.sender->lost(message.ticket, message.sent);
}

// Null: the shard has none that lives.
const cluster::NodeView* newest_primary(const cluster::View& view, const NodeId& node, const NodeId& shard) {
  const cluster::NodeView* newest = nullptr;
  const cluster::NodeView* old = view.find(node);
  for (const cluster::NodeView& n : view.nodes) {
    const bool of_shard = &n == old || (old != nullptr && old->primary_id == n.id) || n.shard_id == shard;
    if (!n.is_primary() || !of_shard) continue;
    if (newest == nullptr || n.config_epoch > newest->config_epoch) newest = &n;
  }
  return newest != nullptr && !newest->has(bus::kFlagFail) ? newest : nullptr;
}

}  // namespace

uint64_t Inquiries::take(const NodeId& node, const LinkSession& session, std::vector<Lost> lost) {
  if (std::ranges::none_of(lost, is_kept)) {
    give_up(lost);
    return 0;
  }
  open_[++last_] = {.node = node,
                    .session = session,
                    .lost = std::move(lost),
                    .deadline = upstreams_.now() + worker_.config().router_max_wait};
  return last_;
}

void Inquiries::step() {
  for (auto it = open_.begin(); it != open_.end();) {
    if (upstreams_.now() < it->second.deadline) {
      if (!it->second.asked) ask(it->first, it->second);
      ++it;
      continue;
    }
    log::warning("The shard of node {} has not told the outcomes of forwarded writes within router-max-wait: {}",
                 it->second.node.view(), it->second.obstacle);
    give_up(open_.extract(it++).mapped().lost);
  }
}

void Inquiries::ask(uint64_t number, Inquiry& inquiry) {
  const cluster::NodeView* node = newest_primary(worker_.view(), inquiry.node, inquiry.session.shard);
  if (node == nullptr) return;
  Upstream& upstream = upstreams_.shared(*node, {.purpose = Purpose::kQuestions});
  if (!upstream.ready(*node)) return;
  const uint64_t first = std::ranges::find_if(inquiry.lost, is_kept)->kept_number;
  const Message question{.request = encode({"CLUSTER", "ROUTER", "OUTCOMES", std::to_string(inquiry.session.lineage),
                                            std::to_string(inquiry.session.number), std::to_string(first)})};
  upstream.send(question, false, inquiry.deadline, *this, number);
  inquiry.asked = true;
}

void Inquiries::lost(uint64_t ticket, bool /*sent*/) {
  if (const auto found = open_.find(ticket); found != open_.end()) found->second.asked = false;
}

void Inquiries::replied(uint64_t ticket, std::string_view reply, std::string_view /*first_error*/,
                        const Upstream& from) {
  if (!is_open(ticket)) return;
  if (!reply.starts_with('*')) {
    open_[ticket].obstacle = resp::text_of(reply);
    return lost(ticket, true);
  }
  resp::Elements parts(reply);
  const auto unknown_up_to = static_cast<uint64_t>(resp::integer_of(parts.next()));
  std::unordered_map<uint64_t, std::string_view> replies;
  while (parts.left() >= 2) {
    const auto number = static_cast<uint64_t>(resp::integer_of(parts.next()));
    const std::string_view kept = parts.next();
    replies[number] = kept.starts_with("$-") ? "" : resp::text_of(kept);
  }
  if (from.node() != open_[ticket].node) report_lost_publications(worker_.node(), open_[ticket].lost);
  // The link stays closed meanwhile, so that no later command overtakes these.
  for (const Lost& message : std::exchange(open_[ticket].lost, {})) {
    const auto found = is_kept(message) ? replies.find(message.kept_number) : replies.end();
    if (found != replies.end() && !found->second.empty()) {
      worker_.stats().router_retries.add();
      message.sender->replied(message.ticket, found->second, {}, from);
    } else if (found == replies.end() && message.kept_number > unknown_up_to) {
      worker_.stats().router_retries.add();
      message.sender->undone(message.ticket);
    } else {
      message.sender->lost(message.ticket, message.sent);
    }
  }
  open_.erase(ticket);
  ended_ = true;
}

}  // namespace guccho::runtime
