#!/bin/sh
# The release test of the card image: experiments on three emulated boards. Every verdict must be "valid". Without arguments,
# own-node.ts follows.
#
#   sh test/release/qemu-bench.sh [EXPERIMENT...]
set -eu

cd "$(dirname -- "$0")/../.."
run() {
  node bin/adrift.mjs run "$1" --bench qemu:three-boards --seed 1
}

for experiment in "$@"; do run "$experiment"; done
[ $# -eq 0 ] || exit 0

run test/release/cut-and-power-cut.yaml
for up in false true; do
  grep -q "\"kind\":\"carrier\"[^}]*\"up\":$up" runs/latest/events.jsonl ||
    { echo "No board recorded a carrier with \"up\": $up." >&2; exit 1; }
done

node test/release/own-node.ts
