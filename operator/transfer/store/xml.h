// The XML answers of S3 and STS, by pugixml.
#pragma once

#include <pugixml.hpp>
#include <string>
#include <string_view>

namespace guccho::transfer {

// The document is empty if the text is no XML, or if it is cut short.
inline pugi::xml_document parse_xml(std::string_view text) {
  pugi::xml_document document;
  if (!document.load_buffer(text.data(), text.size(), pugi::parse_default, pugi::encoding_utf8)) document.reset();
  return document;
}

inline bool has_root(const pugi::xml_document& document, std::string_view name) {
  return document.document_element().name() == name;
}

// The text of the first element of this name, at any depth; empty: there is none.
inline std::string find_text(const pugi::xml_node& parent, std::string_view name) {
  return parent.find_node([&](const pugi::xml_node& node) { return node.name() == name; }).text().get();
}

}  // namespace guccho::transfer
