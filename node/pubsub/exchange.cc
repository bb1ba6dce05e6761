// Passes each call to the half that it concerns.
#include "node/pubsub/exchange.h"

namespace guccho::pubsub {

void Exchange::set_time(Instant now) {
  now_ = now;
  outbound.set_time(now);
  inbound.set_time(now);
}

void Exchange::set_members(std::span<const Member> members, bool is_cut_off, const Limits& limits) {
  outbound.set_members(members, is_cut_off, limits);
  inbound.set_members(members, is_cut_off);
}

void Exchange::review() {
  outbound.review();
  inbound.review();
}

bool Exchange::receive(Link link, const Frame& frame) {
  return outbound.has(link) ? outbound.receive(link, frame) : inbound.has(link) && inbound.receive(link, frame);
}

void Exchange::send_receipt(Link link) {
  if (outbound.has(link)) outbound.send_receipt(link);
  if (inbound.has(link)) inbound.send_receipt(link);
}

void Exchange::close(Link link) {
  outbound.close(link);
  inbound.close(link);
}

std::vector<Link> Exchange::overdue_links() const {
  std::vector<Link> links = outbound.overdue_links();
  links.append_range(inbound.overdue_links());
  return links;
}

}  // namespace guccho::pubsub
