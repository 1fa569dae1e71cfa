/** A board and its peer for tests: two network namespaces with two links between them. */

import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { Bench, Cable } from "../../../../hardware/bench.ts";
import { parseBench } from "../../../../hardware/bench.ts";
import type { CircuitState } from "../cutter.ts";
import type { CutterContext, HostPlace } from "../cutter-context.ts";
import { createHosts } from "../hosts/command-host.ts";
import { absentPerson } from "../person.ts";

/** What `Namespaces` needs. */
export const firewallParts: readonly string[] = ["root", "ip", "nft"];

/** Two boards. The cable `uplink` connects `pi-1` to a switch, and `trunk` connects both boards. */
export const firewallBench: Bench = parseBench(
  `
name: firewalls
boards: [pi-1, pi-2]
cutter: firewall
cables:
  - { name: uplink, ends: ["pi-1:eth0", "switch:1"] }
  - { name: trunk, ends: ["pi-2:eth1", "pi-1:eth1"] }
  - { name: other, ends: [pi-2, "switch:2"] }
`,
  "firewalls.yaml",
);

const program = fileURLToPath(new URL("./firewall-peer.fixture.mjs", import.meta.url));
const arrivesMsMax = 80;

/** The two namespaces: `board` is `pi-1`, and `peer` is everything that it is connected to. */
export class Namespaces {
  readonly board = `adrift-a-${randomBytes(3).toString("hex")}`;
  readonly peer = `adrift-b-${randomBytes(3).toString("hex")}`;
  readonly #processes = new Map<string, ChildProcess>();
  readonly #arrived = new Set<string>();
  #ids = 0;

  static async make(): Promise<Namespaces> {
    const made = new Namespaces();
    try {
      await made.#make();
    } catch (error) {
      await made.dispose();
      throw error;
    }
    return made;
  }

  /** The address of the board on a link; 0 is `uplink`, 1 is `trunk`. */
  address(link: number): string {
    return `10.77.${link}.1`;
  }

  get context(): CutterContext {
    return this.contextWith({ kind: "namespace", namespace: this.board });
  }

  /** A context in which `pi-1` is reached as given. */
  contextWith(place: HostPlace): CutterContext {
    const others: HostPlace = { kind: "namespace", namespace: this.peer };
    return {
      bench: firewallBench,
      folder: "/",
      hostOf: createHosts((name) => (name === "pi-1" ? place : others)).hostOf,
      person: absentPerson,
      circuitSeen: () => null,
      virtual: null,
      openBrokers: null,
    };
  }

  /** Sends a datagram in each direction and checks which arrive. */
  async look({ name }: Cable): Promise<CircuitState> {
    const link = name === "uplink" ? 0 : 1;
    this.#ids += 1;
    const [there, back] = [`${this.board}${this.#ids} ${link}`, `${this.peer}${this.#ids} ${link}`];
    this.#processes.get(this.board)?.stdin?.write(`${there}\n`);
    this.#processes.get(this.peer)?.stdin?.write(`${back}\n`);
    const deadlineMs = performance.now() + arrivesMsMax;
    while (performance.now() < deadlineMs && !(this.#arrived.has(there) && this.#arrived.has(back))) {
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    const [boardIsLost, peerIsLost] = [!this.#arrived.has(there), !this.#arrived.has(back)];
    if (boardIsLost && peerIsLost) return "both";
    if (!boardIsLost && !peerIsLost) return "whole";
    // The board is the first end of the uplink, and the second of the trunk.
    return boardIsLost === (link === 0) ? "fromFirstEnd" : "fromSecondEnd";
  }

  /** Runs a command in a namespace. */
  in(namespace: string, ...command: readonly string[]): string {
    return execFileSync("ip", ["netns", "exec", namespace, ...command], { encoding: "utf8", stdio: "pipe" });
  }

  /** Starts a program in a namespace. `dispose` ends it. */
  start(name: string, namespace: string, ...command: readonly string[]): ChildProcess {
    const child = spawn("ip", ["netns", "exec", namespace, ...command], { stdio: ["pipe", "pipe", "pipe"] });
    this.#processes.set(name, child);
    return child;
  }

  async stop(name: string): Promise<void> {
    const child = this.#processes.get(name);
    this.#processes.delete(name);
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const gone = once(child, "exit");
    child.kill("SIGKILL");
    await gone;
  }

  async dispose(): Promise<void> {
    for (const name of [...this.#processes.keys()]) await this.stop(name);
    for (const namespace of [this.board, this.peer]) {
      if (existsSync(`/run/netns/${namespace}`)) execFileSync("ip", ["netns", "del", namespace]);
    }
  }

  async #make(): Promise<void> {
    for (const namespace of [this.board, this.peer]) execFileSync("ip", ["netns", "add", namespace]);
    for (const link of [0, 1]) {
      const veth = ["-n", this.board, "link", "add", `eth${link}`, "type", "veth"];
      execFileSync("ip", [...veth, "peer", "name", `eth${link}`, "netns", this.peer]);
      for (const [namespace, host] of [
        [this.board, 1],
        [this.peer, 2],
      ] as const) {
        this.in(namespace, "ip", "addr", "add", `10.77.${link}.${host}/24`, "dev", `eth${link}`);
        this.in(namespace, "ip", "link", "set", `eth${link}`, "up");
      }
    }
    const links = [0, 1];
    await this.#startEcho(
      this.board,
      links.map((link) => `10.77.${link}.1 10.77.${link}.2`),
    );
    await this.#startEcho(
      this.peer,
      links.map((link) => `10.77.${link}.2 10.77.${link}.1`),
    );
  }

  async #startEcho(namespace: string, links: readonly string[]): Promise<void> {
    const { stdout } = this.start(namespace, namespace, process.execPath, program, ...links);
    if (stdout === null) throw new Error("The echo program has no output.");
    const lines = createInterface({ input: stdout });
    await once(lines, "line");
    lines.on("line", (line) => this.#arrived.add(line));
  }
}
