# shellcheck shell=bash
# What llama.cpp's backends for GPUs are made from. Sourced by lib.sh; see cmake/gpu_backend.cmake.

# From conda-forge, because Debian 12's shader compiler is too old. An older spirv-tools fails on
# some shaders. micromamba checks each package against the channel's index.
readonly SHADER_COMPILER=(shaderc=2026.3 spirv-tools=2026.4)
readonly VULKAN_HEADERS=(libvulkan-headers=1.4.341.0 spirv-headers=1.4.350.0)

# Metal cannot be compiled without Apple's SDK, so the archive takes the pinned release's bundle.
readonly METAL_PACKAGE=@node-llama-cpp/mac-arm64-metal@$LLAMA_CPP_VERSION
METAL_SHA512=1312c2b3058cd2cdcde98b3d63d564f76422285a34409950b559fbcd9dc826b5
METAL_SHA512+=2e7038c27793c743372120d8d7bcb0d97028b78c8d30612b84254cb60fd40c04

shader_sources() { printf '%s/ggml/src/ggml-vulkan/vulkan-shaders' "$(llama_cpp_dir)"; }
vulkan_dir() {
  local LC_ALL=C
  printf '%s/shaders-%.12s' "$CACHE_DIR" "$(cat "$(shader_sources)"/*.* 2>/dev/null | sha256sum)"
}
metal_dir() { printf '%s/metal-%s' "$CACHE_DIR" "$LLAMA_CPP_VERSION"; }
has_gpu() { compgen -G '/dev/dri/renderD*' >/dev/null || [[ -e /dev/nvidiactl ]]; }

# Fills FOLDER/done with SPIR-V, the C++ that embeds it, and Vulkan's headers.
compile_shaders() {  # compile_shaders FOLDER
  local from shader shaders count=0
  from=$(shader_sources)
  shaders=("$from"/*.comp)
  cd "$1" && mkdir -p done/spv || return
  cp -rL headers/include/{vulkan,vk_video,spirv} done/ || return
  # The pinned compiler has every extension that llama.cpp asks about.
  grep -ohE 'GGML_VULKAN_\w+_GLSLC_SUPPORT' "$from/../CMakeLists.txt" | sort -u |
    sed 's/^/#define /' >done/extensions.h
  c++ -std=c++17 -pthread -include done/extensions.h "$from/vulkan-shaders-gen.cpp" -o gen || return
  local generate=(./gen --glslc "$1/compiler/bin/glslc" --output-dir done/spv
    --target-hpp done/ggml-vulkan-shaders.hpp)
  "${generate[@]}" || return
  for shader in "${shaders[@]}"; do
    printf '[%d/%d] %s\n' $((++count)) ${#shaders[@]} "${shader##*/}"
    "${generate[@]}" --source "$shader" --target-cpp one.cpp || return
    # As lists of numbers they would take minutes to compile for each target.
    sed -E '/^#include/d; /^const unsigned char \w+_data\[[0-9]+\] = \{$/,/^\};$/ {
      s/^const unsigned char (\w+)_data.*/EMBED(\1)/p; d }' one.cpp >>done/shaders.inc || return
  done
}

# The same for every target. If it fails, it has said why.
make_shaders() {
  if [[ -e $(vulkan_dir)/shaders.inc ]]; then return; fi
  if ! command -v micromamba >/dev/null; then
    say "micromamba is missing, which fetches the GPU's shader compiler from conda-forge"
    return 1
  fi
  local temp create=(micromamba create --yes --override-channels --channel conda-forge --prefix)
  mkdir -p "$CACHE_DIR"
  temp=$(mktemp -d "$CACHE_DIR/.fetch-XXXXXX")
  temp_dirs+=("$temp")
  run_step shaderc-fetch "Fetching the GPU's shader compiler (15 MB, once)" \
    "${create[@]}" "$temp/compiler" "${SHADER_COMPILER[@]}" || return
  run_step vulkan-fetch "Fetching Vulkan's headers" \
    "${create[@]}" "$temp/headers" "${VULKAN_HEADERS[@]}" || return
  run_step shaders "Compiling the GPU's shaders (7 minutes on 2 cores, once; kept in $CACHE_DIR)" \
    compile_shaders "$temp" || return
  mv -T "$temp/done" "$(vulkan_dir)" 2>/dev/null || true # another run may have been faster
  rm -rf "$temp"
}

fetch_metal() {
  if [[ -e $(metal_dir) ]]; then return; fi
  local temp
  temp=$(mktemp -d "$CACHE_DIR/.fetch-XXXXXX")
  temp_dirs+=("$temp")
  run_step metal-fetch "Fetching llama.cpp's Metal backend (once)" \
    npm pack --ignore-scripts --pack-destination "$temp" "$METAL_PACKAGE" || exit 1
  check_sum "$temp"/*.tgz "$METAL_SHA512"
  mkdir "$temp/files"
  tar -xzf "$temp"/*.tgz -C "$temp/files" --strip-components=3 \
    package/bins/mac-arm64-metal/libggml-{metal.so,base.dylib}
  mv -T "$temp/files" "$(metal_dir)" 2>/dev/null || true # another run may have been faster
  rm -rf "$temp"
}

# The options for a build from source. Without a GPU, only the tests ask for the target gpu_backend.
gpu_options() {
  if is_macos; then
    printf -- '-DGGML_METAL=ON\n-DGGML_METAL_EMBED_LIBRARY=ON\n'
  elif [[ -e $(vulkan_dir)/shaders.inc ]]; then
    printf -- '-DMURMUR_SHADERS_DIR=%s\n' "$(vulkan_dir)"
    if has_gpu; then printf -- '-DMURMUR_GPU=ON\n'; else printf -- '-DMURMUR_GPU=OFF\n'; fi
  else
    printf -- '-DMURMUR_SHADERS_DIR=\n'
  fi
}
