// Points on the earth. A point's code interleaves 32 bits of each coordinate, which is exact to a centimetre.
#pragma once

#include "node/search/index/contents/code.h"

namespace guccho::search::indexing {

// In degrees.
struct Point {
  double longitude = 0;
  double latitude = 0;
};

// A comma or a space stands between the longitude and the latitude.
std::optional<Point> parse_point(std::string_view text);

Code code_of_point(Point point);
Point point_of_code(Code code);

double metres_between(Point a, Point b);
// A few ranges that have the codes of all points in the circle.
std::vector<CodeRange> cover_circle(Point centre, double metres);

}  // namespace guccho::search::indexing
