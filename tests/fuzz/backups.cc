// The manifests of backups, the heads of segments, and the replies of S3.
#include "operator/transfer/backups/segment.h"
#include "operator/transfer/store/s3_replies.h"
#include "tests/fuzz/target.h"

namespace guccho::fuzz {

bool backup_manifest(std::string_view input) {
  const Result<transfer::Manifest> manifest = transfer::parse_manifest(input);
  if (!manifest) return false;
  size_t slots = 0;
  for (const transfer::BackupFile& file : manifest->files) {
    require(!file.name.contains('/') && !file.name.starts_with('.'));
    slots += file.slots.size();
  }
  require(slots == kSlotCount);
  const std::string printed = transfer::print_manifest(*manifest);
  const Result<transfer::Manifest> again = transfer::parse_manifest(printed);
  require(again && transfer::print_manifest(*again) == printed);
  return true;
}

std::vector<std::string> backup_manifest_seeds() {
  const std::string head = R"({"version":1,"id":"a","series":"daily","files":[
    {"name":"shard-0.0123abcd.rdb","bytes":90,"sha256":"00","slots":"0-99 101","keys":1,"node":"n"},
    {"name":"shard-1.0123abcd.rdb","bytes":90,"sha256":"00","slots":"100 102-16383","keys":0,"node":"m"}],)";
  return {head + R"("unixMillis":1798000000000})",
          head + R"("unixMillis":1,"cluster":"c","clusterIsNamed":true,"sequence":7,"previous":"b","losses":["x"]})",
          head + R"("unixMillis":9223372036854775807})", head + R"("unixMillis":1e300})"};
}

bool archive_head(std::string_view input) {
  const Result<transfer::SegmentHead> head = transfer::parse_segment_head(input);
  if (!head) return transfer::parse_chain_end(input).has_value();
  const std::string printed = transfer::print_segment_head(*head);
  const Result<transfer::SegmentHead> again = transfer::parse_segment_head(printed);
  require(again && transfer::print_segment_head(*again) == printed && printed.find('\n') == printed.size() - 1);
  return true;
}

std::vector<std::string> archive_head_seeds() {
  transfer::SegmentHead head = transfer::head_of_base(*transfer::parse_manifest(backup_manifest_seeds().front()));
  head.pieces = {{.stream = 1, .offset = 14, .bytes = 30}};
  head.coverage.add_flush(3, head.coverage.newest);
  head.coverage.add_checkpoint(head.coverage.newest + Millis(1), 0, {{3, 1}});
  head.coverage.leave_timeline("0123456789abcdef");
  return {transfer::print_segment_head(head), transfer::print_chain_end({"", head.coverage})};
}

bool s3_reply(std::string_view input) {
  const transfer::HttpReply reply{.status = 200, .body = std::string(input)};
  require(transfer::describe_refusal(reply).size() < 1000);
  (void)transfer::refusal_may_pass(reply);
  const bool is_error = transfer::is_refusal("POST", reply);
  const Result<transfer::ListingPage> page = transfer::parse_listing(input, "p/", {});
  if (!page) return is_error;
  require(!is_error);
  for (const transfer::StoredFile& file : page->files) require(file.name.starts_with("p/"));
  return true;
}

std::vector<std::string> s3_reply_seeds() {
  std::string deep;
  for (int i = 0; i < 200'000; ++i) deep += "<a>";
  return {R"(<?xml version="1.0"?><ListBucketResult><IsTruncated>true</IsTruncated><Contents><Key>p/a&amp;b</Key>
    <Size>12</Size><LastModified>2026-12-27T03:00:00.000Z</LastModified></Contents>
    <NextContinuationToken>t</NextContinuationToken></ListBucketResult>)",
          "  <Error><Code>AuthorizationHeaderMalformed</Code><Message>m</Message><Region>r</Region></Error>", deep};
}

}  // namespace guccho::fuzz
