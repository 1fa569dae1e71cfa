/** The clients of a run on a rack, each in an agent on its board, as the controller sees them. */

import { randomBytes } from "node:crypto";
import type { HistoryEvent } from "../../../sim/cluster/history.ts";
import { BenchFailure, type ExperimentBench, type ExperimentWorkload, type Sites } from "../../base/bench.ts";
import { bundleAgent, ownModule } from "../../base/child/bundle.ts";
import { patient, slowAdvice } from "../../base/patience.ts";
import { serviceOf } from "../../experiment/services/service.ts";
import { services } from "../../experiment/services/services.ts";
import { tickMs } from "../agents/channel.ts";
import { RemoteAgent } from "../agents/remote-agent.ts";
import { type Time, waitUntil } from "../time.ts";
import type { ClientOrder, ClientRecord, ClientStates, ClientsSetup } from "./agent-protocol.ts";
import type { ClientIdentity, ClientNote, RealClient } from "./create-client.ts";
import { OrderedHistory } from "./ordered-history.ts";

/** The controller's clock, and the receivers of records with their times on it. */
export type ClientRecords = {
  readonly time: Time;
  /** Called in the order of time. */
  record(event: Omit<HistoryEvent, "atUs">, atUs: number): void;
  note(event: ClientNote, atUs: number): void;
};

/** The history ends at `untilUs`, since later records of a board are missing. */
export type RecordsLoss = { readonly board: string; readonly detail: string; readonly untilUs: number };

/** An agent's start, its connections, and the first comparison of clocks. */
const readyWithinUs = 30_000_000;

type Site = {
  readonly board: string;
  readonly agent: RemoteAgent;
  readonly clients: readonly ClientIdentity[];
  /** How many orders were sent. */
  orders: number;
  /** The latest that has arrived; `null` until the clients have connected. */
  states: ClientStates | null;
};

/** Operations are recorded only once all boards have reported their time, so late while a cable is cut. */
export class ClientsOnBoards {
  readonly all: readonly RealClient[];
  /** The first loss; `null` while the history is whole. */
  loss: RecordsLoss | null = null;
  readonly #sites: Sites;
  readonly #records: ClientRecords;
  readonly #boards: readonly Site[];
  readonly #history: OrderedHistory;
  readonly #ticking = setInterval(() => this.#tick(), tickMs);

  /** Starts the agents, and waits until all clients have connected. @throws {UserError} if that fails on a board */
  static async start(
    bench: Pick<ExperimentBench, "accessTo" | "openSites">,
    workload: ExperimentWorkload,
    identities: readonly ClientIdentity[],
    records: ClientRecords,
  ): Promise<ClientsOnBoards> {
    if (bench.openSites === undefined) throw new BenchFailure("This bench cannot start processes on its boards.");
    const protocol = workload.settings === undefined ? undefined : serviceOf(services, workload)?.protocol;
    const addresses = protocol === undefined ? [] : (await bench.accessTo(protocol)).addresses;
    const sites = bench.openSites(await bundleAgent(ownModule("./clients-agent", import.meta.url)));
    const clients = new ClientsOnBoards(sites, identities, records);
    try {
      await clients.#launch({ run: randomBytes(6).toString("hex"), isRemote: true, workload, addresses });
      return clients;
    } catch (error) {
      await clients.close();
      throw error;
    }
  }

  private constructor(sites: Sites, identities: readonly ClientIdentity[], records: ClientRecords) {
    this.#sites = sites;
    this.#records = records;
    this.#boards = [...Map.groupBy(identities, ({ board }) => board)].map(([board, clients]) => {
      const agent = new RemoteAgent({
        board,
        what: "the clients",
        sites,
        nowUs: () => records.time.nowUs(),
        onLine: (line) => this.#take(site, JSON.parse(line)),
        onLoss: (detail) => this.#lose(board, detail),
      });
      const site: Site = { board, agent, clients, orders: 0, states: null };
      return site;
    });
    this.#history = new OrderedHistory(
      this.#boards.map(({ board }) => board),
      records.record,
    );
    this.all = this.#boards.flatMap((site) => site.clients.map(({ name }, place) => remoteClient(site, name, place)));
  }

  /** Waits for all records up to now. If a board does not deliver them in time, that is a `loss`. */
  async catchUp(withinUs: number): Promise<void> {
    const { time } = this.#records;
    const nowUs = time.nowUs();
    if (await waitUntil(() => this.loss !== null || this.#history.slowest.untilUs >= nowUs, withinUs, time)) return;
    const { board } = this.#history.slowest;
    this.#lose(
      board,
      `The last records of the clients on ${board} are missing. Is it switched on, and its cable plugged in?`,
    );
  }

  async close(): Promise<void> {
    clearInterval(this.#ticking);
    await Promise.all(this.#boards.map(({ agent }) => agent.close()));
    await this.#sites.close();
  }

  async #launch(common: Omit<ClientsSetup, "clients">): Promise<void> {
    const launches = this.#boards.map(({ agent, clients }) => {
      const setup: ClientsSetup = { ...common, clients };
      return agent.launch(setup);
    });
    for (const end of await Promise.allSettled(launches)) if (end.status === "rejected") throw end.reason;
    const unready = () => this.#boards.find(({ states }) => states === null);
    await waitUntil(() => this.loss !== null || unready() === undefined, patient(readyWithinUs), this.#records.time);
    const board = unready()?.board;
    if (this.loss !== null) throw new BenchFailure(this.loss.detail);
    if (board !== undefined)
      throw new BenchFailure(
        `Those on ${board} reach no broker. Does it have the rules of this version? ${slowAdvice()}`,
      );
  }

  #tick(): void {
    for (const { agent } of this.#boards) agent.channel?.tick();
  }

  #take(site: Site, record: ClientRecord): void {
    if (this.loss !== null) return;
    if ("states" in record) site.states = record.states;
    if ("note" in record) this.#records.note(record.note, record.atUs);
    this.#history.add(site.board, record.atUs, "operation" in record ? record.operation : null);
  }

  #lose(board: string, detail: string): void {
    this.loss ??= { board, detail, untilUs: this.#history.slowest.untilUs };
  }
}

/** A client whose methods are orders to its agent. They wait while the board is cut off. */
function remoteClient(site: Site, name: string, place: number): RealClient {
  const send = (order: ClientOrder): void => {
    site.orders += 1;
    site.agent.channel?.write(JSON.stringify(order));
  };
  return {
    name,
    get answered() {
      return site.states?.clients[place]?.answered ?? 0;
    },
    get isQuiet() {
      // An earlier state may be from between two operations.
      return site.states?.orders === site.orders && site.states.clients[place]?.isQuiet === true;
    },
    startWork: () => send({ place, method: "startWork" }),
    stopWork: () => send({ place, method: "stopWork" }),
    hurry: () => send({ place, method: "hurry" }),
    removeData: () => send({ place, method: "removeData" }),
    machineChanged: (action) => send({ place, method: "machineChanged", action }),
    close: () => undefined,
  };
}
