/** Runs `adrift run` on a netns bench, and observes it from outside. */

import { execFileSync, type spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, vi } from "vitest";
import { startAdrift } from "../../base/adrift-process.fixture.ts";
import type { Ended } from "../../base/command.fixture.ts";
import { type JudgedRun, validRun } from "../stalls.fixture.ts";
import { namespaceFolder, parseNamespace } from "./names.ts";

/** The fields of `adrift run --json` that tests use. */
export type Document = JudgedRun & {
  readonly interrupted: boolean;
  readonly cuts: readonly {
    readonly fault: string;
    readonly cables: readonly string[];
    readonly commandedUs: number;
    readonly seenUs: number | null;
    readonly ledAgainUs: number | null;
  }[];
  readonly run: string;
};

/** The fields of an event that tests use. */
export type Event = {
  readonly kind: string;
  readonly atUs: number;
  readonly board?: string;
  readonly action?: { readonly kind: string };
  readonly happening?: { readonly kind: string; readonly interface?: string; readonly up?: boolean };
};

/** A running command. */
export class WatchedRun {
  readonly ended: Promise<Ended>;
  readonly #folder: string;
  readonly #child: ReturnType<typeof spawn>;

  /** @param folder the working directory, which gets `runs/` */
  constructor(folder: string, args: readonly string[], environment: NodeJS.ProcessEnv = {}) {
    const { child, ended } = startAdrift(["run", ...args], { cwd: folder, env: environment });
    this.#folder = folder;
    this.#child = child;
    this.ended = ended;
  }

  /** The outer process. The one in the namespace is its child. */
  get pid(): number {
    return this.#child.pid ?? Number.NaN;
  }

  /** The document that it prints at its end. */
  async document(): Promise<Document> {
    const { status, out, err } = await this.ended;
    if (out === "") throw new Error(`It ended with ${status}: ${err}`);
    return JSON.parse(out);
  }

  interrupt(): void {
    this.#child.kill("SIGINT");
  }

  /** Kills it. */
  kill(): void {
    this.#child.kill("SIGKILL");
  }

  /** Its namespaces, by machine or switch. */
  get namespaces(): ReadonlyMap<string, string> {
    const names = existsSync(namespaceFolder) ? readdirSync(namespaceFolder) : [];
    return new Map(
      names.flatMap((name) => {
        const parsed = parseNamespace(name);
        return parsed?.run.pid === this.pid ? [[parsed.node, name]] : [];
      }),
    );
  }

  namespaceOf(node: string): string {
    return this.namespaces.get(node) ?? `no namespace of ${node}`;
  }

  /** All interfaces of a switch that are down. */
  portsDown(node: string): readonly string[] {
    const lines = output(["ip", "-n", this.namespaceOf(node), "-o", "link"]).split("\n");
    return lines.flatMap((line) => {
      const { name, flags } = /^\d+: (?<name>[^@:]+)[^<]*<(?<flags>[^>]*)>/.exec(line)?.groups ?? {};
      return name === undefined || flags === undefined || flags.split(",").includes("UP") ? [] : [name];
    });
  }

  /** Waits until a port of a switch goes down, and returns it. */
  async portClosed(node: string): Promise<string> {
    const patience = { timeout: 60_000, interval: 20 };
    await vi.waitUntil(() => this.namespaces.has(node) && this.processesOf(node).length > 0, patience);
    await vi.waitUntil(() => this.portsDown(node).length === 0, patience);
    return vi.waitUntil(() => this.portsDown(node)[0] ?? null, patience);
  }

  /** The processes of a namespace. */
  processesOf(node: string): readonly number[] {
    const pids = output(["ip", "netns", "pids", this.namespaceOf(node)])
      .trim()
      .split("\n");
    return pids.filter((pid) => pid !== "").map(Number);
  }

  /** The inner process, in the controller's namespace. */
  get insider(): number {
    const own = this.processesOf("controller").find((pid) => commandLineOf(pid)[2] === "run");
    if (own === undefined) throw new Error("There is no inner process.");
    return own;
  }

  /** The names of the run's temporary folders. */
  folders(): readonly string[] {
    const places = this.processesOf("switch").flatMap(commandLineOf).join(" ");
    return [...new Set([...places.matchAll(/adrift-\w{6}(?=\/)/g)].map(([name]) => name))];
  }

  events(document: Document): readonly Event[] {
    const text = readFileSync(join(this.#folder, document.run, "events.jsonl"), "utf8");
    return text
      .trim()
      .split("\n")
      .map((line) => JSON.parse(line));
  }

  /** Reads a value from a switch's SNMP agent, with the run's own password. */
  snmpGet(node: string, objectId: string): string {
    const daemon =
      this.processesOf(node)
        .map(commandLineOf)
        .find(([program]) => program === "snmpd") ?? [];
    const pidFile = daemon[daemon.indexOf("-p") + 1] ?? "";
    const configuration = readFileSync(join(pidFile, "..", "snmpd.conf"), "utf8");
    const { address = "" } = /udp:(?<address>[\d.]+)/.exec(configuration)?.groups ?? {};
    const [, authentication = "", privacy = ""] = /SHA-256 "(\w+)" AES "(\w+)"/.exec(configuration) ?? [];
    const secrets = [
      "-u",
      "adrift",
      "-l",
      "authPriv",
      "-a",
      "SHA-256",
      "-A",
      authentication,
      "-x",
      "AES",
      "-X",
      privacy,
    ];
    const get = ["snmpget", "-v3", ...secrets, "-m", "", "-Ovq", address, objectId];
    return output(["ip", "netns", "exec", this.namespaceOf("controller"), ...get]).trim();
  }

  /** Waits until all its namespaces and processes are gone. */
  async isGone(): Promise<void> {
    await this.ended;
    await vi.waitUntil(() => this.namespaces.size === 0 && this.#processesLeft().length === 0, {
      timeout: 15_000,
      interval: 50,
    });
  }

  /** All processes of a run inherit the variable with the controller's namespace. */
  #processesLeft(): readonly string[] {
    const mark = `ADRIFT_NETNS=adrift-${this.pid}-`;
    return readdirSync("/proc").filter((pid) => /^\d+$/.test(pid) && readProc(pid, "environ").includes(mark));
  }
}

/** Awaits a run that must be valid. Each cut must take its boards' carrier, and be followed by a leader. */
export async function expectValidRun(start: () => WatchedRun): Promise<void> {
  const document = await validRun(() => awaitEnd(start()));
  expect(document).toMatchObject({ verdict: "valid", interrupted: false });
  for (const { commandedUs, seenUs, ledAgainUs } of document.cuts) {
    expect(seenUs).toBeGreaterThanOrEqual(commandedUs);
    expect(ledAgainUs).not.toBeNull();
  }
}

async function awaitEnd(run: WatchedRun): Promise<Document> {
  const document = await run.document();
  const lost = run.events(document).flatMap(({ board = "", happening }) => (happening?.up === false ? [board] : []));
  for (const { cables } of document.cuts.filter(({ fault }) => fault === "cut")) {
    expect(lost).toEqual(expect.arrayContaining(cables.filter((cable) => /^pi-\d$/.test(cable))));
  }
  await run.isGone();
  return document;
}

/** Runs a command and returns its output. */
export function output([program = "", ...args]: readonly string[]): string {
  return execFileSync(program, args, { encoding: "utf8" });
}

function commandLineOf(pid: number): readonly string[] {
  return readProc(String(pid), "cmdline").split("\0");
}

function readProc(pid: string, file: string): string {
  try {
    return readFileSync(join("/proc", pid, file), "utf8");
  } catch {
    // It has ended.
    return "";
  }
}
