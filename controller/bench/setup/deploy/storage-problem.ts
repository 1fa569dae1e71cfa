/** Asks a rack's board over SSH whether its data survives a reboot, before a command changes the board. */

import { readStorageCheck } from "../cards/board-files.ts";

/** Defines the functions of `storage.sh` for a running system, and `$data` as the board's data directory. */
export function storageFunctions(): string {
  const data = "$(sed -n 's/^data: *//p' /etc/adrift/board.yaml 2>/dev/null | grep -m 1 ^/ || echo /var/lib/adrift)";
  return `root=; run() { "$@"; }; data=${data}\n${readStorageCheck()}`;
}

/** Prints two lines if the board would stay out of the cluster: what is wrong, and what to do. */
export const printStorageProblem = '[ ! -f /etc/adrift/board.yaml ] || storage_problem "$data"';

/**
 * Why the board would stay out of the cluster, and what to do; `null` if its storage is fit.
 *
 * @param runAsRoot runs a shell script on the board, and returns its output
 */
export async function storageProblemOf(runAsRoot: (script: string) => Promise<string>): Promise<string | null> {
  const finding = await runAsRoot(`set +eu\n${storageFunctions()}\n${printStorageProblem}`);
  return finding.trim().replaceAll("\n", " ") || null;
}
