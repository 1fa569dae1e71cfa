#!/bin/sh
# Builds a complete image for a board: arm64 Debian with Node 26, the board's program and its systemd unit.
#
#   sh hardware/image/build/make.sh OUT.img [CACHE]
#
# OUT.img is for an SD card or for QEMU: an MBR, a FAT partition for the firmware of a Raspberry Pi, and ext4. The build needs
# no mounts and no root. Debian's packages are cached in the folder CACHE until packages.txt, left-out.txt or packages.sh
# changes; without CACHE they are downloaded each time.
#
# ADRIFT_IMAGE_BOARD is the path of the board's bundle. Default: a new bundle from this checkout.
# ADRIFT_IMAGE_NODE is the path of node-v26.…-linux-arm64.tar.xz or .tar.gz. Default: a download, as for "adrift flash".
set -eu

here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
. "$here/tools.sh"
[ $# -ge 1 ] && [ $# -le 2 ] || { echo "Usage: sh $0 OUT.img [CACHE]" >&2; exit 64; }
need_tools

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM HUP

out=$(absolute "$1")
cache=${2:-$work/cache}
mkdir -p "$cache"
cache=$(absolute "$cache")
began=$(date +%s)

board=${ADRIFT_IMAGE_BOARD:-}
if [ -z "$board" ]; then
  (cd "$here/../../.." && node bundle.mjs "$work/bundle" >/dev/null)
  board=$work/bundle/board.mjs
fi

# In the package, that program is compiled.
node "$here"/../../../controller/bench/setup/node/save-node.[jt]s "$work/node.tar" ${ADRIFT_IMAGE_NODE:+"$ADRIFT_IMAGE_NODE"}

sh "$here/packages.sh" "$cache"
# One fakeroot for all steps, because it keeps the owners of the files until the file system is created.
fakeroot -- sh "$here/assemble.sh" "$cache/packages.tar" "$work/node.tar" "$board" "$work" "$out.part"
mv "$out.part" "$out"

say "$out: $(($(stat -c %s "$out") / 1048576)) MiB, of which $(($(stat -c '%b*%B' "$out") / 1048576)) MiB are used, in $(($(date +%s) - began)) s"
grep -E '^(linux-image-[0-9].*|systemd|raspi-firmware|gpiod|libc6) ' "$cache/packages.versions"
