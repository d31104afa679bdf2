# shellcheck shell=bash
# Makes a Mac fit for the other scripts, with Homebrew. Sourced by lib.sh, perhaps in bash 3.2.
# It has never run on a Mac.

BREW_PACKAGES=(bash coreutils findutils gnu-sed gnu-tar grep util-linux cmake ninja ccache llvm node
  python boost cli11 spdlog openssl@3 curl libedit tomlplusplus utf8proc sqlite icu4c libxml2 libzip
  gumbo-parser md4c zstd poppler valijson googletest)

if ! command -v brew >/dev/null; then
  echo 'error: on a Mac this needs Homebrew; install it as brew.sh says, and try again' >&2
  exit 2
fi
brew_folder=$(brew --prefix)
for package in "${BREW_PACKAGES[@]}"; do
  if [[ ! -e $brew_folder/opt/$package ]]; then brew install "$package" >&2; fi
done

# The scripts use GNU's tools, and bash 5.
for package in coreutils findutils gnu-sed gnu-tar grep; do
  PATH=$brew_folder/opt/$package/libexec/gnubin:$PATH
done
export PATH=$brew_folder/bin:$PATH:$brew_folder/opt/util-linux/bin
if ((BASH_VERSINFO[0] < 5)); then exec "$brew_folder/bin/bash" "$0" "$@"; fi

# Apple's C++ library lacks parts of C++20 before macOS 26, so LLVM's own is used.
llvm=$brew_folder/opt/llvm
export CC=$llvm/bin/clang CXX=$llvm/bin/clang++ CXXFLAGS=-D_LIBCPP_DISABLE_AVAILABILITY
export LDFLAGS="-L$llvm/lib/c++ -Wl,-rpath,$llvm/lib/c++"
# Homebrew keeps these out of its prefix, because macOS has older ones.
for package in curl libedit sqlite icu4c libxml2 openssl@3; do
  export CMAKE_PREFIX_PATH=$brew_folder/opt/$package${CMAKE_PREFIX_PATH:+:$CMAKE_PREFIX_PATH}
done
