#!/bin/sh
# Usage: sh install.sh SOURCE [FOLDER]
#
# Installs Murmur from an archive, after checking it against the SHA256SUMS beside it. It needs no
# root. To remove it, delete FOLDER/bin/murmur and FOLDER/opt/murmur; your data stays.
#
#   SOURCE   an archive, or the folder of a release, in which it finds the one for this machine;
#            a path, or an address that begins with https://
#   FOLDER   default: ~/.local. The program becomes FOLDER/bin/murmur.
set -eu
umask 022 # the program is no secret, and may be for all users

fail() {
  printf 'error: %s\n' "$*" >&2
  exit 1
}

# fetch PLACE FILE
fetch() {
  case $1 in
    http://*@*) fail "$1: use https://" ;;
    https://* | http://127.0.0.1[:/]*)
      # wget would follow a redirect to plain HTTP.
      command -v curl >/dev/null ||
        fail "a download needs curl; install it, or give an archive that you have fetched"
      curl --fail --silent --show-error --location --proto-redir =https --output "$2" "$1"
      ;;
    *://*) fail "$1: anybody could change such a download; use https://" ;;
    *) cp -- "$1" "$2" ;;
  esac
}

sum_of() {
  if command -v sha256sum >/dev/null; then sha256sum <"$1"; else shasum -a 256 <"$1"; fi |
    cut -d ' ' -f 1
}

this_target() {
  case $(uname -sm) in
    'Linux x86_64') echo linux-x86-64 ;;
    'Linux aarch64') echo linux-arm64 ;;
    'Darwin arm64') echo macos-arm64 ;;
    *) fail "there is no archive for $(uname -sm); a Raspberry Pi needs the 64-bit system" ;;
  esac
}

main() {
  case ${1:--h} in -h | --help) sed -n '2,/^[^#]/s/^# \{0,1\}//p' "$0" && exit $(($# == 0)) ;; esac
  target=$(this_target)
  prefix=${2:-$HOME/.local}
  case $1 in
    *.tar.xz) place=$(dirname -- "$1") name=$(basename -- "$1") ;;
    *) place=${1%/} name='' ;;
  esac
  mkdir -p "$prefix/bin" "$prefix/opt" || fail "cannot write to $prefix; name another folder"
  prefix=$(cd "$prefix" && pwd)
  # Beside the installation, because /tmp may be small or may not run programs.
  temp=$(mktemp -d "$prefix/opt/.murmur-XXXXXX")
  trap 'rm -rf "$temp"' EXIT
  trap 'exit 130' INT TERM HUP

  fetch "$place/SHA256SUMS" "$temp/sums" ||
    fail "there is no $place/SHA256SUMS; put that file of the release beside the archive"
  [ -n "$name" ] ||
    name=$(sed -n "s/^[0-9a-f]*  \(murmur-[^\/]*-$target\.tar\.xz\)$/\1/p" "$temp/sums" | tail -n 1)
  case $name in
    murmur-*-"$target".tar.xz) ;;
    *) fail "${name:-the release} is not for this machine, which needs murmur-*-$target.tar.xz" ;;
  esac
  fetch "$place/$name" "$temp/archive" || fail "cannot get $place/$name"
  grep -qxF "$(sum_of "$temp/archive")  $name" "$temp/sums" ||
    fail "$name does not match SHA256SUMS, so nothing is installed; fetch both again"
  mkdir "$temp/new"
  tar -xJf "$temp/archive" -C "$temp/new" --strip-components=1 ||
    fail "cannot unpack $name; that needs the program xz, and 250 MB in $prefix"
  needs='glibc 2.28 or later'
  if [ "$target" = macos-arm64 ]; then
    needs='macOS 13.3 or later'
    # The files inherit the mark of a browser's download, and are not notarised.
    xattr -dr com.apple.quarantine "$temp/new" 2>/dev/null || true
  fi
  version=$("$temp/new/bin/murmur" version) ||
    fail "the program does not run here, so nothing is installed; it needs $needs," \
      "and a folder from which programs may run"

  # Not moved aside: a node that runs looks for its engines where its own program was.
  is_update=$([ -e "$prefix/opt/murmur" ] && echo yes) || true
  rm -rf "$prefix/opt/murmur"
  mv "$temp/new" "$prefix/opt/murmur"
  ln -sf ../opt/murmur/bin/murmur "$prefix/bin/murmur"
  printf '%s is installed: %s\n' "$(echo "$version" | head -n 1)" "$prefix/bin/murmur"
  if [ "$is_update" ]; then echo "A node that runs has the old version until it starts again."; fi
  case :$PATH: in
    *":$prefix/bin:"*) command=murmur ;;
    *) command=$prefix/bin/murmur && echo "Add $prefix/bin to PATH, in ~/.profile." ;;
  esac
  case $command in *' '*) command="\"$command\"" ;; esac
  printf 'Next: %s demo, then %s open. If something is amiss: murmur doctor\n' "$command" "$command"
}

main "$@"
