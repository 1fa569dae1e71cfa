#!/bin/sh
# Creates an image from unpacked packages. Run it under fakeroot, so that files can have their proper owners.
#
#   fakeroot -- sh assemble.sh PACKAGES.tar NODE.tar BOARD.mjs WORK OUT.img
set -eu

here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
. "$here/tools.sh"
packages=$1 node=$2 board=$3 work=$4 out=$5
tree=$work/tree

mkdir "$tree"
tar -xf "$packages" -C "$tree" --exclude=./dev
sh "$here/settle.sh" "$tree" "$node" "$board"
sh "$here/initrd.sh" "$tree" "$tree/boot/firmware/initrd.img"
sh "$here/card.sh" "$tree" "$out"
