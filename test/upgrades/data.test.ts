/** The data folders that the releases wrote, on the simulated disk. */

import { describe, expect, inject, test } from "vitest";
import { partitionsOf } from "../../device/backup/index.ts";
import { createMachineHost, type MachineHost, type RestorePart } from "../../device/machine/host.ts";
import { contentLabels } from "../../device/machine/labels.ts";
import { encodeCommand } from "../../device/machine/log-command.ts";
import { createMachines } from "../../device/machine/machines.ts";
import type { Snapshot } from "../../device/raft/index.ts";
import { createRandom } from "../../device/random.ts";
import { Witness } from "../../device/replica/data-directory/witness.ts";
import { open } from "../../device/replica/opening.ts";
import { decodeBootRecord } from "../../device/storage/boot-record.ts";
import type { Recovered, Storage } from "../../device/storage/index.ts";
import { goodDiskTiming, SimDisk } from "../../sim/kernel/disk.ts";
import { EventQueue } from "../../sim/kernel/queue.ts";
import { ballast, isSince, type ReleaseName, readStored, releases } from "./stored.fixture.ts";

const boards = ["pi-1", "pi-2", "pi-3"];

const patched = Buffer.from(`${"patched".padEnd(2_000, "\0")}end`).toString("base64");

/** What `useServices` stores with each release and all later ones, as it appears in a snapshot. */
const servicesContent: readonly (readonly [since: ReleaseName, texts: readonly string[]])[] = [
  ["d469036", ["/node", '"greeting","hello"', '"orders"', '"shop"']],
  ["82f5a524", [`"twin",{"base64":"${patched}"}`, '["splice",1,0,"two"]', '["member","new",""]', '"anna","1.5"']],
  ["877193d6", ['"return 42"']],
];

type Opened = { readonly storage: Storage; readonly recovered: Recovered; readonly machines: MachineHost };

/** A board's data directory with the log that a release left on it. */
class ReleasedDirectory {
  readonly queue = new EventQueue();
  readonly disk: SimDisk;
  readonly #board: string;

  constructor(release: ReleaseName, board: string, seed = 0, folder = "data") {
    const schedule = (delayUs: number, completion: () => void) => this.queue.at(this.queue.nowUs + delayUs, completion);
    this.#board = board;
    this.disk = new SimDisk({ schedule, random: createRandom(seed), timing: goodDiskTiming });
    const mounted = this.disk.mount();
    for (const [file, bytes] of readStored(release, `${folder}/${board}/log`))
      mounted.replace(file, new Uint8Array(bytes), () => {});
    while (this.queue.step());
  }

  /** Starts to open the data directory as a board with `rejoinAfterDamage` does. Then applies the whole log, which is committed. */
  startOpening(then: (opened: Opened) => void): void {
    const machines = createMachineHost({ machines: createMachines });
    let restore: RestorePart | null = null;
    const place = { disk: this.disk.mount(), cluster: "rack", board: this.#board, storage: { labels: contentLabels } };
    open(
      {
        ...place,
        rejoinAfterDamage: true,
        createMember: () => expect.unreachable("The card is erased."),
        onPart(number, part) {
          if (number === 0) restore = machines.restore();
          restore?.(part);
        },
      },
      {
        damaged: ({ file, reason }) => expect.unreachable(`${file}: ${reason}`),
        reborn: (member) => expect.unreachable(member),
        failed: (reason) => expect.unreachable(reason),
        ready(storage, _boot, recovered) {
          for (const entry of recovered.entries) {
            const isNew = entry.index > (recovered.snapshot?.index ?? 0);
            if (isNew && entry.kind === "command") machines.apply(entry.index, entry.data);
          }
          then({ storage, recovered, machines });
        },
      },
    );
  }

  open(): Opened {
    const results: Opened[] = [];
    this.startOpening((opened) => results.push(opened));
    while (this.queue.step());
    return results[0] ?? expect.unreachable("The card does not open.");
  }

  witness(): Witness {
    const witness = new Witness(this.disk.mount());
    witness.load(() => {});
    while (this.queue.step());
    return witness;
  }

  label(): number {
    let label = 0;
    this.disk.mount().read("boot", ({ value }) => {
      ({ label } = decodeBootRecord(value));
    });
    while (this.queue.step());
    return label;
  }
}

function stateOf({ machines }: Opened): string {
  return Array.from(machines.snapshot(Number.POSITIVE_INFINITY), ({ data }) => data).join("\n");
}

function configurationsIn({ recovered }: Opened) {
  return recovered.entries.flatMap((entry) => (entry.kind === "configuration" ? [entry.configuration] : []));
}

/** A snapshot as of the end of the log. */
function snapshotOf(opened: Opened): Snapshot {
  const { index = 0, term = 0 } = opened.recovered.entries.at(-1) ?? {};
  return { index, term, configuration: configurationsIn(opened).at(-1) ?? expect.unreachable() };
}

describe.each(releases)("given the data folders of %s", (release) => {
  const hasFormat6 = isSince(release, "877193d6");
  const hasFormat7 = isSince(release, "979afcb1");
  const hasFormat8 = isSince(release, "06df1a3b");
  const servicesTexts = servicesContent.flatMap(([since, texts]) => (isSince(release, since) ? texts : []));

  test.each(boards)("then %s has its snapshot, its changes of members and all values", (board) => {
    const directory = new ReleasedDirectory(release, board);
    const opened = directory.open();
    expect(directory.label(), "the release's label is kept").toBe(hasFormat7 ? 7 : hasFormat6 ? 6 : 1);
    const read = (key: string) => opened.machines.query("kv", { op: "read", key });
    expect(opened.recovered).toMatchObject({
      snapshot: { configuration: { pinned: [] } },
      tornTail: null,
      // `Witness` reads this file, not the storage.
      foreignFiles: hasFormat6 ? ["peers"] : [],
    });
    expect(configurationsIn(opened).map(({ learners }) => learners)).toContainEqual(["pi-2"]);
    expect(configurationsIn(opened).at(-1)).toMatchObject({ voters: boards, votersOutgoing: [], pinned: [] });
    const count = Number(readStored(release, "data").get("count") ?? 250);
    const values = new Map<string, unknown>([...ballast, ["once", 7], ["count", count], ["last", "in the log"]]);
    for (const [key, value] of values) expect(read(key), key).toEqual({ ok: true, value });
  });

  test.runIf(isSince(release, "d469036")).each(["pi-1", "pi-3"])("then %s has the data of all services", (board) => {
    const opened = new ReleasedDirectory(release, board, 0, "services").open();
    expect(opened.recovered.snapshot === null ? "log" : "snapshot").toBe(board === "pi-1" ? "log" : "snapshot");
    const state = stateOf(opened);
    for (const text of servicesTexts) expect(state).toContain(text);
  });

  describe.runIf(hasFormat8)("given a restore and the removal of pi-3", () => {
    test.each(["pi-1", "pi-2"])("then %s has the data of all services, and a partition without pi-3", (board) => {
      const directory = new ReleasedDirectory(release, board, 0, "restored");
      const opened = directory.open();
      expect(directory.label()).toBe(8);
      const isRemovalInSnapshot = !opened.recovered.snapshot?.configuration.voters.includes("pi-3");
      expect(isRemovalInSnapshot).toBe(board === "pi-2");
      for (const text of servicesTexts) expect(stateOf(opened)).toContain(text);
      expect(partitionsOf(opened.machines)).toMatchObject([
        { title: "orders/0", boards: ["pi-1", "pi-2"], replicationFactor: 3 },
      ]);
    });

    test("then pi-3 still has its removal", () => {
      const directory = new ReleasedDirectory(release, "pi-3", 0, "restored");
      directory.open();
      expect(directory.label()).toBe(8);
      expect(directory.witness().removal).toEqual({ index: expect.any(Number), term: expect.any(Number) });
    });
  });

  test.runIf(hasFormat6)("then pi-1 still has the progress of the other directories", () => {
    const witness = new ReleasedDirectory(release, "pi-1").witness();
    const [, founding = ""] =
      /"founding":"(\w+)"/.exec(String(readStored(release, "data/pi-1/log").get("peers"))) ?? [];
    expect([...witness.sightingsIn(founding).keys()].sort()).toEqual(["pi-2", "pi-3"]);
  });

  test("when a client repeats a command from before the snapshot, then its session has the first answer", () => {
    const opened = new ReleasedDirectory(release, "pi-1").open();
    const [, session, request] =
      /"number":(\d+),"client":"ben".*\n\["sessions",\{"request":(\d+)/.exec(stateOf(opened)) ?? [];
    const numbers = { session: Number(session), request: Number(request), firstPending: 0, timeMs: 0 };
    const command = { op: "add", key: "once", value: 7 };
    const data = encodeCommand({ kind: "command", client: "ben", machine: "kv", command, ...numbers });
    expect(opened.machines.apply(snapshotOf(opened).index + 1, data)).toMatchObject({
      kind: "repeated",
      outcome: { value: 7 },
    });
  });

  test("when the power is cut at any moment of the first start and of the first snapshot, then nothing is lost", () => {
    const whole = new ReleasedDirectory(release, "pi-3").open();
    const snapshotsSeen = new Set<number | undefined>();
    for (let seed = 0; seed < (inject("isThorough") ? 10 : 1); seed += 1) {
      for (let steps = 0, isComplete = false; !isComplete; steps += 1) {
        const directory = new ReleasedDirectory(release, "pi-3", 1_000 * seed + steps);
        directory.startOpening((opened) =>
          opened.storage.compact(snapshotOf(opened), opened.machines.snapshot(100_000), 0, () => {}),
        );
        for (let step = 0; step < steps; step += 1) isComplete = !directory.queue.step();
        directory.disk.cutPower();
        const after = directory.open();
        expect(stateOf(after) === stateOf(whole), `the state after ${steps} steps`).toBe(true);
        expect([after.recovered.hardState, snapshotOf(after).index]).toEqual([
          whole.recovered.hardState,
          snapshotOf(whole).index,
        ]);
        snapshotsSeen.add(after.recovered.snapshot?.index);
      }
    }
    expect([...snapshotsSeen]).toEqual([whole.recovered.snapshot?.index, snapshotOf(whole).index]);
  });
});

test.each(["pi-1", "pi-3"])(
  "given the folder of %s from d469036 with all services, then its label is raised, and a power cut at any moment loses nothing",
  (board) => {
    const whole = stateOf(new ReleasedDirectory("d469036", board, 0, "services").open());
    const labelsSeen = new Set();
    for (let steps = 0, isComplete = false; !isComplete; steps += 1) {
      const directory = new ReleasedDirectory("d469036", board, steps, "services");
      directory.startOpening(() => {});
      for (let step = 0; step < steps; step += 1) isComplete = !directory.queue.step();
      directory.disk.cutPower();
      labelsSeen.add(directory.label());
      expect(stateOf(directory.open()) === whole, `the state after ${steps} steps`).toBe(true);
      expect(directory.label()).toBe(3);
    }
    expect([...labelsSeen]).toEqual([1, 3]);
  },
);
