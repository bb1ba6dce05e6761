// Writing and reading EXEC ON-BEHALF-OF.
#include "node/runtime/worker/core/proxy_exec.h"

#include <vector>

#include "node/commands/permission.h"
#include "node/resp/writer.h"

namespace guccho::runtime {
namespace {

constexpr std::string_view kWord = "ON-BEHALF-OF";
constexpr size_t kName = 2;
constexpr size_t kFirstSelector = 3;

}  // namespace

std::string proxy_exec_request(const acl::User& user) {
  std::vector<std::string> words = {"EXEC", std::string(kWord), user.name()};
  for (const acl::Selector& selector : user.selectors()) words.push_back(selector.describe());
  resp::Buffer request;
  resp::append_request(request, std::vector<std::string_view>(words.begin(), words.end()));
  return std::string(request.view());
}

bool is_proxy_exec(std::span<const std::string_view> args) {
  return args.size() > kFirstSelector && args[1] == kWord;
}

Result<acl::UserRef> user_of_proxy_exec(std::span<const std::string_view> args, const config::Config& config,
                                        const acl::UserRef& proxy) {
  Result<acl::User> user =
      acl::User::by_proxy(commands::acl_rules(config), std::string(args[kName]), args.subspan(kFirstSelector), proxy);
  if (!user) return fail(user.error().text);
  return std::make_shared<const acl::User>(std::move(*user));
}

}  // namespace guccho::runtime
