# Installs Adrift's own Node on a board, for the first boot, "adrift adopt" and "adrift deploy". They provide $root, and run as root.
#
# The service runs /opt/adrift/bin/node, a link to /opt/adrift/node/bin/node. On a board of release 0.7.0 or earlier, that link may
# lead to the system's Node instead.

# The oldest Node that a board's program runs on.
node_major=26
node_folder=$root/opt/adrift/node

# Prints what this system lacks for Node, and how to get it; nothing if it has everything.
node_problem() {
  if [ -e "$root/usr/lib/$(uname -m)-linux-gnu/libatomic.so.1" ]; then return; fi
  printf '%s' "Node $node_major needs the library libatomic1, which this system lacks. "
  if [ -f "$root/boot/firmware/adrift.image" ]; then
    printf '%s' "Build Adrift's image anew, and write the card with it: \"adrift flash BOARD --image FILE --drive DRIVE --join\"."
  else
    printf '%s' "Run \"sudo apt-get install libatomic1\" on it." \
      " Without Internet, copy that package's file to it, and run \"sudo dpkg -i libatomic1_*.deb\"."
  fi
}

# Prints the version of Adrift's own Node. Fails if the service has none that is new enough and runs.
own_node_version() {
  [ "$root/opt/adrift/bin/node" -ef "$node_folder/bin/node" ] && check_node "$node_folder/bin/node" 2>/dev/null
}

# Unpacks the archive $1 beside the installed Node, checks it, and prints its version. A failure prints its reason to standard error,
# and leaves nothing behind. The board keeps running on its Node.
unpack_node() {
  discard_node
  # A board needs only the program. The headers and npm would take the event log's space.
  if ! node_errors=$(install -d "$node_folder.new" 2>&1 && tar -xf "$1" -C "$node_folder.new" --no-same-owner --strip-components=2 \
    --wildcards --no-wildcards-match-slash '*/bin/node' 2>&1 && chmod 755 "$node_folder.new/node" 2>&1); then
    echo "Node cannot be unpacked ($(printf '%s\n' "$node_errors" | grep -m 1 .)). If the disk is full, delete files on it." >&2
  elif check_node "$node_folder.new/node"; then
    return
  fi
  discard_node
  return 1
}

# Makes the unpacked Node that of the service, from its next start. After a power cut, the board has the former or the new one, whole.
install_node() {
  install -d "$root/opt/adrift/bin" "$node_folder/bin"
  sync "$node_folder.new/node"
  mv -T "$node_folder.new/node" "$node_folder/bin/node"
  sync "$node_folder/bin"
  ln -s ../node/bin/node "$node_folder.new/link"
  mv -T "$node_folder.new/link" "$root/opt/adrift/bin/node"
  sync "$root/opt/adrift/bin"
  # Earlier releases unpacked npm too.
  find "$node_folder" -mindepth 1 ! -path "$node_folder/bin" ! -path "$node_folder/bin/node" -delete
  discard_node
}

# Removes a Node that was unpacked but not installed.
discard_node() {
  rm -rf "$node_folder.new"
}

# Prints the version of the Node $1, or to standard error why no board can use it.
check_node() {
  if ! node_version=$("$1" --version 2>&1); then
    echo "Node does not run here ($(printf '%s\n' "$node_version" | grep -m 1 . || echo "it prints no reason"))." >&2
    return 1
  fi
  if ! [ "$(printf '%s\n' "$node_version" | sed -n 's/^v\([0-9]*\)\..*/\1/p')" -ge $node_major ] 2>/dev/null; then
    echo "Node is $node_version here, and a board needs $node_major or later." >&2
    return 1
  fi
  echo "$node_version"
}
