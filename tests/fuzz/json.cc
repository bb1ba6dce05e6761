// JSON text and JSONPath. Both parsers of text agree, printed text parses to the same value, and so do its fragments.
#include "node/types/json/cbor.h"
#include "node/types/json/document.h"
#include "node/types/json/image.h"
#include "node/types/json/matches.h"
#include "node/types/json/printer.h"
#include "node/types/json/splitter.h"
#include "tests/fuzz/target.h"

namespace guccho::fuzz {
namespace {

constexpr std::string_view kJsonSample =
    R"({"a":[1,-2.5,"x",null,{"a":true,"b":[[],{}]}],"b":{"c":"a.*","":18446744073709551615},"é":[0,1e300,"\ud83d\ude00"]})";

// Returns the text of the loaded document, or nullopt if the splitter refuses the input.
std::optional<std::string> load_in_fragments(std::string_view text) {
  static store::Keyspace keyspace(0, kSlotCount);
  const store::KeyRef key(Slot(0), "key");
  json::Splitter splitter(text.size(), 1 + text.size() % 16);
  if (!splitter.feed(text) || !splitter.finish()) return std::nullopt;
  const Result<store::Entry*> entry = json::Image(splitter.take()).load({keyspace, key, nullptr, true});
  require(entry.has_value());
  resp::Buffer printed;
  json::print_compact(printed, json::root_of(**entry));
  keyspace.erase(key);
  keyspace.free_step(SIZE_MAX);
  return std::string(printed.view());
}

}  // namespace

bool json_text(std::string_view input) {
  static json::Parser parser;
  resp::Buffer of_cbor;
  (void)json::print_cbor(of_cbor, input);
  resp::Buffer packed;
  resp::Buffer streamed;
  const bool is_valid = parser.parse(input, packed).has_value();
  require(json::parse_as_stream(input, streamed).has_value() == is_valid);
  require(!load_in_fragments(input) || is_valid);
  if (!is_valid) return false;
  require(packed.view() == streamed.view());

  resp::Buffer text;
  resp::Buffer again;
  json::print_compact(text, json::Value(packed.data()));
  require(text.size() == json::text_size(json::Value(packed.data())));
  require(text.size() <= json::kMostTextPerByte * packed.size());
  require(parser.parse(text.view(), again) && again.view() == packed.view());
  require(load_in_fragments(text.view()) == text.view());
  return true;
}

std::vector<std::string> json_text_seeds() {
  return {std::string(kJsonSample), R"( {"a":1,"b":[2,3],"a":{"a":"\u0000\n\\"}} )",
          "[0.1,-0.0,1e-7,21474836.47,5e-324,123456789012345678901234567890,-9223372036854775808]",
          std::string(json::kMostDepth, '[') + "1,2" + std::string(json::kMostDepth, ']'),
          "\xa2\x61x\x82\x01\xf9\x3e\x01\x61y\xd8\x55\x44\x01\x01\xc0\x3f"};
}

bool json_path(std::string_view input) {
  static const resp::Buffer document = [] {
    resp::Buffer packed;
    require(json::parse_as_stream(kJsonSample, packed).has_value());
    return packed;
  }();
  json::Path path;
  if (const Status parsed = path.parse(input); !parsed) {
    require(parsed.error().text.contains(" at offset "));
    return false;
  }
  const json::Value root(document.data());
  json::Budget budget([](uint64_t /*bytes*/) { return true; });
  budget.spend(json::kMostSteps - 200'000);  // short runs find more
  json::Matches matches;
  matches.locate(path.query, root, budget);
  require(matches.size() <= 1 || !json::is_singular(path.query));
  matches.keep_outermost();
  for (const uint32_t match : matches.in_order_of_changes())
    require(root.at(matches.location(match)).bytes().data() == matches.values()[match].bytes().data());
  return true;
}

std::vector<std::string> json_path_seeds() {
  return {"$.a[4].b",
          ".a.[-1]..*",
          R"($..['a',"\u00e9",0,1:-1,::-2,*])",
          "$..[?(@.a==true||@<2)&&!(@>=$.a[0])&&!@.b]",
          R"($..[?match(@,$.b.c)||search(@,"[^a].")||@=~'(?i)X'])",
          "$[?length(@)>count(@..*)||value(@[?@!=null])<=1e2]",
          R"($..[?@ in [1,{"a":"]"}]||@ subsetof $.a||@ size 2||@ empty false])"};
}

}  // namespace guccho::fuzz
