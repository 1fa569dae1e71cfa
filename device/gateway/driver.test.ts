import { expect, test } from "vitest";
import type { Reply, Request } from "../transport/protocol.ts";
import { type DrivenGateway, GatewayDriver } from "./driver.ts";

/** A gateway that logs its inputs and its port's, and sends one byte after each reply. */
function logging(name: string, log: string[], wakeAtUs = Number.POSITIVE_INFINITY) {
  const requests: Request[] = [];
  let replies = 0;
  const ignore = () => undefined;
  const driven: DrivenGateway = {
    name,
    protocol: name,
    port: { execute: ({ send }) => log.push(...send.map(() => `${name} sends`)) },
    gateway: {
      connected: ignore,
      mayRead: () => true,
      receive: ignore,
      disconnected: ignore,
      reply() {
        replies += 1;
      },
      applied: (index) => log.push(`${name} applied ${index}`),
      restored: () => log.push(`${name} restored`),
      leaderChanged: (nowUs) => log.push(`${name} has a new leader at ${nowUs}`),
      nextWakeUs: () => wakeAtUs,
      wake: () => log.push(`${name} wakes`),
      drain() {
        const send = Array.from({ length: replies }, () => ({ connection: 1, bytes: Uint8Array.of(1) }));
        replies = 0;
        return { send, close: [], requests: requests.splice(0) };
      },
    },
  };
  return { ...driven, ask: () => requests.push({ type: "register", client: name, request: 1 }) };
}

const replyTo = (client: string): Reply => ({ client, request: 1, outcome: { kind: "ok", value: 1 } });

test("given two gateways and a leader that answers at once, then only the one that asked sends, in the same settle", () => {
  const log: string[] = [];
  const [one, other] = [logging("one", log), logging("other", log)];
  const driver: GatewayDriver = new GatewayDriver([one, other], {
    nowUs: () => 0,
    mayServe: () => true,
    forward(requests) {
      for (const { client } of requests) driver.reply(replyTo(client));
    },
  });
  other.ask();
  driver.reply(replyTo("one.of-an-earlier-boot"));
  driver.settle();
  expect(log).toEqual(["other sends"]);
});

test("given gateways with different deadlines, then the earliest counts, and only those that are due wake", () => {
  const log: string[] = [];
  const gateways = [logging("late", log, 20), logging("early", log, 10)];
  const driver = new GatewayDriver(gateways, { nowUs: () => 10, mayServe: () => true, forward: () => undefined });
  expect(driver.nextWakeUs()).toBe(10);
  driver.settle();
  expect(log).toEqual(["early wakes"]);
});

test("given two gateways, then both receive the replica's events", () => {
  const log: string[] = [];
  const driver = new GatewayDriver([logging("a", log), logging("b", log)], {
    nowUs: () => 5,
    mayServe: () => true,
    forward: () => undefined,
  });
  driver.applied(7, { kind: "maintained", outcome: { kind: "ok", value: null } });
  driver.restored();
  driver.leaderChanged();
  const events = ["applied 7", "restored", "has a new leader at 5"];
  expect(log).toEqual(events.flatMap((event) => [`a ${event}`, `b ${event}`]));
});

test("given a port that settles again while it executes, then a gateway's messages keep their order", () => {
  const { gateway, ...driven } = logging("a", []);
  const sent: unknown[] = [];
  let drains = 0;
  const drain = () => {
    drains += 1;
    return { send: [], close: [], requests: [], messages: [{ to: "b", header: drains, body: new Uint8Array(0) }] };
  };
  const port = { execute: () => drains === 1 && driver.settle() };
  const driver: GatewayDriver = new GatewayDriver([{ ...driven, port, gateway: { ...gateway, drain } }], {
    nowUs: () => 0,
    mayServe: () => true,
    forward: () => undefined,
    send: (_, { header }) => sent.push(header),
  });
  driver.settle();
  expect(sent).toEqual([1, 2]);
});

test("given a board that may not serve for a while, then its ports are closed, and nothing passes in that time", () => {
  const log: string[] = [];
  const driven = logging("a", log);
  driven.port.setOpen = (isOpen) => log.push(isOpen ? "opens" : "closes");
  driven.gateway.message = () => log.push("receives");
  let mayServe = true;
  const driver = new GatewayDriver([driven], {
    nowUs: () => 0,
    mayServe: () => mayServe,
    forward: (requests) => log.push(...requests.map(() => "forwards")),
  });
  for (mayServe of [false, false, true]) {
    driven.ask();
    driver.reply(replyTo("a"));
    driver.settle();
    driver.message("a", "pi-2", { header: 1, body: new Uint8Array(0) });
  }
  expect(log).toEqual(["closes", "opens", "a sends", "forwards", "receives"]);
});
