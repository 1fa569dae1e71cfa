/** Checks that this computer supports a netns bench, before anything is created. */

import { spawnSync } from "node:child_process";
import { UserError } from "../../base/shell.ts";
import { requirePrograms } from "../system-limits.ts";

/**
 * Makes an ordinary user root of new namespaces. The user's subordinate ids are mapped too, since learners' programs run as
 * users of their own.
 */
export const asOwnRoot = ["unshare", "--user", "--map-root-user", "--map-auto", "--mount", "--net"] as const;

/** Whether this process may create network namespaces without `asOwnRoot`. */
export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

/** @throws {UserError} with what is missing, and what to do. Its exit status differs from that of an invalid run. */
export function checkRequirements(): void {
  if (process.platform !== "linux") {
    throw new UserError("A netns bench needs Linux, for its network namespaces. Use a local bench: --bench local.");
  }
  const [program, ...options] = asOwnRoot;
  if (!isRoot() && spawnSync(program, [...options, "mount", "-n", "-t", "tmpfs", "tmpfs", "/run"]).status !== 0) {
    throw new UserError(
      "Only root can create network namespaces here. Run the same command with sudo, or use a local bench: --bench local. " +
        'Where the kernel allows user namespaces, newuidmap ("apt install uidmap", "dnf install shadow-utils") makes sudo ' +
        "unnecessary for a user with 65,536 ids in /etc/subuid and /etc/subgid.",
    );
  }
  // Debian has snmpd in a folder that only root has in its PATH.
  if (!isRoot()) process.env["PATH"] += ":/usr/sbin:/sbin";
  requirePrograms("netns", { ip: "iproute2", nsenter: "util-linux", snmpd: "snmpd" });
}
