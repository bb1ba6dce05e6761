// The texts of an XML answer of S3 or STS.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace guccho::transfer {

struct XmlElement {
  std::string name;
  std::string text;
  std::vector<XmlElement> children;

  // The text of the first element of this name, at any depth; empty: there is none.
  std::string find(std::string_view wanted) const;
};

// The root. For a text that is no XML or is nested too deeply, an element without a name.
XmlElement parse_xml(std::string_view text);

}  // namespace guccho::transfer
