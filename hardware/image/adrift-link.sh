#!/bin/sh
# Sets up the Ethernet link at each start. The drivers of a Raspberry Pi accept these settings only while the interface is up,
# so udev applies a .link file too early.
set -u

# The root of the system; tests use a folder.
root=${ADRIFT_ROOT:-}

# The lowest bit of the flags is IFF_UP.
until [ $(($(cat "$root/sys/class/net/eth0/flags") & 1)) = 1 ]; do sleep 0.2; done

# Energy-efficient Ethernet makes the link flap with some switches. Drivers without it reject the command.
ethtool --set-eee eth0 eee off || true

# 0x008 is 100 Mb/s, full duplex.
if [ -f "$root/etc/systemd/network/10-adrift-100mbps.link" ]; then ethtool -s eth0 autoneg on advertise 0x008; fi
