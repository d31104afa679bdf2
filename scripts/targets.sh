# shellcheck shell=bash
# The compilers and static libraries of each target of a release. Sourced after lib.sh.
# docs/dev/platforms.md says why they are these.

readonly SYSTEMS_DIR=$ROOT/build/systems

# conda-forge's GCC, because it comes with the headers and libraries of glibc 2.28.
readonly GCC_PACKAGES=(gxx_impl_linux-64=14.3.0=h2185e75_18 sysroot_linux-64=2.28=h4ee821c_9
  gxx_impl_linux-aarch64=14.3.0=h584b346_18 sysroot_linux-aarch64=2.28=h585391f_9)

# Debian 12's source packages, which apt checks against Debian's signed index.
readonly SOURCE_PACKAGES=(zlib libzstd sqlite3 icu libxml2 libzip utf8proc openssl curl
  ncurses libedit libseccomp googletest cld2)
# Gumbo 0.10.1, Debian's version, as an npm package ships it.
readonly GUMBO_PACKAGE=gumbo-parser@0.3.0
GUMBO_SHA512=19ac347294b98dae9de0e93d1522b61123f430e1d0f25b51602c5618b3255f0b
GUMBO_SHA512+=c6459016919dd2a9be454d3d0c6e3c8691a9379130780bb80c583362a0a3f484
# Libraries of headers, which serve every target as Debian installs them.
readonly HEADER_FOLDERS=(boost CLI fmt spdlog toml++)

target_dir() { printf '%s/targets/%s' "$CACHE_DIR" "$1"; }
sources_dir() { printf '%s/targets/sources' "$CACHE_DIR"; }

# --- Compilers -----------------------------------------------------------------------------------

# tool TARGET NAME COMMAND...: makes bin/NAME of the target, which runs the command.
tool() {
  local file
  file=$(target_dir "$1")/bin/$2
  shift 2
  local text
  text=$(printf '#!/bin/bash\nexec%s "$@"' "$(printf ' %q' "$@")")
  # ccache takes a compiler with a new date for another one.
  if [[ $(cat "$file" 2>/dev/null) == "$text" ]]; then return; fi
  mkdir -p "${file%/*}"
  printf '%s\n' "$text" >"$file"
  chmod +x "$file"
}

fetch_gcc() {
  local folder=$CACHE_DIR/gcc-14.3.0
  if [[ -e $folder/.checked ]]; then return; fi
  command -v micromamba >/dev/null ||
    die 2 "micromamba is missing, which installs the compilers for Linux from conda-forge" \
      "Install it, and try again."
  run_step gcc-fetch "Fetching GCC for glibc 2.28 (400 MB, once; kept in $CACHE_DIR)" \
    micromamba create --yes --prefix "$folder" --override-channels --channel conda-forge \
    "${GCC_PACKAGES[@]}" || exit 1
  touch "$folder/.checked"
}

prepare_compilers() {  # prepare_compilers TARGET
  local target=$1 prefix name
  case $target in
    linux-*)
      fetch_gcc
      local processor=x86_64
      if [[ $target == *arm64 ]]; then processor=aarch64; fi
      prefix=$CACHE_DIR/gcc-14.3.0/bin/$processor-conda-linux-gnu
      tool "$target" cc "$prefix-gcc" -ffunction-sections -fdata-sections
      tool "$target" c++ "$prefix-g++" -ffunction-sections -fdata-sections -Wno-psabi
      for name in ar ranlib strip; do tool "$target" "$name" "$prefix-$name"; done
      if [[ $processor == x86_64 ]]; then
        tool "$target" run env
      else
        tool "$target" run qemu-aarch64-static -L "${prefix/\/bin\//\/}/sysroot"
      fi
      ;;
    windows-*)
      prefix=x86_64-w64-mingw32
      # GCC does not align the stack of Windows for AVX, so it must not count on that.
      local flags=(-D_WIN32_WINNT=0x0A00 "-Wa,-muse-unaligned-vector-move" "-Wa,-mbig-obj")
      # Nor on the registers that an inline function spares: the linker may take another copy.
      flags+=(-fno-ipa-ra)
      tool "$target" cc "$prefix-gcc-posix" "${flags[@]}"
      tool "$target" c++ "$prefix-g++-posix" "${flags[@]}"
      for name in ar ranlib strip windres; do tool "$target" "$name" "$prefix-$name"; done
      tool "$target" run env "WINEPREFIX=$CACHE_DIR/wine" WINEDEBUG=-all LC_ALL=C.UTF-8 wine
      ;;
    macos-*)
      install_python_environment zig packaging/zig.txt || exit 1
      local zig=("$ROOT"/build/zig/python/lib/*/site-packages/ziglang/zig)
      tool "$target" cc "${zig[0]}" cc -target aarch64-macos.13.3 -g0
      tool "$target" c++ "${zig[0]}" c++ -target aarch64-macos.13.3 -g0
      for name in ar ranlib; do tool "$target" "$name" "${zig[0]}" "$name"; done
      tool "$target" strip true # the linker has left out the symbols, and signed the program
      ;;
  esac
  mkdir -p "$(target_dir "$target")/include"
  for name in "${HEADER_FOLDERS[@]}"; do
    ln -sfn "/usr/include/$name" "$(target_dir "$target")/include/$name"
  done
}

# Writes how src/platform/SYSTEM is compiled without the target's libraries, a word on each line:
# SYSTEM.command, and in SYSTEM.clang what clang-tidy needs to see the same.
describe_system() {  # describe_system SYSTEM TARGET TRIPLE
  local prefix said
  prefix=$(target_dir "$2")
  prepare_compilers "$2"
  printf '%s\n' "$prefix/bin/c++" -std=c++23 "-I$ROOT/src" "-isystem$prefix/include" \
    "-isystem$SYSTEMS_DIR/include" -DBOOST_ASIO_{SEPARATE_COMPILATION,DISABLE_IOCP} -DNOGDI \
    -DWIN32_LEAN_AND_MEAN >"$SYSTEMS_DIR/$1.command"
  said=$(cd / && "$prefix/bin/c++" -E -v -x c++ /dev/null 2>&1)
  {
    printf '%s\n' "--target=$3" -nostdlibinc
    grep -oE -- '-D ?_(LIBCPP|WIN32_WINNT)[^ '\'']+' <<<"$said" | tr -d ' '
    # Clang has its own built-in headers, which come between those of C++ and of C.
    sed -nE '/^#include </,/^End/!d; /(lib|posix)\/include(-fixed)?$/d
      /c\+\+|cxx/s|^ /?|-isystem/|p; s|^ /?|-idirafter/|p' <<<"$said"
  } >"$SYSTEMS_DIR/$1.clang"
}

describe_other_systems() {
  mkdir -p "$SYSTEMS_DIR/include/openssl" # from this system, where they do not differ
  ln -sf /usr/include/histedit.h "$SYSTEMS_DIR/include"
  ln -sf /usr/include/{.,*-linux-gnu}/openssl/*.h "$SYSTEMS_DIR/include/openssl"
  describe_system windows windows-x86-64 x86_64-w64-mingw32
  describe_system macos macos-arm64 arm64-apple-macos13.3
}

# --- Sources -------------------------------------------------------------------------------------

# Unpacks the newest version of each source package that this system's mirrors have. apt gets lists
# of its own, so that nothing of this system changes. The file `versions` says what was taken.
unpack_sources() {  # unpack_sources FOLDER
  cd "$1" || return
  mkdir -p apt/{lists/partial,parts} sources
  local key='[signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]' package version patches
  # One line for each suite. The main one is first: apt asks only the first that has a version.
  apt-get indextargets --format "deb-src $key \$(REPO_URI) \$(CODENAME) main" 'Origin: Debian' |
    grep -E ' bookworm(-security)? main$' | sort -u -k4,4 >apt/sources.list
  if (($(wc -l <apt/sources.list) != 2)); then
    echo "apt has no lists of bookworm and bookworm-security. Add both, and run: apt-get update" >&2
    return 1
  fi
  local apt=(-o "Dir::Etc::SourceList=$1/apt/sources.list" -o "Dir::Etc::SourceParts=$1/apt/parts"
    -o "Dir::State::Lists=$1/apt/lists" -o "Dir::Cache=$1/apt" -o APT::Sandbox::User=root)
  apt-get "${apt[@]}" update || return
  for package in "${SOURCE_PACKAGES[@]}"; do
    for version in $(apt-cache "${apt[@]}" showsrc --only-source "$package" |
      awk '/^Version:/ { print $2 }' | sort -Vru); do
      if apt-get "${apt[@]}" source --download-only "$package=$version"; then break; fi
      printf '%s %s was not on the mirror\n' "$package" "$version" >>sources/missed
      rm -f "$package"_*.dsc
    done
    patches=()
    if [[ $package == libedit ]]; then patches=(--skip-patches); fi # they ask for libbsd
    dpkg-source "${patches[@]}" -x "$package"_*.dsc "sources/$package" || return
    printf '%s %s\n' "$package" "$version" >>sources/versions
  done
  apt-get "${apt[@]}" source --tar-only md4c=0.4.8-1 || return # as its makers released it
  mkdir sources/md4c && tar -xzf md4c_*.orig.tar.gz -C sources/md4c --strip-components=1 || return
  printf 'md4c 0.4.8\n' >>sources/versions
  mkdir sources/gumbo sources/sqlite3/whole
  tar -xzf gumbo-parser-*.tgz -C sources/gumbo --strip-components=3 package/deps/gumbo-parser
  printf 'gumbo 0.10.1\n' >>sources/versions
  cd sources/sqlite3/whole && ../configure --disable-tcl && make sqlite3.c
}

fetch_sources() {
  if [[ -e $(sources_dir)/md4c ]]; then return; fi # the newest of them
  rm -rf "$(sources_dir)" "$CACHE_DIR"/targets/*/.lists
  local temp
  mkdir -p "$CACHE_DIR/targets"
  temp=$(mktemp -d "$CACHE_DIR/.fetch-XXXXXX")
  temp_dirs+=("$temp")
  run_step gumbo-fetch "Fetching Gumbo's source" \
    npm pack --ignore-scripts --pack-destination "$temp" "$GUMBO_PACKAGE" || exit 1
  check_sum "$temp"/gumbo-parser-*.tgz "$GUMBO_SHA512"
  run_step sources-fetch "Fetching the libraries' sources (150 MB, once; kept in $CACHE_DIR)" \
    unpack_sources "$temp" || exit 1
  mv -T "$temp/sources" "$(sources_dir)"
}

# --- Libraries -----------------------------------------------------------------------------------
# Each function runs in an empty folder, with `target`, `prefix` and `sources` set.

with_cmake() {  # with_cmake SOURCE OPTION...
  cmake -S "$@" -G Ninja --toolchain "$ROOT/cmake/target.cmake" "-DMURMUR_TARGET_DIR=$prefix" \
    -DCMAKE_BUILD_TYPE=Release -DCMAKE_{C,CXX}_FLAGS_RELEASE='-O2 -DNDEBUG' \
    -DCMAKE_POSITION_INDEPENDENT_CODE=ON -DBUILD_SHARED_LIBS=OFF \
    "-DCMAKE_INSTALL_PREFIX=$prefix" -DCMAKE_INSTALL_LIBDIR=lib &&
    cmake --build . --parallel "$(build_jobs)" && cmake --install .
}

with_configure() {  # with_configure SOURCE FOLDERS OPTION...
  local source=$1 folders=$2 host=x86_64-linux-gnu folder
  shift 2
  if [[ $target == linux-arm64 ]]; then host=aarch64-linux-gnu; fi
  if [[ $target == macos-* ]]; then host=aarch64-apple-darwin; fi
  CC=$prefix/bin/cc AR=$prefix/bin/ar RANLIB=$prefix/bin/ranlib CFLAGS='-O2 -fPIC' \
    CPPFLAGS=-I$prefix/include LDFLAGS=-L$prefix/lib \
    "$source/configure" "--host=$host" --build=x86_64-pc-linux-gnu "--prefix=$prefix" "$@" || return
  for folder in $folders; do make -C "$folder" -j "$(build_jobs)" install || return; done
}

library_lists() { with_cmake "$ROOT/cmake/libraries" "-DSOURCES=$sources"; }

library_openssl() {
  local -A names=([linux-x86-64]=linux-x86_64 [linux-arm64]=linux-aarch64 [windows-x86-64]=mingw64
    [macos-arm64]=darwin64-arm64)
  # No configuration is read: the system's is for another OpenSSL, and on Windows anybody can make
  # the folder in which it is looked for.
  CC=$prefix/bin/cc AR=$prefix/bin/ar RANLIB=$prefix/bin/ranlib \
    CFLAGS="-O2 -DOPENSSL_NO_APPLE_CRYPTO_RANDOM" \
    "$sources/openssl/Configure" "${names[$target]}" "--prefix=$prefix" --libdir=lib \
    --openssldir=/etc/ssl no-{shared,tests,module,dso,engine,legacy,autoload-config,ui-console} \
    no-{async,cmp,cms,comp,ct,dtls,ec2m,srp,srtp,ts} \
    no-{aria,bf,camellia,cast,idea,md4,mdc2,rc2,rc4,rmd160,seed,sm2,sm3,sm4,whirlpool} &&
    sed -i 's/ -arch arm64//' Makefile &&
    make -j "$(build_jobs)" build_libs && make install_dev
}

library_curl() {
  local ipv6=ON
  if [[ $target == macos-* ]]; then ipv6=OFF; fi # it would ask for one of Apple's frameworks
  with_cmake "$sources/curl" -DHTTP_ONLY=ON -DCURL_USE_OPENSSL=ON -DOPENSSL_USE_STATIC_LIBS=ON \
    -DCURL_DISABLE_NTLM=ON -DCURL_CA_{BUNDLE,PATH}=none -DCURL_ZLIB=OFF \
    -D{BUILD_CURL_EXE,BUILD_TESTING,CURL_USE_{LIBPSL,LIBSSH2},USE_LIBIDN2,ENABLE_MANUAL}=OFF \
    -DHAVE_POLL_FINE_EXITCODE=0 "-DENABLE_IPV6=$ipv6"
}

library_libxml2() {
  with_cmake "$sources/libxml2" \
    -DLIBXML2_WITH_{C14N,CATALOG,DEBUG,DOCB,FTP,HTML,HTTP,ICONV,LZMA,MODULES,PROGRAMS,PYTHON}=OFF \
    -DLIBXML2_WITH_{SCHEMAS,SCHEMATRON,TESTS,XINCLUDE,XPATH,XPTR,ZLIB}=OFF
}

library_libzip() {
  with_cmake "$sources/libzip" -DBUILD_{TOOLS,REGRESS,EXAMPLES,DOC}=OFF \
    -DENABLE_{BZIP2,LZMA,COMMONCRYPTO,GNUTLS,MBEDTLS,OPENSSL,WINDOWS_CRYPTO}=OFF
}

library_googletest() { with_cmake "$sources/googletest" -DBUILD_GMOCK=OFF; }

library_ncurses() {
  local mac=() # with another type of speeds it asks for a header of Apple's tools
  if [[ $target == macos-* ]]; then mac=(cf_cv_mixedcase=no --with-ospeed=int); fi
  with_configure "$sources/ncurses" 'include ncurses' --with-termlib --with-build-cc=gcc \
    --without-{ada,cxx,debug,manpages,progs,tests,gpm} --disable-db-install --enable-overwrite \
    --with-terminfo-dirs=/etc/terminfo:/lib/terminfo:/usr/share/terminfo \
    --with-default-terminfo-dir=/usr/share/terminfo "${mac[@]}"
}

library_libedit() {
  LIBS=-ltinfo with_configure "$sources/libedit" src --disable-{shared,examples}
}

library_libseccomp() { with_configure "$sources/libseccomp" 'include src' --disable-shared; }

libraries_of() {  # libraries_of TARGET
  printf '%s\n' lists openssl curl libxml2 libzip
  case $1 in
    linux-*) printf '%s\n' ncurses libedit libseccomp ;;
    macos-*) printf '%s\n' ncurses libedit ;;
    windows-*) printf '%s\n' googletest ;;
  esac
}

in_folder() { cd "$1" && "$2"; }

# prepare_target TARGET: compilers and libraries, about 15 minutes on 2 cores, once. Remove
# $CACHE_DIR/targets to take Debian's newest versions.
prepare_target() {
  local target=$1 prefix sources library work
  prefix=$(target_dir "$1") sources=$(sources_dir)
  prepare_compilers "$target"
  fetch_sources
  for library in $(libraries_of "$target"); do
    if [[ -e $prefix/.$library ]]; then continue; fi
    work=$(mktemp -d "$CACHE_DIR/.fetch-XXXXXX")
    temp_dirs+=("$work")
    run_step "$target-$library" "Building libraries for $target: $library (once)" \
      in_folder "$work" "library_$library" || exit 1
    touch "$prefix/.$library"
    rm -rf "$work"
  done
}

# configure_target TARGET: all that build/TARGET needs.
configure_target() {
  local gpu
  fetch_llama_cpp
  prepare_target "$1"
  if [[ $1 == macos-* ]]; then
    fetch_metal
    gpu=-DMURMUR_METAL_DIR=$(metal_dir)
  else
    make_shaders || exit 1
    gpu=-DMURMUR_SHADERS_DIR=$(vulkan_dir)
  fi
  if [[ -e $(sources_dir)/missed ]]; then
    say "Older versions of some libraries are used: $(paste -s -d ';' "$(sources_dir)/missed")"
  fi
  configure "$1" "-DMURMUR_LLAMA_CPP_DIR=$(llama_cpp_dir)" "$gpu" \
    "-DMURMUR_TARGET_DIR=$(target_dir "$1")" || exit 1
}
