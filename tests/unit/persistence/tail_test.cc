// A tail comes from the AOF while its writer goes on.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "node/persistence/tail_keys.h"
#include "node/persistence/tail_record.h"
#include "node/resp/writer.h"

namespace guccho::persistence {
namespace {

// Commands are separated by commas.
std::string requests_in(const std::string& text) {
  resp::Buffer out;
  std::istringstream commands(text);
  for (std::string command; std::getline(commands, command, ',');) {
    std::istringstream line(command);
    const std::vector<std::string> words{std::istream_iterator<std::string>(line), {}};
    resp::append_request(out, std::vector<std::string_view>(words.begin(), words.end()));
  }
  return std::string(out.view());
}

class Tail : public testing::Test {
 public:
  static config::Config in_new_directory() {
    config::Config config;
    config.dir = testing::TempDir() + "guccho-tail-XXXXXX";
    EXPECT_NE(mkdtemp(config.dir.data()), nullptr);
    return config;
  }
  void SetUp() override { ASSERT_TRUE(writer.open() && writer.resume(0) && begin_part()); }
  void TearDown() override { std::filesystem::remove_all(names.parent); }

  bool begin_part() {
    const std::string id(40, 'a');
    return writer.begin_part({.origin = {NodeId::parse(id).value_or(NodeId())}, .replication_id = id, .offset = end})
        .has_value();
  }
  bool append(const std::string& commands) {
    std::string bytes = requests_in(commands);
    end += std::ssize(bytes);
    return writer.append(bytes, true).has_value();
  }
  bool read(TailVisitor& visitor, int64_t fork, const std::function<void()>& between = [] {}) const {
    const std::optional<TailReader> tail = TailReader::of_aof(names, fork, between);
    return tail && tail->read(visitor);
  }

  const AofNames names{in_new_directory()};
  AofFiles writer{files::system_disk(), names};
  int64_t end = 0;
};

TEST_F(Tail, ReadsTheManifestAgainIfTheWriterHasReplacedAPart) {
  ASSERT_TRUE(append("INCR k") && begin_part());
  bool is_replaced = false;
  TailSurvey survey([] {});
  EXPECT_TRUE(read(survey, 0, [&] { is_replaced = is_replaced || begin_part(); }));
  EXPECT_TRUE(is_replaced);
  EXPECT_EQ(survey.commands, 1U);
}

TEST_F(Tail, ItsRecordHasOnlyTheWritesOfClients) {
  ASSERT_TRUE(append("SET before 1"));
  const int64_t fork = end;
  ASSERT_TRUE(append("PING,UNLINK own,MULTI,PING guccho-clean-up,UNLINK moved,EXEC"));
  ASSERT_TRUE(append(
      "MULTI,SELECT 2,PING guccho-clean-up,UNLINK moved,SELECT 0,EXEC,MULTI,SELECT 3,SET a 1,SELECT 0,EXEC,DEL b"));
  files::NewFile file(files::system_disk(), names.parent, "temp");
  TailRecord record(file, [] {});
  ASSERT_TRUE(read(record, fork) && file.commit("record"));
  const Result<files::Readable> written = files::open_for_reading(names.parent + "/record");
  ASSERT_TRUE(written);
  std::string bytes(written->size, '\0');
  ASSERT_TRUE(files::read_at(written->descriptor.get(), 0, bytes.data(), bytes.size()));
  EXPECT_EQ(bytes, requests_in("UNLINK own,MULTI,SELECT 3,SET a 1,EXEC,SELECT 0,DEL b"));

  TailSurvey survey([] {});
  ASSERT_TRUE(read(survey, fork));
  EXPECT_EQ(survey.commands, 3U);
  EXPECT_EQ(survey.cleaned_slots.str(), std::to_string(key_slot("moved").value));
}

}  // namespace
}  // namespace guccho::persistence
