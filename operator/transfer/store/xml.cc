// By Expat.
#include "operator/transfer/store/xml.h"

#include <expat.h>

#include <algorithm>
#include <memory>

namespace guccho::transfer {
namespace {

// XmlElement's functions are recursive.
constexpr size_t kDeepestXml = 32;

struct XmlReader {
  std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser{XML_ParserCreate(nullptr), XML_ParserFree};
  std::vector<XmlElement> open{1};  // the first one receives the root

  static void begin(void* self, const char* name, const char** /*attributes*/) {
    auto& reader = *static_cast<XmlReader*>(self);
    reader.open.push_back({.name = name});
    if (reader.open.size() > kDeepestXml) XML_StopParser(reader.parser.get(), XML_FALSE);
  }
  static void end(void* self, const char* /*name*/) {
    auto& elements = static_cast<XmlReader*>(self)->open;
    elements[elements.size() - 2].children.push_back(std::move(elements.back()));
    elements.pop_back();
  }
  static void text(void* self, const char* bytes, int size) {
    static_cast<XmlReader*>(self)->open.back().text.append(bytes, static_cast<size_t>(size));
  }
};

}  // namespace

std::string XmlElement::find(std::string_view wanted) const {
  for (const XmlElement& child : children) {
    std::string found = child.name == wanted ? child.text : child.find(wanted);
    if (!found.empty()) return found;
  }
  return {};
}

XmlElement parse_xml(std::string_view text) {
  // A server sends blanks while it works.
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  XmlReader reader;
  XML_Parser parser = reader.parser.get();
  XML_SetUserData(parser, &reader);
  XML_SetElementHandler(parser, XmlReader::begin, XmlReader::end);
  XML_SetCharacterDataHandler(parser, XmlReader::text);
  if (XML_Parse(parser, text.data(), static_cast<int>(text.size()), XML_TRUE) != XML_STATUS_OK) return {};
  return std::move(reader.open.front().children.front());
}

}  // namespace guccho::transfer
