/** What keeps a machine from being adopted. */

import { printable } from "../../../../device/printable.ts";
import type { Bench, Board } from "../../../../hardware/bench.ts";
import { commandWith } from "../../../base/advice.ts";
import { UserError } from "../../../base/shell.ts";
import { defaultSecurePort, splitAddress } from "../../cluster/access.ts";
import { isSameAuthority } from "../../keys/authority-id.ts";
import { servedProtocols } from "../../protocol-ports.ts";
import { boardOnDisk, dataPath, type Machine } from "./machine.ts";
import type { Observed } from "./observed.ts";

/** For a board's files, and for those with Node, packed and unpacked. */
const neededMegabytes = { withoutNode: 20, withNode: 250 };

/** @throws {UserError} with all obstacles, if there are any */
export function refuse(obstacles: readonly string[]): void {
  if (obstacles.length > 0) throw new UserError(obstacles.map(printable).join("\n"));
}

/** Why the data on a machine must stay untouched. @param takesOver whether other keys than the folder's are accepted */
export function dataObstacles(machine: Machine, observed: Observed, takesOver: boolean): readonly string[] {
  const obstacle = unsafeData(machine) ?? foreignData(machine, observed, takesOver);
  return obstacle === null ? [] : [`${machine.login}: ${obstacle}`];
}

/** Why a machine cannot run this board. */
export function systemObstacles(machine: Machine, bench: Bench, board: Board): readonly string[] {
  const brokers = bench.brokers
    .filter(({ node }) => node === board.name)
    .map(({ address }) => ({ title: "its broker", port: splitAddress(address ?? "").port ?? defaultSecurePort }));
  const obstacles = [...brokers, ...servedProtocols(bench)]
    .filter(({ port }) => machine.usedPorts.includes(port))
    .map(({ title, port }) => `Port ${port}, for ${title}, is in use. Free it, or set another in the bench's file.`);
  const needed = machine.node === null ? neededMegabytes.withNode : neededMegabytes.withoutNode;
  if (machine.freeMegabytes < needed) {
    obstacles.push(`It has ${machine.freeMegabytes} MB of free space, and needs ${needed} MB. Delete files on it.`);
  }
  if (board.console !== null) {
    obstacles.push(
      `A serial console needs other boot settings. Remove "console" from ${board.name}, or write its card.`,
    );
  }
  if (machine.hostKeys.length === 0) obstacles.push("It has no host key in /etc/ssh. Install openssh-server on it.");
  return obstacles.map((text) => `${machine.login}: ${text}`);
}

function unsafeData({ pendingCard, dataPath: path }: Machine): string | null {
  if (pendingCard !== null) {
    return `The first boot of its card is unfinished, and may erase its log. Let it finish, or delete ${pendingCard}.`;
  }
  if (path === null || path === dataPath) return null;
  return `Its /etc/adrift/board.yaml keeps the data in ${path}. Move it to ${dataPath}, and change that file.`;
}

function foreignData(machine: Machine, observed: Observed, takesOver: boolean): string | null {
  const { login, data, owner } = machine;
  if (data === "none") return null;
  const foreign = (which: string, cure: string): string =>
    `It has the data of another cluster (${owner?.cluster ?? "of unknown name"}${which}). ${cure} ` +
    `To give the data up, run "${commandWith(["adopt", "--remove", login], {})}", and move ${dataPath} aside.`;
  const elsewhere = "Run this command in that cluster's folder, or in an empty one with --new-keys.";
  if (owner !== null && owner.cluster !== observed.bench.cluster) return foreign("", elsewhere);
  const hasOurKeys = isSameAuthority(machine.authority, observed.authority);
  if (!hasOurKeys && !takesOver) {
    const cure =
      "Run this command in that cluster's folder. If its keys are lost, add --new-keys, which keeps the data.";
    return foreign(", whose keys are not in this folder", cure);
  }
  const reference = referenceThatDiffers(machine, observed);
  if (reference !== null) return foreign(`, bootstrapped separately from ${reference}`, "Leave it out.");
  return hasOurKeys || mayBeOurs(machine, observed) ? null : foreign(", not this folder's", elsewhere);
}

/** Many clusters have the same name, so the data is compared with the running cluster, or else with the first machine's. */
function referenceThatDiffers(machine: Machine, { machines, cluster, authority }: Observed): string | null {
  const running = cluster.survey?.leader.founding;
  if (running !== undefined && machine.founding !== null)
    return running === machine.founding ? null : "the running one";
  const earlier = machines.slice(0, machines.indexOf(machine)).filter(({ data }) => data !== "none");
  const stranger = earlier.find((other) => {
    if (machine.founding !== null && other.founding !== null) return machine.founding !== other.founding;
    // During a renewal, some boards have the folder's keys, and all others the former ones.
    const isRenewed = [machine, other].some((each) => isSameAuthority(each.authority, authority));
    return !isRenewed && !isSameAuthority(machine.authority, other.authority);
  });
  return stranger === undefined ? null : `that of ${stranger.login}`;
}

/** Whether a machine with other keys is of the running cluster, or is a board of the bench that no other machine is recorded as. */
function mayBeOurs(machine: Machine, { cluster, hostKeys }: Observed): boolean {
  if (machine.founding === cluster.survey?.leader.founding) return true;
  const recorded = hostKeys.get(boardOnDisk(machine) ?? "");
  if (recorded === undefined) return false;
  return recorded.length === 0 || recorded.some((key) => machine.hostKeys.includes(key));
}
