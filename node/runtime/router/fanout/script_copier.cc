// When a node copies scripts and libraries, and the job that does it.
#include "node/runtime/router/fanout/script_copier.h"

#include <algorithm>

#include "node/base/log.h"
#include "node/rdb/functions.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/scripting/shebang.h"

namespace guccho::runtime {

namespace {

const cluster::NodeView* other_primary(const cluster::View& view) {
  const auto others = std::span(view.nodes).subspan(1);
  const auto found = std::ranges::find_if(others, [](const auto& n) { return n.slot_count != 0 && is_reachable(n); });
  return found == others.end() ? nullptr : &*found;
}

Steps ask_source(Job& job, Call& source, std::string request) {
  source.message.request = std::move(request);
  co_await job.at_node(source, job.worker.config().router_max_wait);
}

}  // namespace

// The command that brings a library of another primary here. Empty: this node has it, or a client's version of it.
std::string ScriptCopier::request_to_copy(const Job& job, const std::string& code) const {
  const Result<scripting::LibraryHead> head = scripting::parse_library_head(code);
  if (!head) return {};
  const scripting::LibrariesPtr own = job.worker.node().functions.current();
  const auto found = own->by_name.find(head->name);
  if (found == own->by_name.end()) return encode({"FUNCTION", "LOAD", code});
  const std::string& own_code = found->second->code;
  const bool is_old_copy = own_code != code && libraries_.contains(own_code);
  return is_old_copy ? encode({"FUNCTION", "LOAD", "REPLACE", code}) : "";
}

// A replica gets them from its primary. Sets `done` unless it is to be tried again.
Steps ScriptCopier::copy_libraries(Job& job, Call& source, bool& done) {
  // Clients may load libraries meanwhile, so each round that copied something is checked by another one.
  constexpr int kRounds = 3;
  const bool may_lack_some =
      is_new_primary_ || !libraries_.empty() || job.worker.node().functions.current()->by_name.empty();
  done = true;
  bool changed = may_lack_some;
  for (int round = 0; round < kRounds && std::exchange(changed, false) && job.worker.routes().is_primary; ++round) {
    const std::string dump = encode({"FUNCTION", "DUMP"});
    co_await ask_source(job, source, dump);
    done = source.state == Call::State::kDone;
    if (!source.ok()) co_return;
    const Result<std::vector<std::string>> codes =
        rdb::read_functions(rdb::payload_body(resp::text_of(source.reply)).value_or(""));
    if (!codes) co_return;
    for (const std::string& code : *codes) {
      Call load{.message = {.request = request_to_copy(job, code)}, .node = job.view().self().id};
      if (load.message.request.empty()) continue;
      job.worker.node().functions.note_copies({&code, 1});
      libraries_.insert(code);
      co_await job.at_node(load, std::nullopt);
      // ERR is the library's own fault. Other errors, such as OOM, pass.
      done = load.ok() || is_generic(load.fault);
      if (!done) co_return;
      changed |= load.ok();
      log::notice("Copying a function library of node {}: {}", source.node.view(), resp::text_of(load.reply));
    }
  }
}

Steps ScriptCopier::copy(Job& job) {
  // A client that makes a new text for each call fills the cache. The rest is fetched when somebody names it.
  constexpr size_t kMostScripts = 1000;
  const cluster::NodeView* primary = other_primary(job.view());
  if (primary == nullptr) co_return end(false);
  const bool shows_scripts = !primary->is_other_server();
  Call source{.purpose = Purpose::kQuestions, .alone = true, .node = primary->id};
  bool done = false;
  co_await copy_libraries(job, source, done);
  if (done && shows_scripts) {
    const std::string list = encode({"CLUSTER", "ROUTER", "SCRIPTS"});
    co_await ask_source(job, source, list);
    done = source.state == Call::State::kDone;
    const std::string names = source.reply;
    resp::Elements shas(names);
    for (size_t i = 0; i < kMostScripts && shas.left() != 0 && source.ok(); ++i) {
      const std::string show = encode({"SCRIPT", "SHOW", resp::text_of(shas.next())});
      co_await ask_source(job, source, show);
      procedures::keep_script(job, source);
    }
  }
  if (source.lease) source.lease->spoil();  // nobody needs it again
  end(done);
}

void ScriptCopier::end(bool done) {
  constexpr Millis kLongestPause{60'000};
  runs_ = false;
  if (done) return;
  wanted_ = true;
  not_before_ = upstreams_.now() + pause_;
  pause_ = std::min(2 * pause_, kLongestPause);
}

// A new primary copies when it has met the cluster, and again with its first slots: a router that did not know it yet
// may have loaded a library in between.
void ScriptCopier::step(const cluster::View& view) {
  const bool has_slots = view.self().slot_count != 0;
  is_new_primary_ = view.self().is_primary() && (is_new_primary_ || !has_slots);
  if (!std::exchange(had_slots_, has_slots) && has_slots && is_new_primary_) {
    wanted_ = true;
    not_before_ = {};
  }
  const bool has_met_primary = view.cluster_ok && view.size > (has_slots ? 1 : 0);
  if (!has_met_primary || !wanted_ || runs_ || upstreams_.now() < not_before_) return;
  wanted_ = false;
  runs_ = true;
  jobs_.start([this](Job& job) { return copy(job); }, nullptr, 0);
}

}  // namespace guccho::runtime
