# llama.cpp's backend for GPUs, in lib/murmur. An engine loads it only to use a GPU, so it starts
# without a driver too. The backend has its own copy of ggml-base, and takes nothing from the engine.

if(MURMUR_METAL_DIR)
  install(FILES ${MURMUR_METAL_DIR}/libggml-metal.so ${MURMUR_METAL_DIR}/libggml-base.dylib
    DESTINATION lib/murmur)
endif()
set_target_properties(ggml-base PROPERTIES POSITION_INDEPENDENT_CODE ON)
if(NOT MURMUR_SHADERS_DIR)
  return()
endif()

# Stands in for the system's loader while linking, so that no target needs Vulkan's SDK.
file(CONFIGURE OUTPUT vulkan_loader.c CONTENT [[
void vkCmdCopyBuffer(void) {}
void vkGetDeviceProcAddr(void) {}
void vkGetInstanceProcAddr(void) {}
void vkGetPhysicalDeviceFeatures2(void) {}
]])
add_library(vulkan_loader SHARED EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/vulkan_loader.c)
if(WIN32)
  set(read_only .rdata)
  set_target_properties(vulkan_loader PROPERTIES PREFIX "" OUTPUT_NAME vulkan-1
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_CURRENT_BINARY_DIR})
else()
  set(read_only .rodata)
  set_target_properties(vulkan_loader PROPERTIES OUTPUT_NAME vulkan SOVERSION 1)
endif()

file(CONFIGURE OUTPUT shaders.cc @ONLY CONTENT [[
#include "ggml-vulkan-shaders.hpp"
#define EMBED(name) asm(".section @read_only@\n.balign 4\n.globl " #name "_data\n" #name "_data:\n" \
  ".incbin \"@MURMUR_SHADERS_DIR@/spv/" #name ".spv\"\n.text");
#include "shaders.inc"
]])
file(GLOB sources ${murmur_llama_cpp}/ggml/src/ggml-vulkan/*.cpp)
add_library(gpu_backend MODULE EXCLUDE_FROM_ALL ${sources} ${CMAKE_CURRENT_BINARY_DIR}/shaders.cc)
target_include_directories(gpu_backend SYSTEM PRIVATE ${MURMUR_SHADERS_DIR} ${murmur_llama_cpp}/ggml/src)
target_compile_definitions(gpu_backend PRIVATE GGML_BACKEND_DL GGML_BACKEND_BUILD GGML_BACKEND_SHARED)
target_compile_options(gpu_backend PRIVATE -include ${MURMUR_SHADERS_DIR}/extensions.h -O1)
target_link_libraries(gpu_backend PRIVATE ggml-base vulkan_loader)
# A driver may bring another C++ library.
target_link_options(gpu_backend PRIVATE LINKER:--exclude-libs,ALL,--no-undefined)
set_target_properties(gpu_backend PROPERTIES OUTPUT_NAME ggml-vulkan CXX_STANDARD 17
  CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON SKIP_BUILD_RPATH ON
  LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/lib/murmur EXPORT_COMPILE_COMMANDS OFF)
if(MURMUR_GPU)
  install(TARGETS gpu_backend LIBRARY DESTINATION lib/murmur)
endif()
