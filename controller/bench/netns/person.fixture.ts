/** A scripted person at a terminal, who reads Adrift's requests and pulls the cables of a netns bench. */

import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { vi } from "vitest";
import { builtCommand } from "../../base/command.fixture.ts";
import { namespaceFolder, parseNamespace } from "./names.ts";

const command = await builtCommand();
const ctrlC = "\u0003";
const patience = { timeout: 120_000, interval: 20 };

/** Reacts to a request to pull a cable or to plug it in. */
export type Person = (request: Request, bench: TableInTerminal) => void;
export type Request = { readonly to: "pull" | "plugIn"; readonly cable: string; readonly text: string };

/** Runs `adrift run` in a terminal, with a scripted person. */
export class TableInTerminal {
  readonly ended: Promise<number | null>;
  readonly requests: Request[] = [];
  readonly #terminal: ChildProcessWithoutNullStreams;
  #screen = "";

  /** @param folder the working directory, which gets `runs/` */
  constructor(folder: string, args: readonly string[], person: Person) {
    const line = [process.execPath, command, "run", ...args].map((word) => `'${word}'`).join(" ");
    // `script` runs the command in a pseudo-terminal.
    this.#terminal = spawn("script", ["-qefc", `stty cols 120; exec ${line}`, "/dev/null"], {
      cwd: folder,
      stdio: "pipe",
    });
    this.#terminal.stdout.on("data", (text) => {
      this.#screen += text;
      // The bell rings before each request.
      for (const ringing of this.#screen.split("\u0007").slice(this.requests.length + 1)) {
        if (!ringing.includes("\n")) break;
        const request = readRequest(ringing.split(/\r?\n/)[0] ?? "");
        this.requests.push(request);
        person(request, this);
      }
    });
    this.ended = new Promise((resolve) => this.#terminal.on("close", resolve));
  }

  /** All output to the terminal, without the progress bar. */
  get screen(): string {
    return this.#screen
      .split(/\r?\n/)
      .map((line) => line.split("\r\u001b[2K").at(-1))
      .join("\n");
  }

  readonly pull = (cable: string): void => this.#link(cable, "down");
  readonly plugIn = (cable: string): void => this.#link(cable, "up");

  press(key: "Enter" | "Ctrl-C"): void {
    this.#terminal.stdin.write(key === "Enter" ? "\n" : ctrlC);
  }

  /** Kills the process that runs the experiment. */
  kill(): void {
    for (const pid of this.#processes) process.kill(pid, "SIGKILL");
  }

  async sees(text: RegExp): Promise<void> {
    await vi.waitUntil(() => text.test(this.screen), patience);
  }

  /** Waits until a file of the newest run has this number of lines. */
  async recorded(folder: string, file: string, lines: number): Promise<void> {
    await vi.waitUntil(() => this.readRun(folder, file).split("\n").length > lines, patience);
  }

  /** The text of a file of the newest run. */
  readRun(folder: string, file: string): string {
    return readFileSync(join(folder, "runs", "latest", file), "utf8");
  }

  close(): void {
    this.#terminal.kill("SIGKILL");
  }

  /** Takes a switch port down, so that the other end of the cable loses its carrier. */
  #link(cable: string, state: "up" | "down"): void {
    const request = this.requests.find(({ text }) => text.includes(`cable ${cable} (`))?.text ?? "";
    // Without a request, the number of the cable is that of its switch port.
    const [, node = "switch", port = `port${/\d+$/.exec(cable)?.[0]}`] = /(switch[a-z-]*):(\w+)\)/.exec(request) ?? [];
    execFileSync("ip", ["-n", this.#namespaceOf(node), "link", "set", port, state]);
  }

  #namespaceOf(node: string): string {
    const names = existsSync(namespaceFolder) ? readdirSync(namespaceFolder) : [];
    const own = names.find((name) => {
      const parsed = parseNamespace(name);
      return parsed?.node === node && this.#processes.includes(parsed.run.pid);
    });
    if (own === undefined) throw new Error(`There is no namespace of ${node}.`);
    return own;
  }

  /** The child of `script`: the command. */
  get #processes(): readonly number[] {
    const { pid } = this.#terminal;
    return readFileSync(`/proc/${pid}/task/${pid}/children`, "latin1").trim().split(" ").map(Number);
  }
}

function readRequest(text: string): Request {
  const to = /Pull/.test(text) ? "pull" : "plugIn";
  const [, cable = ""] = /cable ([a-z0-9-]+)/.exec(text) ?? [];
  return { to, cable, text };
}
