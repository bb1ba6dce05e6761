// CLIENT LIST, KILL and UNBLOCK over the clients of all nodes.
#include <algorithm>
#include <ranges>

#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/router/links/client_ids.h"

namespace guccho::runtime::procedures {

namespace {

// The client IDs among the arguments. A word that is no number ends a filter's list.
std::vector<uint64_t> named_ids(const commands::CommandSpec& spec, std::span<const std::string_view> args) {
  std::vector<uint64_t> ids;
  bool in_list = spec.fanout == commands::Fanout::kUnblockClient;
  for (const std::string_view word : args.subspan(2)) {
    const std::optional<int64_t> number = commands::parse_integer(word);
    if (in_list && number) ids.push_back(static_cast<uint64_t>(*number));
    if (!number) in_list = commands::equals_ignore_case("id", word);
  }
  return ids;
}

// By its line of CLIENT LIST. Names hold no blanks, so none can imitate a field.
bool connects_two_nodes(std::string_view line) {
  return line.contains(" lib-name=guccho-router ") || line.contains(" flags=S") || line.contains(" flags=M");
}

}  // namespace

bool names_clients_here(const Connection& c, const commands::CommandSpec& spec,
                        std::span<const std::string_view> args) {
  const std::vector<uint64_t> ids = named_ids(spec, args);
  const auto is_of = [](uint64_t prefix) { return [prefix](uint64_t id) { return client_id_prefix(id) == prefix; }; };
  if (ids.empty()) return spec.fanout == commands::Fanout::kUnblockClient;
  return std::ranges::any_of(ids, is_of(0)) || std::ranges::all_of(ids, is_of(client_id_prefix(c.id)));
}

// A node that does not answer serves no clients.
Steps list_clients(Job& job) {
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  co_await others_then_here(job, calls, kNodePatience);
  if (!calls.back().ok()) co_return job.answer(calls.back().reply);
  std::string text(resp::text_of(calls.back().reply));
  calls.pop_back();
  for (const Call& call : calls) {
    for (const auto part : std::views::split(call.ok() ? resp::text_of(call.reply) : "", '\n')) {
      const std::string_view line(part.begin(), part.end());
      if (!line.empty() && !connects_two_nodes(line)) text.append(line).append("\n");
    }
  }
  resp::Buffer reply;
  resp::ReplyWriter(reply, job.client->resp).verbatim("txt", text);
  job.answer(reply.view());
}

Steps end_clients(Job& job) {
  std::vector<Call> calls = for_other_nodes(job, job.command().request);
  co_await others_then_here(job, calls, std::nullopt);
  // CLIENT KILL with an address alone fails at all nodes but the client's.
  const auto killed = std::ranges::find(calls, "+OK\r\n", &Call::reply);
  if (killed != calls.end()) co_return job.answer(killed->reply);
  if (std::ranges::none_of(calls, &Call::ok)) co_return job.answer(calls.back().reply);
  std::erase_if(calls, [](const Call& call) { return call.fault == Fault::kNoSuchUser; });
  int64_t count = 0;
  for (const Call& call : calls) count += resp::integer_of(call.reply);
  answer_for_nodes(job, calls, false, ":" + std::to_string(count) + "\r\n");
}

}  // namespace guccho::runtime::procedures
