import { expect, test } from "vitest";
import { createMachineHost } from "../../machine/host.ts";
import { encodeCommand } from "../../machine/log-command.ts";
import { createMachines } from "../../machine/machines.ts";
import { simpleConfiguration } from "../../raft/index.ts";
import { peerBytesMax } from "../../transport/peer-codec.ts";
import { peerText } from "../../transport/peer-text.fixture.ts";
import type { WriteBody } from "./request.ts";
import { isTooLong, stepOf } from "./steps.ts";

function creationOf(path: string): WriteBody {
  return { kind: "operation", type: 1, operation: { op: "create", path, data: null } };
}

/** The size of the largest message with which a leader sends a snapshot that contains this new node. */
function largestMessageBytes(path: string): number {
  const host = createMachineHost({ machines: createMachines });
  const command = { steps: [stepOf(creationOf(path), 0)] };
  const request = { client: "c", session: 1, request: 1, firstPending: 1 };
  host.apply(1, encodeCommand({ kind: "register", client: "c", timeMs: 0 }));
  host.apply(2, encodeCommand({ kind: "command", ...request, machine: "tree", command, timeMs: 0 }));
  const sizes: number[] = [];
  const parts = host.snapshot(256 * 1_024);
  for (let next = parts.next(); next.done !== true; next = parts.next()) {
    const place = { snapshotIndex: 2, snapshotTerm: 1, configuration: simpleConfiguration(["a", "b"]), part: 0 };
    const message = { type: "snapshot", from: "a", to: "b", term: 1, ...place, ...next.value } as const;
    sizes.push(peerText({ from: "a", boot: 1, connection: 1, seq: 1, atMs: 1, messages: [message] }).length);
  }
  return Math.max(...sizes);
}

test("given a new path of any length, then a request is too long if a snapshot with it could not be sent", () => {
  const [long, longer] = [240_000, 600_000].map((length) => `/${'"'.repeat(length)}`);
  if (long === undefined || longer === undefined) throw new Error("There are two paths.");
  expect(largestMessageBytes(longer)).toBeGreaterThan(peerBytesMax);
  expect(isTooLong(creationOf(longer), longer.length)).toBe(true);
  expect(isTooLong(creationOf(long), long.length)).toBe(false);
  expect(largestMessageBytes(long)).toBeLessThan(peerBytesMax);
  expect(isTooLong(creationOf(`/${"a".repeat(900_000)}`), 900_000)).toBe(false);
});
