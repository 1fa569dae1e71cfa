/** Decides which board each machine is, and gives the bench's file their addresses. */

import { isIP } from "node:net";
import type { Board } from "../../../../../hardware/bench.ts";
import { rackCommand } from "../../../../base/advice.ts";
import { listed } from "../../../../base/words.ts";
import { boardOnDisk } from "../machines/installation.ts";
import type { Machine } from "../machines/machine.ts";
import { type BenchText, namesIn, withAddress, withBoard } from "./bench-edits.ts";
import type { Draft } from "./draft.ts";
import { runsElsewhere } from "./misfits.ts";
import { brokerAddress, freeName, ownNameOf } from "./new-bench.ts";
import { answers, type Bootstrap, hasHostKeyOf, isSilent, membersOf, type Observed } from "./observed.ts";
import { refuse } from "./obstacles.ts";

/** The machine of each named board. */
export type Matches<M extends Machine = Machine> = ReadonlyMap<string, M>;

/**
 * A machine with data is the board on its disk. A blank one is the board with its address, or else a silent board with its name.
 * Any other takes the place of a silent member, or becomes a new board.
 *
 * @param mayReplace whether the user has declared the silent members dead
 * @returns in the order of the machines
 * @throws {UserError} if that is ambiguous
 */
export function matchBoards<M extends Machine>(
  observed: Observed<M>,
  { hasBegun }: Bootstrap,
  mayReplace: boolean,
): Matches<M> {
  const { machines, bench, cluster, clients } = observed;
  const boardOf = new Map<M, string>();
  const unmatched = (): readonly M[] => machines.filter((machine) => !boardOf.has(machine));
  const unnamed = (): readonly Board[] => bench.boards.filter(({ name }) => ![...boardOf.values()].includes(name));
  const silent = (): readonly Board[] => unnamed().filter(({ name }) => isSilent(cluster, name));
  const match = (find: (machine: M) => string | null | undefined): void => {
    for (const machine of unmatched()) {
      const board = find(machine) ?? null;
      if (board !== null) boardOf.set(machine, board);
    }
  };

  match(boardOnDisk);
  match((machine) => unnamed().find((board) => hasAddressOf(machine, board, observed))?.name);
  match((machine) => silent().find((board) => hasNameOf(machine, board))?.name);
  refuse([...boardOf].flatMap(([machine, board]) => conflictsOf(machine, board, boardOf, observed)));
  if (!hasBegun) {
    const strangers = machines.filter((machine) => bench.boards.every(({ name }) => name !== boardOf.get(machine)));
    refuse(strangers.map((machine) => notListedText(machine, bench.boards)));
  }

  const members = membersOf(observed).all;
  const vacancies = () => silent().flatMap(({ name }) => (members.includes(name) ? [name] : []));
  const isMeant = mayReplace || namesWholeCluster(observed, [...boardOf.values()]);
  refuse(unclearPlaces(unmatched(), vacancies(), isMeant));
  match(() => vacancies()[0]);
  match((machine) => {
    const taken = [...namesIn(bench), ...members, ...boardOf.values(), ...clients.map((name) => name.toLowerCase())];
    const own = ownNameOf(machine);
    return own === null || taken.includes(own) ? freeName("pi", bench.boards.length + 1, taken) : own;
  });
  const pairs = [...boardOf].toSorted(([one], [other]) => machines.indexOf(one) - machines.indexOf(other));
  return new Map(pairs.map(([machine, board]) => [board, machine]));
}

/** The replacements for which only a host name speaks. Many Pis have the same, and the board may only be off. */
export function unmeantReplacements({ observed, adoptions }: Draft, mayReplace: boolean): readonly string[] {
  const named = adoptions.map(({ board }) => board);
  if (mayReplace || namesWholeCluster(observed, named)) return [];
  return adoptions.flatMap(({ machine, board, role, setsAside }) => {
    if (role !== "replaces" || machine.data !== "none" || hasIpOf(machine, board, observed)) return [];
    // The user has then already given up the data that the board had there.
    if (setsAside && hasHostKeyOf(machine, board, observed)) return [];
    return `${machine.login}: It has the host name of ${board}, but not its data. If ${board} is another machine that is only off, start it, and rename this one. If that data is gone, add --replace.`;
  });
}

/** The bench's file with all named boards, at addresses that lead to their machines. */
export function benchWith(matches: Matches, { file, bench, cluster }: Observed): BenchText {
  let edited: BenchText = { ...file, bench };
  for (const [name, machine] of matches) {
    const board = bench.boards.find((each) => each.name === name);
    if (board === undefined)
      edited = withBoard(edited, { name, address: machine.host, brokerAddress: brokerAddress(machine) });
    else if (!keepsAddress(machine, board)) edited = withAddress(edited, name, machine.host);
  }
  for (const board of bench.boards.filter(({ name }) => !matches.has(name))) {
    const heir = [...matches.values()].find((machine) => isAt(machine, board));
    if (heir === undefined) continue;
    if (answers(cluster, board.name)) refuse([runsElsewhereText(heir, board.name)]);
    // Two boards must not share an address, and the new one of this board is unknown.
    const isTaken = [...matches.values()].some(({ host }) => host === `${board.name}.local`);
    edited = withAddress(edited, board.name, `${board.name}.${isTaken ? "invalid" : "local"}`);
  }
  return edited;
}

/** A user who names every board that answers has named the whole cluster. */
function namesWholeCluster({ machines, bench, cluster }: Observed, named: readonly string[]): boolean {
  const hasMember = machines.some(({ data }) => data === "used");
  return hasMember && bench.boards.every(({ name }) => named.includes(name) || isSilent(cluster, name));
}

/** Whether a machine has the board's IP address. Its host name, host keys and settings prove nothing, since a copied card has them too. */
function hasIpOf(machine: Machine, name: string, { bench }: Observed): boolean {
  const board = bench.boards.find((each) => each.name === name);
  return board !== undefined && isIP(board.address ?? "") !== 0 && isAt(machine, board);
}

/** Whether a board's address leads to this machine. */
export function isAt({ host, addresses }: Machine, { address }: Board): boolean {
  return [host, ...addresses].includes(address?.toLowerCase() ?? "");
}

/** Weaker than `isAt`, since many Pis have the same host name. */
function isCalled({ hostName }: Machine, { address }: Board): boolean {
  return [hostName, `${hostName}.local`].includes(address?.toLowerCase() ?? "");
}

function wasInstalledAs({ settings }: Machine, board: string): boolean {
  return settings?.configuration.board === board;
}

function hasAddressOf(machine: Machine, board: Board, { cluster }: Observed): boolean {
  if (isAt(machine, board)) return true;
  // A copy of the board's card has its host name and its settings too.
  return (
    isCalled(machine, board) && wasInstalledAs(machine, board.name) && !runsElsewhere(machine, board.name, cluster)
  );
}

function hasNameOf(machine: Machine, board: Board): boolean {
  const names = [machine.hostName, ownNameOf(machine)];
  return isCalled(machine, board) || names.includes(board.name) || wasInstalledAs(machine, board.name);
}

/** A login by IP address does not replace a name that still fits. */
function keepsAddress(machine: Machine, board: Board): boolean {
  return isAt(machine, board) || (isIP(machine.host) !== 0 && isCalled(machine, board));
}

function conflictsOf(
  machine: Machine,
  board: string,
  boardOf: ReadonlyMap<Machine, string>,
  { cluster }: Observed,
): readonly string[] {
  const { login, data } = machine;
  const [first = machine] = [...boardOf].find(([, other]) => other === board) ?? [];
  if (first !== machine)
    return [`${login}: ${first.login} has the data of ${board} too, so one card is a copy. Name only the original.`];
  if (data !== "none") return [];
  const isStranger = answers(cluster, board) && !wasInstalledAs(machine, board);
  return isStranger || runsElsewhere(machine, board, cluster) ? [runsElsewhereText(machine, board)] : [];
}

function unclearPlaces(spares: readonly Machine[], vacancies: readonly string[], isMeant: boolean): readonly string[] {
  if (spares.length === 0 || vacancies.length === 0 || (isMeant && vacancies.length <= spares.length)) return [];
  const logins = listed(spares.map(({ login }) => login));
  const cure =
    vacancies.length <= spares.length
      ? `To give the place of a dead board to ${logins}, add --replace.`
      : `Name a new machine for each dead board, or first remove the others with "${rackCommand("members", "remove", "BOARD")}".`;
  return [
    `There is no answer from ${listed(vacancies)}. Start a board that is only off, and name one that has moved. ${cure}`,
  ];
}

function runsElsewhereText({ login }: Machine, board: string): string {
  return `${login}: It has the address of ${board}, which runs on another machine. Name that machine too.`;
}

function notListedText({ login, host }: Machine, boards: readonly Board[]): string {
  const known = listed(boards.map(({ name, address }) => `${name} (${address ?? "no address"})`));
  return (
    `${login} is not among the bench's boards, ${known}. Give a board "address: ${host}" in the bench's file, or adopt this ` +
    "machine when the cluster runs. For a new bench, run this command in an empty folder."
  );
}
