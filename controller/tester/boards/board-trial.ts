/** A trial of a learner's nodes on the boards of a bench: in real time, with real cuts. */

import { randomBytes, randomInt } from "node:crypto";
import { appendFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isReport } from "../../../device/node/raft-reports.ts";
import { benchCommand } from "../../base/advice.ts";
import type { Sites } from "../../base/bench.ts";
import { BenchFailure, type ExperimentBench } from "../../base/bench.ts";
import { patient, slowAdvice } from "../../base/patience.ts";
import { UserError } from "../../base/shell.ts";
import { listed, shortened } from "../../base/words.ts";
import { tickMs } from "../../bench/agents/channel.ts";
import { returnWithinUs } from "../../bench/bench-driver.ts";
import { realTime, waitUntil } from "../../bench/time.ts";
import { flightEvents } from "../../experiment/analysis/flight-events.ts";
import { endOfWait } from "../../experiment/analysis/machine-stalls.ts";
import { underVoltageCaveats } from "../../experiment/report/caveats.ts";
import type { MachineStall } from "../../experiment/run-result.ts";
import { drawnKinds } from "../faults/nemesis.ts";
import { StartUps } from "../faults/start-ups.ts";
import { watchMachine } from "../machine-watch.ts";
import { sitecustomize } from "../program/python.ts";
import type { TrialJournal, TrialTools } from "../run-trial.ts";
import { NodeFailure, type TrialSettings } from "../trial-types.ts";
import type { LogLine, TrialResult } from "../workload/trial-result.ts";
import { BoardClients } from "./board-clients.ts";
import { BoardFaults } from "./board-faults.ts";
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
/** A step that is later than this delays the next ones, so that a stall of the machine shortens no fault. */
const lateUsMax = 50_000;
/** The records of a rack's board arrive within this time, or it counts as disconnected. */
const reportUsMax = 3_000_000;
const adapterEndUsMax = 60_000_000;
const connectUsMax = 30_000_000;
/** How long boards may take to send their records after an early end. A link negotiates for up to 5 s. */
const collectUsMax = 10_000_000;

/** Runs a trial. An error of the program is part of the result. @throws {UserError} if the boards cannot run the program */
export async function runOnBoards(settings: TrialSettings, boards: Boards, tools: TrialTools): Promise<TrialResult> {
  const { kind, bench, pulledByHand } = boards.bench;
  const networkOf = settings.network === undefined ? () => null : await planNodeNetwork(kind, bench, settings.network);
  // Raft's boards only report on cables here. Where those follow every command at once, the servers get their processor time.
  if (settings.network !== undefined && kind === "netns" && bench.delays === undefined && pulledByHand.length === 0) {
    await Promise.all(bench.boards.map(({ name }) => boards.bench.carryOut({ kind: "kill", board: name })));
  }
  const zeroUs = realTime.nowUs();
  const result = await new BoardTrial(settings, boards, tools, networkOf).run();
  if (kind !== "rack") return result;
  const underVoltages = await underVoltagesSince(zeroUs, boards.bench);
  return { ...result, remarks: [...(result.remarks ?? []), ...underVoltages] };
}

/** The caveats about weak supplies, from the boards' flight recorders. */
async function underVoltagesSince(zeroUs: number, rack: ExperimentBench): Promise<readonly string[]> {
  const durationUs = realTime.nowUs() - zeroUs;
  const time = { zeroUs, zeroWallUs: realTime.wallUs() - durationUs, durationUs, place: rack.place ?? null };
  const events = flightEvents(await rack.flightRecords(), time).filter((event) => event.kind === "happening");
  return underVoltageCaveats(events.filter(({ happening }) => happening.kind === "underVoltage"));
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
  /** The nodes whose servers have ended because of their disks, and have not started since. */
  readonly #resigned = new Set<string>();
  readonly #startUps = new StartUps();
  readonly #logLines: LogLine[] = [];
  #stalls: readonly MachineStall[] = [];
  #phase: "starting" | "working" | "finishing" | "over" = "starting";
  #beganAtUs: number | null = null;
  /** How far the schedule has come at `sinceUs`. It stands still (`null`) while a person or the hardware carries out a step. */
  #schedule: { readonly doneUs: number; readonly sinceUs: number | null } = { doneUs: 0, sinceUs: null };
  /** The last time at which a node was not connected. */
  #disturbedUs = 0;
  #lagUs = 0;
  #journal: TrialJournal | undefined;
  /** All calls that began before this time are known. It stops before the final requests, which count only as a whole. */
  #knownUs = 0;
  #unendedFaults: readonly string[] = [];
  /** The first error: the program's, the bench's, or an internal one. */
  #error: unknown = null;
  #wake: NodeJS.Timeout | undefined;

  constructor(
    settings: TrialSettings,
    boards: Boards,
    tools: TrialTools,
    networkOf: (board: string) => NetworkSetup | null,
  ) {
    const { workload, workloadSettings, scheduled } = settings;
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
          faults: [...drawnKinds(settings), ...scheduled.map(({ fault }) => fault.kind)],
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
      conditions: {
        quietSinceUs: () => this.#disturbedUs,
        stalledUs: (sinceUs) => this.#stalls.reduce((sum, { toUs, lostUs }) => sum + (toUs > sinceUs ? lostUs : 0), 0),
        isDamaged: (node) => this.#faults.log.hasDamaged(node),
        hasResigned: (node) => this.#resigned.has(node),
      },
    });
    this.#faults = new BoardFaults({ ...this.#waiting, bench, nodes, settings, recording, notify });
  }

  async run(): Promise<TrialResult> {
    const ticker = setInterval(() => this.#act(() => this.#tick()), tickMs);
    // Boards have clocks of their own, so this trial's time cannot skip a stall.
    const machine = watchMachine(this.#waiting.nowUs);
    this.#stalls = machine.watch.stalls;
    try {
      await this.#start().catch((error: unknown) => (error instanceof Stopped ? null : Promise.reject(error)));
      await this.#work().catch((error: unknown) => error instanceof Stopped || this.#fail(error));
      const interrupted = this.#tools.watcher.isInterrupted();
      await this.#collect();
      this.#store(Number.POSITIVE_INFINITY);
      return this.#result(interrupted);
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
    if (!(await until(() => this.#disconnected.length === 0, patient(connectUsMax)))) {
      throw new BenchFailure(
        `The brokers pass no messages for your own nodes on ${listed(this.#disconnected)}. Is every cable in? "${benchCommand("doctor")}" ` +
          "checks that. Brokers of an earlier release refuse these messages: update them, or write Mosquitto's rules again.",
      );
    }
    this.#journal = this.#tools.openJournal?.();
    for (const node of this.#nodes) {
      this.#log(node.name, "");
      this.#faults.start(node);
    }
  }

  async #work(): Promise<void> {
    const { until, nowUs } = this.#waiting;
    const { load } = this.#clients;
    await until(() => this.#ready.size === this.#nodes.length);
    this.#faults.begin();
    this.#act(() => {
      this.#beganAtUs = nowUs();
      this.#phase = "working";
      load.schedule(Number.POSITIVE_INFINITY);
    });
    const { plan, adapters } = this.#faults;
    while (plan.nextUs !== null) {
      await this.#advanceSchedule(plan.nextUs);
      const change = plan.take({
        leader: this.#recording.leader,
        startUpUs: this.#startUps.usualUs,
        successes: load.successes,
        isSettling: adapters.isSettling,
        writeApart: load.writeApart,
      });
      if (change !== null) await this.#faults.perform(change);
    }
    await this.#advanceSchedule(plan.endUs);
    await this.#faults.endAll();
    this.#phase = "finishing";
    this.#clients.withdrawStocks();
    await this.#awaitConnections(() => this.#nodes.every(({ hasAllOrders }) => hasAllOrders));
    const endUsMax = Math.max(patient(adapterEndUsMax), (this.#settings.network?.startSeconds ?? 0) * 1_000_000);
    await until(() => adapters.unended.length === 0, endUsMax);
    this.#unendedFaults = adapters.unended;
    // Final reads would blame the server for a fault that still lasts.
    if (this.#unendedFaults.length > 0) return;
    this.#act(() => load.finish());
    await this.#awaitConnections(() => load.isOver);
    const finalUs = load.calls.find(({ isFinal }) => isFinal)?.invokedAtUs ?? Number.POSITIVE_INFINITY;
    if (this.#disturbedUs > finalUs && load.calls.some(({ isFinal, outcome }) => isFinal && outcome !== "ok")) {
      throw new BenchFailure(
        "A board lost a connection during the final requests, so their answers show nothing. Repeat the run.",
      );
    }
  }

  async #advanceSchedule(toUs: number): Promise<void> {
    const { until, nowUs } = this.#waiting;
    this.#schedule = { ...this.#schedule, sinceUs: nowUs() };
    await until(() => this.#doneUs >= toUs);
    this.#schedule = { doneUs: Math.min(this.#doneUs, toUs + lateUsMax), sinceUs: null };
  }

  /** Waits until a condition holds while all nodes are connected. A cable may still be pulled at any time. */
  async #awaitConnections(condition: () => boolean): Promise<void> {
    const { until } = this.#waiting;
    const isConnected = () => this.#disconnected.length === 0;
    do {
      if (!(await until(isConnected, connectUsMax / 3))) {
        this.#boards.warn(`Waiting for the records of ${listed(this.#disconnected)}. Plug in all cables.`);
      }
      if (!(await until(isConnected, returnWithinUs()))) {
        throw new BenchFailure(
          `${listed(this.#disconnected)} did not connect again after the faults. Is every cable in? ${slowAdvice()}`,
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
    if (await waitUntil(isComplete, patient(collectUsMax), realTime)) return;
    const missing = this.#nodes.filter(({ hasAgent }) => hasAgent).map(({ name }) => name);
    this.#fail(new BenchFailure(`The last records of ${listed(missing)} did not arrive.`));
  }

  async #close(node: RemoteNode): Promise<void> {
    if (await node.close()) return;
    this.#boards.warn(`${node.name} is cut off. Your program there ends when its cable is back, or after 16 minutes.`);
  }

  #result(interrupted: boolean): TrialResult {
    const [error, stalls] = [this.#error, this.#stalls];
    const { log, plan } = this.#faults;
    if (error !== null && !(error instanceof NodeFailure || error instanceof UserError)) throw error;
    const { calls, unsent: unsentRequests, recovery } = this.#clients.load;
    return {
      nodes: this.#names,
      beganAtUs: this.#beganAtUs,
      calls: calls.toSorted((one, other) => endOfWait(one) - endOfWait(other)),
      unsentRequests,
      events: this.#recording.finish(this.#faults.outages, this.#waiting.nowUs()),
      faults: log.past,
      drawn: plan.drawn,
      idleFaults: [...plan.idle, ...log.idle],
      offeredFaults: this.#faults.adapters.offered,
      unendedFaults: this.#unendedFaults,
      remarks: log.remarks,
      recovery,
      logLines: this.#logLines,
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
    if (this.#faults.adapters.take(node, record)) return;
    const { atUs } = record;
    if (record.kind === "starts") this.#startUps.noteStart(node, atUs);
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
        this.#startUps.noteReady(node, atUs);
        this.#ready.add(node);
        this.#resigned.delete(node);
        return;
      case "acted":
        if (record.fault !== null && record.spared !== null) this.#faults.spare(record.fault, node, record.spared);
        return;
      case "off":
        this.#faults.noteOff(record.fault, atUs);
        return;
      case "resigns":
        this.#resigned.add(node);
        this.#faults.log.remark(node, `the server ended by itself after ${record.cause}, as it may.`);
        return;
      case "error line":
        this.#log(node, `${record.line}\n`);
        this.#logLines.push({ node, atUs, line: record.line });
        this.#tools.onErrorLine?.(node, record.line);
        return;
      case "fails":
        // A server that is missing, or slow to start, is not wrong.
        throw this.#settings.network !== undefined && (record.isLate === true || !this.#ready.has(node))
          ? unstartedServer(node, record, this.#logLines)
          : new NodeFailure(record.failure.message, record.failure.lastErrors);
      case "overrun":
        throw new BenchFailure(record.reason);
      case "connection":
        if (this.#settings.network === undefined) this.#disturbedUs = this.#waiting.nowUs();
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
    this.#faults.driver.checkBrokers(this.#zeroUs);
    this.#tools.watcher.onProgress(Math.min(this.#doneUs, this.#settings.durationUs));
    const { queue, load } = this.#clients;
    // On a rack, a board's own client reports a call only after its end, and after the board's cable is back.
    const lagUs = this.#boards.sites.remote === null ? 0 : reportUsMax + load.patienceUs;
    const isCurrent = lagUs === 0 || queue.nowUs > this.#disturbedUs + reportUsMax;
    if (this.#phase === "working" && isCurrent) this.#knownUs = queue.nowUs - lagUs;
    this.#store(this.#knownUs);
  }

  #store(untilUs: number): void {
    const { load, clients, queue } = this.#clients;
    const calls = load.calls.concat(clients.openCalls);
    const events = this.#recording.takeSettled(Math.max(untilUs, queue.nowUs));
    this.#journal?.({ calls, events, faults: this.#faults.log.past }, untilUs);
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

function unstartedServer(
  node: string,
  { failure, isLate }: Extract<BoardRecord, { kind: "fails" }>,
  log: readonly LogLine[],
): BenchFailure {
  // The server's own output may have displaced this line of `adapter.py`.
  const check = log.filter((each) => each.node === node && each.line.startsWith("is_ready() fails")).slice(-1);
  const lastLines = [
    ...new Set([...failure.lastErrors.slice(-3), ...check.map(({ line }) => shortened(line, 1_000))]),
  ].join(" ");
  const late = `${node} did not answer "init" in time. --start-limit, or startLimit in an experiment, gives it longer.`;
  const what = isLate === true ? `${late}${lastLines && " Its last output:"}` : failure.message;
  return new BenchFailure(`The server did not start: ${what} ${lastLines}`.trim());
}

function unconfinedWarning(why: string): string {
  return `Your program is not confined (${why}). It runs as your user, and can reach your files, the network, and the boards' data.`;
}
