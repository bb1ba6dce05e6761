// The handlers of the JSON commands, by file.
#pragma once

#include <span>

#include "node/commands/command.h"

namespace guccho::commands::records {

std::span<const CommandSpec> json_documents();

}  // namespace guccho::commands::records

namespace guccho::json {

class Call;

namespace handlers {

// json_get.cc
void get(Call& call);
void mget(Call& call);

// json_inspect.cc
void arrindex(Call& call);
void arrlen(Call& call);
void debug_help(Call& call);
void debug_memory(Call& call);
void objkeys(Call& call);
void objlen(Call& call);
void as_resp(Call& call);
void string_length(Call& call);
void type(Call& call);

// json_set.cc
void clear(Call& call);
void del(Call& call);
void merge(Call& call);
void mset(Call& call);
void set(Call& call);

// json_arrays.cc
void arrappend(Call& call);
void arrinsert(Call& call);
void arrpop(Call& call);
void arrtrim(Call& call);

// json_scalars.cc
void numincrby(Call& call);
void nummultby(Call& call);
void numpowby(Call& call);
void strappend(Call& call);
void toggle(Call& call);

}  // namespace handlers
}  // namespace guccho::json
