/** Decides which board each machine becomes, and which boards bootstrap the cluster. Changes nothing. */

import { X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { readTextFileOrNull } from "../../../../device/board/text-file.ts";
import { printable } from "../../../../device/printable.ts";
import type { Bench, Board } from "../../../../hardware/bench.ts";
import { commandWith } from "../../../base/advice.ts";
import { UserError } from "../../../base/shell.ts";
import { listed } from "../../../base/words.ts";
import { defaultSecurePort, splitAddress } from "../../cluster/access.ts";
import { findSshLogin } from "../../keys/ssh-logins.ts";
import { servedProtocols } from "../../protocol-ports.ts";
import { decideFounding, type Founding, type Intent, recordPath } from "../cards/card-record.ts";
import { dataPath, type Machine } from "./machine.ts";

/** A machine and the board that it becomes. */
export type Adoption<M extends Machine = Machine> = {
  readonly machine: M;
  readonly board: Board;
  /** Whether it gets an initial member's log, unless an interrupted attempt has left that. */
  readonly founds: boolean;
};

/** What `adrift adopt` will do. */
export type AdoptionPlan<M extends Machine = Machine> = {
  readonly bench: Bench;
  /** The folder of the bench's file. */
  readonly folder: string;
  readonly adoptions: readonly Adoption<M>[];
  readonly founding: Founding;
};

/** For a board's files, and for those with Node, packed and unpacked. */
const neededMegabytes = { withoutNode: 20, withNode: 250 };

/** @throws {UserError} with the obstacles on all machines */
export function planAdoption<M extends Machine>(
  bench: Bench,
  folder: string,
  machines: readonly M[],
  intent: Intent,
): AdoptionPlan<M> {
  const pairs = machines.map((machine) => ({ machine, board: boardOf(bench, machine) }));
  const obstacles = pairs.flatMap(({ machine, board }, at) => {
    const twin = pairs.slice(0, at).find((other) => other.board === board);
    return [
      ...(twin === undefined ? [] : [`${twin.machine.login} is the board ${board.name} too. Name only one of them.`]),
      ...dataObstacles(bench, folder, machine, board),
      ...systemObstacles(bench, machine, board),
    ].map((text) => printable(`${machine.login}: ${text}`));
  });
  if (obstacles.length > 0) throw new UserError(obstacles.join("\n"));

  const isBlank = machines.length === bench.boards.length && machines.every(({ data }) => data !== "used");
  if (intent === "found" && !isBlank) {
    throw new UserError("--found needs all boards of the bench, each without data. To continue a cluster, omit it.");
  }
  // Unlike a second card, a repeat needs no choice: the machines show what they have.
  const renewed = intent === "found" ? bench.boards.map(({ name }) => name) : [];
  const assumed = isRecordLost(bench, folder, machines) ? "join" : null;
  const founding = decideFounding(folder, bench, renewed, intent ?? assumed);
  const adoptions = pairs.map(({ machine, board }) => ({
    machine,
    board,
    founds: machine.data !== "used" && founding.founds(board.name) && founding.missing().includes(board.name),
  }));
  const voters = adoptions.filter(({ machine, founds }) => founds || machine.data !== "none");
  if (isBlank && 2 * voters.length <= founding.founders.length) {
    throw new UserError("No board has data, so there is no cluster to join. To start a new, empty one, use --found.");
  }
  return { bench, folder, adoptions, founding };
}

/** @throws {UserError} if two logins lead to one machine */
export function checkDistinct(machines: readonly Machine[]): void {
  for (const [at, { identity, login }] of machines.entries()) {
    const twin = machines.slice(0, at).find((other) => other.identity === identity);
    if (twin === undefined) continue;
    throw new UserError(printable(`${twin.login} and ${login} are the same machine. Name each machine once.`));
  }
}

/** Whether the cluster exists, though the folder does not record which boards have had their first log. */
function isRecordLost(bench: Bench, folder: string, machines: readonly Machine[]): boolean {
  if (existsSync(recordPath(folder))) return false;
  const hasLogins = bench.boards.some(({ name }) => findSshLogin(folder, name) !== null);
  return hasLogins || machines.some(({ data }) => data === "used");
}

function boardOf({ boards }: Bench, { login, host, hostName, addresses }: Machine): Board {
  for (const place of [host, ...addresses, `${hostName}.local`, hostName]) {
    const board = boards.find(({ address }) => address?.toLowerCase() === place);
    if (board !== undefined) return board;
  }
  const known = listed(boards.map(({ name, address }) => `${name} (${address ?? "no address"})`));
  throw new UserError(
    `${printable(login)} is not among the bench's boards, ${known}. Give a board "address: ${printable(host)}" in the ` +
      "bench's file, or run this command in an empty folder for a new bench. If the boards run the brokers, a new board also " +
      'needs a line under "brokers": "- { name: inbox-NUMBER, board: NAME }".',
  );
}

function dataObstacles(bench: Bench, folder: string, machine: Machine, board: Board): readonly string[] {
  const { login, owner, pendingCard } = machine;
  if (pendingCard !== null) {
    return [
      `The first boot of its card is unfinished, and may erase its log. Let it finish, or delete ${pendingCard}.`,
    ];
  }
  if (machine.dataPath !== null && machine.dataPath !== dataPath) {
    return [
      `Its /etc/adrift/board.yaml keeps the data in ${machine.dataPath}. Move it to ${dataPath}, and change that file.`,
    ];
  }
  if (machine.data === "none") return [];
  const giveUp = `To give the data up, run "${commandWith(["adopt", "--remove", login], {})}", and move ${dataPath} aside.`;
  const hasOurKeys = isSameAuthority(
    machine.authority,
    readTextFileOrNull(join(folder, "keys", "authority.pem")) ?? "",
  );
  if (!hasOurKeys || (owner !== null && owner.cluster !== bench.cluster)) {
    const which = `${owner?.cluster ?? "of unknown name"}${hasOurKeys ? "" : ", whose keys are not in this folder"}`;
    return [`It has the data of another cluster (${which}). Run this command in that cluster's folder. ${giveUp}`];
  }
  if (owner === null || owner.board === board.name) return [];
  return [`It has the data of ${owner.board}, but the address of ${board.name}. Correct the bench's file. ${giveUp}`];
}

function isSameAuthority(one: string, other: string): boolean {
  try {
    return new X509Certificate(one).publicKey.equals(new X509Certificate(other).publicKey);
  } catch {
    return false;
  }
}

function systemObstacles(bench: Bench, machine: Machine, board: Board): readonly string[] {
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
  return obstacles;
}
