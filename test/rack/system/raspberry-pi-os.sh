#!/bin/sh
# Makes a machine resemble Raspberry Pi OS Lite as it comes: the user pi cannot log in, and no service runs.
#
#   raspberry-pi-os.sh FOLDER-OF-THIS-SCRIPT
set -eu
program() { printf '#!/bin/sh\n%s\n' "$2" | install -m 755 /dev/stdin "/usr/bin/$1"; }

useradd --create-home --shell /usr/sbin/nologin pi
mkdir -p /boot/firmware /etc/enabled /etc/cloud /etc/NetworkManager/system-connections
touch /etc/fstab
install -m 755 "$1/systemctl.sh" /usr/bin/systemctl
rm -f /etc/systemd/system/ssh.service
printf '[Service]\nExecStart=/usr/sbin/sshd -D -e\n' >/etc/systemd/system/ssh.service
program udevadm true
program findmnt 'echo ext4'
program nmcli 'sed -n "s/^address1=//p" /etc/NetworkManager/system-connections/* | xargs -r -I ADDRESS ip address replace ADDRESS dev eth0'
