import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Append } from "../../raft/types.ts";
import { splitMessages } from "./split-messages.ts";

function append(bytes: number): Append {
  const entries = [{ kind: "command", index: 1, term: 1, data: "x".repeat(bytes) }] as const;
  return { type: "append", from: "pi-1", to: "pi-2", term: 1, prevIndex: 0, prevTerm: 0, entries, commit: 0 };
}

test("given few small messages, then they are not split", () => {
  const messages = [append(10), append(20)];
  expect([...splitMessages(messages)]).toEqual([messages]);
});

test("given any messages, then the parts contain all of them in order, and no part of several messages is too large", async () => {
  await fc.assert(
    fc.property(fc.array(fc.integer({ min: 0, max: 300_000 }), { minLength: 1, maxLength: 40 }), (sizes) => {
      const messages = sizes.map(append);
      const parts = [...splitMessages(messages)];
      expect(parts.flat()).toEqual(messages);
      for (const part of parts) {
        const bytes = part.reduce((sum, message) => sum + JSON.stringify(message).length, 0);
        expect(part.length === 1 || bytes <= 600 * 1024).toBe(true);
      }
    }),
    { numRuns: 50 },
  );
});
