#!/bin/bash
# A home router without an uplink: a switch, DHCP, DNS, and a mirror with Debian's Node 20, which a Pi's owner may have. All guests run
# inside its namespaces and its cgroup, so they end with it. It prints "ready", and ends when its input closes.
#
#   router.sh FOLDER
set -euo pipefail
folder=$1

enter_namespaces() {
  system=$(bash "$(dirname "$0")/build.sh")
  ln -sfn "$system" "$folder/system"
  cgroup=$(findmnt --first-only -no TARGET -t cgroup2)$(sed -n 's/^0:://p' /proc/self/cgroup)/adrift-guests-$$
  mkdir "$cgroup"
  trap 'find "$cgroup" -depth -type d -delete' EXIT
  (
    echo 0 >"$cgroup/cgroup.procs"
    echo "$BASHPID" >"$folder/router.pid"
    exec unshare --mount --net --cgroup --pid --fork --kill-child --mount-proc bash "$0" "$folder"
  )
}

serve() {
  mount -t tmpfs -o mode=755 run /run
  ip link set lo up
  # Without an address of its own, a bridge takes that of a port.
  ip link add switch address 02:00:00:00:00:01 up type bridge
  ip address add 192.168.1.1/24 dev switch
  mkdir "$folder/reservations" "$folder/www"
  ln -s ../system/mirror "$folder/www/debian"
  dnsmasq --conf-file=/dev/null --user=root --no-resolv --no-hosts --log-facility="$folder/router.log" \
    --domain=home.arpa --local=/#/ --host-record=router.home.arpa,192.168.1.1 \
    --dhcp-range=192.168.1.100,192.168.1.199,24h --dhcp-authoritative --no-ping \
    --dhcp-leasefile=/run/leases --dhcp-hostsfile="$folder/reservations" --pid-file=/run/dnsmasq.pid
  python3 -m http.server --bind 192.168.1.1 --directory "$folder/www" 80 >"$folder/www.log" 2>&1 &
  echo ready
  cat >/dev/null
}

if [ $$ = 1 ]; then serve; else enter_namespaces; fi
