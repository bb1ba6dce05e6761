// Most flags are passed on to the guccho command in a Job.
#include "operator/app/plugin_options.h"

#include <CLI/CLI.hpp>

#include "node/base/clock.h"
#include "operator/app/time_argument.h"
#include "operator/model/print.h"

namespace guccho::ops::app {
namespace {

// An unset shell variable must not select a default.
std::string refuse_no_text(const std::string& value) {
  return value.empty() ? "its value is empty" : "";
}

CLI::Option* pass_on(CLI::App& command, Plugin& out, const std::string& flag, const char* type, const char* help) {
  const auto add = [&out, flag](const std::string& value) { out.job_flags.push_back(flag + "=" + value); };
  return command.add_option(flag)->description(help)->type_name(type)->check(refuse_no_text)->each(add);
}

CLI::Option* pass_switch_on(CLI::App& command, Plugin& out, const std::string& flag, const char* help) {
  return command.add_flag_callback(flag, [&out, flag] { out.job_flags.push_back(flag); }, help);
}

void add_store_choice(CLI::App& command, Plugin& out) {
  command.add_option("--store", out.store, "a RedisBackupStore (default: the one that the cluster names)")
      ->type_name("NAME")
      ->check(refuse_no_text);
  command.add_option("--from-cluster", out.from_cluster, "read the backups of another cluster, which may be gone")
      ->type_name("[NAMESPACE/]NAME")
      ->check(refuse_no_text);
}

// The Job starts later, and has another time zone. So the time is resolved here.
void add_state_choice(CLI::App& command, Plugin& out) {
  const auto add_time = [&out](const std::string& value) {
    const Result<UnixMillis> time = parse_time_argument(value, wall_now());
    if (!time) throw CLI::ValidationError(time.error().text);
    out.job_flags.push_back("--at=" + (*time == UnixMillis::max() ? "latest" : time_text(*time)));
  };
  command
      .add_option_function<std::string>("--at", add_time, "a time such as 2026-05-01T10:20:30Z or '10m ago', or latest")
      ->type_name("TIME");
  pass_on(command, out, "--id", "ID", "a backup, or with --at a chain");
  pass_on(command, out, "--cluster-id", "UID", "chooses among clusters that had the same name");
  pass_switch_on(command, out, "--shift-ttl", "give each key the time to live that it had left back then");
  pass_switch_on(command, out, "--dry-run", "check and count, and change nothing");
  add_store_choice(command, out);
}

bool has_job_flag(const Plugin& command, std::initializer_list<std::string_view> beginnings) {
  return std::ranges::any_of(command.job_flags, [&](const std::string& flag) {
    return std::ranges::any_of(beginnings, [&](std::string_view each) { return flag.starts_with(each); });
  });
}

}  // namespace

void add_plugin_top(CLI::App& command, Plugin& out) {
  command.add_option("name", out.name, "the RedisCluster (default: the only one of the namespace)");
  pass_switch_on(command, out, "--once", "print one screen, and exit");
  pass_switch_on(command, out, "--json", "for programs, one object a line");
  pass_on(command, out, "--interval", "SECONDS", "time between two looks (default: 2)");
}

void add_plugin_backup(CLI::App& command, Plugin& out) {
  command.add_option("name", out.name, "the RedisCluster (default: the only one of the namespace)");
  add_store_choice(command, out);
  const auto add_verb = [&](const std::string& verb, const char* help) {
    return command.add_flag_callback("--" + verb, [&out, verb] { out.store_verb = verb; }, help);
  };
  CLI::Option* list = add_verb("list", "show the backups, the archive's windows, its flushes and mass deletions");
  CLI::Option* verify = add_verb("verify", "read the newest backup and the newest chain")->excludes(list);
  CLI::Option* prune = add_verb("prune", "remove old backups")->excludes(list)->excludes(verify);
  pass_on(command, out, "--id", "ID", "only this backup");
  pass_switch_on(command, out, "--all", "verify all backups and chains")->needs(verify);
  pass_on(command, out, "--keep", "N", "prune all but the newest N backups of the series")->needs(prune);
  pass_on(command, out, "--keep-for", "AGE", "prune only backups that are older, such as 30d")->needs(prune);
  pass_on(command, out, "--series", "NAME", "the series to prune, as --list shows it")->needs(prune);
  pass_on(command, out, "--cluster-id", "UID", "chooses among clusters that had the same name")->needs(prune);
  pass_switch_on(command, out, "--dry-run", "show the result, and remove nothing")->needs(prune);
  command.add_option("--image", out.image, "of the Job, if the cluster is gone (default: the operator's)")
      ->type_name("IMAGE")
      ->check(refuse_no_text);
}

void add_plugin_restore(CLI::App& command, Plugin& out) {
  command.add_option("name", out.name, "the RedisCluster that gets the keys")->required()->check(refuse_no_text);
  pass_on(command, out, "--match", "PATTERN", "the keys that match, as for SCAN; may be repeated")->take_all();
  pass_on(command, out, "--db", "N", "the keys of this database; may be repeated")->take_all();
  pass_switch_on(command, out, "--overwrite", "replace keys that exist");
  add_state_choice(command, out);
}

void add_plugin_rewind(CLI::App& command, Plugin& out) {
  command.add_option("name", out.name, "the RedisCluster")->required()->check(refuse_no_text);
  add_state_choice(command, out);
  command.add_flag("--no-backup", out.skips_backup,
                   "do not back the present keys up, as after a rewind that broke off");
}

void add_plugin_recover(CLI::App& command, Plugin& out) {
  command.add_option("name", out.name, "the RedisCluster (default: the only one of the namespace)");
  pass_switch_on(command, out, "--apply", "add the keys that are absent from the cluster");
  pass_switch_on(command, out, "--overwrite", "as --apply, and also replace the keys that differ");
  pass_on(command, out, "--match", "PATTERN", "only keys that match, as for SCAN; may be repeated")->take_all();
  pass_on(command, out, "--db", "N", "only keys of this database; may be repeated")->take_all();
  pass_on(command, out, "--file", "NAME", "only this file; may be repeated")->take_all();
  pass_switch_on(command, out, "--list", "print each key with its file, state and database");
  pass_on(command, out, "--discard", "NAME", "remove this file for good; may be repeated")
      ->take_all()
      ->excludes("--apply", "--overwrite", "--match", "--db", "--file", "--list");
}

std::string conflict_of_plugin_flags(const Plugin& command) {
  using enum Plugin::Verb;
  if (command.verb == kStatus || command.verb == kFailover || command.verb == kReplace || command.verb == kRestart ||
      command.verb == kCli)
    return "";
  if (!command.arguments.empty()) return "this command takes no arguments after --";
  if (command.verb == kRestore && !has_job_flag(command, {"--match=", "--db="}))
    return "restore needs --match or --db. To replace all keys, use `kubectl guccho rewind`";
  if (command.verb == kRewind && !has_job_flag(command, {"--at=", "--id="})) return "rewind needs --at or --id";
  const bool takes_own_backup =
      has_job_flag(command, {"--at=latest"}) && !has_job_flag(command, {"--id=", "--cluster-id="});
  if (command.verb == kRewind && takes_own_backup && command.from_cluster.empty() && !command.skips_backup)
    return "the latest state would be the backup that rewind makes first, so name a time or an ID";
  if (command.verb != kBackup) return "";
  if (command.store_verb.empty() && (!command.job_flags.empty() || !(command.from_cluster + command.image).empty()))
    return "--from-cluster, --id and --image need --list, --verify or --prune";
  const bool lacks_limit = command.store_verb == "prune" && !has_job_flag(command, {"--keep", "--id="});
  return lacks_limit ? "--prune needs --keep, --keep-for or --id" : "";
}

}  // namespace guccho::ops::app
