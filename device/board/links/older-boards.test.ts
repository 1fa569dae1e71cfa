import { expect, test } from "vitest";
import { createFirstMachines } from "../../machine/first-machines.ts";
import { createMachineHost } from "../../machine/host.ts";
import { createKeyValue } from "../../machine/key-value.ts";
import { contentLabels } from "../../machine/labels.ts";
import { encodeCommand } from "../../machine/log-command.ts";
import { simpleConfiguration } from "../../raft/index.ts";
import type { PeerMessage } from "../../transport/protocol.ts";
import { type Abilities, OlderBoards, stampOf } from "./older-boards.ts";

const machines = ["kv", "tree", "newer"];
const numbers = { client: "anna", session: 1, request: 1, firstPending: 1, timeMs: 0 };
const commandFor = (machine: string) => ({ machine, command: { op: "write", key: "x", value: 1 } });
const header = { from: "pi-1", to: "pi-2", term: 1 };

/** The board `off` has published no status. */
function cluster(inUse = 3): { older: OlderBoards; statuses: Map<string, Abilities>; reports: string[] } {
  const statuses = new Map<string, Abilities>([
    ["format-1", { format: 1 }],
    ["unlisted", {}],
    ["listed", { machines: ["kv", "tree"] }],
    ["third", { machines }],
    ["current", { machines, formatMax: 5 }],
  ]);
  const reports: string[] = [];
  const report = (board: string): number => reports.push(board);
  return {
    older: new OlderBoards({ machines, abilitiesOf: (board) => statuses.get(board), formatInUse: () => inUse, report }),
    statuses,
    reports,
  };
}

function receiversOf(message: PeerMessage): readonly string[] {
  const { older, statuses } = cluster();
  return [...statuses.keys(), "off"].filter((board) => older.adapt(board, message) !== null);
}

test.each(["format-1", "unlisted", "listed"])(
  "given the member %s, then a new machine waits for its update",
  (board) => {
    const { older, statuses, reports } = cluster();
    const members = { ...simpleConfiguration(["current", "off"]), learners: [`${board}.07`] };
    expect(older.whyNotApplicable(commandFor("kv"), members)).toBe(null);
    expect(older.whyNotApplicable(commandFor("newer"), members)).toBe(
      `${board} runs an older version of Adrift, which cannot apply commands for the machine "newer": ` +
        `update it with "adrift deploy ${board}"`,
    );
    statuses.set(board, { machines });
    expect([older.whyNotApplicable(commandFor("newer"), members), reports]).toEqual([null, [board]]);
  },
);

test("an entry goes only to boards that are known to have its machine", () => {
  const appendFor = (machine: string): PeerMessage => {
    const data = encodeCommand({ kind: "command", ...numbers, ...commandFor(machine) });
    const entries = [{ kind: "command", index: 1, term: 1, data }] as const;
    return { type: "append", ...header, prevIndex: 0, prevTerm: 0, commit: 0, entries };
  };
  expect(receiversOf(appendFor("tree"))).toEqual(["unlisted", "listed", "third", "current", "off"]);
  expect(receiversOf(appendFor("newer"))).toEqual(["third", "current"]);
});

test("a snapshot goes to boards without a machine only as long as that machine is unused", () => {
  const host = createMachineHost({
    machines: () => [...createFirstMachines(), { ...createKeyValue(), name: "newer" }],
  });
  const snapshot = (): PeerMessage => {
    const { data = "" } = host.snapshot(1_000).next().value ?? {};
    const configuration = simpleConfiguration(["pi-1"]);
    const place = { snapshotIndex: 2, snapshotTerm: 1, part: 0, offset: 0, isLast: true };
    return { type: "snapshot", ...header, ...place, configuration, data };
  };
  expect(receiversOf(snapshot())).toEqual(["unlisted", "listed", "third", "current", "off"]);
  host.apply(1, encodeCommand({ kind: "register", ...numbers }));
  host.apply(2, encodeCommand({ kind: "command", ...numbers, ...commandFor("newer") }));
  expect(receiversOf(snapshot())).toEqual(["third", "current"]);
});

test("a snapshot of a later format goes only to boards that read it", () => {
  const host = createMachineHost({ machines: () => [{ ...createKeyValue(), stateFormat: () => 4 }] });
  const { data } = host.snapshot(1_000).next().value;
  expect(receiversOf({ type: "snapshot", ...header, part: 0, data })).toEqual(["current"]);
  expect(contentLabels.ofSnapshot(data)).toBe(4);
});

test("a board's format is unknown until its first status", () => {
  const { older } = cluster();
  expect(["current", "third", "off"].map((board) => older.formatOf(board))).toEqual([5, 3, undefined]);
});

test.each([
  [1, ["kv"]],
  [2, ["kv", "tree"]],
  [3, machines],
])("given an absent member and format %i in use, then only %j take commands", (inUse, usable) => {
  const { older } = cluster(inUse);
  const members = simpleConfiguration(["current", "off"]);
  expect(machines.filter((machine) => older.whyNotApplicable(commandFor(machine), members) === null)).toEqual(usable);
});

test.each([
  [8, { leader: "pi-2" }, "quorum"],
  [8, { leader: null }, undefined],
  [8, { leader: "pi-2", replacedBy: "pi-3" }, undefined],
  [11, { leader: "pi-2" }, undefined],
])("given a restored board of format %i with the status %j, then its claim is %s", (formatMax, status, claim) => {
  const stamp = { member: "pi-2", founding: { id: "b", lineage: { index: 100, roots: ["a"] } } };
  expect(stampOf({ formatMax, status, stamp }).claim).toBe(claim);
});
