import { expect, test } from "vitest";
import { DropCounters } from "../../transport/drop-counters.ts";
import { encodeStatus } from "../../transport/status-codec.ts";
import { topicsOf } from "../../transport/topics.ts";
import { Inbound } from "./inbound.ts";

const topics = topicsOf("c");

/** pi-2 has its inbox on a broker in its own process, pi-3 and pi-4 on another machine's broker. */
function startInbound() {
  const gone: string[] = [];
  const inbound = new Inbound({
    board: "pi-1",
    cluster: "c",
    inboxes: new Map([
      ["pi-2", "on-pi-2"],
      ["pi-3", "shared"],
      ["pi-4", "shared"],
    ]),
    drops: new DropCounters(),
    nowMs: () => 0,
    handlers: {
      peer: () => undefined,
      requests: () => undefined,
      gone: (board) => gone.push(board),
      quota: () => undefined,
    },
  });
  const online = (board: string, broker: string, ownBroker: boolean): void => {
    const place = ownBroker ? { ownBroker } : {};
    const status = encodeStatus({ from: board, boot: 1, connection: 1, seq: 1, online: true, ...place, status: null });
    inbound.take(broker, topics.status(board), Buffer.from(status), true);
  };
  online("pi-2", "on-pi-2", true);
  online("pi-3", "shared", false);
  online("pi-4", "shared", false);
  return { inbound, gone };
}

test("given a broker in a board's process, when it no longer runs, then that board is gone", () => {
  const { inbound, gone } = startInbound();
  expect(gone).toEqual([]);
  inbound.brokerIsAbsent("on-pi-2");
  expect(gone).toEqual(["pi-2"]);
});

test("given a broker in a process of its own, when it no longer runs, then no board is gone", () => {
  const { inbound, gone } = startInbound();
  inbound.brokerIsAbsent("shared");
  expect(gone).toEqual([]);
});
