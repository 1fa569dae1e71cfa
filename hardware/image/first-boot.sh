#!/bin/sh
# Converts a stock system to a board, from the folder "adrift" on the boot partition. It may be interrupted anywhere, for example
# by a power cut, and then starts again from the beginning. At the end it removes the folder with its keys.
#
# It reports errors on the console, in the journal, by SOS on the green LED, and in adrift-failed.txt on the boot partition, which
# any laptop can read.
#
# "adrift adopt" runs the same installation on a running system, with storage.sh, node.sh and adopt.sh in front of this text, and
# shows the errors itself.
set -eu
umask 022
export PATH=/usr/sbin:/usr/bin:/sbin:/bin

# The root of the system; tests use a folder.
root=${ADRIFT_ROOT:-}
for boot in "$root/boot/firmware" "$root/boot"; do
  if [ -d "$boot/adrift" ] || [ -f "$boot/adrift-failed.txt" ]; then break; fi
done
card=$boot/adrift
failed=$boot/adrift-failed.txt
backups=$root/var/backups/adrift
# Cards that only join would never form a cluster.
unless_new="If the cluster has never run, write all cards, with --found instead of --join."
new_files="Write the card again: \"adrift flash BOARD --drive DRIVE --join\". $unless_new"
new_system="Write the card again, with the current Raspberry Pi OS Lite (64-bit): \"adrift flash BOARD --image FILE --drive DRIVE --join\". $unless_new"
other_node="Write the card again, with an archive of Node from nodejs.org: \"adrift flash BOARD --node ARCHIVE --drive DRIVE --join\". $unless_new"
retry="The board tries again by itself. If its card is full, delete files on it."
# Exit statuses by which a step ends, and which none of its programs uses.
status_explained=111
status_replaced=112

main() {
  case ${1:-} in
    "") supervise first_boot ;;
    report) report "$2" ;;
    watch) watch_start "$2" ;;
    *) over_ssh "$@" ;;
  esac
}

# Runs a step, and reports its failure, foreseen or not. Its errors are kept in memory, because the card may be full.
supervise() {
  # This process outlives the step when systemd's time limit ends both.
  trap : TERM
  # In a condition, the step would ignore "set -e".
  set +e
  { errors=$(exec 2>&1 >&3 3>&-; set -e; "$1"); } 3>&1
  status=$?
  if [ $status = $status_replaced ]; then exec sh "$0"; fi
  if [ $status = 0 ]; then exit 0; fi
  errors=$(printf '%s\n' "$errors" | tail -n 10)
  case $status in
    "$status_explained") report "$errors" ;;
    143) report "The installation was stopped by a shutdown, or took too long. $retry" ;;
    *) report "$(printf '%s\n' "$errors" "The installation failed with status $status. $retry" | grep .)" ;;
  esac
}

first_boot() {
  if [ ! -d "$card" ] && [ -f "$root/etc/adrift/card" ]; then
    # The installation is complete, but the board has not started after it.
    start_board
    return
  fi
  if [ -f "$root/etc/adrift/card" ] && cmp -s "$root/etc/adrift/card" "$card/card"; then
    # The last run was interrupted during the cleanup.
    clean_up
    return
  fi
  check_writable
  check_files 'first-boot.sh|card|user|authorized_keys|.*ssh.*|hostname|.*network.*|.*nmconnection'
  go_on_with_newest
  make_reachable
  check_files '.*'
  . "$card/storage.sh"
  . "$card/node.sh"
  check_system
  check_former_data
  set_clock
  keep_clock
  prepare_node
  # No board may run during the installation: a founding member gets a new log below.
  run systemctl disable adrift.service 2>/dev/null || true
  run systemctl stop --no-block adrift.service 2>/dev/null || true

  keep_copies /etc/fstab /etc/adrift/board.yaml
  install_service
  install_system_settings
  if [ -n "$archive" ]; then install_node; fi
  install_board
  create_log
  run systemctl enable adrift.service adrift-link.service
  sync

  install -m 644 "$card/card" "$root/etc/adrift/card.new"
  mv "$root/etc/adrift/card.new" "$root/etc/adrift/card"
  sync
  clean_up
  bring_up
  say "this card is $(cat "$root/etc/adrift/name"), ready"
}

# Comes first, so that "adrift doctor" can read the reason of a later failure. A further attempt leaves the connections alone.
make_reachable() {
  if cmp -s "$card/card" "$backups/.reachable"; then return; fi
  end_system_setup
  set_up_login
  set_up_ssh
  keep_copies /etc/hostname /etc/hosts
  set_up_network
  sync
  cp "$card/card" "$backups/.reachable"
}

# Names the same obstacles as adrift flash, which sees only the boot partition.
check_system() {
  case $(os_release ID) in
    "" | debian | raspbian) ;;
    *) fail "This system is $(os_release ID), not Raspberry Pi OS. $new_system" ;;
  esac
  # A 32-bit system may run a 64-bit kernel, so uname does not show it. Only the 32-bit edition is called raspbian.
  if [ "$(os_release ID)" = raspbian ] || [ "$(run getconf LONG_BIT || true)" = 32 ]; then
    fail "This is a 32-bit system, on which Node for the boards does not run. $new_system"
  fi
  case $(os_release VERSION_ID) in
    [0-9] | 10 | 11) fail "This is Raspberry Pi OS Bullseye or an older one, but a board needs Bookworm or a newer one. $new_system" ;;
  esac
  problem=$(node_problem)
  problem=${problem:-$(storage_problem "$root/var/lib/adrift")}
  problem=${problem:-$(link_problem "$root/var/lib/adrift")}
  if [ -n "$problem" ]; then fail "$problem"; fi
  if [ "$(run findmnt -no FSTYPE "$root/" || true)" = overlay ]; then
    fail "The data directory is on a disk, but the root file system is an overlay, which would lose the installation at a reboot. $overlay_off You may switch it on again afterwards."
  fi
}

check_writable() {
  if [ ! -w "$root/etc" ]; then fail "The root file system is read-only. $new_system"; fi
}

os_release() {
  sed -n "s/^$1=//p" "$root/etc/os-release" 2>/dev/null | tr -d '"'
}

# Checks the files whose names match a pattern.
check_files() {
  (cd "$card" && grep -E "(^|  )($1)\$" SHA256SUMS | sha256sum --check --quiet --strict) 2>&1 ||
    fail "Files on the boot partition are missing or damaged. $new_files"
}

# Continues with the card's version of this script: a card that was written again without an image still has the old one installed.
go_on_with_newest() {
  if [ -n "$root" ] || [ ! -f "$card/first-boot.sh" ] || cmp -s "$0" "$card/first-boot.sh"; then return; fi
  install -m 644 "$card/first-boot.sh" "$0.new"
  mv "$0.new" "$0"
  exit $status_replaced
}

# A new cluster replaces the data of the former one only after a copy, which must leave most of the free space to it.
check_former_data() {
  if [ ! -f "$card/founds" ] || [ ! -d "$root/var/lib/adrift" ]; then return; fi
  if [ -e "$backups/$(cat "$card/card")/var/lib/adrift" ]; then return; fi
  if [ $((4 * $(du -sk "$root/var/lib/adrift/" | cut -f1))) -ge "$(run df -k --output=avail "$backups" | tail -n 1)" ]; then
    fail "This card would bootstrap a new cluster, but has no room for a copy of the former one's data. To keep that cluster, write the card again with --join. To give it up, stop the service adrift, and delete the files in /var/lib/adrift."
  fi
}

# Keeps files and folders as they were before this card's first attempt, where only root can read them.
keep_copies() {
  install -d -m 700 "$backups"
  for path; do
    copy=$backups/$(cat "$card/card")$path
    if [ -e "$copy" ] || [ ! -e "$root$path" ]; then continue; fi
    mkdir -p "$(dirname "$copy")"
    cp -aHT "$root$path" "$copy.new" || fail "No copy of $path can be kept. Is the card full? Delete files on it."
    sync
    mv "$copy.new" "$copy"
  done
}

# Without a battery the clock may be earlier than the start of the certificates' validity.
set_clock() {
  flashed=$(cat "$card/flashed-at")
  if [ "$(date +%s)" -lt "$flashed" ]; then run date -s "@$flashed" >/dev/null; fi
}

# At each start, systemd advances the clock to the time of this file.
keep_clock() {
  install -d "$root/usr/lib"
  touch -d "@$(cat "$card/flashed-at")" "$root/usr/lib/clock-epoch"
}

install_service() {
  place adrift.service /etc/systemd/system/adrift.service
  place adrift-back-off.conf /etc/systemd/system/adrift.service.d/back-off.conf
  place adrift-link.sh /usr/local/lib/adrift/adrift-link.sh
  place adrift-link.service /etc/systemd/system/adrift-link.service
  place sysusers.conf /usr/lib/sysusers.d/adrift.conf
  place 90-adrift.rules /etc/udev/rules.d/90-adrift.rules
  if [ -f "$card/10-adrift-100mbps.link" ]; then
    place 10-adrift-100mbps.link /etc/systemd/network/10-adrift-100mbps.link
  else
    rm -f "$root/etc/systemd/network/10-adrift-100mbps.link"
  fi
  if [ -f "$card/adrift-console.conf" ]; then
    place adrift-console.conf /etc/systemd/system/adrift.service.d/console.conf
    for line in ttyS0 ttyAMA0 ttyAMA10; do
      run systemctl mask "serial-getty@$line.service" 2>/dev/null || true
    done
  else
    rm -f "$root/etc/systemd/system/adrift.service.d/console.conf"
  fi
  run systemd-sysusers "$root/usr/lib/sysusers.d/adrift.conf"
  install -d -m 700 "$root/var/lib/adrift"
  # With the slash, this and the other commands follow a link to another disk.
  run find "$root/var/lib/adrift/" -maxdepth 0 ! -user adrift -exec chown -R adrift: {} +
}

# For a machine that is nothing but a board.
install_system_settings() {
  place journald.conf /etc/systemd/journald.conf.d/90-adrift.conf
  place watchdog.conf /etc/systemd/system.conf.d/90-adrift.conf
  place timesyncd.conf /etc/systemd/timesyncd.conf.d/90-adrift.conf
  # A bind mount with restrictive options, because the whole card is one partition.
  if ! grep -q '[[:space:]]/var/lib/adrift[[:space:]]' "$root/etc/fstab"; then
    append_line /etc/fstab "/var/lib/adrift /var/lib/adrift none bind,nodev,nosuid,noexec,noatime,nofail 0 0"
  fi
}

# Adds the line $2 to the file $1, whose last line may lack its line break.
append_line() {
  if [ -s "$root$1" ] && [ -n "$(tail -c 1 "$root$1")" ]; then echo >>"$root$1"; fi
  printf '%s\n' "$2" >>"$root$1"
}

# Unpacks the card's $archive of Node, which a card lacks only if the system has Adrift's Node. It replaces nothing, so after a failure
# a used card still runs its board.
prepare_node() {
  archive=$(find "$card" -name 'node.tar.?z')
  if [ -z "$archive" ]; then
    own_node_version >/dev/null || fail "This system has no Node $node_major that runs. $other_node"
    return
  fi
  trap discard_node EXIT
  problem=$(unpack_node "$archive" 2>&1) || fail "$problem $other_node"
}

# Installs the board's program, configuration and keys. Only the board's group can read the keys.
install_board() {
  place board.mjs /opt/adrift/board.mjs
  # A card written by an older version has none.
  if [ -f "$card/lua.mjs" ]; then place lua.mjs /opt/adrift/lua.mjs; fi
  # The card may have been another board's.
  rm -rf "$root/etc/adrift/keys"
  install -d -m 750 "$root/etc/adrift" "$root/etc/adrift/keys"
  for file in "$card"/keys/*.pem; do
    install -m 640 "$file" "$root/etc/adrift/keys/"
  done
  install -m 640 "$card/board.yaml" "$root/etc/adrift/board.yaml"
  install -m 644 "$card/name" "$root/etc/adrift/name"
  run chown -R root:adrift "$root/etc/adrift"
}

# Sets the name and the address, in files that nothing rewrites.
set_up_network() {
  if [ -d "$root/etc/NetworkManager" ]; then
    place network-manager.conf /etc/NetworkManager/conf.d/90-adrift.conf
    run nmcli general reload conf || true
  fi
  if [ -f "$card/adrift.nmconnection" ] && [ -d "$root/etc/NetworkManager/system-connections" ]; then
    connection=$root/etc/NetworkManager/system-connections/adrift.nmconnection
    install -m 600 "$card/adrift.nmconnection" "$connection"
    # The card asks for a link-local address at all times (3). Since 1.52 it can be limited to the times without DHCP (4).
    if dpkg --compare-versions "$(run NetworkManager --version)" ge 1.52 2>/dev/null; then
      sed -i 's/^link-local=3$/link-local=4/' "$connection"
    fi
    # NetworkManager does not watch its files. If it has not started yet, it reads this one when it does.
    { run nmcli connection reload && run nmcli --wait 0 connection up adrift; } || true
  elif [ -f "$card/50-adrift.network" ]; then
    place 50-adrift.network /etc/systemd/network/50-adrift.network
  fi
  if [ -f "$card/hostname" ]; then
    sed -i '/^127\.0\.1\.1[[:space:]]/d' "$root/etc/hosts"
    append_line /etc/hosts "127.0.1.1 $(cat "$card/hostname")"
    place hostname /etc/hostname
    run hostname -F "$root/etc/hostname"
    # It announces the name as NAME.local.
    run systemctl --no-block try-restart avahi-daemon.service 2>/dev/null || true
  fi
}

# cloud-init would delay each later boot, and the dialog for a first user waits for a keyboard.
end_system_setup() {
  if [ -d "$root/etc/cloud" ]; then touch "$root/etc/cloud/cloud-init.disabled"; fi
  if ! run systemctl --quiet is-enabled userconfig.service 2>/dev/null; then return; fi
  # With this file, the service asks nothing. It renames the first account, so it must end before ours is chosen.
  if [ -f "$boot/userconf.txt" ] || [ -f "$boot/userconf" ]; then run systemctl start userconfig.service || true; fi
  run cancel-rename "$(run id -nu 1000)" 2>/dev/null || true
  run systemctl disable --now userconfig.service 2>/dev/null || true
}

# Lets the card's keys log in as its user, who may do anything. An existing account keeps its password, shell and keys.
set_up_login() {
  if [ ! -f "$card/user" ]; then return; fi
  user=$(cat "$card/user")
  home=/root
  if [ "$user" != root ]; then
    run id "$user" >/dev/null 2>&1 || add_user
    account=$(grep -s "^$user:" "$root/etc/passwd" || echo ":::::/home/$user:")
    home=$(echo "$account" | cut -d: -f6)
    case $account in */nologin | */false) run usermod --shell /bin/bash "$user" ;; esac
    # For reading the journal.
    run usermod --append --groups adm "$user" || true
    echo "$user ALL=(ALL) NOPASSWD: ALL" | install -D -m 440 /dev/stdin "$root/etc/sudoers.d/90-adrift"
  fi
  keys=$home/.ssh/authorized_keys
  keep_copies "$keys"
  install -d -m 700 "$root$home/.ssh"
  # The keys of an earlier card end with it. Version 0.2.0 marked only the controller's, by its comment.
  {
    grep -svE '^ssh-ed25519 [^ ]+ adrift$| \(added by adrift flash\)$' "$root$keys" || true
    sed '/ adrift$/!s/$/ (added by adrift flash)/' "$card/authorized_keys"
  } | install -m 600 /dev/stdin "$root$keys.new"
  sync
  mv "$root$keys.new" "$root$keys"
  run chown -R "$user:" "$home/.ssh"
}

# An account that was renamed or deleted may have left its group and its home, which may now be another user's.
add_user() {
  set -- --create-home --shell /bin/bash
  if grep -qs "^$user:" "$root/etc/group"; then set -- "$@" --gid "$user"; fi
  if [ -e "$root/home/$user" ]; then set -- "$@" --home-dir "/home/$user-adrift"; fi
  run useradd "$@" "$user"
}

set_up_ssh() {
  if [ ! -f "$card/user" ]; then return; fi
  # If only Adrift switches SSH on, it must not expose the owner's password, which may be weak. Version 0.2.0 had the line in its own file.
  if ! run systemctl --quiet is-enabled ssh.service || grep -qs '^PasswordAuthentication no' "$root/etc/ssh/sshd_config.d/10-adrift.conf"; then
    echo "PasswordAuthentication no" | install -D -m 644 /dev/stdin "$root/etc/ssh/sshd_config.d/90-adrift-keys-only.conf"
  fi
  install -D -m 600 "$card/keys/ssh-host.key" "$root/etc/ssh/adrift-host.key"
  place sshd.conf /etc/ssh/sshd_config.d/10-adrift.conf
  { run systemctl enable ssh.service && run systemctl --no-block restart ssh.service; } || say "SSH cannot be started"
}

# Creates the log of a founding member, in which it is a voter. All existing data belong to an earlier cluster.
create_log() {
  if [ ! -f "$card/founds" ]; then return; fi
  # Only the latest cluster's data is kept.
  find "$backups" -mindepth 2 -maxdepth 2 -name var ! -path "*/$(cat "$card/card")/*" -exec rm -rf {} +
  keep_copies /var/lib/adrift
  find "$root/var/lib/adrift/" -mindepth 1 -delete
  rm -rf "$root/var/lib/adrift-nodes"
  provision "$root/etc/adrift/board.yaml"
}

# Runs as root, because outside its sandbox the board's user may be unable to follow a link.
provision() {
  run "$root/opt/adrift/bin/node" "$root/opt/adrift/board.mjs" --config "$1" --provision ||
    fail "The board's log could not be created: see above."
  run chown -R adrift: "$root/var/lib/adrift/"
}

# Removes the keys first, so that an interrupted cleanup does not leave them on the card.
clean_up() {
  rm -rf "$card/keys"
  # The script of Raspberry Pi Imager removes itself, because it contains passwords. So its copy must not stay readable.
  for script in "$boot"/adrift-originals/*/firstrun.sh; do
    if [ -f "$script" ]; then install -D -m 600 "$script" "$backups${script#"$boot"}" && rm "$script"; fi
  done
  rm -f "$failed"
  sync
  find "$card" -mindepth 1 ! -name card -delete
  rm -rf "$card"
  sync
}

bring_up() {
  run systemctl daemon-reload
  run udevadm control --reload || true
  run udevadm trigger --action=add --subsystem-match=leds --subsystem-match=net || true
  run systemctl restart systemd-journald systemd-timesyncd 2>/dev/null || true
  run mount /var/lib/adrift 2>/dev/null || true
  run systemctl restart --no-block adrift-link.service || true
  start_board
}

# The service starts only after this unit, so another one waits for the result.
start_board() {
  run systemctl start --no-block adrift.service
  run systemd-run --quiet --no-block --collect sh "$0" watch "$failed" || true
}

# Reports in a file that the service does not start, until it does.
watch_start() {
  failed=$1
  if ! run systemctl start adrift.service; then
    (report "The service adrift does not start: $(service_log)") || true
    until [ "$(run systemctl is-active adrift.service)" = active ]; do sleep 5; done
  fi
  rm -f "$failed"
}

service_log() {
  run journalctl -b -u adrift.service -u var-lib-adrift.mount -n 10 -o cat --no-pager
}

place() {
  install -D -m 644 "$card/$1" "$root$2.new"
  sync "$root$2.new"
  mv "$root$2.new" "$root$2"
}

# Runs a command that changes the running system. Tests record it instead.
run() {
  if [ -z "${ADRIFT_RUN:-}" ]; then "$@"; else "$ADRIFT_RUN" "$@"; fi
}

say() {
  echo "adrift: $*"
}

fail() {
  printf '%s\n' "$*" >&2
  exit $status_explained
}

report() {
  set +e
  printf '%s\n' "$1" >"$failed"
  sync
  say "$1"
  if [ -z "$root" ]; then sos; fi
  exit 1
}

# Three short, three long, three short, four times.
sos() {
  led=$(ls -d /sys/class/leds/ACT /sys/class/leds/led0 2>/dev/null | head -n 1)
  if [ -z "$led" ]; then return; fi
  echo none >"$led/trigger" || return 0
  for _ in 1 2 3 4; do
    for seconds in 0.2 0.2 0.2 0.6 0.6 0.6 0.2 0.2 0.2; do
      echo 1 >"$led/brightness"
      sleep "$seconds"
      echo 0 >"$led/brightness"
      sleep 0.2
    done
    sleep 1
  done
}

main "$@"
