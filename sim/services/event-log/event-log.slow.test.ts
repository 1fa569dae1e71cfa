import { describe, expect, test } from "vitest";
import { defaultTopicSettings, type TopicSettings } from "../../../device/machine/topics/index.ts";
import { demandLiveness, healPart } from "../../checks/liveness.ts";
import { worldSettings } from "../../cluster/harness-settings.ts";
import { World } from "../../cluster/world.ts";
import type { WorldEvent } from "../../cluster/world-settings.ts";
import { type Laws, lawful } from "../../laws.ts";
import { mutantNamed } from "../../mutants.ts";
import { defaultEventLogSettings } from "./settings.ts";
import { targets } from "./sim-event-log.ts";

/** Three boards after two seconds of work, each with a client beside it. */
function start(topic: Partial<TopicSettings>, laws: Laws = lawful): { world: World; events: WorldEvent[] } {
  const base = worldSettings({ boards: 3 });
  const settings = { ...defaultEventLogSettings, topic: { ...defaultTopicSettings, ...topic } };
  const workload = { ...base.workload, clients: 3, besideBoards: true, protocols: { kafka: {} }, settings };
  const events: WorldEvent[] = [];
  const world = new World({ ...base, workload, laws, onEvent: (event) => events.push(event) });
  world.powerOn();
  for (const client of world.clients) client.startWork();
  world.runFor(2_000_000);
  return { world, events };
}

const leaderOf = (world: World): string => world.services.boardOf(targets.leader) ?? expect.unreachable();

function recover(world: World) {
  healPart(world, world.boards);
  return { liveness: demandLiveness(world, world.boards), violation: world.violation };
}

const recovered = { liveness: null, violation: null };

/** The end of the first leader's log before and after a fault of all boards. */
function endsAround(world: World, events: readonly WorldEvent[], fault: "crash" | "powerCut"): readonly number[] {
  const leader = leaderOf(world);
  const ends = () =>
    events.flatMap((each) => (each.kind === "replicaLog" && each.board === leader ? each.endOffset : []));
  const before = ends();
  for (const { name } of world.boards) world[fault](name);
  expect(recover(world)).toEqual(recovered);
  return [before.at(-1) ?? 0, ends()[before.length] ?? 0];
}

describe("given clients of the event log on a simulated bench", () => {
  test.each(["pi-1", "pi-2", "pi-3"])("when all lose power and %s stays off, then the others take records", (off) => {
    const { world, events } = start({});
    for (const { name } of world.boards) world.powerCut(name);
    const highest = () => Math.max(...events.map((each) => (each.kind === "replicaLog" ? each.highWatermark : 0)));
    const before = highest();
    for (const { name } of world.boards) if (name !== off) world.start(name);
    world.runFor(8_000_000);
    expect([world.violation, highest() > before + 10]).toEqual([null, true]);
  });

  test("when the partition's leader is cut off, then another leads within 2 s, and all replicas return", () => {
    const { world, events } = start({});
    const leader = leaderOf(world);
    world.network.cutCable(leader, "both");
    world.runFor(2_000_000);
    expect(leaderOf(world)).not.toBe(leader);
    expect(recover(world)).toEqual(recovered);
    expect(events.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["generation", "groupOffset", "readToEnd"]));
  });

  test.each([
    ["crash", false],
    ["powerCut", true],
  ] as const)("when a topic is not flushed, then a %s of all boards loses records: %s", (fault, loses) => {
    const { world, events } = start({ flushFirst: false });
    const [before = 0, after = 0] = endsAround(world, events, fault);
    expect(before).toBeGreaterThan(0);
    expect(after < before).toBe(loses);
  });

  test("when a board gets an empty disk, then it fetches the whole log again", () => {
    const { world, events } = start({});
    const leader = leaderOf(world);
    world.wipe(leader);
    events.length = 0;
    expect(recover(world)).toEqual(recovered);
    const samples = events.filter((each) => each.kind === "replicaLog" && each.board === leader);
    expect(samples[0]).toMatchObject({ endOffset: 0 });
  });

  test("when all disks lose flushed records without a trace, then a check fails", () => {
    const { world } = start({});
    for (const { name, disk } of world.boards) {
      world.powerCut(name);
      disk.folder(`kafka ${name}`).wipe();
    }
    expect(recover(world).violation).toMatchObject({
      invariant: "ISR and ELR have all records below the high watermark",
    });
  });

  test.each([
    ["acknowledges-before-the-high-watermark", "acks=all is answered only below the high watermark"],
    ["deletes-the-open-segment", "no record is deleted before its time"],
  ])("when the boards run %s, then a check fails", (name, invariant) => {
    const { world } = start({}, mutantNamed(name)?.laws);
    world.runFor(1_000_000);
    expect(world.violation).toMatchObject({ invariant });
  });

  test.each([
    ["the correct rules", lawful, undefined],
    ["ages by the wall clock", mutantNamed("ages-records-by-the-wall-clock")?.laws, "wall clock has jumped by 8 days"],
  ])(
    "with %s, when all clocks jump by more than the retention, then only an early deletion fails a check",
    (_, laws, words) => {
      const { world } = start({ segmentBytes: 300 }, laws);
      for (const { clock } of world.boards) clock.jumpWall(200 * 3_600_000_000);
      world.runFor(3_000_000);
      expect(world.violation?.detail.match(/wall clock.*/)?.[0]).toBe(words);
    },
  );
});
