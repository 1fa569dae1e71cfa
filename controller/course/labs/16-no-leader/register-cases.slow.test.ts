import { describe, expect, inject, test } from "vitest";
import {
  asNode,
  atomicRegister,
  majorityRegister,
  type Register,
  readReplicas,
  singleCopy,
} from "../../../../device/algorithms/register/index.ts";
import type { Json } from "../../../../device/json.ts";
import type { Node } from "../../../../device/node/index.ts";
import type { Random } from "../../../../device/random.ts";
import { hostOf } from "../../../../sim/nodes/node-host.ts";
import { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import { findSmallestFailure, momentsOf, type SmallCase, type SmallRun } from "../../../../sim/nodes/surprises.ts";
import { stepOf, surpriseRows } from "../../narration/surprise-story.ts";
import { judgeOrder, type RegisterPromise, readValue, registerCase } from "./register-cases.ts";
import { registerNarrator } from "./register-looks.ts";

function judgeFreshness({ calls }: SmallRun): string | null {
  const write = calls.find(({ body }) => body.type === "write");
  const finishedUs = write?.answeredUs ?? Number.POSITIVE_INFINITY;
  const stale = calls.find(
    (call) => call.body.type === "read" && call.sentUs >= finishedUs && readValue(call) === null,
  );
  return stale === undefined ? null : `A client read the old value at ${stale.node}, after the write had finished.`;
}

function search(promise: RegisterPromise, register: (node: Node) => Register, small = registerCase, surprisesMax = 3) {
  return findSmallestFailure(asNode(register), small, promise === "atomic" ? judgeOrder : judgeFreshness, surprisesMax);
}

/** With 3 surprises, a search that finds nothing takes a second. */
const mostSurprises = inject("isThorough") ? 3 : 2;

describe("a single copy", () => {
  test.each(["late", "restarts"] as const)("is linearizable with surprises of the kind %s", (kind) => {
    expect(search("atomic", singleCopy, { ...registerCase, surprises: [kind] }).failure).toBeNull();
  });

  test("is not with read replicas: one late copy is enough", () => {
    const { failure } = search("atomic", readReplicas);
    expect(failure?.run.surprises).toHaveLength(1);
    expect(failure?.problem).toContain("contradict each other");
  });
});

describe("a majority register", () => {
  test(`shows every finished write with up to ${mostSurprises} surprises`, () => {
    expect(search("majority", majorityRegister, registerCase, mostSurprises).failure).toBeNull();
  });

  test("does so because two majorities overlap: with one copy, a read misses the write", () => {
    const { failure } = search("majority", readReplicas);
    expect(failure?.run.surprises).toHaveLength(1);
    expect(failure?.problem).toBe("A client read the old value at n2, after the write had finished.");
  });
});

describe("an atomic register", () => {
  test(`is linearizable with up to ${mostSurprises} surprises`, () => {
    expect(search("atomic", atomicRegister, registerCase, mostSurprises).failure).toBeNull();
  });

  test.runIf(inject("isThorough"))("is linearizable if nodes restart", () => {
    const small: SmallCase = { ...registerCase, surprises: ["restarts"] };
    expect(search("atomic", atomicRegister, small, mostSurprises).failure).toBeNull();
  });

  test("keeps one of two values that clients of the same node write at the same time", () => {
    const { ids } = registerCase;
    for (let seed = 0; seed < 10; seed += 1) {
      const latencyUs = (random: Random) => random.between(100, 50_000);
      const world = new NodeWorld({ ids, seed, start: hostOf(asNode(atomicRegister)), latencyUs });
      const found = new Set<Json>();
      world.attach("reader", ({ body }) => found.add(body["value"]));
      for (const value of ["one", "two"]) {
        world.carry({ src: "writer", dest: "n1", body: { type: "write", key: "x", value } });
      }
      world.runUntil(1_000_000);
      for (const dest of [...ids, ...ids]) {
        world.carry({ src: "reader", dest, body: { type: "read", key: "x", msg_id: 1 } });
      }
      world.runUntil(2_000_000);
      expect(found.size).toBe(1);
    }
  });

  test("must write back: else a read can find an older value than the read before it", () => {
    const { failure } = search("atomic", majorityRegister);
    expect(failure?.problem).toContain("contradict each other");
    const run = failure?.run;
    const moments = momentsOf(asNode(majorityRegister), registerCase, run?.surprises ?? []);
    const sentences = run && moments.flatMap((moment) => stepOf(moment, run, registerNarrator)?.text ?? []);
    expect({ rows: run && surpriseRows(run, moments, registerNarrator), sentences }).toEqual({
      rows: [
        'n1  ──────────────────────────────────● wrote "new" ──',
        'n2  ──● read "new" ───────────────────────────────────',
        "n3  ─────────────────● read nothing ──────────────────",
      ],
      sentences: [
        'The copy "new" is late on its way from n1 to n2.',
        'The copy "new" is late on its way from n1 to n3.',
        'n2 answers a read with "new".',
        "A question for the newest copy is late on its way from n3 to n1.",
        "n3 answers a read with nothing.",
        'n1 has written "new".',
      ],
    });
  });
});
