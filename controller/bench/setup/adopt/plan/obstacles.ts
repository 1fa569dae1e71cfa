/** What keeps a machine from being adopted. */

import { printable } from "../../../../../device/printable.ts";
import type { Bench, Board } from "../../../../../hardware/bench.ts";
import { UserError } from "../../../../base/shell.ts";
import { defaultSecurePort, splitAddress } from "../../../cluster/access.ts";
import { servedProtocols } from "../../../protocol-ports.ts";
import { dataPath } from "../machines/installation.ts";
import type { Machine } from "../machines/machine.ts";

/** For a board's files, and for those with Node, packed and unpacked. */
const neededMegabytes = { withoutNode: 20, withNode: 250 };

/** @throws {UserError} with all obstacles, if there are any */
export function refuse(obstacles: readonly string[]): void {
  if (obstacles.length > 0) throw new UserError(obstacles.map(printable).join("\n"));
}

/** Why the data on a machine is not where, or not as, it will be after the installation. */
export function dataObstacles(machine: Machine): readonly string[] {
  const obstacle = unsafeData(machine);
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
