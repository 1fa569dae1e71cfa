/** Starts an agent's node and carries out the faults on it, one step after the other. */

import { relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../../device/errors.ts";
import { createRandom, type Random } from "../../../../device/random.ts";
import { needsPrepared } from "../../../experiment/fault-kinds.ts";
import type { ActionOrder, AgentSetup, Happening } from "../protocol.ts";
import { damageFile } from "./file-damage.ts";
import { Noise } from "./noise.ts";
import { tunnelPort } from "./overlay.ts";
import type { RunningNode } from "./running-node.ts";
import type { Workspace } from "./workspace.ts";

/** What the faults act on. */
export type NodeFaultParts = {
  readonly board: string;
  readonly boards: readonly string[];
  readonly workspace: Workspace;
  readonly node: RunningNode;
  start(seed: string): void;
  kill(): void;
  record(happening: Happening): void;
};

/** No flush completes for this long before a power cut. So all that a server acknowledges before its flush is lost. */
const stallMs = 300;
/** A leader whose own flush hangs may send nothing further. The followers would then have no write that a cut could tear. */
const leaderLaterMs = 120;
/** A server may take this long to exit after an error of its disk. */
const exitMsMax = 5_000;

/** The faults of one node. */
export class NodeFaults {
  readonly noise: Noise;
  readonly #parts: NodeFaultParts;
  readonly #relayPort: number;
  /** What the user calls the server's lasting folder. */
  readonly #dataName: string;
  #steps = Promise.resolve();
  /** The nodes to which all messages are lost. */
  #dropped: readonly string[] = [];
  /** What the last order has asked for. A server that has ended by itself is still meant to run. */
  #meant: "running" | "killed" | "off" = "killed";
  #seed = "";
  /** Whether the node has answered `init` since its files were unpacked. */
  #hasBeenReady: boolean;
  /** Until the node's first answer to `init` in this run, which precedes all requests and faults. */
  #isFirstStart: boolean;
  #isDamaged = false;
  /** Until when the server may end because of a full disk. Infinite while the disk is full. */
  #mayEndUntilMs = 0;

  constructor({ run, program, network, faults, handover }: AgentSetup, parts: NodeFaultParts) {
    this.#parts = parts;
    this.#dataName = program.adapter === undefined ? 'its "folder"' : "ADRIFT_DATA";
    this.#hasBeenReady = handover.hasFiles;
    this.#isFirstStart = handover.clock === undefined;
    this.noise = new Noise(createRandom(`${run}/${parts.board}`));
    const hasRelay = network?.kind === "tunnels" && needsPrepared(faults, "relay");
    this.#relayPort = hasRelay ? this.noise.relay(network.id, (error) => this.#fail(error)) : tunnelPort;
  }

  /** Runs a step after all earlier ones. */
  queue(step: () => Promise<void> | void): void {
    this.#steps = this.#steps.then(step).catch((error: unknown) => this.#fail(error));
  }

  carryOut(order: ActionOrder): void {
    this.queue(async () => {
      this.#parts.record({ kind: "acted", fault: order.fault, spared: await this.#act(order) });
    });
  }

  drops(receiver: string): boolean {
    return this.#dropped.includes(receiver);
  }

  /** Replaces the nodes to which all messages are lost. A node without power sends nothing, not even the ends of its connections. */
  drop(receivers: readonly string[]): void {
    const { workspace, boards } = this.#parts;
    this.#dropped = receivers;
    workspace.overlay?.dropPacketsTo(this.#meant === "off" ? boards : receivers);
  }

  /** Call when the node has answered `init`. What it has written at its first start counts as installed long ago. */
  onReady(): void {
    const { disk, clock } = this.#parts.workspace;
    clock?.inspect(this.#parts.node.processes);
    if (!this.#hasBeenReady && typeof disk !== "string") this.queue(() => disk.flush());
    this.#hasBeenReady = true;
    this.#isFirstStart = false;
  }

  /** Call with each line of standard error. libfaketime reports some clashes, such as that with jemalloc. */
  onErrorLine(line: string): void {
    if (line.startsWith("libfaketime: ")) this.#retriesWithoutClock();
  }

  /** A server may also hang or exit because of libfaketime, without a message. Returns whether it begins again without it. */
  #retriesWithoutClock(): boolean {
    const { workspace, node, start } = this.#parts;
    if (!this.#isFirstStart || workspace.clock?.giveUp() !== true) return false;
    this.#log("The server did not start with libfaketime, so Adrift starts it again without");
    node.kill();
    this.queue(async () => {
      await node.ended();
      workspace.unpack();
      start(this.#seed);
    });
    return true;
  }

  /** See `NodeListener.isExcused`. Stopping is a safe reaction to a bad disk. */
  excuses(): boolean {
    const isFull = performance.now() < this.#mayEndUntilMs;
    if (!isFull && !this.#isDamaged) return this.#retriesWithoutClock();
    this.#parts.kill();
    this.#parts.record({ kind: "resigns", cause: isFull ? "a full disk" : "a damaged file" });
    if (isFull && Number.isFinite(this.#mayEndUntilMs)) this.queue(() => this.#revive());
    return true;
  }

  /** Returns why the action has had no effect, or `null`. */
  async #act({ action, fault, seed }: ActionOrder): Promise<string | null> {
    const { workspace, node, kill } = this.#parts;
    const { clock, overlay } = workspace;
    const down = node.isAlive ? null : "the server was not running";
    switch (action.kind) {
      case "start":
        this.#seed = seed;
        this.#setMeant("running");
        await this.#revive();
        return null;
      case "kill":
        this.#setMeant("killed");
        kill();
        return null;
      case "powerOff":
        return await this.#cutPower(fault, createRandom(seed));
      case "pause":
      case "resume":
        node.setPaused(action.kind === "pause");
        return down;
      case "eraseCard":
        await node.ended();
        node.saved = null;
        [this.#isDamaged, this.#hasBeenReady] = [false, false];
        workspace.unpack();
        return null;
      case "setDisk":
        return await this.#setFull(action.condition.kind === "full");
      case "flipBit":
      case "loseFlush":
        return await this.#damage(action.kind, createRandom(seed));
      case "jumpClock":
      case "setClockDrift":
        if (clock === null) return "a clock for each node needs root on Linux";
        if (action.kind === "jumpClock") clock.jump(action.byUs);
        else clock.setDrift(action.driftPpm);
        return clock.inspect(node.processes);
      case "setNoise":
        this.noise.settings = action.noise;
        overlay?.sendToPort(action.noise === null ? tunnelPort : this.#relayPort);
        return null;
      default:
        return action satisfies never;
    }
  }

  async #cutPower(fault: number | null, random: Random): Promise<string | null> {
    const { workspace, node, kill, record } = this.#parts;
    const { disk } = workspace;
    const switchOff = (): void => {
      this.#setMeant("off");
      kill();
      if (fault !== null) record({ kind: "off", fault });
    };
    if (typeof disk === "string") {
      switchOff();
      if (workspace.hasData)
        record({ kind: "bypass", bypass: { way: "shared file system", reason: withoutDisk(disk) } });
      return null;
    }
    if (node.leads) await sleep(leaderLaterMs);
    node.isDiskStalled = true;
    const losses = await disk.cutPower(
      () => sleep(stallMs).then(switchOff),
      random,
      () => node.ended(),
    );
    node.isDiskStalled = false;
    if (losses.length === 0) this.#log("Power cut: everything was flushed");
    for (const { path, text } of losses) this.#log(`Power cut: ${JSON.stringify(relative("home", path))} ${text}`);
    return null;
  }

  async #setFull(isFull: boolean): Promise<string | null> {
    const { disk } = this.#parts.workspace;
    if (typeof disk === "string") return withoutDisk(disk);
    if (isFull) this.#mayEndUntilMs = Number.POSITIVE_INFINITY;
    await disk.setFull(isFull);
    if (isFull) return null;
    this.#mayEndUntilMs = performance.now() + exitMsMax;
    await this.#revive();
    return null;
  }

  async #damage(kind: "flipBit" | "loseFlush", random: Random): Promise<string | null> {
    const { workspace, node, kill } = this.#parts;
    kill();
    await node.ended();
    const done = damageFile(workspace.data, kind, random);
    if (done !== null) {
      this.#isDamaged = true;
      this.#log(`Adrift has ${done}`);
    }
    await this.#revive();
    return done === null ? `the server had no data in ${this.#dataName}` : null;
  }

  /** Starts the node if it is meant to run. Its last processes must have released their ports and locks. */
  async #revive(): Promise<void> {
    const { node, start } = this.#parts;
    await node.ended();
    if (this.#meant === "running") start(this.#seed);
  }

  #setMeant(meant: "running" | "killed" | "off"): void {
    const switchesPower = (meant === "off") !== (this.#meant === "off");
    this.#meant = meant;
    if (switchesPower) this.drop(this.#dropped);
  }

  /** Adds a sentence to the node's log. */
  #log(sentence: string): void {
    this.#parts.record({ kind: "error line", line: `(${sentence}.)` });
  }

  #fail(error: unknown): void {
    this.#parts.record({
      kind: "overrun",
      reason: `A fault could not be carried out on ${this.#parts.board}: ${messageOf(error)}`,
    });
  }
}

function withoutDisk(why: string): string {
  return `a file system for each node needs root on Linux, and loop devices (${why})`;
}
