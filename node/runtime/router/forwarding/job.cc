// A job's calls, and when jobs go on.
#include "node/runtime/router/forwarding/job.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/forwarding/client.h"
#include "node/runtime/router/links/router_reply.h"
#include "node/runtime/worker/connection/rights.h"

namespace guccho::runtime {

namespace {

constexpr std::string_view kUnblockedReply = "-UNBLOCKED client unblocked via CLIENT UNBLOCK\r\n";
// An interruption that ends the connection without a reply.
constexpr std::string_view kClientClosed = "-ERR the client closed its connection\r\n";

bool is_told_of_own_writes(const Connection& c) {
  return c.router && c.tracking && !c.tracking->no_loop;
}

// A waiting job with a short request, and its coroutines.
constexpr size_t kJobBytes = 8192;

}  // namespace

Job::Job(Jobs& all, uint64_t id) : jobs(all), worker(all.worker_), upstreams(all.upstreams_), uses(all.uses_), id_(id) {
  renew_deadline();
}

commands::Caller Job::caller() const {
  return errand ? errand->caller : caller_of(*client);
}

commands::RoutedClient Job::place_in_line() const {
  if (client == nullptr) return {};
  const auto since = jobs.blocked_since_.find(client->id);
  if (since == jobs.blocked_since_.end()) return {.id = client->id};
  const auto waited = std::chrono::floor<Millis>(upstreams.now() - since->second);
  return {.id = client->id, .waited_ms = static_cast<uint32_t>(std::clamp<int64_t>(waited.count(), 0, UINT32_MAX))};
}

void Job::note_write_at(uint32_t upstream) {
  has_written_ = true;
  if (client != nullptr) note_write(*client, upstreams, upstream);
  if (errand) errand->wrote_at.push_back(upstream);
}

JobCommand::Ptr Job::set_command(JobCommand::Ptr command) {
  command_bytes_ = command->long_bytes();
  memory_.hold(command_bytes_);
  return std::exchange(command_, std::move(command));
}

std::vector<const JobCommand*> Job::all_commands() const {
  std::vector<const JobCommand*> all{&command()};
  for (const Follower& follower : followers) all.push_back(follower.command.get());
  return all;
}

Call Job::call_of_command(Slot at) const {
  Call call{.message = {.request = command_->request}, .route = Route(at)};
  call.message.describe(uses.script_inspector, *command_->spec, command_->args);
  return call;
}

std::string Job::run_here(const commands::CommandSpec& command, std::span<const std::string_view> words) {
  commands::Caller caller = caller_of(*client);
  caller.in_exec = true;  // nothing may be answered later
  caller.may_block = false;
  resp::Buffer out;
  uses.executor.execute(command, words, Slot(), caller, client, out);
  return std::string(out.view());
}

// ---- asking ----

void Job::send(Call& call, const cluster::NodeView& node) {
  UpstreamKind kind{.purpose = call.purpose};
  const bool is_clients = call.purpose == Purpose::kCommands || call.purpose == Purpose::kReplicaReads ||
                          call.purpose == Purpose::kAgedReads;
  if (client != nullptr && is_clients) kind = {call.purpose, client->resp, client->db};
  // A command that waits for a script's lock must not hold up that script's errand.
  if (errand && is_clients) kind = {Purpose::kQuestions, errand->caller.resp, errand->caller.db};
  kind = call.kind.value_or(kind);
  if (kind.purpose == Purpose::kCommands || kind.purpose == Purpose::kSteps || kind.purpose == Purpose::kTurns)
    call.message.client = routed_for;
  if (kind.purpose == Purpose::kLocks) call.message.client = {.id = routed_for.id};
  // A blocked command that follows its slot keeps its place. Another server cannot be told of that.
  if (blocks && !command_->spec->keys.empty() && !worker.routes().has_other_server) {
    if (const commands::RoutedClient place = place_in_line(); place.waited_ms != 0) call.message.client = place;
  }
  if (call.alone && (!call.lease || call.lease->upstream().node() != node.id))
    call.lease = upstreams.lease(node.id, kind);
  Upstream& upstream = call.alone ? call.lease->upstream() : upstreams.shared(node, kind);
  call.node = node.id;
  if (!upstream.ready(node)) return call.route.note_refused_connection(view(), node.id, upstream.refusal());
  // This node counts who waits at it.
  set_counted(blocks && &node != &view().self() ? Counted::kAlsoAtOwner : Counted::kNo);
  if (client != nullptr && !outlives_client) attach_rights(call.message, *client);
  if (missing_++ == 0) tickets_.clear();
  const uint64_t ticket = tickets_.emplace_back(++jobs.last_id_);
  jobs.sent_[ticket] = {this, &call};
  call.state = Call::State::kUnderWay;
  call.fault = Fault::kNone;
  call.message.marks = upstream.takes_marks() ? call.marks : 0;
  if (!call.preface.empty()) upstream.tell(call.preface);
  upstream.send(call.message, call.asking || call.route.asks(), blocks ? Instant::max() : deadline_, jobs, ticket);
}

// A node redirects each queued command by itself, so no node says that a move has parted the keys of a transaction.
bool Job::find_keys_apart(Call& call) {
  const Target target = uses.locator.find_target(caller_of(*client), command_->exec->queue, {});
  if (!target.spans_primaries) return false;
  call.state = Call::State::kDone;
  call.reply = "-" + target.refusal.text + "\r\n";
  call.fault = Fault::kKeysApart;
  return true;
}

// Makes a call kNotDone that is to be sent again. False: not before the next tick.
bool Job::prepare_retry(Call& call) {
  if (call.state == Call::State::kUnknown && !call.message.writes) call.state = Call::State::kNotDone;
  if (call.state != Call::State::kRefused) return call.state != Call::State::kNotDone;
  if (call.is_exec && find_keys_apart(call)) return true;
  if (is_contention(call.fault)) renew_deadline();
  const bool at_once = call.route.follow(view(), call.fault, call.reply, call.node);
  if (call.fault == call.stops_at) return true;
  // The node closes the connection after these words: a command sent on it now would be lost with it.
  if (call.lease && call.fault == Fault::kUnblocked) std::exchange(call.lease, nullptr)->spoil();
  call.state = Call::State::kNotDone;
  return at_once;
}

Steps Job::at_owners(std::span<Call> calls) {
  std::vector<Call*> open;
  for (Call& call : calls) {
    if (call.state == Call::State::kNotDone) open.push_back(&call);
  }
  while (interruption.empty()) {
    const Instant began = upstreams.now();
    for (Call* call : open) {
      const cluster::NodeView* node = call->route.next_node(view());
      call->message.kept = call->message.writes;
      const bool paused_here = node == &view().self() && worker.node().pauses.holds(worker.now(), call->message.writes);
      if (node != nullptr && !paused_here) send(*call, *node);
    }
    Suspension replies{*this};
    co_await replies;
    // The time in which a blocking command had its place does not count.
    if (blocks && calls.front().state != Call::State::kNotDone) deadline_ += upstreams.now() - began;
    bool at_once = true;
    for (Call* call : open) {
      if (prepare_retry(*call)) continue;
      at_once = false;
      call->route.forget_redirections();
    }
    std::erase_if(open, [](const Call* call) { return call->state != Call::State::kNotDone; });
    if (open.empty()) break;
    if (!at_once) {
      if (!std::exchange(waited_, true)) worker.stats().router_waits.add();
      const auto is_given_up = [this](const Call* call) { return upstreams.is_given_up(call->route.slot()); };
      if (is_overdue() || std::ranges::all_of(open, is_given_up)) {
        worker.stats().router_timeouts.add();
        break;
      }
      co_await sleep();
    }
    judge_again();
  }
}

Steps Job::at_nodes(std::span<Call> calls, std::optional<Millis> patience) {
  for (Call& call : calls) {
    call.state = Call::State::kNotDone;
    const cluster::NodeView* node = view().find(call.node);
    if (node != nullptr && is_reachable(*node)) send(call, *node);
  }
  if (patience) patient_until_ = upstreams.now() + *patience;
  Suspension replies{*this};
  co_await replies;
  patient_until_ = Instant::max();
}

Steps Job::at_nodes(std::span<Call> calls, Patience patience) {
  works_from_ = upstreams.now() + patience.for_silence / 4;
  works_until_ = upstreams.now() + patience.for_work;
  co_await at_nodes(calls, patience.for_silence);
  works_until_ = {};
}

void Job::extend_patience() {
  constexpr Millis kExtension{500};
  if (upstreams.now() < works_from_ || upstreams.now() >= works_until_) return;
  bool all_work = true;
  for (const uint64_t ticket : tickets_) {
    if (const auto sent = jobs.sent_.find(ticket); sent != jobs.sent_.end())
      all_work &= upstreams.shows_life(sent->second.call->node);
  }
  if (all_work) patient_until_ = std::max(patient_until_, upstreams.now() + kExtension);
}

Job::Suspension Job::await_wake() {
  sleeps_ = awaits_wake_ = true;
  return {*this};
}

Job::Suspension Job::sleep() {
  sleeps_ = true;
  jobs.sleepers_.push_back(id_);
  return {*this};
}

Job::Suspension Job::yield() {
  worker.post([&all = jobs, id = id_] { all.wake(id); });
  return sleep();
}

Job::Suspension Job::let_others_run() {
  sleeps_ = true;
  jobs.ready_.push_back(id_);
  return {*this};
}

Millis Job::time_left() const {
  return std::max(std::chrono::ceil<Millis>(deadline_ - upstreams.now()), Forwarder::kTick);
}

bool Job::is_overdue() const {
  return upstreams.now() >= std::min(deadline_, patient_until_);
}

// ---- the end ----

Connection* Job::take_client() {
  if (client == nullptr) return nullptr;
  jobs.by_client_.erase(client->id);
  Connection* c = std::exchange(client, nullptr);
  c->routed.gathers = false;
  return c->closing() ? nullptr : c;
}

void Job::end_gathering() {
  has_begun_ = true;
  if (client->routed.gathers && client->held() == Hold::kNone) client->hold(Hold::kDrain);
}

bool Job::has_follower() {
  if (client == nullptr || client->closing()) followers.clear();
  return !followers.empty();
}

void Job::take_follower() {
  if (!has_follower()) return void(take_client());  // the answer has closed the connection
  sequence = followers.front().sequence;
  set_command(std::move(followers.front().command));
  followers.pop_front();
  interruption.clear();
  renew_deadline();
}

void Job::answer(std::string_view reply) {
  if (answer_to) return answer_to(reply);
  if (has_follower()) {
    client->fill_reply(sequence, reply);
    return take_follower();
  }
  Connection* c = take_client();
  if (c == nullptr) return;
  // Clients connect again after a closed connection, and take an error for the end.
  if (blocks && reply == kUnblockedReply && worker.node().shutdown.sends_clients_away()) return c->close_soon();
  const bool is_last = blocks && reply == kClientClosed;
  if (has_written_ && !is_last && is_told_of_own_writes(*c)) return jobs.answer_with_invalidations(*c, sequence, reply);
  c->close_after_reply |= is_last;
  c->fill_reply(sequence, is_last ? "" : reply);
}

void Job::answer_integer(int64_t number) {
  answer(fmt::format(":{}\r\n", number));
}

void Job::fail(std::string_view error) {
  if (answer_to && !errand) worker.stats().errors.record(error);
  if (answer_to) return answer(fmt::format("-{}\r\n", error));
  if (has_follower()) {
    answer_error(*client, sequence, error);
    return take_follower();
  }
  Connection* c = take_client();
  if (c == nullptr) return;
  // After UNCERTAIN, the node that would send the invalidations is gone.
  if (!has_written_ || !is_told_of_own_writes(*c) || fault_of_error(error) == Fault::kUncertain)
    return answer_error(*c, sequence, error);
  worker.stats().errors.record(error);
  resp::Buffer reply;
  resp::ReplyWriter(reply, c->resp).error(error);
  jobs.answer_with_invalidations(*c, sequence, reply.view());
}

void Job::answer(const Call& call) {
  if (call.state == Call::State::kDone) return answer(call.reply);
  const bool is_uncertain = call.state == Call::State::kUnknown && !blocks;
  interruption.empty() || is_uncertain ? fail(failure(call)) : answer(interruption);
}

void Job::proceed() {
  jobs.prepared_client_ = client->id;
  answer("");
  jobs.prepared_client_ = 0;
}

std::string Job::failure(const Call& call) const {
  if (call.state == Call::State::kDone || call.state == Call::State::kRefused)
    return std::string(resp::text_of(call.reply));
  if (call.state == Call::State::kUnknown && call.message.writes) return std::string(kUncertainWrite);
  return interruption.empty() ? call.route.failure(view()) : std::string(resp::text_of(interruption));
}

// ---- from outside ----

void Job::judge_again() {
  if (client == nullptr || !command_ || outlives_client || client->user->unrestricted() || !interruption.empty())
    return;
  const std::string denial =
      late_denial(worker.node(), caller_of(*client), *command_->spec, command_->args, command_->exec.get());
  if (!denial.empty()) interruption = "-" + denial + "\r\n";
}

std::vector<Lease*> Job::waiting_leases() const {
  std::vector<Lease*> leases;
  for (const uint64_t ticket : tickets_) {
    const auto sent = jobs.sent_.find(ticket);
    if (sent != jobs.sent_.end() && sent->second.call->lease) leases.push_back(sent->second.call->lease.get());
  }
  return leases;
}

void Job::rights_changed() {
  if (!blocks) return;
  judge_again();
  if (!interruption.empty()) hang_up();
}

void Job::client_closed() {
  if (!blocks || !interruption.empty()) return;
  if (command_->spec->keys.empty()) return client->close_soon();  // WAIT
  interruption = kClientClosed;
  hang_up();
}

// The other node answers the command if it need not wait, and else closes the connection.
void Job::hang_up() {
  worker.wake();
  for (Lease* lease : waiting_leases()) {
    lease->spoil();
    lease->upstream().hang_up_when_sent();
  }
}

bool Job::unblock(bool with_error) {
  if (!blocks) return false;
  worker.wake();
  if (sleeps_ && command_->spec->has(commands::kBlocking) && !command_->spec->keys.empty()) {
    const std::string_view at_timeout = client->resp == resp::Version::kResp3 ? "_\r\n" : "*-1\r\n";
    interruption = with_error ? kUnblockedReply : at_timeout;
    return true;
  }
  bool asked = false;
  for (const Lease* lease : waiting_leases()) {
    const uint64_t id = lease->upstream().remote_client();
    const cluster::NodeView* node = view().find(lease->upstream().node());
    if (id == 0 || node == nullptr) continue;  // it does not wait yet
    Upstream& other = upstreams.shared(*node, {.purpose = Purpose::kQuestions});
    if (!other.ready(*node)) continue;
    other.tell(encode({"CLIENT", "UNBLOCK", std::to_string(id), with_error ? "ERROR" : "TIMEOUT"}));
    asked = true;
  }
  return asked;
}

// ---- all jobs ----

Job& Jobs::start(const Procedure& procedure, Connection* client, uint64_t sequence) {
  const uint64_t id = ++last_id_;
  Job& job = *jobs_.emplace(id, std::make_unique<Job>(*this, id)).first->second;
  job.client = client;
  job.sequence = sequence;
  job.resume_at_ = job.steps_.emplace(procedure(job)).handle();
  if (client != nullptr) by_client_[client->id] = &job;
  ready_.push_back(id);
  memory_.hold(jobs_.size() * kJobBytes);
  note_growth(kJobBytes);
  return job;
}

// A few jobs may always run, so that a full node can still be drained. Blocked ones do not count, since they may never
// end.
bool Jobs::has_room(size_t transactions) const {
  constexpr size_t kAlwaysAllowed = 64;
  const size_t waiting = std::max(by_client_.size() - std::min(blocked_, by_client_.size()), transactions);
  return waiting < kAlwaysAllowed ||
         waiting * kJobBytes * worker_.node().workers.size() < memory_share(MemoryUse::kRouter);
}

void Jobs::answer_with_invalidations(Connection& c, uint64_t sequence, std::string_view reply) {
  if (of_client(c.id) != nullptr) return c.fill_reply(sequence, reply);  // a connection has one job at most
  start([&](Job& job) { return await_invalidations_(job, std::string(reply)); }, &c, sequence);
}

Job* Jobs::of_client(uint64_t client) const {
  const auto found = by_client_.find(client);
  return found == by_client_.end() ? nullptr : found->second;
}

void Jobs::count_as_blocked(Job& job) {
  job.blocks = true;
  job.set_counted(Job::Counted::kHere);
}

void Jobs::end_blocking(Job& job) {
  job.blocks = false;
  job.set_counted(Job::Counted::kNo);
}

void Job::set_counted(Counted counted) {
  const Counted before = std::exchange(counted_, counted);
  if (before == counted) return;
  if (before != Counted::kNo) --jobs.blocked_;
  if (before == Counted::kAlsoAtOwner) --jobs.forwarded_blocked_;
  if (counted != Counted::kNo) ++jobs.blocked_;
  if (counted == Counted::kAlsoAtOwner) ++jobs.forwarded_blocked_;
  uses.waiting.count_blocked();
}

void Jobs::client_gone(uint64_t client) {
  if (Job* job = of_client(client)) job->outlives_client ? void(job->take_client()) : remove(job->id_);
  blocked_since_.erase(client);
}

void Jobs::remove(uint64_t id) {
  const auto job = std::move(jobs_.extract(id).mapped());
  if (job->client != nullptr) by_client_.erase(job->client->id);
  for (const uint64_t ticket : job->tickets_) sent_.erase(ticket);
  job->set_counted(Job::Counted::kNo);
  memory_.hold(jobs_.size() * kJobBytes);
}

bool Jobs::run() {
  if (ready_.empty()) return false;
  for (const uint64_t id : std::exchange(ready_, {})) {
    const auto found = jobs_.find(id);
    if (found == jobs_.end()) continue;
    Job& job = *found->second;
    job.sleeps_ = false;
    job.resume_at_.resume();
    job.memory_.hold(job.command_bytes_);
    if (job.steps_->handle().done()) remove(id);
  }
  return true;
}

void Jobs::wake_sleepers() {
  ready_.insert(ready_.end(), sleepers_.begin(), sleepers_.end());
  sleepers_.clear();
}

void Jobs::wake(uint64_t id) {
  const auto job = jobs_.find(id);
  if (job == jobs_.end() || !job->second->sleeps_) return;
  if (std::exchange(job->second->awaits_wake_, false) || std::erase(sleepers_, id) != 0) ready_.push_back(id);
}

void Jobs::step() {
  wake_sleepers();
  for (const auto& [id, job] : jobs_) {
    job->extend_patience();
    if (upstreams_.now() < job->patient_until_) continue;
    for (const uint64_t ticket : job->tickets_) lost(ticket, true);
  }
}

Jobs::Sent Jobs::end_call(uint64_t ticket) {
  const auto found = sent_.extract(ticket);
  if (!found) return {};
  Job& job = *found.mapped().job;
  if (--job.missing_ == 0) ready_.push_back(job.id_);
  return found.mapped();
}

void Jobs::replied(uint64_t ticket, std::string_view reply, std::string_view first_error, const Upstream& from) {
  const auto [job, call] = end_call(ticket);
  if (call == nullptr) return;
  const Outcome outcome(call->message, reply, first_error);
  call->state = outcome.refused() ? Call::State::kRefused : Call::State::kDone;
  call->reply = outcome.reply();
  call->fault = outcome.fault();
  if (outcome.refused()) upstreams_.outages().note_refusal(from.node(), call->fault, upstreams_.now());
  // It may wait long for the replies of the other nodes.
  if (reply.size() > JobCommand::kUncountedBytes) job->memory_.hold(job->memory_.held() + reply.size());
  call->marked = from.is_marked();
  call->generation = from.generation();
  call->upstream = from.number();
  call->unchanged_since = from.unchanged_since();
  if (!outcome.refused() && call->message.writes) job->note_write_at(from.number());
}

void Jobs::lost(uint64_t ticket, bool sent) {
  if (Call* call = end_call(ticket).call) call->state = sent ? Call::State::kUnknown : Call::State::kNotDone;
}

void Jobs::undone(uint64_t ticket) {
  const auto [job, call] = end_call(ticket);
  if (call == nullptr) return;
  call->state = Call::State::kNotDone;
  if (job->blocks) job->renew_deadline();
}

}  // namespace guccho::runtime
