#!/usr/bin/env bash
# Usage: tests/packaging/install_test.sh
#
# Clones the committed tree from a git URL, installs it with scripts/install, deletes the clone, and
# runs the installed program with an empty home folder.
set -euo pipefail
repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
output=$work/output
# shellcheck source=tests/packaging/checks.sh
source "$repository/tests/packaging/checks.sh"

# instead_of_the_repository FOLDER COMMAND...: runs the command in the folder. If we may mount, the
# folder takes the repository's path, so that no program can reach the repository's own files.
instead_of_the_repository() {
  if unshare --mount true 2>/dev/null; then
    # shellcheck disable=SC2016  # expanded inside
    unshare --mount sh -c 'mount --bind "$1" "$0" && cd "$0" && shift && exec "$@"' \
      "$repository" "$@"
  else
    env -C "$@"
  fi
}

installed() {
  instead_of_the_repository "$work/home" env -i HOME="$work/home" \
    PATH="$work/prefix/bin:/usr/bin:/bin" murmur "$@"
}

installs() {
  git clone --quiet "file://$repository" "$work/clone" &&
    instead_of_the_repository "$work/clone" scripts/install "$work/prefix" &&
    rm -rf "$work/clone"
}
names_the_commit() {
  [[ $(installed version) == *"+g$(git -C "$repository" rev-parse HEAD | cut -c 1-7)"$'\n'* ]]
}
answers() { [[ $(installed demo "What is 3 times 14?") == *42* ]]; }
simulates() { installed sim --horizon 100 --json | grep '^{'; }
has_a_manual() { gzip -dcf "$work"/prefix/share/man/man1/murmur.1* | grep '^.SS murmur serve$'; }

mkdir "$work/home"
check 'a clone from a git URL installs' installs
check 'the program names the commit of the clone' names_the_commit
check 'nodes answer a question together after the clone is gone' answers
check 'the research tools are installed' simulates
check 'the installation has a manual page' has_a_manual
finish
