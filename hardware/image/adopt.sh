# The steps of "adrift adopt". It sends this text in front of first-boot.sh, which has the shared functions and calls over_ssh.

# The account as which the controller logs in on an adopted board.
admin=adrift-admin

over_ssh() {
  new_system="Write the current Raspberry Pi OS Lite (64-bit) to its card, with Raspberry Pi Imager."
  other_node="Name another archive with --node."
  check_writable
  case $1 in
    check) check_system ;;
    adopt) adopt "$2" ;;
    start) start_adopted ;;
    remove) remove ;;
    *) fail "Unknown step: $1." ;;
  esac
}

# Installs the files of a folder. It leaves the system's own settings alone, and deletes no data.
adopt() {
  card=$1
  (cd "$card" && sha256sum --check --quiet --strict SHA256SUMS)
  if [ ! -e "$root/run/systemd/timesync/synchronized" ]; then set_clock; fi
  prepare_node
  set_up_admin
  if [ -f "$card/founds" ]; then stop_units adrift.service; fi
  # It shows whose data this is, also while the keys are replaced and after their removal.
  place keys/authority.pem /var/lib/adrift-authority.pem
  sync
  install_service
  if [ -n "$archive" ]; then install_node; fi
  install_board
  if [ -f "$card/founds" ] && [ ! -e "$root/var/lib/adrift/log" ]; then create_first_log; fi
  sync
}

# A step of its own, because an initial member may vote only when the controller has recorded that it has its log.
start_adopted() {
  run systemctl daemon-reload
  run udevadm control --reload || true
  run udevadm trigger --action=add --subsystem-match=leds || true
  run systemctl --quiet enable adrift.service
  sync
  run systemctl restart adrift.service || fail "The service adrift does not start: $(service_log)"
  if [ -f "$root/etc/systemd/network/10-adrift-100mbps.link" ]; then
    run systemctl --quiet enable --now --no-block adrift-link.service
  fi
}

# Undoes adopt. The data stays, with the account that owns it and the certificate that identifies its cluster.
remove() {
  stop_units adrift.service adrift-link.service
  cd "$root/"
  if [ -s etc/adrift/keys/authority.pem ]; then install -m 644 etc/adrift/keys/authority.pem var/lib/adrift-authority.pem; fi
  sync
  rm -f "etc/sudoers.d/90-$admin" "etc/ssh/sshd_config.d/90-$admin.conf"
  reload_ssh
  if run id "$admin" >/dev/null 2>&1; then
    # The controller keeps its connections open for a while.
    run loginctl terminate-user "$admin" 2>/dev/null || true
    run userdel --force "$admin"
  fi
  rm -f etc/systemd/system/adrift.service etc/systemd/system/adrift-link.service etc/systemd/system/adrift.service.d/back-off.conf \
    etc/systemd/network/10-adrift-100mbps.link etc/udev/rules.d/90-adrift.rules usr/lib/sysusers.d/adrift.conf
  rmdir etc/systemd/system/adrift.service.d 2>/dev/null || true
  rm -rf "var/lib/$admin" var/lib/adrift-nodes usr/local/lib/adrift opt/adrift etc/adrift
  run systemctl daemon-reload
  sync
}

stop_units() {
  for unit; do
    if [ ! -f "$root/etc/systemd/system/$unit" ]; then continue; fi
    run systemctl --quiet disable "$unit"
    run systemctl stop "$unit"
  done
}

# Gives the controller an account of its own, so that no existing one gains a key or a right.
set_up_admin() {
  # No password matches "*". With the default, "!", an sshd without PAM would reject keys too.
  run id "$admin" >/dev/null 2>&1 ||
    run useradd --system --no-user-group --gid nogroup --password '*' --home-dir "/var/lib/$admin" --shell /bin/sh "$admin"
  replace_controller_key
  # sudo ignores a name with a dot, so it never reads half a file.
  echo "$admin ALL=(ALL) NOPASSWD: ALL" | install -D -m 440 /dev/stdin "$root/etc/sudoers.d/$admin.new"
  sync
  mv "$root/etc/sudoers.d/$admin.new" "$root/etc/sudoers.d/90-$admin"
  place sshd-admin.conf "/etc/ssh/sshd_config.d/90-$admin.conf"
  if ! run sshd -t; then
    rm "$root/etc/ssh/sshd_config.d/90-$admin.conf"
    fail "sshd rejects its configuration. Correct that in /etc/ssh."
  fi
  reload_ssh
}

# Ends all access with an earlier key of the controller: to its own account, and to the login that "adrift flash" has set up.
replace_controller_key() {
  for user in root $(cut -d ' ' -f 1 "$root/etc/sudoers.d/90-adrift" 2>/dev/null); do
    keys=$root$(grep "^$user:" "$root/etc/passwd" | cut -d: -f6)/.ssh/authorized_keys
    if grep -qs ' adrift$' "$keys"; then sed -i "s|^ssh-ed25519 [^ ]* adrift\$|$(cat "$card/authorized_keys")|" "$keys"; fi
  done
  keys=/var/lib/$admin/.ssh/authorized_keys
  if cmp -s "$card/authorized_keys" "$root$keys"; then return; fi
  place authorized_keys "$keys"
  # Open connections would outlive the key. This script may itself run in one.
  if [ "${SUDO_USER:-}" != "$admin" ]; then run loginctl terminate-user "$admin" 2>/dev/null || true; fi
}

# A reload with an invalid configuration would end the server.
reload_ssh() {
  if run sshd -t; then run systemctl try-reload-or-restart ssh.service; fi
}

# Creates an initial member's log aside, so that an interruption leaves a whole log or none.
create_first_log() {
  draft=$root/var/lib/adrift/first-log
  rm -rf "$draft"
  sed "s|^data:.*|data: $draft|" "$card/board.yaml" >"$root/etc/adrift/first-log.yaml"
  provision "$root/etc/adrift/first-log.yaml"
  mv -T "$draft/log" "$root/var/lib/adrift/log"
  rm -rf "$draft" "$root/etc/adrift/first-log.yaml"
}
