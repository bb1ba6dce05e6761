// Numbers written anew, and results in the place of commands.
#include "node/commands/replicated.h"

#include <cstdlib>
#include <string>
#include <vector>

#include "node/base/real.h"
#include "node/commands/text.h"
#include "node/commands/type_commands.h"
#include "node/rdb/dump.h"
#include "node/store/keyspace.h"

namespace guccho::commands {

bool may_be_unusual_number(std::string_view text) {
  if (text.starts_with('(')) text.remove_prefix(1);
  if (text.starts_with('-') || text.starts_with('+')) text.remove_prefix(1);
  return text.size() > 1 && (text[0] == '0' ? to_lower(text[1]) == 'x' : static_cast<unsigned char>(text[0]) <= ' ');
}

void replicate_in_decimals(Context& c, size_t first, size_t step) {
  std::vector<std::string> request;
  for (size_t i = first; i < c.argc(); i += step) {
    if (!may_be_unusual_number(c.arg(i))) continue;
    if (request.empty()) request.assign(c.args.begin(), c.args.end());
    const size_t begin = request[i].starts_with('(') ? 1 : 0;
    RealText scratch;
    request[i].replace(begin, std::string::npos, print_real(std::strtod(request[i].c_str() + begin, nullptr), scratch));
  }
  if (!request.empty()) c.replicate_as(std::vector<std::string_view>(request.begin(), request.end()));
}

void replicate_stored(Context& c, const store::KeyRef& key) {
  if (!c.dirty() || c.rewritten() || c.caller.from_primary) return;
  const store::Entry* entry = c.data(key).find(key);
  if (entry == nullptr) return c.replicate_as({"DEL", key.bytes});
  c.replicate_as({"RESTORE", key.bytes, "0", rdb::dump(*entry), "REPLACE"});
}

void TypeCommands::replicate_restored(Context& c, std::span<std::string_view> request,
                                      const store::Entry& entry) const {
  const std::string payload = rdb::dump(entry);
  request[3] = payload;
  c.replicate_as(request);
}

}  // namespace guccho::commands
