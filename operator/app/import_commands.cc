// Runs and words the result of import, compare and takeover.
#include <fmt/format.h>

#include "operator/app/transfer_commands.h"
#include "operator/transfer/import/compare.h"
#include "operator/transfer/import/import.h"

namespace guccho::ops::app {

using namespace transfer;

Result<TransferResult> do_import(const Transfer& command, TransferParts& parts, const Run& run) {
  if (parts.merge.selection.is_given()) {
    const Result<Merged> some = import_selected(*parts.source, *parts.cluster, parts.merge, run);
    if (!some) return error_of(some);
    TransferResult out{{fmt::format("{} {} keys", command.dry_run ? "would copy" : "copied", some->keys)},
                       {{"keys", some->keys}, {"byScan", true}}};
    add_merged(out, *some, command.dry_run);
    return out;
  }
  const Result<Imported> done =
      import_keys(*parts.source, *parts.cluster, {command.replace, command.skip_modules, command.accept_rewind}, run);
  if (!done) return error_of(done);
  TransferResult out{{fmt::format("the import has ended with {} keys", done->keys)},
                     {{"keys", done->keys}, {"byScan", done->by_scan}}};
  add_skipped(out, done->skipped);
  if (!done->by_scan) return out;
  out.lines.emplace_back(
      "The copy is of no single moment: writes and deletions since it began may be missing, and no later ones follow.");
  out.lines.emplace_back("`guccho compare` finds such keys. `guccho takeover` opens the cluster to writes.");
  return out;
}

Result<TransferResult> do_compare(TransferParts& parts, const Run& run) {
  const Result<Compared> done = compare(*parts.source, *parts.cluster, run);
  if (!done) return error_of(done);
  TransferResult out{.json = {{"keys", done->keys},
                              {"different", done->different},
                              {"librariesDiffer", done->libraries_differ},
                              {"indexes", OrderedJson::array()},
                              {"examples", OrderedJson::array()}},
                     .is_good = done->different == 0 && !done->libraries_differ && done->indexes.empty()};
  for (const Difference& each : done->examples) {
    out.lines.push_back(fmt::format("{}: {} in database {}", each.kind, quoted_key(each.key), each.db.value));
    out.json["examples"].push_back({{"kind", each.kind}, {"database", each.db.value}, {"key", quoted_key(each.key)}});
  }
  for (const IndexDifference& each : done->indexes) {
    out.lines.push_back(fmt::format("{}: the index or alias {}", each.kind, quoted_key(each.name)));
    out.json["indexes"].push_back({{"kind", each.kind}, {"name", quoted_key(each.name)}});
  }
  if (done->libraries_differ) out.lines.emplace_back("the function libraries differ");
  out.lines.push_back(fmt::format("{} of {} keys differ{}", done->different, done->keys,
                                  done->indexes.empty() ? "" : ", and so do the indexes"));
  return out;
}

Result<TransferResult> do_takeover(const Transfer& command, TransferParts& parts, const Run& run) {
  const Result<TakenOver> done =
      take_over(*parts.cluster, {command.force, command.or_force, command.accept_partial}, run);
  if (!done) return error_of(done);
  const std::string line = !done->was_marked
                               ? "no import or restore has marked the cluster"
                               : fmt::format("the cluster takes writes, and has {} keys{}", done->keys,
                                             done->is_complete ? "" : ". It may lack writes of its source");
  return TransferResult{{line},
                        {{"wasMarked", done->was_marked}, {"complete", done->is_complete}, {"keys", done->keys}}};
}

}  // namespace guccho::ops::app
