/** For tests: mistakes that happen to a rack, the adoptions with which an operator responds, and what those must never do. */

import { strict as assert } from "node:assert";
import * as fc from "fast-check";
import { UserError } from "../../../../base/shell.ts";
import { isSameAuthority } from "../../../keys/authority-id.ts";
import { noData } from "../machines/installation.ts";
import type { Cluster, Pi, Write } from "./model-boards.fixture.ts";
import { newBenchText } from "./new-bench.ts";
import { FailedStep, type Folder, type RackModel } from "./rack-model.fixture.ts";
import type { Plan } from "./steps.ts";

/** A rack with its past: the machines that are off, and the earlier states of the folder. */
type Scene = { readonly rack: RackModel; readonly off: Pi[]; readonly folders: Folder[]; newHost(): string };

/** Changes the scene. The operator attends to `pi` next, or to the machine that has appeared. */
type Mistake = (scene: Scene, pi: Pi, variant: boolean) => void;

const mistakes = {
  switchOff({ rack, off }, pi) {
    rack.switchOff(pi);
    off.push(pi);
  },
  switchOn({ rack, off }) {
    const pi = off.pop();
    if (pi === undefined) return;
    if (rack.pis.some(({ host }) => host === pi.host)) pi.host = `${pi.identity}.local`;
    rack.pis.push(pi);
  },
  move: (scene, pi) => Object.assign(pi, { host: scene.newHost() }),
  missKeys({ rack }, pi) {
    whileOff(rack, [pi], () => respond(rack, () => rack.plan(rack.pis, { newKeys: true })));
  },
  recoverAlone({ rack }, pi) {
    if (rack.running.includes(pi) && pi.hasEntries) rack.restore([pi], pi);
  },
  restoreWithout({ rack }, pi) {
    const reached = rack.running.filter(
      (other) => other !== pi && isSameAuthority(other.authority, rack.folder.authority),
    );
    if (reached.length > 0 && pi.hasEntries) rack.restore(reached, pi);
  },
  copyCard: (scene, pi) => scene.rack.plugInCopy(pi, scene.newHost()),
  /** A new Pi with the host name of one that may be off. */
  namesake(scene, pi, isOriginalOff) {
    if (isOriginalOff) mistakes.switchOff(scene, pi);
    scene.rack.plugIn(pi.hostName, isOriginalOff ? pi.host : scene.newHost());
  },
  newPi({ rack, newHost }, _, isSmall) {
    const host = newHost();
    Object.assign(rack.plugIn(host.replace(".local", "")), isSmall && { memoryBytes: 436e6 });
  },
  damage(_, pi, isWiped) {
    if (isWiped) Object.assign(pi, { ...noData, writes: [] });
    else if (pi.data === "used") Object.assign(pi, { unreadable: "damaged", owner: null, founding: null });
  },
  /** The whole folder or only the bench's file is from an earlier day. */
  oldFiles({ rack, folders }, _, isWholeFolder) {
    const old = folders.shift() ?? rack.folder;
    rack.folder = isWholeFolder ? { ...old } : { ...rack.folder, text: old.text };
  },
  openPort({ rack }) {
    rack.folder.text = rack.folder.text?.replace("{ kafka: true }", "{ kafka: true, redis: true }") ?? null;
  },
} satisfies Record<string, Mistake>;

/** One mistake, and the command after it. Half of the mistakes happen to the machine of the last one. */
const incident = fc.record({
  mistake: fc.constantFrom(...(Object.keys(mistakes) as (keyof typeof mistakes)[])),
  pick: fc.option(fc.nat(6), { freq: 2 }),
  variant: fc.boolean(),
  command: fc.constantFrom("none", "none", "adopt", "adopt", "adopt all", "remove"),
  options: fc.subarray(["newKeys", "replace", "setAside"] as const),
});

/** A number of boards, and what happens to them. */
export const histories = fc.tuple(
  fc.constantFrom(3, 5, 2),
  fc.array(incident, { minLength: 1, maxLength: 6, size: "max" }),
);

/** One of `histories`. */
export type History = typeof histories extends fc.Arbitrary<infer Value> ? Value : never;

/** Adopts the boards on an empty rack, and plays the incidents. @throws if an adoption does harm that its plan has not named */
export function play(rack: RackModel, [size, incidents]: History): void {
  let serial = 0;
  const scene: Scene = { rack, off: [], folders: [], newHost: () => `host-${++serial}.local` };
  for (let number = 1; number <= size; number += 1) rack.plugIn(`pi-${number}`);
  rack.folder.text = `${newBenchText(rack.pis)}protocols: { kafka: true }\n`;
  rack.run(rack.plan(rack.pis));
  let last = rack.pis[0];
  for (const { mistake, pick, variant, command, options } of incidents) {
    rack.acknowledgeWrites();
    scene.folders.push({ ...rack.folder });
    const pi = rack.pis.find((each) => pick === null && each === last) ?? rack.pis[(pick ?? 0) % rack.pis.length];
    if (pi === undefined) return;
    const present = [...rack.pis];
    mistakes[mistake](scene, pi, variant);
    last = rack.pis.find((each) => !present.includes(each)) ?? pi;
    rack.admitWaiting();
    rack.acknowledgeWrites();
    const named = rack.pis.filter((each) => command === "adopt all" || each === last);
    if (command === "none" || named.length === 0) continue;
    const permissions = Object.fromEntries(options.map((option) => [option, true]));
    respond(rack, () => (command === "remove" ? rack.planRemoval(named) : rack.plan(named, permissions)), scene.off);
  }
}

/** Runs a command unless it refuses, and compares the rack before and after. */
function respond(rack: RackModel, command: () => Plan<Pi>, off: readonly Pi[] = []): void {
  const before = serviceOf(rack, off);
  const ports = new Map(rack.pis.map((pi) => [pi, pi.settings?.configuration.redis]));
  const plan = attempt(command);
  if (plan === null) return;
  attempt(() => rack.run(plan));
  const uninstalled = plan.steps.flatMap((step) => (step.kind === "uninstall" ? [step.machine] : []));
  const after = serviceOf(rack, off);
  const dismissed = plan.steps.flatMap((step) => (step.kind === "dismiss" ? step.removal.boards : []));
  // A membership change has its losses among its notes.
  const losses = (dismissed.length === 0 ? plan.losses : plan.notes).join("\n");

  for (const [cluster, { followers, writes }] of before) {
    const leaving = followers.filter((pi) => uninstalled.includes(pi));
    // The plan says that it only uninstalls these boards, so the operator has decided to stop them.
    if (leaving.length > 0 && dismissed.length === 0) continue;
    const drained = leaving.flatMap((pi) => pi.writes.filter(({ board }) => board !== null));
    const kept = after.get(cluster)?.writes;
    assert(kept, `The cluster ${cluster.founding.id} had a quorum, and has stopped.`);
    for (const write of writes.filter((each) => !kept.includes(each) && !drained.includes(each))) {
      const unlisted = `(former data|card) of .*\\b${write.board}\\b.* (cannot be listed|no other board has)`;
      const naming = new RegExp(`topic ${write.board} |${unlisted}`);
      assert(write.board !== null && naming.test(losses), `The write ${JSON.stringify(write)} is lost.`);
    }
  }
  for (const [{ settings, login }, port] of ports) {
    assert(
      !port || !settings || settings.configuration.redis || losses.includes("closes"),
      `The port of ${login} has closed.`,
    );
  }
}

/** The clusters with a quorum, each with the writes that its members hold, including those that are off. */
function serviceOf(
  rack: RackModel,
  off: readonly Pi[],
): ReadonlyMap<Cluster, { followers: readonly Pi[]; writes: readonly Write[] }> {
  return new Map(
    rack.clusters.flatMap((cluster) => {
      const followers = rack.followersOf(cluster);
      const members = [...rack.pis, ...off].filter((pi) => rack.isVoter(pi, cluster));
      const copies = (pi: Pi): boolean =>
        followers.some((each) => each !== pi && each.owner?.member === pi.owner?.member);
      const writes = members.filter((pi) => !copies(pi)).flatMap((pi) => pi.writes);
      return followers.length === 0 ? [] : [[cluster, { followers, writes }]];
    }),
  );
}

function whileOff(rack: RackModel, pis: readonly Pi[], work: () => void): void {
  const all = rack.pis;
  rack.pis = all.filter((pi) => !pis.includes(pi));
  if (rack.pis.length > 0) work();
  rack.pis = all;
}

/** Returns `null` if the command refuses, or ends with an error. */
function attempt<Result>(work: () => Result): Result | null {
  try {
    return work();
  } catch (error) {
    if (error instanceof UserError || error instanceof FailedStep) return null;
    throw error;
  }
}
