#!/usr/bin/env bash
# Usage: tests/packaging/package_test.sh MURMUR.deb
#
# Installs and runs the package in a clean, temporary Debian 12, which has none of the build's
# dependencies. Needs root, mmdebstrap and Debian's archive.
set -euo pipefail

package=$(realpath "$1")
root=$(mktemp -d)
output=$root/tmp/out
# shellcheck source=tests/packaging/checks.sh
source "$(dirname "${BASH_SOURCE[0]}")/checks.sh"

end() {
  umount "$root/proc" 2>/dev/null || true
  rm -rf --one-file-system "$root"
}
trap end EXIT

inside() { chroot "$root" /usr/bin/env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root "$@"; }

# dpkg fails if a dependency is missing.
installs() { inside dpkg -i /tmp/murmur.deb; }
says_its_version() { inside murmur version | grep -q '^murmur [0-9]'; }
answers() { [[ $(inside murmur demo "What is 3 times 14?") == *42* ]]; }
simulates() { inside murmur sim --horizon 100 --json | grep '^{'; }
has_a_manual() { gzip -dcf "$root"/usr/share/man/man1/murmur.1* | grep -q '^.SS murmur serve$'; }
# The completions of `murmur serve --m`.
completes() {
  # shellcheck disable=SC2016  # expanded inside
  inside bash -c '. /usr/share/bash-completion/completions/murmur
    COMP_WORDS=(murmur serve --mod) COMP_CWORD=2
    _murmur
    printf "%s\n" "${COMPREPLY[@]}"' | grep -qx -- --model
}
refuses_a_missing_model() {
  local status=0
  inside timeout 20 murmur up --config /etc/murmur/murmur.toml --data /tmp/data \
    --gossip 127.0.0.1:0 --model /nowhere.gguf || status=$?
  ((status == 2))
}
keeps_what_its_owner_wrote() {
  # shellcheck disable=SC2016  # dpkg-query's own
  [[ $(inside dpkg-query -W -f '${Conffiles}' murmur) == */etc/murmur/murmur.toml* ]]
}
has_a_user_of_its_own() {
  [[ $(inside stat -c '%U %a' /var/lib/murmur) == "murmur 700" ]]
}
may_open_the_gpu() { [[ " $(inside id -Gn murmur) " == *" render "* ]]; }
carries_the_licences() {
  local words
  for words in 'Apache License' 'The ggml authors' 'Niels Lohmann' 'University of Cincinnati'; do
    grep -q "$words" "$root/usr/share/doc/murmur/copyright" || return 1
  done
}
goes_again() { inside dpkg --purge murmur && [[ ! -e $root/usr/bin/murmur ]]; }

# The package's declared dependencies, without versions.
depends=$(dpkg-deb -f "$package" Depends | sed -E 's/ *\([^)]*\)//g; s/ //g')
mmdebstrap --variant=essential --mode=root --include="$depends" bookworm "$root" >/dev/null 2>&1
cp "$package" "$root/tmp/murmur.deb"
mount -t proc proc "$root/proc"

check 'it installs beside what it says that it depends on' installs
check 'it says its version' says_its_version
check 'the service has a user of its own, and a folder that only that one reads' \
  has_a_user_of_its_own
check "the service's user may open the GPU" may_open_the_gpu
check 'it carries the licences of what is compiled into it' carries_the_licences
check 'nodes answer a question together, with the models that came with it' answers
check 'it has the research tools' simulates
check 'it has a manual page' has_a_manual
check 'bash completes its flags' completes
check 'with a missing model the service ends with the exit code that systemd does not restart' \
  refuses_a_missing_model
check "its configuration is its owner's" keeps_what_its_owner_wrote
check 'it goes again' goes_again

finish
