// Listing in pages, reading in ranges, and writing in parts. So each request is small, and can be repeated.
#include "operator/transfer/store/s3_store.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "node/base/clock.h"
#include "operator/transfer/store/aws_profile.h"
#include "operator/transfer/store/s3_client.h"
#include "operator/transfer/store/s3_replies.h"
#include "operator/transfer/store/spool.h"
#include "operator/transfer/store/xml.h"

namespace guccho::transfer {
namespace {

constexpr uint64_t kPartBytes = uint64_t{8} << 20;
constexpr uint64_t kMostParts = 10'000;  // S3's limit
constexpr uint64_t kRangeBytes = uint64_t{4} << 20;

// The folder of a key that lies in more than `depth` folders below the prefix, without its slash. Empty for other keys.
std::string too_deep_folder(const std::string& key, size_t prefix_size, int depth) {
  size_t slash = key.find('/', prefix_size);
  for (; depth > 0 && slash != key.npos; --depth) slash = key.find('/', slash + 1);
  return slash != key.npos ? key.substr(0, slash) : "";
}

// With their whole keys as names. It jumps over deeper folders, since an archive has an object for each second there.
Result<std::vector<StoredFile>> list_keys(S3Client& client, const std::string& prefix, int depth = 0) {
  std::map<std::string, StoredFile> files;
  std::set<Query> asked;
  bool jumps = true;  // false: the server ignores start-after
  for (Query query = {{"list-type", "2"}, {"prefix", prefix}};;) {
    if (!asked.insert(query).second) return fail(client.uri_of(prefix) + ": the listing repeats a page");
    const Result<HttpReply> reply = client.call({.query = query});
    if (!reply) return std::unexpected(reply.error());
    const Result<ListingPage> page = parse_listing(reply->body, prefix, wall_now());
    if (!page) return fail(fmt::format("{}: {}", client.uri_of(prefix), page.error().text));
    const auto after = query.extract("start-after");
    std::string folder;
    for (const StoredFile& file : page->files) {
      folder = too_deep_folder(file.name, prefix.size(), depth);
      if (folder.empty()) files[file.name] = file;
      if (after && file.name <= after.mapped() && std::exchange(jumps, false)) asked.clear();
    }
    if (page->next.empty()) break;
    query.erase("continuation-token");
    const std::string end = folder + "/~";
    const bool jumps_now = jumps && !folder.empty() && page->files.back().name < end &&
                           std::ranges::is_sorted(page->files, {}, &StoredFile::name);
    query[jumps_now ? "start-after" : "continuation-token"] = jumps_now ? end : page->next;
  }
  std::vector<StoredFile> out;
  out.reserve(files.size());
  while (!files.empty()) out.push_back(std::move(files.extract(files.begin()).mapped()));
  return out;
}

class S3File final : public NewFile {
 public:
  S3File(S3Client& client, std::string key) : client_(client), key_(std::move(key)) {}

  Status write(std::string_view bytes) override {
    if (spool_.size() == 0 && small_.size() + bytes.size() <= kMostInMemory) return small_ += bytes, Status();
    if (Status kept = spool_.append(std::exchange(small_, {})); !kept) return kept;
    return spool_.append(bytes);
  }

  Status finish(const std::function<void(uint64_t)>& stored) override {
    if (spool_.size() > kPartBytes) return upload_in_parts(stored);
    const Result<std::string> body = spool_.size() == 0 ? std::move(small_) : spool_.part(0, spool_.size());
    if (!body) return std::unexpected(body.error());
    const Result<HttpReply> reply = client_.call({.method = "PUT", .key = key_, .body = *body});
    if (!reply) return std::unexpected(reply.error());
    stored(body->size());
    return {};
  }

 private:
  static constexpr size_t kMostInMemory = size_t{64} << 10;

  Status upload_in_parts(const std::function<void(uint64_t)>& stored) {
    const Result<HttpReply> begun = client_.call({.method = "POST", .key = key_, .query = {{"uploads", ""}}});
    if (!begun) return std::unexpected(begun.error());
    const Query upload = {{"uploadId", find_text(parse_xml(begun->body), "UploadId")}};
    const Result<std::string> parts = send_parts(upload, stored);
    Status done = parts ? complete(upload, *parts) : std::unexpected(parts.error());
    if (!done) (void)client_.call({.method = "DELETE", .key = key_, .query = upload, .cleans_up = true});
    return done;
  }

  Result<std::string> send_parts(Query query, const std::function<void(uint64_t)>& stored) {
    const uint64_t part_bytes = std::max(kPartBytes, spool_.size() / kMostParts + 1);
    std::string parts;
    for (uint64_t offset = 0, number = 1; offset < spool_.size(); offset += part_bytes, ++number) {
      Result<std::string> part = spool_.part(offset, std::min(part_bytes, spool_.size() - offset));
      if (!part) return part;
      query["partNumber"] = std::to_string(number);
      const Result<HttpReply> reply = client_.call({.method = "PUT", .key = key_, .query = query, .body = *part});
      if (!reply) return std::unexpected(reply.error());
      parts += fmt::format("<Part><PartNumber>{}</PartNumber><ETag>{}</ETag></Part>", number, reply->etag);
      stored(part->size());
    }
    return parts;
  }

  // S3 refuses a repetition whose first answer was lost. So the listing decides.
  Status complete(const Query& upload, const std::string& parts) {
    const std::string body = fmt::format("<CompleteMultipartUpload>{}</CompleteMultipartUpload>", parts);
    const Result<HttpReply> reply = client_.call({.method = "POST", .key = key_, .query = upload, .body = body});
    const Result<std::vector<StoredFile>> files = list_keys(client_, key_);
    if (files && !files->empty() && files->front().name == key_ && files->front().size == spool_.size()) return {};
    if (!reply || !files) return std::unexpected(reply ? files.error() : reply.error());
    return fail(
        fmt::format("{}: it is not there after its upload: {}", client_.uri_of(key_), describe_refusal(*reply)));
  }

  S3Client& client_;
  const std::string key_;
  std::string small_;
  Spool spool_;
};

class S3Store final : public Store {
 public:
  S3Store(std::string bucket, std::string prefix, const S3Options& options, std::stop_token stop)
      : client_(std::move(bucket), options, std::move(stop)), prefix_(std::move(prefix)) {}

  std::string path_of(std::string_view name) const override { return client_.uri_of(key_of(name)); }
  std::string trouble() const override { return client_.trouble(); }

  Result<std::vector<StoredFile>> list() override {
    Result<std::vector<StoredFile>> files = list_below(prefix_, 1);
    return files && files->empty() && !prefix_.empty() ? itself() : files;
  }

  Result<std::vector<StoredFile>> list_folder(const std::string& folder) override {
    return list_below(key_of(folder), 0);
  }

  Result<std::unique_ptr<NewFile>> create(const std::string& name) override {
    return std::make_unique<S3File>(client_, key_of(name));
  }

  Status read(const StoredFile& file, const TakeBytes& take) override {
    for (uint64_t offset = 0; offset < file.size; offset += kRangeBytes) {
      const uint64_t size = std::min(kRangeBytes, file.size - offset);
      const Result<HttpReply> reply = client_.call(
          {.key = key_of(file.name), .headers = {{"range", fmt::format("bytes={}-{}", offset, offset + size - 1)}}});
      if (!reply) return std::unexpected(reply.error());
      if (reply->body.size() != size) return fail(path_of(file.name) + ": its size is not the listed one");
      constexpr size_t kPiece = size_t{128} << 10;
      for (size_t at = 0; at < size; at += kPiece) {
        if (Status taken = take(std::string_view(reply->body).substr(at, kPiece)); !taken) return taken;
      }
    }
    return {};
  }

  Status remove(const std::string& name) override {
    const Result<HttpReply> reply = client_.call({.method = "DELETE", .key = key_of(name), .cleans_up = true});
    return reply || reply.error().text.contains("NoSuchKey") ? Status() : std::unexpected(reply.error());
  }

 private:
  std::string key_of(std::string_view name) const {
    return fmt::format("{}{}{}", prefix_, prefix_.empty() || name.empty() ? "" : "/", name);
  }

  Result<std::vector<StoredFile>> list_below(const std::string& key, int depth) {
    Result<std::vector<StoredFile>> files = list_keys(client_, key.empty() ? "" : key + "/", depth);
    if (!files) return files;
    for (StoredFile& file : *files) file.name.erase(0, prefix_.empty() ? 0 : prefix_.size() + 1);
    // Some tools make empty objects that stand for folders.
    std::erase_if(*files, [](const StoredFile& file) { return file.name.empty() || file.name.ends_with('/'); });
    return files;
  }

  // A policy may allow no listing beside the prefix, so only the name of a data file is asked for.
  Result<std::vector<StoredFile>> itself() {
    Result<std::vector<StoredFile>> files = std::vector<StoredFile>();
    if (prefix_.ends_with(".rdb") || prefix_.ends_with(".gz") || prefix_.ends_with(".aof"))
      files = list_keys(client_, prefix_);
    if (!files) return files;
    std::erase_if(*files, [&](const StoredFile& file) { return file.name != prefix_; });
    for (StoredFile& file : *files) file.name.clear();
    return files;
  }

  S3Client client_;
  const std::string prefix_;
};

Status check_options(const S3Options& options) {
  const std::string& endpoint = options.endpoint;
  if (!endpoint.empty() && !endpoint.starts_with("https://") && !endpoint.starts_with("http://")) {
    return fail(fmt::format("the endpoint '{}' must begin with https:// or http://", endpoint));
  }
  if (!options.addressing.empty() && options.addressing != "path" && options.addressing != "virtual-host") {
    return fail(fmt::format("--s3-addressing must be path or virtual-host, not '{}'", options.addressing));
  }
  const bool is_by_kms = options.encryption == "aws:kms" || options.encryption == "aws:kms:dsse";
  if (!options.encryption.empty() && !is_by_kms && options.encryption != "AES256") {
    return fail(fmt::format("--s3-sse must be AES256 or aws:kms, not '{}'", options.encryption));
  }
  if (options.kms_key.find_first_of(" \r\n") != std::string::npos)
    return fail("--s3-sse-kms-key has a blank or a line end");
  return is_by_kms || options.kms_key.empty() ? Status() : fail("--s3-sse-kms-key needs --s3-sse aws:kms");
}

void fill_in(std::string& option, std::initializer_list<const char*> variables) {
  for (const char* variable : variables) {
    if (option.empty()) option = environment_variable(variable);
  }
}

}  // namespace

Result<std::unique_ptr<Store>> open_s3_store(const std::string& place, S3Options options, std::stop_token stop) {
  fill_in(options.endpoint, {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"});
  fill_in(options.region, {"AWS_REGION", "AWS_DEFAULT_REGION"});
  fill_in(options.authorities, {"AWS_CA_BUNDLE"});
  if (options.region.empty()) options.region = read_aws_profile().value_or(AwsProfile())["region"];
  if (options.region.empty()) options.region = "us-east-1";
  if (options.encryption.empty() && !options.kms_key.empty()) options.encryption = "aws:kms";
  if (const Status valid = check_options(options); !valid) return std::unexpected(valid.error());
  std::string bucket = place.substr(0, place.find('/'));
  if (bucket.empty()) return fail("s3:// must be followed by a bucket");
  std::string prefix;
  for (const char letter : place.substr(bucket.size())) {
    if (letter != '/' || (!prefix.empty() && !prefix.ends_with('/'))) prefix += letter;
  }
  if (prefix.ends_with('/')) prefix.pop_back();
  return std::make_unique<S3Store>(std::move(bucket), std::move(prefix), options, std::move(stop));
}

}  // namespace guccho::transfer
