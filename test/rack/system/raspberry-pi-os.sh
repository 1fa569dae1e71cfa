#!/bin/sh
# Makes a machine resemble Raspberry Pi OS Lite as it comes: the user pi cannot log in, and no service runs.
# Source: RPi-Distro/pi-gen (commit 314262cb), stage1/01-sys-tweaks and stage2/01-sys-tweaks.
# test/guests/fakes.system.test.ts runs the real systemctl, journalctl and findmnt.
#
#   raspberry-pi-os.sh FOLDER-OF-THIS-SCRIPT
set -eu
program() { printf '#!/bin/sh\n%s\n' "$2" | install -m 755 /dev/stdin "/usr/bin/$1"; }

useradd --create-home --shell /usr/sbin/nologin pi
mkdir -p /boot/firmware /etc/enabled /etc/cloud /etc/NetworkManager/system-connections
touch /etc/fstab
printf 'ID=debian\nVERSION_ID="13"\n' >/etc/os-release
install -m 755 "$1/systemctl.sh" /usr/bin/systemctl
rm -f /etc/systemd/system/ssh.service
printf '[Service]\nExecStart=/usr/sbin/sshd -D -e\n' >/etc/systemd/system/ssh.service
program udevadm true
program findmnt 'echo ext4'
# controller/bench/setup/cards/stock-programs.system.test.ts checks that the real nmcli reads the same address from this file.
program nmcli 'sed -n "s/^address1=//p" /etc/NetworkManager/system-connections/* | xargs -r -I ADDRESS ip address replace ADDRESS dev eth0'

# The sensor of the supply's voltage, beside the real network interfaces. Source: Linux 6.1, drivers/hwmon/raspberrypi-hwmon.c.
mount -t tmpfs -o mode=755 class /sys/class
ln -s ../devices/virtual/net /sys/class/net
mkdir -p /sys/class/hwmon/hwmon1
echo rpi_volt >/sys/class/hwmon/hwmon1/name
echo 0 >/sys/class/hwmon/hwmon1/in0_lcrit_alarm
program journalctl 'cat /run/journal'
# An empty log. controller/bench/setup/doctor/system-probe.system.test.ts runs the real dmesg.
program dmesg true
