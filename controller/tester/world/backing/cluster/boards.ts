/** Builds the world of the boards, and runs it until all services are ready. */

import type { OnLack } from "../../../../../device/gateway/gateway.ts";
import { defaultReplicaOptions, raftTimersOf } from "../../../../../device/replica/options.ts";
import { parseBench } from "../../../../../hardware/bench.ts";
import { controllerNode } from "../../../../../hardware/model.ts";
import type { SimBoard } from "../../../../../sim/cluster/sim-board.ts";
import { defaultWorkload } from "../../../../../sim/cluster/workload.ts";
import { World } from "../../../../../sim/cluster/world.ts";
import type { WorldSettings } from "../../../../../sim/cluster/world-settings.ts";
import type { ClientEnd, Stream } from "../../../../../sim/network/streams.ts";
import type { ServicePart, ServiceWorld } from "../../../../../sim/services/service.ts";
import { tcp } from "../../../../../sim/services/tcp.ts";
import type { BuiltInService } from "../../../../experiment/programs/backing.ts";
import { serviceBoardCount, serviceHostsOf } from "../../../programs/service-hosts.ts";
import type { Offer } from "./offer.ts";

const bench = parseBench(`boards: ${serviceBoardCount}`, "bench.yaml");

/** Rare heartbeats keep an idle cluster cheap. */
const timers = raftTimersOf({ heartbeatMs: 500, electionMinMs: 1_100, electionMaxMs: 1_500 });

/** All durations are fixed, so a request that shrinking removes shifts no other. */
const settings = {
  bench,
  replica: { ...defaultReplicaOptions, raft: { ...defaultReplicaOptions.raft, ...timers } },
  network: { hopUsMin: 20, hopUsMax: 20 },
  disk: { flushUs: [100, 100], changeUs: [100, 100], readUs: [20, 20] },
  workload: { ...defaultWorkload, clients: 0 },
} satisfies Partial<WorldSettings>;

/** By then all boards are connected, and the first election need not wait for a timeout. */
const bootUs = 100_000;
const startUsMax = 30_000_000;

/** The wall clock of the nodes at the start of a run, as in `virtual-time/clocks.cjs`. */
const epochUs = 1_000 * Date.UTC(2030, 0, 1);

/** The boards of one run. */
export class Boards {
  readonly world: World;
  /** The world's time at which the run begins: a whole second, so that the wall clocks can be set before. */
  readonly beginUs: number = 1_000_000;
  readonly #connectors = new Map<BuiltInService, ServiceWorld["connect"]>();

  constructor(offers: readonly Offer[], seed: number, onLack: OnLack) {
    const services = offers.map((offer) => ({
      name: offer.service,
      tcp,
      rules: null,
      start: ({ connect }: Pick<ServiceWorld, "connect">) => {
        this.#connectors.set(offer.service, connect);
        return partsOf(offer, onLack);
      },
    }));
    const world = new World({ ...settings, seed, services });
    this.world = world;
    for (const { clock } of world.boards) clock.jumpWall(epochUs - clock.wallUs(this.beginUs));
    world.powerOn();
    world.runUntil(bootUs);
    world.timeOut(world.random.pick(world.boards).name);
    world.runUntilTrue(() => world.leader !== null, this.beginUs);
    for (const offer of offers) this.#start(offer);
    if (world.nowUs > this.beginUs) throw new Error(`The services of --with took ${world.nowUs} µs to start.`);
    world.runUntil(this.beginUs);
  }

  /** Opens a connection to a service's port on a board. */
  connect(service: BuiltInService, board: SimBoard, client: ClientEnd): Stream {
    const connect = this.#connectors.get(service);
    if (connect === undefined) throw new RangeError(`The boards do not provide ${service}.`);
    return connect(controllerNode, board.name, client);
  }

  /** Asks Raft's leader, which so becomes the service's leader too. */
  #start({ service, start }: Offer): void {
    const { world } = this;
    if (start === undefined || world.leader === null) return;
    const stream = this.connect(service, world.leader, { received: () => stream.end(), closed: () => undefined });
    stream.write(start.request);
    world.runUntilTrue(() => world.boards.every(start.hasStarted), startUsMax);
  }
}

function partsOf({ service, machines, createGateway }: Offer, onLack: OnLack): readonly ServicePart[] {
  const hosts = serviceHostsOf([service]);
  const addresses = bench.boards.flatMap(({ name: board }, index) =>
    hosts
      .filter((host) => (host.board ?? index) === index)
      .slice(-1)
      .map(({ name: host, port }) => ({ board, host, port })),
  );
  return [
    ...machines.map((createMachine) => ({ createMachine })),
    { gateway: { protocol: service, addresses, create: (host) => createGateway({ ...host, onLack }) } },
  ];
}
