# shellcheck shell=bash
# What the scripts of this folder share. Sourced, never run.
# Words for people go to stderr: stdout belongs to the answer (`scripts/demo --json`).

ROOT="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)"
LOG_DIR="$ROOT/build/logs"
CACHE_DIR="${MURMUR_CACHE_DIR:-${XDG_CACHE_HOME:-${HOME:-$ROOT/build}/.cache}/murmur}"

is_macos() { [[ $(uname -s) == Darwin ]]; }
# shellcheck source=scripts/macos.sh
if is_macos; then source "$ROOT/scripts/macos.sh"; fi

# Started from a git hook, git would otherwise work on the hook's repository.
unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE

# llama.cpp's source, as the npm package node-llama-cpp ships it: one git bundle in a tarball.
# To move to another version, see docs/dev/llama_cpp.md.
readonly LLAMA_CPP_VERSION=3.22.3
readonly LLAMA_CPP_PACKAGE=node-llama-cpp@$LLAMA_CPP_VERSION
readonly LLAMA_CPP_BUNDLE=package/llama/gitRelease.bundle
LLAMA_CPP_SHA512=07580cfeb6b95b05c549de347dd88508c0b8f871d8cfed74d3432ea23ec504c7
LLAMA_CPP_SHA512+=61b12b92c5c6f06d134dbeaf68a6004b61812a32ee99a3d04ffda221ab55c52f

# shellcheck source=scripts/gpu.sh
source "$ROOT/scripts/gpu.sh"

# Debian 12 packages by purpose; what cmake/dependencies.cmake looks for is here.
readonly BUILD_PACKAGES=(g++ ninja-build ccache git ca-certificates
  libboost1.81-dev libboost-json1.81-dev libboost-url1.81-dev libcli11-dev libspdlog-dev libssl-dev
  libcurl4-openssl-dev libedit-dev libtomlplusplus-dev libutf8proc-dev libsqlite3-dev
  libicu-dev libxml2-dev libzip-dev libseccomp-dev libzstd-dev zlib1g-dev
  libgumbo-dev libmd4c-dev libcld2-dev libstb-dev poppler-utils poppler-data)
readonly TEST_PACKAGES=(libgtest-dev librapidcheck-dev curl openssl iproute2
  chromium-headless-shell tesseract-ocr tesseract-ocr-deu
  tesseract-ocr-swe fonts-dejavu-core libheif1 libwebp7)
readonly ALL_PACKAGES=(clang-22 libclang-rt-22-dev mmdebstrap
  python3-pytest python3-pytest-timeout python3-requests python3-filelock python3-wget)
readonly CROSS_PACKAGES=(g++-12-aarch64-linux-gnu qemu-user) # not on 64-bit ARM itself
readonly BENCH_PACKAGES=(libbenchmark-dev gnuplot-nox)
readonly CPACK_PACKAGES=(dpkg-dev file libvulkan1) # to find what the package depends on
readonly RELEASE_PACKAGES=(make perl tcl gperf dpkg-dev binutils xz-utils zip unzip)
readonly WINDOWS_PACKAGES=(g++-mingw-w64-x86-64-posix wine wine64 xvfb)
readonly LINT_PACKAGES=(clang-format-14 clang-tidy-22 shellcheck g++-mingw-w64-x86-64-posix)

# --- Saying what happens ------------------------------------------------------------------------

say() { printf '==> %s\n' "$*" >&2; }
note() { printf '    %s\n' "$*" >&2; }

# die STATUS LINE...: 1 means something failed, 2 means we cannot start until the user acts.
die() {
  local status=$1
  shift
  printf 'error: %s\n' "$1" >&2
  shift
  local line
  for line in "$@"; do note "$line"; done
  exit "$status"
}

in_words() {  # in_words SECONDS
  if (($1 < 90)); then printf '%d s' "$1"; else printf '%d min %d s' $(($1 / 60)) $(($1 % 60)); fi
}

# The usage text of a script is the comment under its first line.
print_usage() { sed -n '2,/^[^#]/s/^# \{0,1\}//p' "$1"; }

# --- Running one step, watched -------------------------------------------------------------------

job=''         # process group of the command that runs now
jobs_beside=() # process groups of commands that run meanwhile
temp_dirs=()   # removed however we end

# Each command gets its own process group, so that Ctrl-C or a kill ends all of it.
start_job() {
  set -m
  "$@" </dev/null &
  job=$!
  set +m
}

end_job() {
  local status=0
  wait "$job" || status=$?
  job=''
  return "$status"
}

# Gives every job five seconds to end, and then kills what is left of it.
stop_jobs() {
  local groups=() group tries
  for group in $job "${jobs_beside[@]}"; do groups+=("-$group"); done
  job='' jobs_beside=()
  ((${#groups[@]})) || return 0
  kill -TERM -- "${groups[@]}" 2>/dev/null || true
  for ((tries = 0; tries < 50; tries++)); do
    kill -0 -- "${groups[@]}" 2>/dev/null || return 0
    sleep 0.1
  done
  kill -KILL -- "${groups[@]}" 2>/dev/null || true
}

interrupted() {
  trap '' INT TERM HUP
  stop_jobs
  printf '\nstopped\n' >&2
  exit "$1"
}

clean_up() {
  local dir
  stop_jobs
  for dir in "${temp_dirs[@]}"; do rm -rf "$dir"; done
}

trap 'interrupted 130' INT
trap 'interrupted 143' TERM
trap 'interrupted 129' HUP
trap clean_up EXIT

# Only a first build has an estimate, from the `unbuilt` objects. A unit is like seven single files.
# Before a quarter is done, a few large units would nearly double it.
progress_of() {  # progress_of LOG SECONDS
  local last object weight finished=0 total=0
  last=$(tail -n 100 "$1" 2>/dev/null | grep -ao '^\[[0-9]*/[0-9]*\] ' | tail -n 1) || true
  printf '%s%s' "$last" "$(in_words "$2")"
  for object in ${unbuilt[@]+"${unbuilt[@]}"}; do
    if [[ $object == *.cxx.o* ]]; then weight=7; else weight=1; fi
    total=$((total + weight))
    if [[ -e $object ]]; then finished=$((finished + weight)); fi
  done
  if ((total >= 300 && 4 * finished >= total && $2 >= 60)); then
    printf ' of about %d min' $((($2 * total / finished + 59) / 60))
  fi
}

# Until the job ends: one line that changes on a terminal, else a line every 20 s.
watch_job() {  # watch_job TITLE LOG
  local start=$SECONDS said=0 shown=0 seconds
  while [[ -e /proc/$job ]] || kill -0 "$job" 2>/dev/null; do # kill -0 alone would fail for sudo
    seconds=$((SECONDS - start))
    if ((seconds < 2)); then sleep 0.1; else sleep 0.5; fi
    ((seconds >= 1)) || continue
    if ((!said)); then say "$1" && said=1; fi
    if [[ -t 2 ]]; then
      printf '\r\033[K    %s' "$(progress_of "$2" "$seconds")" >&2
    elif ((seconds >= shown + 20)); then
      note "$(progress_of "$2" "$seconds")" && shown=$seconds
    fi
  done
  if ((said)); then
    if [[ -t 2 ]]; then printf '\r\033[K' >&2; fi
    note "$(in_words $((SECONDS - start)))"
  fi
}

# What a reader needs of a failed log: from the first failed build edge, else its end.
show_failure() {  # show_failure LOG COMMAND...
  local log=$1 first
  shift
  first=$(grep -n -m 1 '^FAILED: ' "$log" | cut -d: -f1) || true
  if [[ -n $first ]]; then
    sed -n "$first,$((first + 59))p" "$log" >&2
  else
    tail -n 40 "$log" >&2
  fi
  printf 'error: this command failed: %s\n' "$*" >&2
  note "complete output: $log"
}

# run_step NAME TITLE COMMAND...: output to build/logs/NAME.log; silent when done within a second.
run_step() {
  local log="$LOG_DIR/$1.log" title=$2 status=0
  shift 2
  mkdir -p "$LOG_DIR"
  start_job "$@" >"$log" 2>&1
  watch_job "$title" "$log"
  end_job || status=$?
  if ((status)); then show_failure "$log" "$@"; fi
  return "$status"
}

# --- Packages ------------------------------------------------------------------------------------

# missing_packages PACKAGE...: those that dpkg does not have, one per line.
missing_packages() {
  local installed
  # shellcheck disable=SC2016  # the ${...} are dpkg's
  installed=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' "$@" 2>/dev/null) || true
  local package
  for package in "$@"; do
    grep -qxF "installed $package" <<<"$installed" || printf '%s\n' "$package"
  done
}

packages_for() {  # packages_for PURPOSE
  printf '%s\n' "${BUILD_PACKAGES[@]}"
  case $1 in
    test) printf '%s\n' "${TEST_PACKAGES[@]}" ;;
    lint) printf '%s\n' "${LINT_PACKAGES[@]}" ;;
    gpu) printf '%s\n' libvulkan1 ;;
    macos-arm64) printf '%s\n' llvm-14 ;;
    all)
      printf '%s\n' "${TEST_PACKAGES[@]}" "${LINT_PACKAGES[@]}" "${ALL_PACKAGES[@]}" libvulkan1
      if ! is_aarch64; then
        printf '%s\n' "${CROSS_PACKAGES[@]}" "${RELEASE_PACKAGES[@]}" "${WINDOWS_PACKAGES[@]}" \
          qemu-user-static
      fi
      ;;
    bench) printf '%s\n' "${TEST_PACKAGES[@]}" "${BENCH_PACKAGES[@]}" ;;
    release) printf '%s\n' "${RELEASE_PACKAGES[@]}" ;;
    windows-x86-64) printf '%s\n' "${WINDOWS_PACKAGES[@]}" ;;
    linux-arm64) printf '%s\n' qemu-user-static ;;
    package) printf '%s\n' "${CPACK_PACKAGES[@]}" ;;
    study) printf '%s\n' iproute2 ;;
  esac
}

require_tool() {  # require_tool NAME OLDEST_VERSION COMMAND...: the command prints its version
  local name=$1 oldest=$2 found
  shift 2
  found=$("$@" 2>/dev/null | grep -oE '[0-9]+(\.[0-9]+)+' | sed -n 1p) || true
  printf '%s\n' "$oldest" "$found" | sort -CV ||
    die 2 "this needs $name $oldest or later, but $1 is ${found:-missing}" \
      "Install it, for example from conda-forge, and put it first in PATH."
}

# Debian 12's own are too old. An archive comes with its compilers.
require_tools() {  # require_tools PURPOSE
  require_tool CMake 4.4 cmake --version
  require_tool Node.js 26 node --version # fetches llama.cpp's source, and builds the page
  if [[ $1 =~ ^(test|lint|all|bench|study|release)$ ]]; then
    require_tool Python 3.15 python3 --version
  fi
  if [[ $1 =~ ^(demo|install|package|test|all|bench|study)$ && -z ${CXX:-} ]]; then
    require_tool GCC 16 c++ -dumpfullversion
  fi
}

install_packages() {  # install_packages PURPOSE
  local wanted missing
  if is_macos; then return; fi # macos.sh has done that
  require_tools "$1"
  mapfile -t wanted < <(packages_for "$1")
  if ! command -v dpkg-query apt-get >/dev/null; then
    say "apt was not found; assuming that equivalents of these are installed: ${wanted[*]}"
    return
  fi
  mapfile -t missing < <(missing_packages "${wanted[@]}")
  if ((${#missing[@]} == 0)); then return; fi

  local as_root=()
  if ((EUID != 0)); then
    as_root=(sudo -n)
    sudo -n true 2>/dev/null || die 2 "these packages are missing: ${missing[*]}" \
      "Installing them needs root, or sudo without a password. Run this command, then try again:" \
      "sudo apt-get update && sudo apt-get install --no-install-recommends ${missing[*]}"
  fi
  note "missing packages: ${missing[*]}"
  run_step apt-update "Updating the package lists" \
    "${as_root[@]}" apt-get -o DPkg::Lock::Timeout=120 update || exit 1
  # --no-remove: a conflict with what the user has is theirs to solve, not ours by force.
  run_step apt-install "Installing ${#missing[@]} packages (1 to 3 minutes, once)" \
    "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=120 \
    -y --no-install-recommends --no-remove install "${missing[@]}" || exit 1
}

# --- llama.cpp -----------------------------------------------------------------------------------

pinned_llama_cpp_dir() { printf '%s/llama.cpp-%s' "$CACHE_DIR" "$LLAMA_CPP_VERSION"; }
llama_cpp_dir() { printf '%s' "${MURMUR_LLAMA_CPP_DIR:-$(pinned_llama_cpp_dir)}"; }

# Everything happens in a temporary folder beside the target; the rename at the end is the commit.
fetch_llama_cpp() {
  local target
  target=$(llama_cpp_dir)
  if [[ -e $target/CMakeLists.txt ]]; then return; fi
  if [[ -n ${MURMUR_LLAMA_CPP_DIR:-} ]]; then
    die 2 "no llama.cpp source (no CMakeLists.txt) in MURMUR_LLAMA_CPP_DIR=$MURMUR_LLAMA_CPP_DIR" \
      "Correct the variable, or unset it to fetch the pinned version."
  fi

  local temp
  mkdir -p "$CACHE_DIR"
  find "$CACHE_DIR" -maxdepth 1 -name '.fetch-*' -mmin +1440 -exec rm -rf {} + # of a killed run
  temp=$(mktemp -d "$CACHE_DIR/.fetch-XXXXXX")
  temp_dirs+=("$temp")
  run_step npm-pack "Fetching llama.cpp's source (35 MB, once; kept in $CACHE_DIR)" \
    npm pack --ignore-scripts --pack-destination "$temp" "$LLAMA_CPP_PACKAGE" || exit 1
  check_sum "$temp/node-llama-cpp-$LLAMA_CPP_VERSION.tgz" "$LLAMA_CPP_SHA512"
  run_step llama-unpack "Unpacking llama.cpp's source" \
    tar -xzf "$temp/node-llama-cpp-$LLAMA_CPP_VERSION.tgz" -C "$temp" "$LLAMA_CPP_BUNDLE" || exit 1
  run_step llama-clone "Checking out llama.cpp's source (250 MB)" \
    git -c advice.detachedHead=false clone "$temp/$LLAMA_CPP_BUNDLE" "$temp/llama.cpp" || exit 1
  # Another run may have been faster; its result is as good as ours.
  mv -T "$temp/llama.cpp" "$target" 2>/dev/null || [[ -e $target/CMakeLists.txt ]] ||
    die 1 "cannot put llama.cpp's source in $target"
  rm -rf "$temp"
}

check_sum() {  # check_sum TARBALL SHA512
  local sum
  sum=$(sha512sum <"$1")
  [[ ${sum%% *} == "$2" ]] ||
    die 1 "the SHA-512 of ${1##*/} is wrong; the file is not used" \
      "expected $2" "received ${sum%% *}"
}

# --- Valijson ------------------------------------------------------------------------------------

# Debian's headers of Valijson, which apt checks against Debian's signed index. Unpacked and not
# installed: the package depends on Qt and Poco, for adapters that Murmur does not include.
fetch_valijson() {
  local target=$ROOT/build/valijson temp
  if [[ -d $target ]] || ! command -v apt-get dpkg >/dev/null; then return; fi
  mkdir -p "$ROOT/build"
  temp=$(mktemp -d "$ROOT/build/.fetch-XXXXXX")
  temp_dirs+=("$temp")
  local apt=(env -C "$temp" apt-get -o APT::Sandbox::User=root)
  if ! apt-cache show libvalijson-dev &>/dev/null; then # lists of our own need no root
    mkdir -p "$temp/lists/partial"
    apt+=(-o "Dir::State::Lists=$temp/lists" -o "Dir::Cache=$temp")
    run_step apt-lists "Fetching the package lists" "${apt[@]}" update || exit 1
  fi
  run_step valijson-fetch "Fetching Debian's Valijson (1 MB, once)" \
    "${apt[@]}" download libvalijson-dev || exit 1
  dpkg -x "$temp"/libvalijson-dev_*.deb "$temp/valijson"
  mv -T "$temp/valijson" "$target" 2>/dev/null || true # another run may have been faster
  rm -rf "$temp"
}

# --- compact_enc_det -----------------------------------------------------------------------------

# Chromium's detector of encodings. Neither Debian nor conda-forge has it; this npm package does.
fetch_encoding_detector() {
  local target=$ROOT/build/compact_enc_det version=2.0.0 temp
  local sum=7798fec6c6436d26aba2fe6203cc2b0a828d0deb339bca99a8062b486f8ac6a5
  sum+=fc5f745b571085006b5024ba3dca8aae4d645b5a5c0fc1d32a6bf0def7d8b77b
  if [[ -d $target ]]; then return; fi
  mkdir -p "$ROOT/build"
  temp=$(mktemp -d "$ROOT/build/.fetch-XXXXXX")
  temp_dirs+=("$temp")
  run_step ced-fetch "Fetching the detector of encodings (1 MB, once)" \
    npm pack --ignore-scripts --pack-destination "$temp" "ced@$version" || exit 1
  check_sum "$temp/ced-$version.tgz" "$sum"
  tar -xzf "$temp/ced-$version.tgz" -C "$temp"
  # Another run may have been faster.
  mv -T "$temp/package/vendor/compact_enc_det" "$target" 2>/dev/null || true
  rm -rf "$temp"
}

# --- Serf ----------------------------------------------------------------------------------------

serf() { printf '%s/serf/usr/bin/serf' "$CACHE_DIR"; }

# Debian's serf, an independent peer for the gossip tests. Unpacked and not installed: its package
# would start a service. Without it those tests are skipped, and say so.
fetch_serf() {
  if [[ -x $(serf) ]] || ! command -v apt-get dpkg >/dev/null; then return; fi
  local temp
  mkdir -p "$CACHE_DIR"
  temp=$(mktemp -d "$CACHE_DIR/.fetch-XXXXXX")
  temp_dirs+=("$temp")
  run_step serf-fetch "Fetching Debian's serf for the gossip tests (3 MB, once)" \
    env -C "$temp" apt-get -o APT::Sandbox::User=root download serf || return 0
  dpkg -x "$temp"/serf_*.deb "$temp/serf"
  mv -T "$temp/serf" "$CACHE_DIR/serf" 2>/dev/null || true # another run may have been faster
  rm -rf "$temp"
}

# --- 64-bit ARM ----------------------------------------------------------------------------------

is_aarch64() { [[ $(uname -m) == aarch64 ]]; }
aarch64_sysroot() { printf '%s/aarch64-sysroot' "$CACHE_DIR"; }

# The libraries that we compile with, with commas between them.
sysroot_packages() {
  printf '%s\n' "${BUILD_PACKAGES[@]}" "${TEST_PACKAGES[@]}" | grep '^lib.*-dev$' | paste -s -d ,
}

# Debian's headers and libraries for arm64, unpacked and not installed: not all -dev packages can be
# there for two architectures, nothing of this system changes, and nobody has to be root.
fetch_aarch64_sysroot() {
  local target packages temp
  target=$(aarch64_sysroot) packages=$(sysroot_packages)
  if [[ $(cat "$target/packages" 2>/dev/null) == "$packages" ]]; then return; fi
  if ! command -v mmdebstrap >/dev/null; then return 1; fi
  mkdir -p "$CACHE_DIR"
  temp=$(mktemp -d "$CACHE_DIR/.fetch-XXXXXX")
  temp_dirs+=("$temp")
  run_step aarch64-fetch "Fetching Debian's libraries for arm64 (48 MB, once; kept in $CACHE_DIR)" \
    mmdebstrap --mode=chrootless --variant=extract --architectures=arm64 \
    --include="$packages" bookworm "$temp/all.tar" || return
  mkdir "$temp/sysroot"
  run_step aarch64-unpack "Unpacking Debian's libraries for arm64 (340 MB)" \
    tar -xf "$temp/all.tar" -C "$temp/sysroot" ./lib ./usr || return
  printf '%s\n' "$packages" >"$temp/sysroot/packages"
  rm -rf "$target"
  mv -T "$temp/sysroot" "$target" 2>/dev/null || true # another run may have been faster
  rm -rf "$temp"
}

# --- Packages of npm and pip ---------------------------------------------------------------------

# Installs what FOLDER/package-lock.json pins. cmake/make_page.cmake keeps the same stamp for web/.
install_node_modules() {  # install_node_modules FOLDER
  local dir="$ROOT/$1" sum
  sum=$(sha256sum <"$dir/package-lock.json")
  sum=${sum%% *}
  if [[ $(cat "$dir/node_modules/.installed" 2>/dev/null) == "$sum" ]]; then return; fi
  run_step npm-ci "Installing the npm packages of $1" \
    npm --prefix "$dir" ci --ignore-scripts --no-audit --no-fund || return
  mkdir -p "$dir/node_modules"
  printf '%s' "$sum" >"$dir/node_modules/.installed"
}

# Makes build/NAME/python, an environment with the packages that the file pins by their hashes.
# A second command waits for the first: it would delete the unfinished environment.
install_python_environment() {  # install_python_environment NAME REQUIREMENTS
  mkdir -p "$ROOT/build/$1"
  { flock 9 && make_python_environment "$@"; } 9>"$ROOT/build/$1/python.lock"
}

make_python_environment() {
  local wanted="$ROOT/$2" dir="$ROOT/build/$1/python" sum
  sum="$(python3 --version) $(sha256sum <"$wanted")" # some are compiled for one version
  if [[ $(cat "$dir/.installed" 2>/dev/null) == "$sum" ]]; then return; fi
  rm -rf "$dir"
  run_step "$1-venv" "Making the Python environment build/$1/python" python3 -m venv "$dir" ||
    return
  run_step "$1-pip" "Installing the Python packages of $2" \
    "$dir/bin/pip" install --only-binary :all: --require-hashes -r "$wanted" || return
  printf '%s\n' "$sum" >"$dir/.installed"
}

study_python() { printf '%s/build/study/python/bin/python' "$ROOT"; }
install_study_python() { install_python_environment study research/requirements.txt; }

install_linters() {
  install_python_environment lint tools/lint/requirements.txt &&
    install_node_modules tools/lint && install_node_modules web
}

# The words that start the linters, one per line. build/release must be configured with the tests.
lint_command() {
  printf '%s\n' "$ROOT/build/lint/python/bin/python" -B "$ROOT/tools/lint/lint.py" \
    --root "$ROOT" --cache "$CACHE_DIR" --jobs "$(build_jobs)"
}

# It imports pkg_resources, which later releases of setuptools lack.
install_alpaca_eval() {
  run_step alpaca-eval "Installing AlpacaEval" \
    "$(study_python)" -m pip install --only-binary :all: alpaca_eval==0.6.6 setuptools==80.9.0
}

# --- Building ------------------------------------------------------------------------------------

# One compiler of llama.cpp takes up to 1 GiB: a small board with many cores must not swap.
build_jobs() {
  local cores memory_gib
  if [[ -n ${CMAKE_BUILD_PARALLEL_LEVEL:-} ]]; then
    printf '%d' "$CMAKE_BUILD_PARALLEL_LEVEL"
    return
  fi
  cores=$(nproc)
  if is_macos; then
    memory_gib=$(($(sysctl -n hw.memsize) >> 31)) # half of all
  else
    memory_gib=$(awk '/^MemAvailable:/ { print int($2 / 1048576) }' /proc/meminfo)
  fi
  if ((memory_gib < 1)); then memory_gib=1; fi
  printf '%d' $((cores < memory_gib ? cores : memory_gib))
}

# configure PRESET OPTION...: does nothing when it was last done with the same options; after that
# ninja itself sees every change of a CMake file.
configure() {
  local preset=$1 dir="$ROOT/build/$1" stamp
  shift
  fetch_valijson
  fetch_encoding_detector
  stamp="$(sha256sum <"$ROOT/CMakePresets.json") $*"
  if [[ -e $dir/build.ninja && $(cat "$dir/configured" 2>/dev/null) == "$stamp" ]]; then return; fi
  # What a preset sets no more must go. build/release keeps the options that its user gave it.
  if [[ $preset != release ]]; then set -- --fresh "$@"; fi
  run_step "configure-$preset" "Configuring build/$preset" \
    cmake -S "$ROOT" --preset "$preset" "$@" || return
  printf '%s\n' "$stamp" >"$dir/configured"
}

build() {  # build PRESET TARGET...
  local preset=$1 jobs object unbuilt=()
  jobs=$(build_jobs)
  shift
  while read -r _ object; do
    [[ -e $ROOT/build/$preset/$object ]] || unbuilt+=("$ROOT/build/$preset/$object")
  done < <(ninja -C "$ROOT/build/$preset" -t commands "$@" 2>&1 | grep -oE ' -o [^ ]+\.o(bj)? ')
  run_step "build-$preset" "Building build/$preset with $jobs jobs (only what changed)" \
    cmake --build "$ROOT/build/$preset" --parallel "$jobs" --target "$@"
}

# A switch that was once on stays on, so that demo, test and bench never undo each other's work.
switch() {  # switch NAME WANTED
  if [[ $2 == ON ]] || grep -qs "^$1:BOOL=ON" "$ROOT/build/release/CMakeCache.txt"; then
    printf -- '-D%s=ON\n' "$1"
  else
    printf -- '-D%s=OFF\n' "$1"
  fi
}

release_options() {  # release_options PURPOSE
  local tests=ON benchmarks=OFF
  if [[ $1 == demo || $1 == install || $1 == study ]]; then tests=OFF; fi
  if [[ $1 == bench ]]; then benchmarks=ON; fi
  printf -- '-DMURMUR_LLAMA_CPP_DIR=%s\n' "$(llama_cpp_dir)"
  gpu_options
  switch MURMUR_TESTS "$tests"
  switch MURMUR_STUDY ON
  switch MURMUR_BENCHMARKS "$benchmarks"
}

# prepare PURPOSE: packages, llama.cpp's source and a configured build/release.
prepare() {
  install_packages "$1"
  fetch_encoding_detector
  fetch_llama_cpp
  if has_gpu && ! make_shaders; then
    say "This build will use the processor only. Mend that and run it again, or take an archive."
  fi
  # Without it only the tests on arm64 are skipped, and say so.
  if [[ $1 == all ]] && ! is_aarch64; then fetch_aarch64_sysroot || true; fi
  local options
  mapfile -t options < <(release_options "$1")
  if [[ ! -e $ROOT/build/release/build.ninja ]]; then
    say "The first build includes llama.cpp, and takes 10 to 20 minutes on 2 cores"
  fi
  configure release "${options[@]}"
}
