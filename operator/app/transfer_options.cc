// Flags in groups, which several commands share.
#include "operator/app/transfer_options.h"

#include <CLI/CLI.hpp>

namespace guccho::ops::app {
namespace {

constexpr const char* kTransferFooter =
    "A URI is redis://[[USER]:PASSWORD@]HOST[:PORT], or rediss:// for TLS. Other users can see a command line, so\n"
    "prefer GUCCHO_PASSWORD and GUCCHO_USER, and for a source GUCCHO_SOURCE_PASSWORD and GUCCHO_SOURCE_USER.\n"
    "A place is a folder, or s3://BUCKET/PREFIX with the keys in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.\n"
    "Exit status: 0 done, 1 failed or different, 2 wrong usage.";

void add_tls(CLI::App& command, const std::string& prefix, const char* group, Endpoint& endpoint) {
  const auto add = [&](const char* name, std::string& value, const char* help, const char* type) {
    return command.add_option("--" + prefix + name, value, help)->type_name(type)->group(group);
  };
  add("cacert", endpoint.authorities, "authorities of its certificates (default: the system's)", "FILE");
  auto* certificate = add("cert", endpoint.certificate, "a client certificate", "FILE");
  certificate->needs(add("key", endpoint.key, "its private key", "FILE")->needs(certificate));
  add("sni", endpoint.server_name, "the name in its certificates (default: the host)", "NAME");
}

void add_cluster(CLI::App& command, const char* flag, auto& values) {
  add_where(command, values.where);
  command.add_option(flag, values.cluster.uri, "any node of the cluster (default: the local cluster)")
      ->type_name("URI")
      ->excludes("--state", "--name");
  add_tls(command, "", "TLS of the cluster", values.cluster);
}

void add_source(CLI::App& command, Transfer& values) {
  command.add_option("--from", values.source.uri, "Redis, Valkey or Guccho: a single server, or any node of a cluster")
      ->type_name("URI")
      ->required();
  add_cluster(command, "--to", values);
  add_tls(command, "source-", "TLS of the source", values.source);
}

CLI::Option* add_place(CLI::App& command, const char* flag, const char* help, Transfer& values) {
  const auto add = [&](const char* name, std::string& value, const char* text, const char* type) {
    command.add_option(name, value, text)->type_name(type)->group("S3");
  };
  CLI::Option* place = command.add_option(flag, values.place, help)->type_name("PLACE");
  add("--s3-endpoint", values.s3_endpoint, "of another store than AWS (default: $AWS_ENDPOINT_URL)", "URL");
  add("--s3-region", values.s3_region, "(default: $AWS_REGION, else us-east-1)", "NAME");
  add("--s3-cacert", values.s3_authorities, "authorities of its certificate (default: the system's)", "FILE");
  add("--s3-addressing", values.s3_addressing, "path or virtual-host (default: path with --s3-endpoint)", "STYLE");
  add("--s3-sse", values.s3_encryption, "server-side encryption: AES256 or aws:kms", "KIND");
  add("--s3-sse-kms-key", values.s3_kms_key, "the key for aws:kms (default: the bucket's)", "ID");
  return place;
}

CLI::Option* add_age(CLI::App& command, const char* flag, uint64_t& seconds, const char* help) {
  const std::map<std::string, uint64_t> units = {{"s", 1}, {"m", 60}, {"h", 3600}, {"d", 86'400}, {"w", 604'800}};
  return command.add_option(flag, seconds, help)
      ->type_name("AGE")
      ->transform(CLI::AsNumberWithUnit(units, CLI::AsNumberWithUnit::UNIT_REQUIRED).description(""))
      ->check(CLI::Range(uint64_t{1}, uint64_t{UINT32_MAX}).description(""));
}

// An unset shell variable must not turn encryption off, or select other data.
std::string refuse_empty_value(const std::string& value) {
  return value.empty() ? "its value is empty" : "";
}

// CLI11 would split a value such as [a,b] for a vector.
CLI::Option* add_repeated(CLI::App& command, const char* flag, std::vector<std::string>& values, const char* help) {
  return command
      .add_option_function<std::string>(
          flag, [&values](const std::string& value) { values.push_back(value); }, help)
      ->trigger_on_parse()
      ->check(refuse_empty_value);
}

void add_archive(CLI::App& backup, Transfer& values) {
  constexpr const char* kGroup = "Continuous archive";
  auto* follow =
      backup.add_flag("--follow", values.follow, "go on storing all writes, for `restore --at`, until a signal")
          ->excludes("--id")
          ->group(kGroup);
  add_age(backup, "--base-every", values.base_every_seconds, "begin a new chain after this time (default: 24h)")
      ->needs(follow)
      ->group(kGroup);
  backup.add_option("--hold", values.hold_millis, "writes wait so long at most for a checkpoint (default: 5)")
      ->type_name("MS")
      ->check(CLI::Range(1, 500).description(""))
      ->needs(follow)
      ->group(kGroup);
}

void add_packing(CLI::App& backup, Transfer& values) {
  backup.add_flag("--compress", values.compress, "compress the files with zstd");
  add_repeated(backup, "--encrypt-to", values.recipients,
               "encrypt the files to this public key of age; may be repeated")
      ->type_name("RECIPIENT");
}

void add_identity(CLI::App& command, Transfer& values) {
  command.add_option("--identity", values.identity, "the private key of an encrypted backup, as age-keygen writes it")
      ->type_name("FILE")
      ->check(refuse_empty_value);
}

void add_key_choice(CLI::App& command, Transfer& values, const char* group) {
  add_repeated(command, "--match", values.patterns, "only keys that match, as for KEYS; may be repeated")
      ->type_name("PATTERN")
      ->group(group);
  command.add_option("--db", values.databases, "only keys of this database; may be repeated")
      ->type_name("N")
      ->allow_extra_args(false)
      ->check(refuse_empty_value)
      ->check(CLI::Range(0, 4095).description(""))
      ->group(group);
}

void add_selection(CLI::App& command, Transfer& values) {
  constexpr const char* kGroup = "Some keys, into a cluster that serves";
  add_key_choice(command, values, kGroup);
  command.add_flag("--overwrite", values.overwrite, "also replace the selected keys that exist")->group(kGroup);
}

void add_recover(CLI::App& command, Transfer& values) {
  constexpr const char* kGroup = "Without these flags, all files are compared and nothing is changed";
  add_cluster(command, "--to", values);
  command.add_flag("--apply", values.apply, "add the keys that are absent from the cluster")->group(kGroup);
  command.add_flag("--overwrite", values.overwrite, "as --apply, and also replace the keys that differ")->group(kGroup);
  add_key_choice(command, values, kGroup);
  add_repeated(command, "--file", values.files, "only this file; may be repeated")->type_name("NAME")->group(kGroup);
  command.add_flag("--list", values.list, "print each key with its file, state and database")->group(kGroup);
  add_repeated(command, "--discard", values.discards, "remove this file for good; may be repeated")
      ->type_name("NAME")
      ->excludes("--apply", "--overwrite", "--match", "--db", "--file", "--list")
      ->group(kGroup);
}

// Empty: the flags go together.
std::string conflict_of_selection(Transfer::Verb verb, const Transfer& values) {
  if (verb == Transfer::Verb::kRecover) return "";
  if (values.patterns.empty() && values.databases.empty()) {
    if (verb == Transfer::Verb::kImport && values.dry_run) return "--dry-run needs --match or --db";
    return values.overwrite ? "--overwrite needs --match or --db" : "";
  }
  if (values.replace) return "--replace deletes all keys. With --match or --db, --overwrite replaces the selected ones";
  const char* flag = values.if_empty ? "--if-empty" : values.missing_ok ? "--missing-ok" : "--accept-rewind";
  const bool has_flag = values.if_empty || values.missing_ok || !values.accept_rewind.empty();
  return has_flag ? std::string(flag) + " does not go with --match or --db" : "";
}

void add_retention(CLI::App& command, Transfer& values) {
  command.add_option("--series", values.series, "a name for backups that --keep counts together")->type_name("NAME");
  command.add_option("--keep", values.keep, "remove all but the cluster's newest N backups of the series")
      ->type_name("N")
      ->check(CLI::Range(1, 1'000'000).description(""));
  add_age(command, "--keep-for", values.keep_seconds, "remove only backups that are older, such as 36h or 30d");
  command.add_option("--cluster-id", values.cluster_id, "the cluster's ID in its backups (default: found by node IDs)")
      ->type_name("ID");
  command.add_flag("--adopt", values.adopt, "also prune the series' backups of 0.2.0, which name no cluster");
}

}  // namespace

void add_top(CLI::App& command, Top& values) {
  add_cluster(command, "--from", values);
  command.add_flag("--once", values.once, "print one screen, and exit");
  command.add_flag("--json", values.json, "for programs, one object a line");
  const auto check_interval = [](const std::string& text) {
    const double seconds = std::strtod(text.c_str(), nullptr);
    return seconds >= 0.2 && seconds <= 3600 ? "" : "it must be from 0.2 to 3600 seconds";
  };
  command.add_option("--interval", values.interval_seconds, "time between two looks (default: 2)")
      ->type_name("SECONDS")
      ->check(check_interval);
  command.footer("A URI is redis://HOST[:PORT], or rediss:// for TLS. GUCCHO_USER and GUCCHO_PASSWORD give the login.");
}

void add_transfer_commands(CLI::App& app, Transfer& values, std::optional<Transfer::Verb>& verb) {
  using enum Transfer::Verb;
  const auto add = [&](CLI::App& parent, const char* name, Transfer::Verb own, const char* help) -> CLI::App& {
    CLI::App* command = parent.add_subcommand(name, help)->footer(kTransferFooter);
    command->preparse_callback([&verb, own](size_t) { verb = own; })->require_subcommand(0, 1);
    command->add_flag("--json", values.json, "progress and result for programs, one object a line");
    command->add_option("--result-file", values.result_file, "also gets the result's object, without its lists")
        ->type_name("FILE");
    command->add_option("--wait", values.wait_seconds, "how long to go on trying while a cluster or a store fails")
        ->type_name("SECONDS")
        ->capture_default_str();
    command->add_flag("--wait-for-connection", values.wait_for_connection, "--wait also covers the first connection");
    return *command;
  };
  const auto add_id = [&](CLI::App& command, const char* help) {
    return command.add_option("--id", values.id, help)->type_name("ID");
  };
  constexpr const char* kSkipModules = "leave out the data of Redis modules, and count it";
  constexpr const char* kBackups = "the place of the backups";

  CLI::App& backup = add(app, "backup", kBackup, "back all shards up at one moment; list, verify and prune backups");
  add_place(backup, "--to", "a folder or s3://BUCKET/PREFIX", values);
  add_cluster(backup, "--from", values);
  add_id(backup, "the backup's name (default: the time); if it is there already, nothing is done");
  add_retention(backup, values);
  add_packing(backup, values);
  add_archive(backup, values);
  backup.add_option("--loss", values.loss, "names the cluster's last loss of data; a new name holds the backup before")
      ->type_name("NAME");

  CLI::App& list = add(backup, "list", kList, "the backups of a place");
  add_place(list, "--in", kBackups, values)->required();
  add_id(list, "this backup alone");

  CLI::App& verify = add(backup, "verify", kVerify, "read a backup, and check all its files");
  add_place(verify, "--in", kBackups, values)->required();
  add_id(verify, "(default: the newest backup and the newest chain)");
  verify.add_flag("--all", values.all, "read every backup and chain of the place")->excludes("--id");
  add_identity(verify, values);

  CLI::App& prune = add(backup, "prune", kPrune, "remove old backups, but never the last good one");
  add_place(prune, "--in", kBackups, values)->required();
  add_retention(prune, values);
  add_id(prune, "remove this backup alone, even if it is held")
      ->excludes("--keep", "--keep-for", "--adopt", "--cluster-id");
  prune.add_flag("--dry-run", values.dry_run, "show the result, and remove nothing");

  CLI::App& restore = add(app, "restore", kRestore, "fill a cluster of any size from a backup or from RDB files");
  add_place(restore, "--from", "a place of backups, one backup, RDB or AOF files, or - for standard input", values)
      ->required();
  add_cluster(restore, "--to", values);
  add_id(restore, "the backup, or with --at the chain (default: the newest)");
  restore.add_option("--at", values.at, "a time in the archive, such as 2026-05-01T10:20:30Z or '10m ago', or latest")
      ->type_name("TIME")
      ->check(refuse_empty_value);
  restore.add_flag("--shift-ttl", values.shift_ttl, "give each key the time to live that it had left back then");
  add_identity(restore, values);
  add_selection(restore, values);
  auto* replace =
      restore.add_flag("--replace", values.replace, "delete the cluster's keys and function libraries first");
  restore.add_flag("--if-empty", values.if_empty, "succeed without a change if the cluster has keys")
      ->excludes(replace);
  restore.add_flag("--missing-ok", values.missing_ok, "succeed without a change if the place has no file at all");
  restore.add_option("--cluster-id", values.cluster_id, "take a backup or a chain of this cluster")->type_name("ID");
  restore.add_flag("--dry-run", values.dry_run,
                   "check the files, the commands, the rights and the room, and change nothing");
  restore.add_flag("--skip-modules", values.skip_modules, kSkipModules);
  restore.add_flag("--wrong-checksum-ok", values.wrong_checksum_ok, "take an AOF that was edited by hand");
  restore
      .add_option("--replay-memory", values.replay_mebibytes,
                  "of the local node that tries the commands of a log (default: most of the free memory)")
      ->type_name("MIB")
      ->check(CLI::Range(uint64_t{64}, uint64_t{1} << 30).description(""));

  add_recover(add(app, "recover", kRecover, "show the keys that nodes have set aside, and bring them back"), values);

  CLI::App& import = add(app, "import", kImport, "copy a running server or cluster, and follow it until a takeover");
  add_source(import, values);
  add_selection(import, values);
  import.add_flag("--dry-run", values.dry_run, "with --match or --db: check and count, and change nothing");
  import.add_flag("--replace", values.replace, "delete the cluster's own keys, or an earlier copy");
  import.add_flag("--skip-modules", values.skip_modules, kSkipModules);
  import
      .add_option("--accept-rewind", values.accept_rewind, "copy a source that went back in time; its error has NAME")
      ->type_name("NAME");

  add_source(add(app, "compare", kCompare, "compare all keys of a server or cluster with those of this cluster"),
             values);

  CLI::App& takeover =
      add(app, "takeover", kTakeover, "let an import catch up and end, then open the cluster to writes");
  add_cluster(takeover, "--to", values);
  takeover.add_flag("--force", values.force, "take the copy as it is, since the source or the import is gone");
  takeover.add_flag("--or-force", values.or_force, "do so only if the import has not caught up within --wait");
  takeover.add_flag("--accept-partial", values.accept_partial,
                    "as --force, even if the keys of some slots are missing");
}

Command transfer_of(Transfer::Verb verb, Transfer values) {
  const auto usage = [](const std::string& text) {
    return Print{"guccho: " + text + " (--help shows the usage)\n", kBadUsage};
  };
  if (verb == Transfer::Verb::kBackup && values.place.empty()) return usage("--to is required");
  if (verb == Transfer::Verb::kPrune && values.keep == 0 && values.keep_seconds == 0 && values.id.empty())
    return usage("--keep, --keep-for or --id is required");
  if (const std::string conflict = conflict_of_selection(verb, values); !conflict.empty()) return usage(conflict);
  if (values.follow && values.series.empty()) values.series = "archive";
  values.verb = verb;
  return values;
}

}  // namespace guccho::ops::app
