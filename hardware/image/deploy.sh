# The steps of "adrift deploy" on a board. It sends this text after node.sh, and runs it as root in /opt/adrift.
#
# A program with the line "// adrift-node" runs on Node 26. Release 0.7.0 lacks that line, and gets node.old: the Node that the board
# had before. That release runs on Node 26 too, so a board changes its Node first on the way up, and last on the way back.

held_mark="// adrift-held"

# Prints what decides how this board is updated, as lines of NAME=VALUE.
describe_board() {
  if is_held; then echo isHeld=yes; fi
  if command -v apt-get >/dev/null; then echo hasApt=yes; fi
  echo "release=$(bin/node board.mjs --version 2>/dev/null)"
  echo "node=$(bin/node --version 2>/dev/null)"
  echo "oldNode=$(./node.old --version 2>/dev/null)"
  echo "platform=linux-$(uname -m | sed 's/aarch64/arm64/; s/x86_64/x64/')"
  echo "nodeProblem=$(node_problem)"
  df -Pk . | { read -r _ && read -r _ size _ free _ && printf 'sizeKiB=%s\nfreeKiB=%s\n' "$size" "$free"; }
  # What stage_node deletes first.
  echo "unusedKiB=$(du -skc node.new $(unused_node) 2>/dev/null | tail -n 1 | cut -f 1)"
}

# Succeeds if the board has the lua.mjs and the Node that belong to its program.
is_complete() {
  if grep -q '^// adrift-needs ' board.mjs; then
    sed -n 's|^// adrift-needs ||p' board.mjs | sha256sum --check --status || return
  fi
  if needs_new_node board.mjs; then has_new_node; else ! has_old_node || [ bin/node -ef node.old ]; fi
}

# Fills apt's cache, and so shows whether the board can get the library, without changing its system.
download_library() {
  apt-get update -qq >&2 || true
  get_library --download-only
}

# Unpacks Node from the tar archive on standard input, and keeps the present one as node.old. The service keeps its Node.
stage_node() {
  rm -rf $(unused_node)
  if [ -n "$(node_problem)" ]; then get_library </dev/null; fi
  unpack_node - >/dev/null
  if [ bin/node -ef node.old ] || ! bin/node --version >/dev/null 2>&1; then return; fi
  # A hard link takes no space, and keeps Adrift's own copy when install_node replaces it. The system's Node stays where it is.
  if [ bin/node -ef node/bin/node ]; then ln -f node/bin/node node.old; else cp -PT --remove-destination bin/node node.old; fi
}

# Fails unless the uploaded program runs on the Node that it will get. Then keeps the present program for a rollback.
finish_staging() {
  if [ -e node.new/node ]; then
    node.new/node board.next.mjs --version
  elif ! needs_new_node board.next.mjs && has_old_node; then
    ./node.old board.next.mjs --version
  else
    bin/node board.next.mjs --version
  fi
  if ! is_held; then copy_programs "" .previous; fi
  sync
}

# Copies both programs from one stage to another: "", ".previous" or ".next". An older board.mjs has no lua.mjs.
copy_programs() {
  cp "board$1.mjs" "board$2.mjs"
  if [ -e "lua$1.mjs" ]; then cp "lua$1.mjs" "lua$2.mjs"; else rm -f "lua$2.mjs"; fi
}

# Makes the next programs those of the service. After a power cut at any point, the board's Node can run its program.
activate_programs() {
  if needs_new_node board.next.mjs; then use_new_node; fi
  sync
  # A board that loses power between the two files refuses scripts, since it checks the hash of lua.mjs.
  if [ -e lua.next.mjs ]; then mv lua.next.mjs lua.mjs; else rm -f lua.mjs; fi
  mv board.next.mjs board.mjs
  sync
  if ! needs_new_node board.mjs && has_old_node; then link_node ../node.old; fi
  discard_node
}

# Stops the board, so that not even a reboot starts its program again. Until activate_programs, a placeholder reports the reason.
hold_board() {
  printf '%s\n' "$held_mark" \
    "console.error('This board was stopped for an update. To finish it, run \"adrift deploy\" again.');" \
    "process.exit(1);" >board.held.mjs
  sync
  mv board.held.mjs board.mjs
  sync
  systemctl stop adrift.service
}

use_new_node() {
  if [ -e node.new/node ]; then
    install_node
  elif ! has_new_node; then
    check_node node/bin/node >/dev/null
    link_node ../node/bin/node
  fi
}

link_node() {
  ln -sfn "$1" bin/node.next
  mv -T bin/node.next bin/node
}

# Prints the folder of Adrift's own Node, if a rollback has left it unused.
unused_node() {
  [ bin/node -ef node/bin/node ] || echo node
}

get_library() {
  DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=120 install -yqq --no-install-recommends "$@" libatomic1
}

needs_new_node() {
  grep -q '^// adrift-node ' "$1"
}

has_new_node() {
  check_node bin/node >/dev/null 2>&1
}

has_old_node() {
  ./node.old --version >/dev/null 2>&1
}

is_held() {
  [ "$(head -c ${#held_mark} board.mjs)" = "$held_mark" ]
}
