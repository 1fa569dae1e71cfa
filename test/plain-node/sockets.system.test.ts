/** Generated programs use sockets on loopback and in the simulator. */

import * as fc from "fast-check";
import { describe, test } from "vitest";
import { batchesOf, createComparison } from "./batch.fixture.ts";
import { action, endOptions, write } from "./socket-steps.fixture.ts";

const { expectSame } = createComparison("network");

const opening = fc
  .tuple(endOptions, endOptions)
  .map((options) => `const link = await library.connect(${options.map((each) => JSON.stringify(each)).join(", ")});`);

const side = fc.constantFrom("link.client", "link.server");
const call = fc.tuple(side, action).map(([end, step]) => `${end}.${step};`);
const settled = (step: string) => `${step} await link.settle();`;

/** Calls that have reached the kernel when they return. Node puts off a shutdown. */
const directAction = fc.oneof(write, fc.constantFrom("destroy()", "reset()"));

/** One end acts while the other is busy, and that one then acts before it has looked at its socket. */
const unseenCalls = fc
  .tuple(
    fc.shuffledSubarray(["link.client", "link.server"], { minLength: 2 }),
    fc.array(directAction, { minLength: 1, maxLength: 2 }),
    fc.array(directAction, { maxLength: 2 }),
  )
  .map(([[first, second], early, late]) =>
    [...early.map((step) => `${first}.${step};`), ...late.map((step) => `${second}.${step};`)]
      .map((step) => `${step} library.stall();`)
      .join(" "),
  );

const step = fc.oneof(
  { weight: 10, arbitrary: call },
  { weight: 3, arbitrary: unseenCalls },
  { weight: 1, arbitrary: side.map((end) => `await ${end}.idle();`) },
  { weight: 1, arbitrary: fc.constantFrom("link.closeListener();", "await link.connectAgain();") },
);

/** In the end, both sides read what is left. */
const closing = ["link.client.resume();", "link.server.resume();"];

function ordered(open: string, steps: readonly string[], result = "link.finish()"): string {
  return [open, ...[...steps, ...closing].map(settled), `return ${result};`].join("\n");
}

const connections = fc
  .tuple(opening, fc.array(step, { minLength: 1, maxLength: 7 }))
  .map(([open, steps]) => ordered(open, steps));

const blockedWrites = fc
  .tuple(opening, fc.array(call, { maxLength: 1 }), side, fc.array(call, { maxLength: 4 }))
  .map(([open, before, end, after]) => {
    // If the writer gives up, the sizes of the buffers decide how the reader's stream ends.
    const givesUp = after.some((each) => each === `${end}.destroy();` || each === `${end}.reset();`);
    const result = givesUp ? end.replace("link", "link.finish()") : undefined;
    return ordered(open, [...before, `${end}.flood();`, ...after], result);
  });

const races = fc.tuple(opening, fc.array(call, { minLength: 2, maxLength: 8 })).map(([open, calls]) => {
  const isAborted = calls.some((each) => /destroy|reset/.test(each));
  return [
    open,
    ...calls.map((each) => `${each} await library.hesitate();`),
    settled("for (const end of [link.client, link.server]) end.socket.resume().end();"),
    "link.finish();",
    `return [[link.client, link.server], [link.server, link.client]].map((ends) => library.violations(...ends, ${isAborted}));`,
  ].join("\n");
});

const socket = fc.nat(2);
const datagramBytes = fc.constantFrom(0, 1, 1, 1_500, 65_507, 65_508);
const datagramConnect = fc.tuple(socket, socket).map((args) => `connect(${args})`);
const datagramStep = fc.oneof(
  { weight: 3, arbitrary: fc.tuple(socket, socket, datagramBytes).map((args) => `sendTo(${args})`) },
  { weight: 4, arbitrary: fc.tuple(socket, datagramBytes).map((args) => `send(${args})`) },
  { weight: 1, arbitrary: datagramConnect },
  { weight: 1, arbitrary: socket.map((at) => `disconnect(${at})`) },
  { weight: 1, arbitrary: socket.map((at) => `close(${at})`) },
);

/** Node does not look at the sockets between these. */
const datagramSteps = fc.array(datagramStep, { minLength: 1, maxLength: 3 });

const datagrams = fc
  .tuple(fc.array(datagramConnect, { maxLength: 2 }), fc.array(datagramSteps, { minLength: 1, maxLength: 6 }))
  .map(([connects, steps]) =>
    [
      "const link = await library.datagramSockets(3);",
      ...[connects, ...steps].map((calls) =>
        settled(calls.map((each) => `await link.${each}; library.stall();`).join(" ")),
      ),
      "return link.finish();",
    ].join("\n"),
  );

describe.skipIf(process.platform !== "linux")("simulated sockets and those of Linux", () => {
  test("give the same events and errors for ordered steps on a connection", async () =>
    expectSame(await batchesOf(connections, { quick: 300, thorough: 3_000 })));

  test("agree on a write that fills all buffers", async () =>
    expectSame(await batchesOf(blockedWrites, { quick: 6, thorough: 60 })));

  test("keep the same guarantees when the two ends race", async () =>
    expectSame(await batchesOf(races, { quick: 100, thorough: 1_000 })));

  test("give the same datagrams and errors", async () =>
    expectSame(await batchesOf(datagrams, { quick: 100, thorough: 1_000 })));
});
