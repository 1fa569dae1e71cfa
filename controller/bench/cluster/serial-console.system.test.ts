import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SerialLine } from "../../../device/board/indicators/serial-line.ts";
import { encodeConsoleLine } from "../../../device/transport/console-codec.ts";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { builtProgram } from "../../base/command.fixture.ts";

const program = await builtProgram(new URL("./serial-console-reader.fixture.ts", import.meta.url));

describe.skipIf(lacks("socat"))("a serial line between a board and the controller", () => {
  let folder = "";
  let cable: ChildProcess | null = null;
  let reader: ChildProcess | null = null;
  let line: SerialLine | null = null;
  let seen: number[] = [];
  let troubles: unknown[] = [];
  let failures: string[] = [];
  const ends = () => ({ board: join(folder, "board"), controller: join(folder, "controller") });

  beforeEach(() => {
    folder = temporaryFolder();
    [seen, troubles, failures] = [[], [], []];
  });
  afterEach(async () => {
    await stopReading();
    line?.close();
    await unplug();
  });

  async function plug(): Promise<void> {
    const { board, controller } = ends();
    cable = spawn("socat", [`pty,raw,echo=0,link=${board}`, `pty,raw,echo=0,link=${controller}`], {
      stdio: "ignore",
    });
    await expect.poll(() => existsSync(board) && existsSync(controller)).toBe(true);
  }
  async function unplug(): Promise<void> {
    const pulled = cable;
    cable = null;
    if (pulled === null) return;
    pulled.kill();
    await once(pulled, "exit");
  }
  function read(): void {
    const command = [program, ends().controller];
    const child = spawn(process.execPath, command, { stdio: ["pipe", "pipe", "inherit"] });
    createInterface({ input: child.stdout }).on("line", (text) => {
      const event: { readonly seq?: number; readonly trouble?: unknown } = JSON.parse(text);
      if (event.seq === undefined) troubles.push(event.trouble);
      else seen.push(event.seq);
    });
    reader = child;
  }
  async function stopReading(): Promise<void> {
    const child = reader;
    reader = null;
    if (child === null) return;
    child.stdin?.end();
    expect(await once(child, "exit")).toEqual([0, null]);
  }
  function write(): SerialLine {
    line = new SerialLine(ends().board, (reason) => void failures.push(reason));
    return line;
  }
  const text = (seq: number): string =>
    encodeConsoleLine({
      board: "pi-1",
      boot: 3,
      seq,
      role: "leader",
      term: 7,
      leader: "pi-1",
      commitIndex: 91,
      carrier: false,
      atUs: seq,
    });

  /** Repeats the line, as a board does, since lines may be lost. */
  async function writeUntilSeen(serialLine: SerialLine, seq: number): Promise<void> {
    const writeAgain = () => {
      serialLine.write(text(seq));
      return seen.at(-1);
    };
    await expect.poll(writeAgain).toBe(seq);
  }

  it("when a board writes its status, then the controller reads it, also after the line was unplugged and plugged in again", async () => {
    await plug();
    read();
    const serialLine = write();
    await writeUntilSeen(serialLine, 1);
    await unplug();
    await expect.poll(() => troubles).toEqual([expect.stringContaining("cannot be read")]);
    await plug();
    await writeUntilSeen(serialLine, 2);
    expect(troubles).toEqual([expect.any(String), null]);
  });

  it("when there is no line, then both ends report that once, and start when it appears", async () => {
    read();
    const serialLine = write();
    serialLine.write(text(1));
    await expect.poll(() => [troubles.length, failures.length]).toEqual([1, 1]);
    expect(failures[0]).toContain("ENOENT");
    await plug();
    await writeUntilSeen(serialLine, 2);
    expect([troubles.length, failures.length]).toEqual([2, 1]);
  });

  it("when the line is not read for a while, then the board never blocks, and a later reader gets new statuses", async () => {
    await plug();
    const serialLine = write();
    for (let seq = 1; seq <= 3_000; seq += 1) {
      serialLine.write(text(seq));
      if (seq % 10 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    read();
    await writeUntilSeen(serialLine, 5_000);
    expect(seen).toEqual(seen.toSorted((one, other) => one - other));
    expect(new Set(seen).size).toBeLessThan(3_000);
  });
});
