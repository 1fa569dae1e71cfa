import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Json } from "../json.ts";
import { createKeyValue } from "./key-value.ts";
import type { Machine } from "./machine.ts";
import { Tree } from "./tree/index.ts";

const key = fc.constantFrom("a", "b", "ключ");
const value = fc.jsonValue({ maxDepth: 2 }).map((json): Json => JSON.parse(JSON.stringify(json)));
const keyValueCommand: fc.Arbitrary<Json> = fc.oneof(
  fc.record({ op: fc.constant("write"), key, value }),
  fc.record({ op: fc.constant("cas"), key, value: fc.tuple(fc.constant(null), value) }),
  fc.record({ op: fc.constant("append"), key, value: fc.constantFrom("", "text", "€") }),
  fc.record({ op: fc.constant("add"), key, value: fc.integer() }),
  fc.record({ op: fc.constant("delete"), key }),
);

const path = fc.constantFrom("/a", "/a/b", "/c");
const data = fc.oneof(fc.string(), fc.constantFrom(null, { base64: "AAAA" }));
const acl = fc.constantFrom([[31, "world", "anyone"]], [[31, "auth", ""]], [[31, "ip", "10.0.0.1"]]);
const version = fc.constant(-1);
/** The session that the first entry opens. */
const session = fc.constant(65_536);
const operation = fc.oneof(
  fc.record({ op: fc.constant("create"), session, path, data, acl }),
  fc.record({
    op: fc.constant("create"),
    session,
    path,
    data,
    sequential: fc.constant(true),
    kind: fc.constant("ephemeral"),
  }),
  fc.record({ op: fc.constant("setData"), session, path, data, version }),
  fc.record({ op: fc.constant("setAcl"), session, path, acl, version }),
  fc.record({ op: fc.constant("delete"), session, path, version }),
);
const step = fc.oneof(
  { weight: 20, arbitrary: operation },
  {
    weight: 5,
    arbitrary: fc.record({ op: fc.constant("multi"), session, operations: fc.array(operation, { maxLength: 3 }) }),
  },
  fc.record({ op: fc.constant("close"), session }),
);
const treeCommand: fc.Arbitrary<Json> = step.map((one) => ({ steps: [one] }));

function treeWithSession(): Machine {
  const tree = new Tree();
  const open = { op: "open", timeoutMs: 4_000, password: "", identities: [["digest", "ann:secret"]] };
  tree.apply({ steps: [open] }, { index: 1, timeMs: 0, client: "ann" });
  return tree;
}

const machines = [
  { name: "kv", start: createKeyValue, empty: createKeyValue, command: keyValueCommand },
  { name: "tree", start: treeWithSession, empty: () => new Tree(), command: treeCommand },
];

test.each(machines)(
  "$name has the same size after a snapshot as after the commands",
  async ({ start, empty, command }) => {
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 30, size: "max" }), (commands) => {
        const machine = start();
        for (const [at, one] of commands.entries()) machine.apply(one, { index: at + 2, timeMs: 0, client: "ann" });
        const restored: Machine = empty();
        for (const item of machine.snapshot()) restored.restore(item);
        expect(restored.footprint?.sizeBytes()).toBe(machine.footprint?.sizeBytes());
      }),
    );
  },
);

test.each(machines)("$name grows by no more than it has announced, within the room", async ({ start, command }) => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(command, fc.nat(1_500)), { maxLength: 30, size: "max" }), (commands) => {
      const machine = start();
      const sizeBytes = (): number => machine.footprint?.sizeBytes() ?? Number.NaN;
      for (const [at, [one, roomBytes]] of commands.entries()) {
        const before = sizeBytes();
        const fitted = machine.footprint?.fit(one, roomBytes) ?? null;
        if (fitted === null) continue;
        expect(machine.check(fitted.command)).toBeNull();
        machine.apply(fitted.command, { index: at + 2, timeMs: 0, client: "ann" });
        expect(sizeBytes() - before).toBeLessThanOrEqual(fitted.growthBytes);
        expect(fitted.growthBytes).toBeLessThanOrEqual(roomBytes);
      }
    }),
  );
});
