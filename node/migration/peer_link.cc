// Writing requests and matching their replies.
#include "node/migration/peer_link.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "node/base/clock.h"
#include "node/migration/host.h"
#include "node/net/peer_login.h"

namespace guccho::migration {
namespace {

constexpr size_t kShownOfKey = 100;
constexpr size_t kShownOfError = 300;

std::string as_line(std::string_view reply) {
  reply.remove_suffix(2);
  if (!reply.starts_with('$')) return std::string(reply);
  const size_t text = reply.find('\n');
  return text == std::string_view::npos ? "" : "+" + std::string(reply.substr(text + 1));
}

}  // namespace

std::string plain_error(std::string_view reply) {
  for (const std::string_view mark : {"-", "ERR ", "TRYAGAIN "}) {
    if (reply.starts_with(mark)) reply.remove_prefix(mark.size());
  }
  return std::string(reply.substr(0, kShownOfError));
}

Status PeerLink::open(const Host& node, Millis patience) {
  const auto view = node.view();
  const cluster::NodeView* peer = view->find(peer_);
  if (peer == nullptr) return status_ = fail(fmt::format("{} is not known here", peer_.view()));
  const auto unreachable = [this](const std::string& reason) {
    return status_ = fail(fmt::format("{} cannot be reached: {}", peer_.view(), reason));
  };
  const auto login = net::peer_login(*node.config(), net::LinkPurpose::kSlotMove, {peer->tcp_port, peer->tls_port});
  if (!login) return unreachable(login.error().text);
  client_.set_patience(patience);
  if (!client_.connect_to_peer(peer->ip, *login, node.tls().get())) return unreachable(client_.reason());
  if (const auto auth = login->credentials.auth_request(); !auth.empty()) {
    Requests request;
    request.add(Database(), auth);
    push(std::move(request), Kind::kLogin);
  }
  // Addresses are given to others: the node there may be of another cluster.
  Requests request;
  request.add(Database(), {"CLUSTER", "MYID"});
  push(std::move(request), Kind::kName);
  return {};
}

Requests PeerLink::spare() {
  if (spare_.empty()) return {};
  Requests requests = std::move(spare_.back());
  spare_.pop_back();
  return requests;
}

void PeerLink::push(Requests&& requests, Kind kind) {
  if (batches_.empty()) last_progress_ = monotonic_now();
  bytes_ += requests.size();
  batches_.push_back({.requests = std::move(requests), .kind = kind});
}

void PeerLink::send(Requests&& writes) {
  writes.empty() ? spare_.push_back(std::move(writes)) : push(std::move(writes), Kind::kWrites);
}

void PeerLink::ask(const std::vector<std::string>& request) {
  Requests question;
  question.add(Database(), std::vector<std::string_view>(request.begin(), request.end()));
  push(std::move(question), Kind::kQuestion);
}

Result<std::string> PeerLink::call(const std::vector<std::string>& request) {
  ask(request);
  if (const Result<bool> answered = wait(Instant::max()); !answered) return std::unexpected(answered.error());
  return answer_;
}

Result<bool> PeerLink::wait(Instant until, size_t unanswered) {
  // A link with room still writes what the socket takes at once.
  while (status_ && !batches_.empty()) {
    const bool has_room = bytes_ <= unanswered;
    const size_t before = written_batches_;
    status_ = exchange(has_room ? Instant() : std::min(until, last_progress_ + kSilence));
    if (has_room && (written_batches_ <= before || written_batches_ == batches_.size())) break;
    if (!has_room && monotonic_now() >= until) break;
  }
  if (!status_) return std::unexpected(status_.error());
  return bytes_ <= unanswered;
}

Status PeerLink::exchange(Instant until) {
  const bool writes = written_batches_ < batches_.size();
  std::string_view out = writes ? batches_[written_batches_].requests.bytes().substr(written_bytes_) : "";
  const size_t unwritten = out.size();
  const Result<bool> progress = client_.exchange(out, until);
  if (progress.value_or(false)) last_progress_ = monotonic_now();
  written_bytes_ += unwritten - out.size();
  if (writes && out.empty()) {
    ++written_batches_;
    written_bytes_ = 0;
  }
  if (Status s = take_replies(); !s) return s;
  if (!progress) return fail(fmt::format("the connection to {} is lost: {}", peer_.view(), client_.reason()));
  if (monotonic_now() - last_progress_ < kSilence) return {};
  return fail(fmt::format("{} has not answered for {} s", peer_.view(), kSilence.count() / 1000));
}

Status PeerLink::take_replies() {
  constexpr size_t kMostSpare = 8;
  while (!batches_.empty()) {
    const Result<std::string_view> reply = client_.buffered_reply();
    if (!reply) return fail(fmt::format("{} does not speak RESP", peer_.view()));
    if (reply->empty()) return {};
    Batch& batch = batches_.front();
    if (Status s = take_reply(batch, *reply); !s) return s;
    if (++batch.answered < batch.requests.count()) continue;
    if (written_batches_ == 0) return fail(fmt::format("{} answers before it is asked", peer_.view()));
    bytes_ -= batch.requests.size();
    batch.requests.clear();
    if (batch.kind == Kind::kWrites && spare_.size() < kMostSpare) spare_.push_back(std::move(batch.requests));
    batches_.pop_front();
    --written_batches_;
  }
  return {};
}

Status PeerLink::take_reply(const Batch& batch, std::string_view reply) {
  if (batch.kind == Kind::kWrites && !reply.starts_with('-')) return {};
  const std::string line = as_line(reply);
  switch (batch.kind) {
    case Kind::kWrites:
      return fail(fmt::format("the target {} refuses the key {:?}: {}", peer_.view(),
                              batch.requests.key_of(batch.answered).substr(0, kShownOfKey), plain_error(line)));
    case Kind::kLogin:
      if (line == "+OK") break;
      return fail(fmt::format("{} refused our password (masterauth): {}", peer_.view(), plain_error(line)));
    case Kind::kName:
      if (line == "+" + peer_.str()) break;
      if (line.starts_with('-'))
        return fail(fmt::format("{} does not say its ID: {}", peer_.view(), plain_error(line)));
      return fail(
          fmt::format("at the address of {} answers another node: {}", peer_.view(), plain_error(line).substr(1)));
    case Kind::kQuestion:
      answer_ = line;
  }
  return {};
}

}  // namespace guccho::migration
