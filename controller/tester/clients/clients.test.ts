import { expect, test } from "vitest";
import type { Message } from "../../../device/node/message.ts";
import { EventQueue } from "../../../sim/kernel/queue.ts";
import type { Call } from "../../check/workloads/calls.ts";
import { echo } from "../plan/workloads/identity.ts";
import { Clients } from "./clients.ts";

/** A client on boards, whose request is due after 1 s and has a timeout of 5 s. */
function clientInRealTime(): { calls: readonly Call[]; jumpTo(ms: number): void; answer(): void } {
  const queue = new EventQueue();
  const calls: Call[] = [];
  const receivers: ((message: Message) => void)[] = [];
  let realUs = 0;
  const world = {
    queue,
    get nowUs(): number {
      return queue.nowUs;
    },
    realUs: (): number => realUs,
    attach: (_: string, receive: (message: Message) => void): void => void receivers.push(receive),
  };
  const clients = new Clients(world, echo, () => undefined);
  const question = { client: "c1", node: "n0", body: { type: "echo", echo: 1 }, timeoutUs: 5_000_000 };
  queue.at(1_000_000, () => clients.ask(question, false, (call) => calls.push(call)));
  return {
    calls,
    jumpTo(ms) {
      realUs = 1_000 * ms;
      queue.runUntil(realUs);
    },
    answer: () => receivers[0]?.({ src: "n0", dest: "c1", body: { type: "echo_ok", echo: 1, in_reply_to: 1 } }),
  };
}

test.each([
  ["becomes due", 900],
  ["is open", 1_100],
])("given a request that %s during a stall of 7 s, then its answer still counts", (_, fromMs) => {
  const { calls, jumpTo, answer } = clientInRealTime();
  jumpTo(fromMs);
  jumpTo(fromMs + 7_000);
  answer();
  expect(calls).toMatchObject([{ outcome: "ok" }]);
});

test("given no stall and no answer, then the client gives up after its timeout", () => {
  const { calls, jumpTo } = clientInRealTime();
  for (let ms = 0; ms < 7_000; ms += 100) jumpTo(ms);
  expect(calls).toMatchObject([{ outcome: "info", gaveUpAtUs: 6_000_000 }]);
});
