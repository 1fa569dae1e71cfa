# Functions for the scripts of this folder. Include it with `.`.

say() {
  echo "$*" >&2
}

absolute() {
  echo "$(CDPATH= cd -- "$(dirname -- "$1")" && pwd)/$(basename -- "$1")"
}

# These folders are often missing in the PATH of users other than root.
PATH=$PATH:/usr/sbin:/sbin

# Exits with the list of packages to install if a program is missing.
need_tools() {
  missing=
  while read -r program package; do
    command -v "$program" >/dev/null || missing="$missing $package"
  done <<'LIST'
apt-get apt
mmdebstrap mmdebstrap
fakeroot fakeroot
mke2fs e2fsprogs
mkfs.vfat dosfstools
mcopy mtools
sfdisk fdisk
depmod kmod
cpio cpio
xz xz-utils
systemctl systemd
systemd-sysusers systemd
LIST
  [ -z "$missing" ] && return
  missing=$(printf '%s\n' $missing | sort -u | tr '\n' ' ')
  say "To build an image, first install: $missing"
  say "On Debian or Ubuntu: sudo apt-get install $missing"
  exit 69
}
