#!/bin/sh
# Converts unpacked packages to a system: replaces the maintainer scripts as far as a board needs them, and installs the files of
# this folder and the one above, Node, and the board's program.
#
#   sh settle.sh TREE NODE.tar BOARD.mjs
set -eu

here=$(CDPATH= cd -- "$(dirname -- "$0")" && pwd)
. "$here/tools.sh"
tree=$1 node=$2 board=$3

# put FILE PATH: installs a file of the folder above.
put() {
  install -D -m 644 "$here/../$1" "$tree/$2"
}

# base-passwd, base-files, dash.
cp "$tree/usr/share/base-passwd/passwd.master" "$tree/etc/passwd"
cp "$tree/usr/share/base-passwd/group.master" "$tree/etc/group"
for folder in dev proc sys run tmp boot/firmware etc/adrift etc/systemd/system-generators; do mkdir -p "$tree/$folder"; done
chmod 1777 "$tree/tmp"
[ -e "$tree/usr/bin/sh" ] || ln -s dash "$tree/usr/bin/sh"
# For reading the board's metrics.
ln -s busybox "$tree/usr/bin/wget"

# Ours.
cp -r "$here/files/." "$tree/"
put adrift.service usr/lib/systemd/system/adrift.service
put adrift-back-off.conf etc/systemd/system/adrift.service.d/back-off.conf
put adrift-first-boot.service usr/lib/systemd/system/adrift-first-boot.service
put first-boot.sh usr/local/lib/adrift/first-boot.sh
put adrift-link.service usr/lib/systemd/system/adrift-link.service
put adrift-link.sh usr/local/lib/adrift/adrift-link.sh
put sysusers.conf usr/lib/sysusers.d/adrift.conf
put 90-adrift.rules etc/udev/rules.d/90-adrift.rules
put journald.conf etc/systemd/journald.conf.d/90-adrift.conf
put timesyncd.conf etc/systemd/timesyncd.conf.d/90-adrift.conf
put watchdog.conf etc/systemd/system.conf.d/90-adrift.conf
install -D -m 644 "$board" "$tree/opt/adrift/board.mjs"
install -D -m 644 "$tree/packages.versions" "$tree/usr/share/adrift/packages.versions"
rm "$tree/packages.versions"

# Node, in the layout of node.sh. That script would start it, which this machine may be unable to do.
program=$(tar -tf "$node" | grep -x '[^/]*/bin/node')
install -d "$tree/opt/adrift/bin" "$tree/opt/adrift/node/bin"
tar -xOf "$node" "$program" >"$tree/opt/adrift/node/bin/node"
chmod 755 "$tree/opt/adrift/node/bin/node"
ln -s ../node/bin/node "$tree/opt/adrift/bin/node"
ln -s ../../opt/adrift/node/bin/node "$tree/usr/bin/node"
# By this line, "adrift flash" sees that a card needs no Node.
echo "Node $(echo "$program" | cut -d - -f 2)" | tee -a "$tree/boot/firmware/adrift.image"

# The users of the packages and the board. Older versions of systemd-sysusers do not support "u!" (locked users), which is not
# needed for users without a password.
cat "$tree"/usr/lib/sysusers.d/*.conf | sed 's/^u!/u/' | systemd-sysusers --root="$tree" - 2>/dev/null

# Units that start.
systemctl --root="$tree" --quiet preset-all
systemctl --root="$tree" --quiet set-default multi-user.target
sed '/^#/d; /^$/d' "$here/masked.txt" | while read -r name; do
  case $name in
    *-generator) ln -sf /dev/null "$tree/etc/systemd/system-generators/$name" ;;
    *) ln -sf /dev/null "$tree/etc/systemd/system/$name" ;;
  esac
done
: >"$tree/etc/machine-id"
# Marks /etc and /var as up to date, so that no unit updates them at the first boot.
touch "$tree/etc/.updated" "$tree/var/.updated"

# The kernel's modules, and the boot partition of a Raspberry Pi.
kernel=$(ls "$tree/usr/lib/modules")
depmod -b "$tree" "$kernel"
mv "$tree/boot/vmlinuz-$kernel" "$tree/boot/firmware/vmlinuz"
firmware=$tree/usr/lib/raspi-firmware
cp -r "$firmware"/*.bin "$firmware"/*.dat "$firmware"/*.elf "$firmware/overlays" "$tree/boot/firmware/"
devices=$tree/usr/lib/linux-image-$kernel
cp "$devices"/broadcom/bcm2711*.dtb "$devices"/broadcom/bcm2837*.dtb "$tree/boot/firmware/"
# They are now on the boot partition; remove the copies.
rm -rf "$firmware" "$devices"
