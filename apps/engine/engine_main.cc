// The program lib/murmur/engine-LEVEL: contains only the engine; `murmur engine` runs it instead of
// its own one.

#include "engine.h"

int main(int argc, char** argv) { return murmur::run_engine(argc, argv); }
