/** Runs commands as root, whether the login user is root or may use sudo. */

const becomeRoot = '[ "$(id -u)" = 0 ] || set -- sudo -n "$@"; exec "$@"';

/** Wraps a command for a `CommandHost`. A user other than root needs sudo without a password. */
export function asRoot(command: readonly string[]): readonly string[] {
  return ["sh", "-c", becomeRoot, "adrift", ...command];
}
