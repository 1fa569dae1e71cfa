/**
 * The cluster of a bench, through its brokers: its boards, their clocks and flight recorders, requests as its
 * controller, and clients for experiments.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { keyValueCall } from "../../../device/client/key-value-call.ts";
import { type CallOutcome, ConnectError, type ConnectedClient, connect } from "../../../device/mqtt/client.ts";
import { namesResolved } from "../../../device/mqtt/host-names.ts";
import type { Keys } from "../../../device/mqtt/keys.ts";
import { otherKeysCure } from "../../../device/replica/data-directory/obstacles.ts";
import type { BoardTime, FlightRecord } from "../../../device/transport/envelope.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import { controllerName } from "../../../device/transport/topics.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { benchCommand } from "../../base/advice.ts";
import {
  type BenchClient,
  BenchFailure,
  type BenchWatcher,
  type BoardMoment,
  type BoardRecord,
  type CallingClient,
  type ClusterView,
  type ExperimentWorkload,
  type PlacedMoment,
  type Query,
} from "../../base/bench.ts";
import { patient, slowAdvice } from "../../base/patience.ts";
import type { BrokerAddress } from "./access.ts";
import type { BoardStatuses } from "./agreement.ts";
import { BoardTable } from "./board-table.ts";
import { BoardClocks } from "./clocks.ts";
import { Operator, type OperatorAction, type Refusal } from "./operator.ts";
import { askTime, fetchFlight, giveTime } from "./questions.ts";

/** The bench and how to reach its brokers. */
export type ClusterObserverSettings = {
  readonly bench: Bench;
  /** The brokers as the controller reaches them: `mqtt://host:port`. */
  readonly brokers: readonly BrokerAddress[];
  readonly keys: Keys | null;
  /**
   * The controller's time line, to which the boards' clocks are compared while this is open. Omit it if boards share
   * the controller's clock.
   */
  readonly nowUs?: () => number;
  /** Whether `flightRecords` includes the records that boards have published. Default: true. */
  readonly keepsRecords?: boolean;
};

/** How long a client may take to reach its first broker. */
const connectWithinMs = 5_000;
/** How often the boards' clocks are compared with the controller's. */
const compareClocksEveryMs = 2_000;
/** Frequent replies would flood the topic on which people await the replies to their own requests as the controller. */
const readerName = "observer";
const pollEveryMs = 20;
/** The events of five busy boards in an hour. Boards that answer at the end report older ones, too. */
const receivedMax = 100_000;

/** Connects a bench to its cluster. */
export class ClusterObserver {
  readonly boards: BoardTable;
  readonly #settings: ClusterObserverSettings;
  readonly #client: ConnectedClient;
  readonly #operator: Operator;
  readonly #received: BoardRecord[] = [];
  readonly #clocks: BoardClocks | null;
  readonly #comparing: NodeJS.Timeout | null;
  /** The boards whose clocks are currently being compared. */
  readonly #compared = new Set<string>();
  /** The client for queries; `null` before the first one, and after it has failed to connect. */
  #reader: Promise<ConnectedClient> | null = null;
  #isClosed = false;

  /** Connects. @throws {ConnectError} if no broker can be reached. */
  static async connect(settings: ClusterObserverSettings): Promise<ClusterObserver> {
    const { bench, brokers, keys } = settings;
    const identity = keys === null ? { name: controllerName } : { keys };
    const urls = brokers.map(({ url }) => url);
    // Otherwise a broker whose name takes longer than the first one's would count as unreachable.
    await namesResolved(urls);
    const options = { cluster: bench.cluster, brokers: urls, connectWithinMs: patient(connectWithinMs), ...identity };
    const client = await connect(options).catch((error: unknown) => {
      if (error instanceof ConnectError && error.reason === "unreachable") {
        error.message += ` ${error.hasOtherKeys ? otherKeysCure(benchCommand) : slowAdvice()}`;
      }
      throw error;
    });
    return new ClusterObserver(settings, client);
  }

  private constructor(settings: ClusterObserverSettings, client: ConnectedClient) {
    const { bench, brokers, nowUs, keepsRecords = true } = settings;
    this.#settings = settings;
    this.#client = client;
    this.boards = new BoardTable({ client, brokers, boards: this.#names(), rack: { bench } });
    this.#operator = new Operator(client, this.boards);
    client.onEvent((board, record) => {
      if (keepsRecords) this.#received.push({ board, record });
      if (this.#received.length > receivedMax) this.#received.splice(0, receivedMax / 2);
      // The boot may end before the next regular sample.
      if (this.#clocks?.knows(board, record.boot) !== false) return;
      void this.#compareClocks();
      void this.giveTime(board);
    });
    this.#clocks = nowUs === undefined ? null : new BoardClocks({ ask: (board) => askTime(client, board), nowUs });
    this.#comparing = nowUs === undefined ? null : setInterval(() => void this.#compareClocks(), compareClocksEveryMs);
    void this.#compareClocks();
  }

  /** The state of the cluster that resolves fault targets, with the boards whose processes run. */
  view(running: readonly string[]): ClusterView {
    const [latest] = [...this.boards.statuses.values()].toSorted(
      (one, other) => other.term - one.term || other.commitIndex - one.commitIndex,
    );
    const voters = latest?.voters.map(boardOf) ?? [];
    const leader = this.boards.leader?.board ?? null;
    const role = leader === null ? undefined : this.boards.statuses.get(leader)?.role;
    return {
      boards: running,
      leader,
      ...(role !== undefined && role !== "leader" && { isLeaderless: true }),
      voters: voters.length === 0 ? this.#names() : voters,
    };
  }

  /** Waits until every reachable broker has reported every board, or its time for that has passed. */
  async awaitBoards(): Promise<void> {
    const isUnknown = (): boolean =>
      this.#settings.brokers.some(
        ({ name }) =>
          this.boards.isReached(name) && this.#names().some((board) => this.boards.isConnected(board, name) === null),
      );
    while (isUnknown()) await sleep(pollEveryMs);
  }

  /** Requests the status of every board. Boards that do not answer are missing. */
  statuses(): Promise<BoardStatuses> {
    return this.boards.ask();
  }

  /** Sends a query to the leader. */
  async query(query: Query): Promise<CallOutcome> {
    const { bench, brokers, keys } = this.#settings;
    // With keys, the certificate allows only one name.
    if (keys !== null || this.#isClosed) return await this.#client.submit(query);
    try {
      this.#reader ??= connect({ cluster: bench.cluster, brokers: brokers.map(({ url }) => url), name: readerName });
      return await (await this.#reader).submit(query);
    } catch (error) {
      if (!(error instanceof ConnectError)) throw error;
      this.#reader = null;
      return { type: "fail", error: error.message };
    }
  }

  /** Asks the leader for a change. Returns the reason if it refuses, or if there is no leader. */
  carryOut(action: OperatorAction): Promise<Refusal> {
    return this.#operator.carryOut(action);
  }

  /** Requests a board's clocks; `null` without an answer. */
  askTime(board: string): Promise<BoardTime | null> {
    return askTime(this.#client, board);
  }

  /** Gives a board the controller's time, if it answers. */
  giveTime(board: string): Promise<void> {
    return giveTime(this.#client, board);
  }

  /** The same for all boards that are online. */
  async giveTimeToAll(): Promise<void> {
    const online = this.boards.rows().filter(({ presence }) => presence === "online");
    await Promise.all(online.map(({ board }) => this.giveTime(board)));
  }

  /** Converts a moment of a board's clock to the controller's time line; `null` if unknown. */
  place(board: string, moment: BoardMoment): PlacedMoment | null {
    return this.#clocks?.place(board, moment) ?? null;
  }

  /** Requests the records of one board's flight recorder after a number, as far as it answers. */
  flightOf(board: string, after = 0): Promise<readonly FlightRecord[]> {
    const isConnected = () => this.#settings.brokers.some(({ name }) => this.boards.isConnected(board, name) === true);
    return fetchFlight(this.#client, board, after, isConnected);
  }

  /** All records from flight recorders and events. May contain duplicates. */
  async flightRecords(): Promise<readonly BoardRecord[]> {
    // So that the latest records lie between two clock samples.
    await this.#compareClocks();
    const fetched = await Promise.all(
      this.#names().map(async (board) =>
        (await this.flightOf(board)).map((record): BoardRecord => ({ board, record })),
      ),
    );
    return [...this.#received, ...fetched.flat()];
  }

  /** Reports what happens on the boards, as it happens. */
  watch({ record, status, message, gatewayMessage }: Partial<BenchWatcher>): void {
    if (record !== undefined) this.#client.onEvent(record);
    if (status !== undefined) this.#client.onStatus(({ from, status: said }) => said !== null && status(from, said));
    if (message !== undefined) this.#client.onPeerMessage(message);
    if (gatewayMessage !== undefined) this.#client.onGatewayMessage(gatewayMessage);
  }

  /** Calls `onChange` when the connection to a broker is made or lost. */
  watchBrokers(onChange: (broker: string, isUp: boolean) => void): void {
    this.#client.onBroker((url, isUp) => {
      for (const broker of this.#settings.brokers) if (broker.url === url) onChange(broker.name, isUp);
    });
  }

  /** Connects a new client. @throws {BenchFailure} if no broker answers */
  async connectClient(name: string, workload: ExperimentWorkload): Promise<BenchClient> {
    const client = await this.connectCalling(name, workload, this.#settings.brokers);
    return {
      perform: (operation) => client.submit(keyValueCall(operation, workload.readMode)),
      close: () => client.close(),
    };
  }

  /** Connects a new client to these addresses of the brokers. @throws {BenchFailure} if none answers */
  connectCalling(
    name: string,
    { timeoutUs, retryAfterUs }: ExperimentWorkload,
    brokers: readonly BrokerAddress[],
  ): Promise<CallingClient> {
    const { bench, keys } = this.#settings;
    return connect({
      cluster: bench.cluster,
      brokers: brokers.map(({ url }) => url),
      deadlineMs: timeoutUs / 1_000,
      retryAfterMs: retryAfterUs / 1_000,
      connectWithinMs: patient(connectWithinMs),
      // With keys, the name comes from the certificate.
      ...(keys === null ? { name } : { keys }),
    }).catch((error: unknown) => {
      if (!(error instanceof ConnectError)) throw error;
      const advice = `"${benchCommand("doctor")}" looks for the reason. ${slowAdvice()}`;
      throw new BenchFailure(`The client ${name} could not connect. ${error.message} ${advice}`, { cause: error });
    });
  }

  async close(): Promise<void> {
    if (this.#comparing !== null) clearInterval(this.#comparing);
    this.#isClosed = true;
    const reader = await this.#reader?.catch(() => null);
    await Promise.all([this.#client.close(), reader?.close()]);
  }

  #names(): readonly string[] {
    return this.#settings.bench.boards.map(({ name }) => name);
  }

  /** Compares the clocks of all boards that are not being compared already, so that a slow board delays no other. */
  async #compareClocks(): Promise<void> {
    const clocks = this.#clocks;
    if (clocks === null) return;
    const idle = this.#names().filter((board) => !this.#compared.has(board));
    await Promise.all(
      idle.map(async (board) => {
        this.#compared.add(board);
        await clocks.sample(board);
        this.#compared.delete(board);
      }),
    );
  }
}
