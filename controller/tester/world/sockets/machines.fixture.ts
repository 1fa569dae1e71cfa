/** Two nodes in the simulator whose calls on sockets a test makes, joined as a run joins them. */

import { createRandom } from "../../../../device/random.ts";
import { NodeWorld } from "../../../../sim/nodes/nodes.ts";
import { bodyText } from "../../clients/body-text.ts";
import { meshBench } from "../../plan/node-bench.ts";
import { flightRemark } from "../../report/story/flight-text.ts";
import { RunSockets } from "../../run/run-sockets.ts";
import { Traffic } from "../traffic.ts";

export const places = { n1: { address: "10.80.0.1", port: 40_000 }, n2: { address: "10.80.0.2", port: 8080 } };
export const heavyNoise = { lost: [1, 4], repeated: [1, 4], late: [1, 4], lateUsMax: 500_000 };

/** The id of each node's first connection: n1 opens it, and n2 accepts it. */
const firstIds = { n1: 1, n2: -1 };

export class Machines {
  noise = null;
  /** By node, the events that its processes have got. */
  events = { n1: [], n2: [] };
  /** The nodes that became ready, and the messages that count towards a flood. */
  ready = [];
  counted = [];

  constructor(seed = 1) {
    const ids = ["n1", "n2"];
    const settings = {
      bench: meshBench(ids),
      latency: { meanMs: 0, distribution: "constant" },
      workload: { http: {} },
    };
    const start = ({ id }) => ({
      turn: ({ atMs, message }, done) => {
        for (const event of message?.body.events ?? []) this.events[id].push({ ...event, atMs });
        done({ messages: [], wakeMs: null });
      },
      kill: () => undefined,
    });
    const random = createRandom(seed);
    const world = new NodeWorld({ ids, seed, start, onNodeMessage: (request) => this.sockets.request(request) });
    const traffic = new Traffic(settings, world, { random, noise: () => this.noise, onDuplicate: () => undefined });
    this.world = world;
    this.sockets = new RunSockets(settings, {
      world,
      traffic,
      random: random.fork("sockets"),
      onReady: (node) => this.ready.push(node),
      onSend: () => undefined,
      onSent: (message) => this.counted.push(message),
    });
  }

  run(seconds = 0.01) {
    this.world.runUntil(this.world.nowUs + Math.round(seconds * 1_000_000));
    return this;
  }

  call(node, call, fields = {}) {
    this.sockets.carryOut(node, [{ type: "socket", call, id: firstIds[node], ...fields }]);
    return this;
  }

  listen(fields = {}) {
    const addresses = ["127.0.0.1", places.n2.address];
    return this.call("n2", "listen", { id: 1, protocol: "tcp", addresses, port: 8080, ...fields });
  }

  connect() {
    return this.call("n1", "connect", { local: places.n1, remote: places.n2 });
  }

  write(node, data, fields = {}) {
    return this.call(node, "write", { base64: btoa(data), ...fields });
  }

  stop(node, kind) {
    this.world.crash(node);
    this.sockets.stop(node, kind);
    return this;
  }

  start(node) {
    this.world.start(node);
    this.sockets.start(node);
    return this;
  }

  cut(direction = "both") {
    this.world.cut("n1-n2", direction);
    return this;
  }

  heal() {
    this.world.heal("n1-n2");
    return this;
  }

  /** The kinds of a node's events, or their error codes. */
  seen(node) {
    return this.events[node].map(({ kind, code }) => code ?? kind);
  }

  /** The payload of each event that has one. */
  received(node) {
    return this.events[node].flatMap(({ base64 }) => (base64 === undefined ? [] : atob(base64)));
  }

  get flights() {
    return this.world.log.filter(({ kind }) => kind === "message");
  }

  /** The messages between nodes, as a report shows them. */
  get trace() {
    const fateOf = (flight) => (flight.lost === null ? flightRemark(flight, ", ") : `, lost: ${flight.lost}`);
    return this.flights.map((flight) => `${flight.by}: ${bodyText(flight.message.body, 80)}${fateOf(flight)}`);
  }

  get failures() {
    return this.world.log.flatMap(({ kind, error }) => (kind === "fails" ? error.message : []));
  }
}

/** Machines with an established connection from n1 to n2, and no events yet. */
export function connected(seed = 1) {
  const machines = new Machines(seed).listen().connect().run().call("n2", "accept");
  machines.events = { n1: [], n2: [] };
  return machines;
}
