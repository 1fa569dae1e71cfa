/** Runs a board's steps in a folder of this machine, and cuts the power at each command that writes. */

import { execFileSync, spawnSync } from "node:child_process";
import { hash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { machine } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../../../../test/folders.fixture.ts";
import { lacks } from "../../../../test/parts.fixture.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { openHost } from "../../cutters/hosts/command-host.ts";
import { nodeArchive } from "../node/node-archive.fixture.ts";
import type { NodeArchive } from "../node/node-archive.ts";
import { BoardProgram } from "./board-program.ts";
import { nodeChangeFor } from "./board-state.ts";
import type { Program } from "./program.ts";

const previous = programOf("// adrift-label-max 8\necho 0.7.0\n");
const today = programOf("// adrift-label-max 11\n// adrift-node 26\necho 0.8.0\n");

/** Stand-ins for Node, which run a program's last line. */
const run = 'tail -n 1 "$1" | sh';
const node20 = `#!/bin/sh\nif [ "$1" = --version ]; then echo v20.19.0; else ! grep -q adrift-node "$1" && ${run}; fi\n`;
const node26 = archiveOf(`if [ "$1" = --version ]; then echo v26.1.0; else ${run}; fi`);

/** Fails from the call on that the file `steps` counts down to, so that the board's files stay as they are. */
const writer = `#!/bin/sh
if read -r left <"$ADRIFT_ROOT/steps"; then
  [ "$left" -gt 0 ] || exit 1
  echo $((left - 1)) >"$ADRIFT_ROOT/steps"
fi
PATH=\${PATH#*:} exec "\${0##*/}" "$@"
`;

function programOf(text: string): Program {
  return { text, sha256: hash("sha256", text), version: "", lua: null };
}

function archiveOf(script: string): NodeArchive {
  return { version: "v26.1.0", packing: "gz", content: nodeArchive("node-v26.1.0-linux-x64", script) };
}

/** A board of the previous release, on Node 20. */
class Board {
  readonly root = temporaryFolder();
  readonly program: BoardProgram;

  constructor(origin: string) {
    const node = origin === "the system's" ? "usr/bin/node" : "opt/adrift/node/bin/node";
    this.#write(node, node20);
    this.#write("opt/adrift/board.mjs", previous.text);
    this.#write("etc/adrift/board.yaml", `data: ${this.root}/data\n`);
    this.#write(`usr/lib/${machine()}-linux-gnu/libatomic.so.1`, "");
    mkdirSync(this.path("bin"));
    symlinkSync(node.startsWith("usr") ? join(this.root, node) : "../node/bin/node", this.path("bin/node"));
    for (const name of ["cp", "find", "install", "ln", "mv", "rm", "tar"]) this.#write(`tools/${name}`, writer);
    for (const name of ["sync", "systemctl"]) this.#write(`tools/${name}`, "#!/bin/sh\n");
    this.#write("steps", "");
    const host = openHost("pi", { kind: "here" });
    const env = ["env", `ADRIFT_ROOT=${this.root}`, `PATH=${this.root}/tools:/usr/bin:/bin`];
    const inRoot: typeof host.run = (command, input, signal) => host.run([...env, ...command], input, signal);
    this.program = new BoardProgram({ ...host, run: inRoot }, (text) => text);
  }

  /** The versions of the service's Node and program. The second is empty if the program does not run. */
  get versions(): string {
    const ask = (...words: string[]) => spawnSync(this.path("bin/node"), words, { encoding: "utf8" }).stdout;
    return `${ask("--version")}${ask(this.path("board.mjs"))}`.trim().replace("\n", " ");
  }

  path(file: string): string {
    return join(this.root, "opt/adrift", file);
  }

  /** Does what the command does for one board. */
  async deploy(program: Program, archive = node26): Promise<void> {
    if ((await this.program.sha256()) === program.sha256) return;
    const change = nodeChangeFor(program.text, await this.program.state());
    await this.program.copy(program, change?.kind === "install" ? archive : null);
    await this.program.change();
  }

  /** Returns whether the work needed more steps than these. */
  async cutPowerAfter(steps: number, work: () => Promise<void>): Promise<boolean> {
    this.#write("steps", `${steps}\n`);
    try {
      await work();
      return false;
    } catch (error) {
      if (error instanceof BenchFailure) return true;
      throw error;
    } finally {
      this.#write("steps", "");
    }
  }

  #write(file: string, text: string): void {
    mkdirSync(dirname(join(this.root, file)), { recursive: true });
    writeFileSync(join(this.root, file), text, { mode: 0o755 });
  }
}

const [before, after] = ["v20.19.0 0.7.0", "v26.1.0 0.8.0"];

describe.skipIf(lacks("root")).each(["the system's", "Adrift's own"])("given a board with %s Node 20", (origin) => {
  /** Cuts the power at each step of `work`, on a new board each time. */
  async function tryEachCut(
    moves: Record<"prepare" | "work" | "check", (board: Board) => Promise<void>>,
  ): Promise<void> {
    for (let steps = 0, isCut = true; isCut; steps++) {
      const board = new Board(origin);
      await moves.prepare(board);
      isCut = await board.cutPowerAfter(steps, () => moves.work(board));
      expect(isCut || steps > 5).toBe(true);
      expect([before, "v26.1.0 0.7.0", after], `after ${steps} steps`).toContain(board.versions);
      await moves.check(board);
    }
  }

  test("after a power cut at any step, its Node runs its program, a repeat finishes, and it can go back", () =>
    tryEachCut({
      prepare: () => Promise.resolve(),
      work: (board) => board.deploy(today),
      async check(board) {
        await board.deploy(today);
        expect([board.versions, readlinkSync(board.path("bin/node"))]).toEqual([after, "../node/bin/node"]);
        await board.deploy(previous);
        expect(board.versions).toBe(before);
      },
    }));

  test("after a power cut at any step of the way back, a repeat finishes", () =>
    tryEachCut({
      prepare: (board) => board.deploy(today),
      work: (board) => board.deploy(previous),
      async check(board) {
        await board.deploy(previous);
        expect(board.versions).toBe(before);
      },
    }));

  test("after a power cut at any step of a rollback, it can be updated again", () =>
    tryEachCut({
      prepare: (board) => board.deploy(today),
      work: (board) => board.program.restore(),
      async check(board) {
        await board.deploy(today);
        expect(board.versions).toBe(after);
      },
    }));

  test("a rollback restores Node and program, in both directions", async () => {
    const board = new Board(origin);
    await board.deploy(today);
    await board.program.restore();
    expect(board.versions).toBe(before);
    for (const program of [today, previous]) await board.deploy(program);
    await board.program.restore();
    expect(board.versions).toBe(after);
  });

  test("a later update keeps Node 26, also in its rollback", async () => {
    const board = new Board(origin);
    await board.deploy(today);
    await board.deploy(programOf(today.text.replace("0.8.0", "0.8.1")), archiveOf("exit 1"));
    expect(board.versions).toBe("v26.1.0 0.8.1");
    await board.program.restore();
    expect(board.versions).toBe(after);
  });

  test("without its old Node, the previous release gets Node 26", async () => {
    const board = new Board(origin);
    await board.deploy(today);
    rmSync(board.path("node.old"));
    await board.deploy(previous);
    expect(board.versions).toBe("v26.1.0 0.7.0");
  });

  test.each([
    ["does not run", archiveOf("echo 'wrong loader' >&2; exit 1"), /wrong loader/],
    ["is cut off", { ...node26, content: node26.content.subarray(0, 60) }, /cannot be unpacked/],
    ["cannot run the program", archiveOf('[ "$1" = --version ] && echo v26.1.0'), /status 1/],
  ])("a Node that %s is not installed", async (_, archive, reason) => {
    const board = new Board(origin);
    await expect(board.deploy(today, archive)).rejects.toThrow(reason);
    expect(board.versions).toBe(before);
  });

  test("a board that is held starts no release, and keeps its program through a repeat", async () => {
    const board = new Board(origin);
    for (const _ of ["first", "repeat"]) {
      await board.program.copy(today, node26);
      await board.program.hold();
    }
    expect(await board.program.state()).toMatchObject({ isHeld: true, release: null });
    expect(() => execFileSync(process.execPath, [board.path("board.mjs")], { stdio: "pipe" })).toThrow(/deploy" again/);
    await board.program.restore();
    expect([board.versions, existsSync(board.path("node.new"))]).toEqual([before, false]);
    expect(readdirSync(board.path("bin"))).toEqual(["node"]);
  });
});
