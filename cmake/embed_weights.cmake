# Makes a C++ source of a file, such as a sentence model's weights. See murmur_embed().
#
#   cmake -DWEIGHTS=FILE -DSPACE=NAMESPACE -DNAME=CONSTANT -DOUT=SOURCE -P embed_weights.cmake

file(READ ${WEIGHTS} bytes HEX)
string(REGEX REPLACE "(..)" "\\\\x\\1" bytes "${bytes}")
file(WRITE ${OUT} "// Made by cmake/embed_weights.cmake.
#include <string_view>

namespace murmur::${SPACE} {
using namespace std::string_view_literals;
extern constinit const std::string_view ${NAME} = \"${bytes}\"sv;
}
")
