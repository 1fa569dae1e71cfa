# Checks that a board's data directory survives a reboot, for the installer and for "adrift doctor". They provide $root and run.
# The board makes the same check at each start, in device/board/disk/unfit-storage.ts.
#
# A finding has two lines: what is wrong, and what to do.

overlay_off="Switch the overlay off (raspi-config, Performance, Overlay File System), and reboot."

# Prints why no board may use the directory $1, which need not exist; nothing if a board may.
storage_problem() {
  for folder in "$1" "$1/log" "$1/kafka"; do
    finding=$(folder_problem "$folder")
    if [ -n "$finding" ]; then break; fi
  done
  printf '%s' "$finding"
}

# Prints what the next reboot would break, although the directory $1 is fit for a board now.
storage_risk() {
  point=$(run findmnt -no TARGET -T "$1" | tail -n 1)
  if [ "$(run findmnt -no FSTYPE "$root/")" = overlay ]; then
    printf '%s\n' "Its data is on a disk, but its root file system is an overlay, so a reboot undoes each deploy." \
      "Switch the overlay off before you deploy or adopt."
  elif [ "$point" = "${root:-/}" ] || is_bound_to_itself "$point"; then
    if grep -qsE '(^| )(boot=overlay|overlayroot=tmpfs|systemd\.volatile=(overlay|state|yes))' "$root/boot/firmware/cmdline.txt"; then
      printf '%s\n' "cmdline.txt switches on an overlay, so the board will stay out of the cluster after its next reboot." "$overlay_off"
    fi
  elif [ -d "$point" ] && [ -z "$(points_above "$(readlink -m "$1")")" ] && ! grep -qsxF "Where=$point" "$root"/etc/systemd/system/*.mount; then
    printf '%s\n' "The mount $point is not in /etc/fstab, so the board may start without its data after a reboot." \
      "Add it there."
  fi
}

# Prints why the installer may not follow the link $1. It gives all files there to the board, and deletes them for a new cluster.
link_problem() {
  [ -L "$1" ] || return 0
  for entry in "$1"/*; do
    [ -e "$entry" ] || continue
    case ${entry##*/} in
      log | kafka | flight | boot | lock | set-aside | staged-* | incoming-* | first-log | lost+found | *~) ;;
      *)
        printf '%s\n' "$1 is a link to $(readlink -m "$1"), which also has files that are not a board's." \
          "Move those away, or link to a folder of its own."
        return
        ;;
    esac
  done
}

folder_problem() {
  path=$(readlink -m "$1")
  point=$(missing_mount "$path")
  if [ -n "$point" ]; then
    printf '%s\n' "$1 lacks its disk: $point is in /etc/fstab but not mounted." \
      "Connect that disk and reboot, or correct /etc/fstab."
    return
  fi
  if [ -L "$1" ] && [ ! -d "$path" ]; then
    printf '%s\n' "$1 is a link to the missing folder $path." "Connect and mount its disk, or correct the link."
    return
  fi
  while [ ! -e "$path" ]; do path=$(dirname "$path"); done
  # Of several mounts at one point, the last one is visible.
  run findmnt -rnv -o FSTYPE,SOURCE -T "$path" | tail -n 1 | while read -r type source; do
    case $type in
      overlay) printf '%s\n' "$1 is on an overlay, which may lose all writes at a reboot." "$overlay_off" ;;
      tmpfs | ramfs | devtmpfs | rootfs) in_memory "$1" "$type" ;;
      *) case $source in /dev/zram[0-9]* | /dev/ram[0-9]*) in_memory "$1" "$source" ;; esac ;;
    esac
  done
}

in_memory() {
  printf '%s\n' "$1 is in memory ($2), so a reboot loses it." \
    'Put it on a disk, with its content. Then run "sudo systemctl restart adrift" there.'
}

# Prints a mount point that the path $1 needs, directly or through a bind mount, and that is not mounted.
missing_mount() {
  { bound_sources "$1" && printf '%s\n' "$1"; } | while read -r needed; do points_above "$needed"; done | while read -r point; do
    if ! is_mounted "$point"; then printf '%s\n' "$point"; fi
  done | head -n 1
}

# Prints the mount points of /etc/fstab at or above the path $1.
points_above() {
  entries_above "$1" | cut -f 2
}

# Prints the folders that /etc/fstab binds at or above the path $1.
bound_sources() {
  entries_above "$1" | cut -f 1 | grep ^/ | grep -v ^/dev/ | xargs -r -d '\n' readlink -m
}

# Prints the source and the real mount point of each such entry. A folder that is bound to itself only gets other options.
entries_above() {
  grep -sv '^[[:space:]]*#' "$root/etc/fstab" | while read -r source point _; do
    case $point in / | "$source" | [!/]* | "") continue ;; esac
    # The file writes a space as \040.
    point=$(readlink -m "$root$(printf '%s' "$point" | sed 's/\\040/ /g')")
    case $1/ in "$point"/*) printf '%s\t%s\n' "$source" "$point" | sed 's/\\040/ /g' ;; esac
  done
}

is_mounted() {
  # Entering the folder starts an automount.
  [ -d "$1/." ] && run findmnt -n -t noautofs -M "$1" >/dev/null && ! is_bound_to_itself "$1"
}

is_bound_to_itself() {
  card_root=$(run findmnt -rn -o MAJ:MIN,FSROOT "$root/")
  [ "$(run findmnt -rn -o MAJ:MIN,FSROOT -M "$1" | tail -n 1)" = "${card_root%/}${1#"$root"}" ]
}
