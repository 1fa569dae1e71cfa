#!/bin/bash
# Builds the guests' root file system from Debian's packages, unless it is cached. Prints the folder, which has `root` and `mirror`.
set -euo pipefail
folder=/var/cache/adrift-guests/$(sha256sum <"$0" | cut -c1-16)

# Like pi-gen (scripts/common), start from Debian's base system without ifupdown. These are the packages of its stages 1 and 2 that
# Adrift meets, and mtools for the laptop. There, libatomic1 comes with build-essential.
packages=(
  systemd-timesyncd dbus libpam-systemd cloud-init netplan.io network-manager avahi-daemon libnss-mdns
  ssh sudo ethtool xz-utils curl ca-certificates libatomic1 mtools
)

# The mirror has Debian's Node, on which racks of release 0.7.0 run, and the library that "adrift deploy" installs for Node 26.
build() {
  mkdir -p "$work/mirror"
  # shellcheck disable=SC2016
  unshare --mount mmdebstrap --variant=important --include="${packages[*]}" --dpkgopt=force-unsafe-io \
    --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
    --customize-hook='chroot "$1" dpkg --purge ifupdown' \
    --customize-hook='APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get install -yq --download-only --reinstall -o Dir::Cache::Archives="$1/../mirror" nodejs libatomic1' \
    trixie "$work/root" http://deb.debian.org/debian
  (cd "$work/mirror" && index_packages >Packages)
}

index_packages() {
  for file in *.deb; do
    dpkg-deb --field "$file"
    printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$file" "$(stat -c %s "$file")" "$(sha256sum <"$file" | cut -c1-64)"
  done
}

if [ ! -d "$folder" ]; then
  work=$folder.$$
  trap 'rm -rf --one-file-system "$work"' EXIT
  build >&2
  mv -T "$work" "$folder"
fi
echo "$folder"
