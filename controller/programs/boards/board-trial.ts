/** A trial of a learner's nodes on the boards of a bench: in real time, with real cuts. */

import { randomBytes, randomInt } from "node:crypto";
import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isReport } from "../../../device/node/raft-reports.ts";
import { endOfWait } from "../../analysis/machine-stalls.ts";
import type { Sites } from "../../base/bench.ts";
import { BenchFailure, type ExperimentBench } from "../../base/bench.ts";
import { adrift } from "../../base/invocation.ts";
import { UserError } from "../../base/shell.ts";
import { listed } from "../../base/words.ts";
import { tickMs } from "../../benches/agents/channel.ts";
import { returnWithinUs } from "../../benches/hardware-watch.ts";
import { realTime, waitUntil } from "../../benches/time.ts";
import type { MachineStall, TrialResult } from "../../workload/trial-result.ts";
import { watchMachine } from "../machine-watch.ts";
import { sitecustomize } from "../python.ts";
import type { TrialTools } from "../run-trial.ts";
import { NodeFailure, type TrialSettings } from "../trial-types.ts";
import { BoardClients } from "./board-clients.ts";
import { BoardFaults } from "./board-faults.ts";
import { stepsOnBoards } from "./nemesis.ts";
import { planNodeNetwork } from "./network.ts";
import { type BoardRecord, boardOf, type NetworkSetup, type Shipment } from "./protocol.ts";
import { Recording } from "./recording.ts";
import { RemoteNode } from "./remote-node.ts";
import { Stopped, type Waiting } from "./waiting.ts";

/** A running bench, and the program for its boards. */
export type Boards = {
  readonly bench: ExperimentBench;
  readonly sites: Sites;
  readonly program: Shipment;
  /** Called with a sentence when a fault begins or ends. */
  notify(sentence: string): void;
  /** Called with a sentence that the user must see. */
  warn(sentence: string): void;
};

/** Numbers that neither Debian nor systemd gives to users. Each node needs its own, since Linux limits processes by user. */
const userIds = { first: 60_578, count: 600 } as const;
const connectUsMax = 30_000_000;
/** How long boards may take to send their records after an early end. A link negotiates for up to 5 s. */
const collectUsMax = 10_000_000;

/** Runs a trial. An error of the program is part of the result. @throws {UserError} if the boards cannot run the program */
export async function runOnBoards(settings: TrialSettings, boards: Boards, tools: TrialTools): Promise<TrialResult> {
  const { kind, bench } = boards.bench;
  const networkOf = settings.network === undefined ? () => null : await planNodeNetwork(kind, bench, settings.network);
  return await new BoardTrial(settings, boards, tools, networkOf).run();
}

class BoardTrial {
  readonly #settings: TrialSettings;
  readonly #boards: Boards;
  readonly #tools: TrialTools;
  readonly #names: readonly string[];
  readonly #nodes: readonly RemoteNode[];
  readonly #recording: Recording;
  readonly #clients: BoardClients;
  readonly #faults: BoardFaults;
  readonly #zeroUs = realTime.nowUs();
  readonly #waiting: Waiting = {
    nowUs: () => realTime.nowUs() - this.#zeroUs,
    until: (condition, withinUs = Number.POSITIVE_INFINITY) =>
      waitUntil(() => (this.#mustStop() ? Promise.reject(new Stopped()) : condition()), withinUs, realTime),
  };
  /** The nodes that have answered `init` at least once. */
  readonly #ready = new Set<string>();
  #phase: "starting" | "working" | "finishing" | "over" = "starting";
  #beganAtUs: number | null = null;
  /** How far the schedule has come at `sinceUs`. It stands still (`null`) while a person or the hardware carries out a step. */
  #schedule: { readonly doneUs: number; readonly sinceUs: number | null } = { doneUs: 0, sinceUs: null };
  /** The last time at which a node was not connected. */
  #disturbedUs = 0;
  #lagUs = 0;
  /** The first error: the program's, the bench's, or an internal one. */
  #error: unknown = null;
  #wake: NodeJS.Timeout | undefined;

  constructor(
    settings: TrialSettings,
    boards: Boards,
    tools: TrialTools,
    networkOf: (board: string) => NetworkSetup | null,
  ) {
    const { workload, workloadSettings, seed } = settings;
    const { bench, sites, program, notify } = boards;
    const { nowUs } = this.#waiting;
    const isRemote = sites.remote !== null;
    this.#settings = settings;
    this.#boards = boards;
    this.#tools = tools;
    this.#names = bench.bench.boards.map(({ name }) => name);
    const run = randomBytes(6).toString("hex");
    const setup = workload.setup?.(this.#names, workloadSettings) ?? null;
    const firstUser = randomInt(userIds.count);
    const nodes = this.#names.map((name, index) => {
      const userId = userIds.first + ((firstUser + index) % userIds.count);
      return new RemoteNode(
        name,
        {
          run,
          program,
          sitecustomize: readFileSync(sitecustomize, "utf8"),
          userId,
          isRemote,
          mustConfine: bench.kind !== "local",
          setup,
          network: networkOf(name),
        },
        {
          sites,
          nowUs,
          onRecord: (board, record) => this.#act(() => this.#take(board, record)),
          onLoss: (reason) => this.#fail(new BenchFailure(reason)),
        },
      );
    });
    const recording = new Recording(this.#names, settings.onMessage);
    this.#nodes = nodes;
    this.#recording = recording;
    this.#clients = new BoardClients(settings, {
      nodes,
      recording,
      isRemote,
      nowUs,
      quietSinceUs: () => this.#disturbedUs,
    });
    this.#faults = new BoardFaults({
      ...this.#waiting,
      bench,
      nodes,
      seed,
      recording,
      notify,
      isDirect: settings.network !== undefined,
    });
  }

  async run(): Promise<TrialResult> {
    const ticker = setInterval(() => this.#act(() => this.#tick()), tickMs);
    // Boards have clocks of their own, so this trial's time cannot skip a stall.
    const machine = watchMachine(this.#waiting.nowUs);
    try {
      await this.#start().catch((error: unknown) => (error instanceof Stopped ? null : Promise.reject(error)));
      await this.#work().catch((error: unknown) => error instanceof Stopped || this.#fail(error));
      const interrupted = this.#tools.watcher.isInterrupted();
      await this.#collect();
      return this.#result(interrupted, machine.watch.stalls);
    } finally {
      this.#phase = "over";
      clearInterval(ticker);
      machine.stop();
      clearTimeout(this.#wake);
      await Promise.all(this.#nodes.map((node) => this.#close(node)));
    }
  }

  /** No program starts before all boards have accepted it. */
  async #start(): Promise<void> {
    const { until } = this.#waiting;
    const launches = await Promise.allSettled(this.#nodes.map((node) => node.launch()));
    for (const launch of launches) {
      if (launch.status === "rejected") throw launch.reason;
      if (launch.value !== null) this.#boards.warn(unconfinedWarning(launch.value));
    }
    if (!(await until(() => this.#disconnected.length === 0, connectUsMax))) {
      throw new BenchFailure(
        `The brokers pass no messages for your own nodes on ${listed(this.#disconnected)}. Is every cable in? "${adrift} doctor" ` +
          "checks that. Brokers of an earlier release refuse these messages: update them, or write Mosquitto's rules again.",
      );
    }
    for (const node of this.#nodes) {
      this.#log(node.name, "");
      this.#faults.start(node);
    }
  }

  async #work(): Promise<void> {
    const { until, nowUs } = this.#waiting;
    const { load } = this.#clients;
    await until(() => this.#ready.size === this.#nodes.length);
    this.#act(() => {
      this.#beganAtUs = nowUs();
      this.#phase = "working";
      load.schedule(Number.POSITIVE_INFINITY);
    });
    for (const step of stepsOnBoards(this.#settings)) {
      await this.#advanceSchedule(step.atUs);
      await this.#faults.perform(step);
    }
    await this.#advanceSchedule(this.#settings.durationUs);
    await this.#faults.endAll();
    this.#phase = "finishing";
    this.#clients.withdrawStocks();
    await this.#awaitConnections(() => this.#nodes.every(({ hasAllOrders }) => hasAllOrders));
    this.#act(() => load.finish());
    await this.#awaitConnections(() => load.isOver);
    const finalUs = load.calls.find(({ isFinal }) => isFinal)?.invokedAtUs ?? Number.POSITIVE_INFINITY;
    if (this.#disturbedUs > finalUs) {
      throw new BenchFailure(
        "A board lost a connection during the final requests, so their answers show nothing. Repeat the run.",
      );
    }
  }

  async #advanceSchedule(toUs: number): Promise<void> {
    const { until, nowUs } = this.#waiting;
    this.#schedule = { ...this.#schedule, sinceUs: nowUs() };
    await until(() => this.#doneUs >= toUs);
    this.#schedule = { doneUs: toUs, sinceUs: null };
  }

  /** Waits until a condition holds while all nodes are connected. A cable may still be pulled at any time. */
  async #awaitConnections(condition: () => boolean): Promise<void> {
    const { until } = this.#waiting;
    const isConnected = () => this.#disconnected.length === 0;
    do {
      if (!(await until(isConnected, connectUsMax / 3))) {
        this.#boards.warn(`Waiting for the records of ${listed(this.#disconnected)}. Plug in all cables.`);
      }
      if (!(await until(isConnected, returnWithinUs))) {
        throw new BenchFailure(
          `${listed(this.#disconnected)} did not connect again after the faults. Is every cable in?`,
        );
      }
      await until(() => condition() || !isConnected());
    } while (!isConnected());
  }

  /** Ends the programs, and waits for their last records. */
  async #collect(): Promise<void> {
    this.#phase = "over";
    this.#act(() => this.#clients.giveUp());
    for (const node of this.#nodes) node.order({ kind: "leave", keepsFiles: false });
    const isComplete = () => this.#nodes.every(({ hasAgent }) => !hasAgent);
    await this.#faults.reconnect();
    if (await waitUntil(isComplete, collectUsMax, realTime)) return;
    const missing = this.#nodes.filter(({ hasAgent }) => hasAgent).map(({ name }) => name);
    this.#fail(new BenchFailure(`The last records of ${listed(missing)} did not arrive.`));
  }

  async #close(node: RemoteNode): Promise<void> {
    if (await node.close()) return;
    this.#boards.warn(`${node.name} is cut off. Your program there ends when its cable is back, or after 16 minutes.`);
  }

  #result(interrupted: boolean, stalls: readonly MachineStall[]): TrialResult {
    const error = this.#error;
    if (error !== null && !(error instanceof NodeFailure || error instanceof UserError)) throw error;
    const { calls, unsent: unsentRequests } = this.#clients.load;
    return {
      nodes: this.#names,
      beganAtUs: this.#beganAtUs,
      calls: calls.toSorted((one, other) => endOfWait(one) - endOfWait(other)),
      unsentRequests,
      events: this.#recording.finish(this.#faults.outages, this.#waiting.nowUs()),
      faults: this.#faults.past,
      failure: error instanceof NodeFailure ? { message: error.message, lastErrors: error.lastErrors } : null,
      ...(error instanceof UserError && { benchFailure: error.message }),
      interrupted,
      lagUs: stalls.reduce((most, { lostUs }) => Math.max(most, lostUs), this.#lagUs),
      stalls,
      fingerprint: "",
      ...(this.#settings.network !== undefined && { hasNetwork: true }),
    };
  }

  #take(node: string, record: BoardRecord): void {
    const { atUs } = record;
    switch (record.kind) {
      case "sent": {
        const { id, by, message } = record;
        if (isReport(message)) {
          this.#recording.reported(node, message, atUs);
          return;
        }
        this.#recording.sent(id, by, message, atUs);
        if (boardOf(message.dest, this.#names) === undefined) this.#clients.receive(id, by, message);
        return;
      }
      case "arrived":
        this.#recording.arrived(record.id, record);
        return;
      case "call":
        this.#clients.addCall(node, record.call);
        return;
      case "ready":
        this.#ready.add(node);
        return;
      case "error line":
        this.#log(node, `${record.line}\n`);
        this.#tools.onErrorLine?.(node, record.line);
        return;
      case "fails":
        // A server that is missing, or slow to start, is not wrong.
        throw this.#settings.network !== undefined && (record.isLate === true || !this.#ready.has(node))
          ? unstartedServer(node, record)
          : new NodeFailure(record.failure.message, record.failure.lastErrors);
      case "overrun":
        throw new BenchFailure(record.reason);
      case "connection":
        this.#disturbedUs = this.#waiting.nowUs();
        return;
      case "left":
        return;
      default:
        this.#recording.add({ kind: record.kind, atUs, node });
    }
  }

  #log(node: string, text: string): void {
    appendFileSync(join(this.#tools.logFolder, `${node}.log`), text);
  }

  #tick(): void {
    for (const node of this.#nodes) node.tick();
    if (this.#phase === "starting" || this.#phase === "over") return;
    if (this.#disconnected.length > 0) this.#disturbedUs = this.#waiting.nowUs();
    if (this.#phase === "working") this.#clients.renewStocks();
    this.#faults.observe();
    this.#tools.watcher.onProgress(Math.min(this.#doneUs, this.#settings.durationUs));
  }

  /** Advances the clients' time to the present, runs an action, and sets a timer for their next event. */
  #act(action: () => void): void {
    const { queue } = this.#clients;
    const nowUs = this.#waiting.nowUs();
    try {
      this.#lagUs = Math.max(this.#lagUs, nowUs - queue.nextUs);
      queue.runUntil(nowUs);
    } catch (error) {
      this.#fail(error);
    }
    try {
      action();
    } catch (error) {
      this.#fail(error);
    }
    clearTimeout(this.#wake);
    const waitMs = (queue.nextUs - nowUs) / 1_000;
    if (waitMs < tickMs && this.#phase !== "over") this.#wake = setTimeout(() => this.#act(() => undefined), waitMs);
  }

  get #doneUs(): number {
    const { doneUs, sinceUs } = this.#schedule;
    return sinceUs === null ? doneUs : doneUs + this.#waiting.nowUs() - sinceUs;
  }

  get #disconnected(): readonly string[] {
    return this.#nodes.filter(({ isConnected }) => !isConnected).map(({ name }) => name);
  }

  #mustStop(): boolean {
    return this.#error !== null || this.#tools.watcher.isInterrupted();
  }

  #fail(error: unknown): void {
    this.#error ??= error;
  }
}

function unstartedServer(node: string, { failure, isLate }: Extract<BoardRecord, { kind: "fails" }>): BenchFailure {
  const lastLines = failure.lastErrors.slice(-3).join(" ");
  const late = `${node} did not answer "init" in time. --start-limit, or startLimit in an experiment, gives it longer.`;
  const what = isLate === true ? `${late}${lastLines && " Its last output:"}` : failure.message;
  return new BenchFailure(`The server did not start: ${what} ${lastLines}`.trim());
}

function unconfinedWarning(why: string): string {
  return `Your program is not confined (${why}). It runs as your user, and can reach your files, the network, and the boards' data.`;
}
