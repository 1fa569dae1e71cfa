import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Gateway, GatewayHost } from "../../device/gateway/gateway.ts";
import { waitingBytesMax } from "../../device/gateway/port-limits.ts";
import type { Json } from "../../device/json.ts";
import { createKeyValue } from "../../device/machine/key-value.ts";
import { createMachines } from "../../device/machine/machines.ts";
import type { Request } from "../../device/transport/protocol.ts";
import { demandLiveness } from "../checks/liveness.ts";
import { worldSettings } from "../cluster/harness-settings.ts";
import { World } from "../cluster/world.ts";
import { mutants } from "../mutants.ts";
import type { ServicePart, ServiceWorld, SimService } from "./service.ts";
import { simServices } from "./services.ts";
import { tcp } from "./tcp.ts";

/** A gateway that asks the leader for a session whenever bytes arrive, and then sends one byte to its client. */
function relay({ name }: GatewayHost): Gateway {
  const requests: Request[] = [];
  const send: { connection: number; bytes: Uint8Array }[] = [];
  const ignore = () => undefined;
  return {
    connected: ignore,
    mayRead: () => true,
    receive: (id) => requests.push({ type: "register", client: name, request: id }),
    disconnected: ignore,
    reply: ({ request }) => send.push({ connection: request, bytes: Uint8Array.of(1) }),
    applied: ignore,
    restored: ignore,
    leaderChanged: ignore,
    nextWakeUs: () => Number.POSITIVE_INFINITY,
    wake: ignore,
    drain: () => ({ send: send.splice(0), close: [], requests: requests.splice(0) }),
  };
}

/** Three boards that run ZooKeeper's clients and a second service with one part. */
function withSecondService(create: (world: ServiceWorld) => ServicePart): World {
  const second: SimService<"second", null, null, never> = {
    name: "second",
    tcp,
    rules: null,
    mutants: [],
    draw: () => ({ settings: null, timeoutUs: 1_000_000 }),
    start: (world) => [create(world)],
  };
  const world = new World({
    ...worldSettings({ boards: 3 }),
    services: [...simServices, second],
    serviceSettings: { coordination: { recipes: ["register"], timeoutMs: 2_000 } },
  });
  world.powerOn();
  world.runFor(1_000_000);
  return world;
}

test("given a second service, then its client reaches its own gateway, which reaches the leader, until the process ends", () => {
  const seen: string[] = [];
  const world = withSecondService(({ connect, queue }) => ({
    gateway: { protocol: "relay", create: relay },
    poweredOn() {
      const client = { received: () => seen.push("answered"), closed: () => seen.push("closed") };
      queue.at(900_000, () => connect("pi-2", "pi-1", client).write(Uint8Array.of(1)));
    },
    faulted: ({ name }, { kind }) => kind !== "start" && seen.push(`${kind} of ${name}`),
  }));
  world.crash("pi-1");
  world.runFor(100_000);
  expect(seen).toEqual(["answered", "crash of pi-1", "closed"]);
  expect(world.violation).toBeNull();
});

/** A world in which pi-1's gateway sends a numbered message to pi-2's every 10 ms. */
function withMessages(): { world: World; received: Json[] } {
  const received: Json[] = [];
  const create = (host: GatewayHost): Gateway => {
    let nextUs = host.board === "pi-1" ? 0 : Number.POSITIVE_INFINITY;
    return {
      ...relay(host),
      message: (from, { header }) => from === "pi-1" && host.board === "pi-2" && received.push(header),
      nextWakeUs: () => nextUs,
      drain(nowUs) {
        const messages = nowUs < nextUs ? [] : [{ to: "pi-2", header: nowUs, body: Uint8Array.of(1) }];
        if (messages.length > 0) nextUs = nowUs + 10_000;
        return { send: [], close: [], requests: [], messages };
      },
    };
  };
  return { world: withSecondService(() => ({ gateway: { protocol: "relay", create } })), received };
}

test.each<[string, (network: World["network"], isCut: boolean) => void]>([
  ["a cut cable", (network, isCut) => (isCut ? network.cutCable("pi-2", "both") : network.healCable("pi-2"))],
  ["a broker that withholds", (network, isCut) => network.setWithheld("pi-1", "pi-2", isCut)],
])("given %s, then messages between gateways stop until the heal", (_, cut) => {
  const { world, received } = withMessages();
  const flows = (): boolean => {
    world.runFor(2_000_000);
    received.length = 0;
    world.runFor(100_000);
    return received.length > 0;
  };
  const seen = [false, true, false].map((isCut) => {
    cut(world.network, isCut);
    return flows();
  });
  expect(seen).toEqual([true, false, true]);
});

test("given a network that repeats and delays, then a gateway receives no message twice or out of order", () => {
  const { world, received } = withMessages();
  world.network.setNoise({ lossPpm: 0, duplicationPpm: 300_000, delayPpm: 300_000, delayUsMax: 50_000 });
  world.runFor(1_000_000);
  expect(received.length).toBeGreaterThan(100);
  expect(received).toEqual([...new Set(received.map(Number))].sort((one, other) => one - other));
});

test("given a client that does not read, then its port is congested and reads nothing, until the client reads again", () => {
  const receivedAtUs: number[] = [];
  const world = withSecondService(({ connect, queue }) => ({
    gateway: {
      protocol: "flood",
      create(host) {
        const send: { connection: number; bytes: Uint8Array }[] = [];
        const receive = (connection: number): void => {
          receivedAtUs.push(queue.nowUs);
          send.push({ connection, bytes: new Uint8Array(waitingBytesMax + 1) });
        };
        const mayRead = (connection: number): boolean => !host.isCongested(connection, 0);
        return { ...relay(host), mayRead, receive, drain: () => ({ send: send.splice(0), close: [], requests: [] }) };
      },
    },
    poweredOn() {
      const stream = connect("pi-2", "pi-1", { received: () => undefined, closed: () => undefined });
      stream.stall(800_000);
      for (const atUs of [100_000, 200_000]) queue.at(atUs, () => stream.write(Uint8Array.of(1)));
    },
  }));
  expect(receivedAtUs.map((atUs) => Math.floor(atUs / 100_000))).toEqual([1, 8]);
  expect(world.violation).toBeNull();
});

test("with all services, a simulated board has the machines of a real one, and those that a further service adds", () => {
  const createMachine = () => ({ ...createKeyValue(), name: "second" });
  const machines = withSecondService(() => ({ createMachine })).board("pi-1").replica?.machines?.machines;
  expect([...(machines?.keys() ?? [])]).toEqual([...createMachines().map(({ name }) => name), "second"]);
});

test("given a second service whose clients make no progress, then liveness fails with its demand", () => {
  const world = withSecondService(() => ({
    demandProgress: () => ({ demand: "every relay is answered", withinUs: 1, detail: "r1 still waits" }),
  }));
  expect(demandLiveness(world, world.boards)).toMatchObject({
    demand: "every relay is answered",
    detail: expect.stringMatching(/^r1 still waits; pi-1 is a running/),
  });
});

test("given settings that need a service which is not passed in, then the world refuses to start", () => {
  const settings = { ...worldSettings({}), services: [] };
  const application = { kind: "lock", holdUs: 1, sessionUs: 1, tokens: true } as const;
  const serviceSettings = { coordination: { recipes: [], timeoutMs: 2_000 } };
  expect(() => new World({ ...settings, serviceSettings })).toThrow('runs "coordination"');
  expect(() => new World({ ...settings, workload: { ...settings.workload, application } })).toThrow('runs "lock"');
});

test("the names of mutants are unique across all services", () => {
  expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
});

test("no shared file of the simulator or the campaign imports a service's folder, except for former names and types", () => {
  const importers = ["../", "../../controller/experiment/fuzz/"].flatMap((path) => {
    const folder = new URL(path, import.meta.url);
    return readdirSync(folder, { recursive: true, encoding: "utf8" })
      .map((file) => file.replaceAll("\\", "/"))
      .filter((file) => /(?<!\.test|\.fixture)\.ts$/.test(file) && !file.startsWith("services/"))
      .filter((file) =>
        /^import (?!type )[^;]*\/services\/[\w-]+\//m.test(readFileSync(new URL(file, folder), "utf8")),
      );
  });
  // Like backups, the operator's scenarios have files of their own for the only service with data outside Raft's log.
  const ofEventLog = ["boards", "mutants", "producer"].map((part) => `operations/event-log-${part}.ts`);
  expect(importers.sort()).toEqual(ofEventLog);
});
