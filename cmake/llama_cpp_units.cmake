# Makes llama.cpp cheap to compile. Most of its files spend their time on the same headers, and most
# of its code runs once for a model or a request. So files are compiled together, and with only as
# much optimisation as their work needs. A file that no unit takes is compiled alone with -O3: these
# are ggml's kernels, the samplers, and whatever a new release adds.
#
# No unit has less than -O1. That would hardly compile faster, and the linker might choose its copy
# of a template, such as std::regex, for the tokenizer too.

# murmur_unit(TARGET NAME LEVEL PATTERN...): compiles as one file, in a release build with LEVEL, the
# remaining sources of TARGET whose path without ".cpp" ends with a PATTERN, a regular expression.
function(murmur_unit target name level)
  get_target_property(folder ${target} SOURCE_DIR)
  get_target_property(sources ${target} SOURCES)
  list(JOIN ARGN "|" patterns)
  set(members ${sources})
  list(FILTER members INCLUDE REGEX "(^|/)(${patterns})\\.cpp$")
  if(NOT members)
    message(WARNING "llama.cpp has no file of the unit ${name} (cmake/llama_cpp_units.cmake)")
    return()
  endif()
  list(REMOVE_ITEM sources ${members})

  set(includes "")
  foreach(member IN LISTS members)
    cmake_path(ABSOLUTE_PATH member BASE_DIRECTORY ${folder})
    # Without the clone's path in it, ccache knows the unit in another clone.
    cmake_path(RELATIVE_PATH member BASE_DIRECTORY ${CMAKE_BINARY_DIR}/llama.cpp/units)
    string(APPEND includes "#include \"${member}\"\n")
  endforeach()
  set(unit ${CMAKE_BINARY_DIR}/llama.cpp/units/${name}.cxx)
  file(CONFIGURE OUTPUT ${unit} CONTENT "@includes@" @ONLY)
  # -w: several files define the same macro for themselves.
  set_source_files_properties(${unit} TARGET_DIRECTORY ${target}
    PROPERTIES COMPILE_OPTIONS "$<$<CONFIG:Release>:${level}>;-w")
  set_target_properties(${target} PROPERTIES SOURCES "${sources};${unit}" UNITY_BUILD OFF)
endfunction()

# murmur_leave_out(TARGET FILE...): does not compile these sources of TARGET. The linker would name
# whatever the engine needs of them.
function(murmur_leave_out target)
  get_target_property(sources ${target} SOURCES)
  list(REMOVE_ITEM sources ${ARGN})
  set_target_properties(${target} PROPERTIES SOURCES "${sources}")
endfunction()

# Only llama.cpp's other programs call these. The tests' llama-quantize gets the one that it needs.
murmur_leave_out(llama-common console.cpp debug.cpp imatrix-loader.cpp)
target_sources(llama-quantize-impl PRIVATE ${murmur_llama_cpp}/common/imatrix-loader.cpp)
murmur_unit(llama-quantize-impl imatrix -O1 imatrix-loader)

# Code whose loops run over the vocabulary, the context, a text or a picture.
murmur_unit(llama cache -O2 "llama-(batch|hparams|kv-cache[a-z0-9-]*|memory[a-z-]*|moe-cache)")
murmur_unit(llama step -O2 "llama-(context|graph)")
murmur_unit(llama text -O2 "llama-(grammar|vocab)" unicode)
murmur_unit(llama-common sampling -O2 sampling reasoning-budget speculative "ngram-[a-z]*" trie)
murmur_unit(llama-common json -O2 json)
murmur_unit(server-context probabilities -O2 server-common)
murmur_unit(mtmd pixels -O2 "mtmd-(audio|image)")

# Code that loads, describes graphs, parses or waits.
murmur_unit(ggml-base gguf -O1 gguf ggml-backend-meta ggml-opt)
murmur_unit(llama loading -O1 llama "llama-(adapter|arch|chat|cparams|impl|io|mmap|model[a-z-]*)")
murmur_unit(llama quantizer -O1 llama-quant)
# Names are defined twice in deepseek4 and glm5-next, and in lfm2 and modern-bert.
murmur_unit(llama models-first -O1 "models/[a-f][^/]*" "models/l[^/]*")
murmur_unit(llama models-rest -O1 "models/[^/]*")
murmur_unit(llama-common options -O1 arg common download file-lock fit hf-cache llguidance log preset subproc)
murmur_unit(llama-common jinja -O1 "jinja/[^/]*")
murmur_unit(llama-common chat -O1 "chat[a-z-]*" "json-schema[a-z-]*" "parsers/[^/]*" peg-parser unicode)
murmur_unit(mtmd encoders -O1 clip mtmd "models/[^/]*")
murmur_unit(mtmd decoders -O1 mtmd-helper)  # it refuses the headers of the others
murmur_unit(mtmd speech -O1 mtmd-helper-gen)
murmur_unit(server-context slots -O1 "server-(chat|context|decision|mcp|queue|realtime|schema|stream|task|tools)")
murmur_unit(llama-server-impl routes -O1 server "server-(connect|http|models[a-z-]*)")
murmur_unit(cpp-httplib httplib -O1 httplib)
