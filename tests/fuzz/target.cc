// The table of targets.
#include "tests/fuzz/target.h"

namespace guccho::fuzz {

std::span<const Target> targets() {
  static constexpr Target kTargets[] = {
      {"acl_file", acl_file, acl_file_seeds},
      {"acl_rules", acl_rules, acl_rules_seeds},
      {"aof_manifest", aof_manifest, aof_manifest_seeds},
      {"aof_part", aof_part, aof_part_seeds},
      {"archive_head", archive_head, archive_head_seeds},
      {"backup_manifest", backup_manifest, backup_manifest_seeds},
      {"bloom_chunks", bloom_chunks, bloom_chunks_seeds},
      {"bloom_value", bloom_value, bloom_value_seeds},
      {"bus", bus, bus_seeds},
      {"count_min_value", count_min_value, count_min_value_seeds},
      {"cuckoo_value", cuckoo_value, cuckoo_value_seeds},
      {"hyperloglog", hyperloglog, hyperloglog_seeds},
      {"json_path", json_path, json_path_seeds},
      {"json_text", json_text, json_text_seeds},
      {"msgpack", msgpack, msgpack_seeds},
      {"nodes_conf", nodes_conf, nodes_conf_seeds},
      {"own_file", own_file, own_file_seeds},
      {"packed", packed, packed_seeds},
      {"rdb_file", rdb_file, rdb_file_seeds},
      {"rdb_functions", rdb_functions, rdb_functions_seeds},
      {"rdb_value", rdb_value, rdb_value_seeds},
      {"redis_conf", redis_conf, redis_conf_seeds},
      {"resp_reply", resp_reply, resp_reply_seeds},
      {"resp_request", resp_request, resp_request_seeds},
      {"s3_reply", s3_reply, s3_reply_seeds},
      {"script_head", script_head, script_head_seeds},
      {"search_query", search_query, search_query_seeds},
      {"series_value", series_value, series_value_seeds},
      {"sketch_chunks", sketch_chunks, sketch_chunks_seeds},
      {"structs", structs, structs_seeds},
      {"suggestions_value", suggestions_value, suggestions_value_seeds},
      {"t_digest_value", t_digest_value, t_digest_value_seeds},
      {"top_k_value", top_k_value, top_k_value_seeds},
  };
  return kTargets;
}

}  // namespace guccho::fuzz
