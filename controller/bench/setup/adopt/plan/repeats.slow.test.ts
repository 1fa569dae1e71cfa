/** A cluster's life as a random series of events. After each, one command must set it right, however often it is interrupted. */

import * as fc from "fast-check";
import { expect, inject, test } from "vitest";
import { parseBench } from "../../../../../hardware/bench.ts";
import type { Pi } from "./model-boards.fixture.ts";
import { RackModel } from "./rack-model.fixture.ts";
import type { Plan } from "./steps.ts";

/** The choices of one event. `picks` select Pis, and `stops` are the steps after which the command is interrupted. */
const choices = fc.record({
  picks: fc.array(fc.nat(6), { minLength: 1, maxLength: 5 }),
  namesAll: fc.boolean(),
  variant: fc.boolean(),
  stops: fc.array(fc.nat(9), { maxLength: 3 }),
});
type Choices = typeof choices extends fc.Arbitrary<infer Value> ? Value : never;

/** Changes the rack, and returns the command with which the operator responds; `null` if the event does not apply. */
type Event = (rack: RackModel, choices: Choices, newName: () => string) => (() => Plan<Pi>) | null;

const events = {
  add(rack, { picks, namesAll }, newName) {
    const added = picks.slice(0, Math.min(3, 7 - rack.pis.length)).map(() => rack.plugIn(newName()));
    return added.length === 0 ? null : () => rack.plan(namesAll ? rack.pis : added);
  },
  move(rack, { picks, namesAll, variant: isSwap }, newName) {
    const moved = picked(rack, picks);
    const hosts = moved.map(({ host }) => (isSwap ? host : `${newName()}.example`));
    for (const [at, pi] of moved.entries()) pi.host = hosts.at(at - 1) ?? pi.host;
    return () => rack.plan(namesAll ? rack.pis : moved);
  },
  replace(rack, { picks, namesAll, variant: hasSameAddress }, newName) {
    const [dead] = picked(rack, picks);
    if (dead === undefined || rack.pis.length < 3) return null;
    rack.switchOff(dead);
    const spare = rack.plugIn(newName(), hasSameAddress ? dead.host : undefined);
    const command = () => (namesAll ? rack.plan(rack.pis) : rack.plan([spare], { replace: true }));
    expect(command().losses).toEqual([expect.stringContaining(`topic ${dead.owner?.board} (partition 0)`)]);
    return command;
  },
  renewKeys(rack, { variant: isFolderLost }) {
    if (isFolderLost) rack.folder = { text: null, authority: null, record: null };
    return () => rack.plan(rack.pis, { newKeys: true });
  },
  remove(rack, { picks }) {
    const leaving = picked(rack, picks);
    return leaving.length === rack.pis.length ? null : () => rack.planRemoval(leaving);
  },
} satisfies Record<string, Event>;

const kinds = fc.constantFrom<keyof typeof events>("add", "move", "replace", "renewKeys", "remove");

test("after any events and interruptions, all Pis vote with their data, at the addresses in the bench's file", async () => {
  const lives = fc.property(choices, fc.array(fc.tuple(kinds, choices), { maxLength: 6 }), (first, later) => {
    const rack = new RackModel();
    let serial = 0;
    const newName = (): string => `host-${++serial}`;
    for (const [kind, chosen] of [["add", first] as const, ...later]) {
      const formerKeys = rack.folder.authority;
      const command = events[kind](rack, chosen, newName);
      if (command === null) continue;
      for (const stop of chosen.stops) rack.run(command(), stop);
      const plan = command();
      rack.run(plan);
      for (const pi of rack.pis.filter(({ settings }) => settings === null)) rack.switchOff(pi);

      expectMatch(rack);
      if (kind === "renewKeys") expect(rack.folder.authority).not.toEqual(formerKeys);
      else expect(rack.folder.authority).toEqual(formerKeys ?? expect.anything());
    }
  });
  await fc.assert(lives, { numRuns: inject("isThorough") ? 1_000 : 40 });
});

function picked({ pis }: RackModel, picks: readonly number[]): readonly Pi[] {
  return [...new Set(picks.flatMap((pick) => pis[pick % pis.length] ?? []))];
}

function expectMatch(rack: RackModel): void {
  const { pis, folder, voters } = rack;
  const { boards } = parseBench(folder.text ?? "", "bench.yaml");
  expect(rack.leader()).toBeDefined();
  expect(voters.toSorted()).toEqual(pis.map(({ owner }) => owner?.member).sort());
  expect(new Map(boards.map(({ name, address }) => [name, address]))).toEqual(
    new Map(pis.map(({ owner, host }) => [owner?.board, host])),
  );
  for (const { authority, settings } of pis) {
    expect(authority).toEqual(folder.authority);
    expect(settings?.configuration.brokers.map(({ url }) => new URL(url).hostname).sort()).toEqual(
      pis.map(({ host }) => host).sort(),
    );
  }
}
