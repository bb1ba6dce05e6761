// By Boost.PropertyTree.
#include "operator/transfer/store/xml.h"

#include <fmt/format.h>

#define BOOST_BIND_GLOBAL_PLACEHOLDERS  // or Boost warns of its own use of them
#include <boost/property_tree/xml_parser.hpp>
#include <sstream>

namespace guccho::transfer {
namespace {

XmlElement element_of(const std::string& name, const boost::property_tree::ptree& tree) {
  XmlElement out{name, tree.data(), {}};
  for (const auto& [child_name, child] : tree) out.children.push_back(element_of(child_name, child));
  return out;
}

}  // namespace

std::string XmlElement::find(std::string_view wanted) const {
  for (const XmlElement& child : children) {
    std::string found = child.name == wanted ? child.text : child.find(wanted);
    if (!found.empty()) return found;
  }
  return {};
}

XmlElement parse_xml(const std::string& text) try {
  std::istringstream in(text);
  boost::property_tree::ptree tree;
  boost::property_tree::read_xml(in, tree, boost::property_tree::xml_parser::no_comments);
  return tree.empty() ? XmlElement() : element_of(tree.front().first, tree.front().second);
} catch (const boost::property_tree::ptree_error&) {
  return {};
}

std::string describe_refusal(long status, const std::string& body) {
  constexpr size_t kShown = 300;
  const XmlElement error = parse_xml(body);
  const std::string code = error.find("Code");
  const std::string words = code.empty() ? body : fmt::format("{}: {}", code, error.find("Message"));
  return fmt::format("{}{}(HTTP {})", words.substr(0, kShown), words.empty() ? "" : " ", status);
}

}  // namespace guccho::transfer
