#!/bin/sh
# As much of systemd as a board needs. A service runs the ExecStart of its unit, as its User.
set -eu
while [ "${1#--}" != "$1" ]; do shift; done
verb=$1
shift
signal=TERM

pid_of() { cat "/run/$1.pid" 2>/dev/null || echo 0; }
is_active() { [ "$(pid_of "$1")" != 0 ] && kill -0 "$(pid_of "$1")" 2>/dev/null; }
setting() { sed -n "s/^$2=//p" "/etc/systemd/system/$1.service"; }

start() {
  if is_active "$1" || [ ! -f "/etc/systemd/system/$1.service" ]; then return; fi
  user=$(setting "$1" User)
  # shellcheck disable=SC2046
  setsid setpriv --reuid="${user:-root}" --regid="${user:-root}" --init-groups $(setting "$1" ExecStart) \
    </dev/null >>/run/journal 2>&1 &
  echo $! >"/run/$1.pid"
}

stop() {
  if is_active "$1"; then kill "$(pid_of "$1")"; fi
  while is_active "$1"; do sleep 0.1; done
}

while [ $# -gt 0 ]; do
  unit=${1%.service}
  case "$verb $1" in
    "kill -s") signal=$2 && shift ;;
    "kill --signal="*) signal=${1#*=} ;;
    *" --"*) ;;
    "enable "*) touch "/etc/enabled/$unit" ;;
    "disable "*) rm -f "/etc/enabled/$unit" ;;
    "start "* | "stop "*) "$verb" "$unit" ;;
    "restart "*) stop "$unit" && start "$unit" ;;
    "kill "*) kill -s "$signal" "$(pid_of "$unit")" ;;
    "is-enabled "*) [ -e "/etc/enabled/$unit" ] ;;
    "show "*) pid_of "$unit" ;;
    "is-active "*) if is_active "$unit"; then echo active; else echo inactive; fi ;;
  esac
  shift
done
