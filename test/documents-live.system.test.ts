import { type ChildProcess, execFile, spawn } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { builtCommand } from "../controller/base/command.fixture.ts";
import {
  type Block,
  blocksOf,
  fieldsPrintedBy,
  fileNameOf,
  isLive,
  liveLinesOf,
  makeFolder,
  readDocuments,
  realTimeCommands,
  withAbsoluteImports,
} from "./documents.ts";
import { lacks } from "./parts.fixture.ts";

const adrift = await builtCommand();

const documents = readDocuments()
  .map((document) => ({
    path: document.path,
    examples: blocksOf(document)
      .filter(isLive)
      .map((block) => ({ block, lines: liveLinesOf(block).filter((line) => !realTimeCommands.has(line)) })),
  }))
  .filter(({ examples }) => examples.some(({ block, lines }) => lines.length > 0 || fileNameOf(block) !== null));

const redisPy = "/usr/lib/python3/dist-packages/redis";

/** A command that runs until Ctrl-C. */
type Running = {
  readonly line: string;
  readonly child: ChildProcess;
  readonly ended: Promise<number | null>;
  readonly output: () => string;
};

/** Runs the commands of one document in a separate folder. */
class DocumentShell {
  readonly #folder = makeFolder();
  readonly #running: Running[] = [];
  /** The port of the document's web server, which takes a free one instead of 8000. */
  #webPort = "0";
  /** The saved files that name a port, as the document has them. */
  readonly #filesWithPorts = new Map<string, string>();

  constructor() {
    const bin = join(this.#folder, ".bin");
    mkdirSync(bin);
    // `npx` finds this project's commands only in a checkout.
    const npx = join(bin, "npx");
    const script = `[ "$1" = --no-install ] && shift
case "$1" in adrift) command="${adrift}" ;; esac
shift
exec "${process.execPath}" "$command" "$@"`;
    writeFileSync(npx, `#!/bin/sh\n${script}\n`);
    chmodSync(npx, 0o755);
  }

  save(fileName: string, text: string): void {
    if (text.includes("127.0.0.1")) this.#filesWithPorts.set(fileName, text);
    writeFileSync(join(this.#folder, fileName), this.#asHere(withAbsoluteImports(text)));
  }

  /** Runs a command and returns its output, or starts one that runs until Ctrl-C. */
  async run(line: string): Promise<string> {
    if (line.startsWith("python3 -m http.server 8000 ")) {
      const output = await this.#start(line.replace("8000", "0"));
      this.#webPort = / port (\d+)/.exec(output)?.[1] ?? "0";
      return "";
    }
    if (line.startsWith("npx adrift up")) await this.#endCluster();
    const runsUntilStopped = /^npx adrift (?:up|broker|watch|open)\b/.test(line) && !line.includes("--mosquitto");
    if (!runsUntilStopped) return this.#execute(this.#asHere(line));
    await this.#start(line);
    // The ports of the last cluster may now belong to another test.
    for (const [fileName, text] of this.#filesWithPorts) this.save(fileName, text);
    return "";
  }

  /** Interrupts all running commands, and checks that they leave no files. */
  async close(): Promise<void> {
    const ends: unknown[] = [];
    for (const { line, child, ended, output } of this.#running.reverse()) {
      const endedEarly = child.exitCode !== null || child.signalCode !== null;
      child.kill("SIGINT");
      const status = await ended;
      if (endedEarly || status !== 0) ends.push({ line, endedEarly, status, output: output() });
    }
    expect(ends).toEqual([]);
    expect(existsSync(join(this.#folder, ".adrift")) ? readdirSync(join(this.#folder, ".adrift")) : []).toEqual([]);
    rmSync(this.#folder, { recursive: true, force: true });
  }

  /** Only one cluster can run in a folder. */
  async #endCluster(): Promise<void> {
    const at = this.#running.findIndex(({ line }) => line.startsWith("npx adrift up"));
    for (const { child, ended } of at === -1 ? [] : this.#running.splice(at, 1)) {
      child.kill("SIGINT");
      expect(await ended).toBe(0);
    }
  }

  /** Replaces the default ports by those that this document's servers use, so that no example reaches another server. */
  #asHere(text: string): string {
    const upFile = join(this.#folder, ".adrift/up.json");
    const up = existsSync(upFile) ? readFileSync(upFile, "utf8") : "";
    const [, port = "1883"] = /:(\d+)"/.exec(up) ?? [];
    const [redisPorts = [], kafkaPorts = []] = ["redis", "kafka"].map(
      (protocol) => new RegExp(`"${protocol}": \\[[^\\]]*`).exec(up)?.[0].match(/\d+(?="\s*\})/g) ?? [],
    );
    return text
      .replaceAll(/\b1883\b/g, port)
      .replaceAll("127.0.0.1:8000", `127.0.0.1:${this.#webPort}`)
      .replaceAll(/-b 127\.0\.0\.1:(\d+)/g, (_, usual) => `-b 127.0.0.1:${kafkaPorts[usual - 9_092] ?? 0}`)
      .replaceAll('("127.0.0.1", 6379)', `("127.0.0.1", ${redisPorts[0] ?? 0})`)
      .replaceAll(/redis-cli(?: -p (\d+))?/g, (_, usual = 6_379) => `redis-cli -p ${redisPorts[usual - 6_379] ?? 0}`);
  }

  /** Starts a command that runs until Ctrl-C, and waits until it is ready. Returns its output so far. */
  async #start(line: string): Promise<string> {
    const child = spawn("bash", ["-c", `exec ${line}`], { ...this.#options(), stdio: "pipe" });
    const ready = line.startsWith("npx adrift up") ? /Ctrl-C.* leads/s : /Ctrl-C|: leader,|Serving HTTP.*\n/;
    let output = "";
    const ended = new Promise<number | null>((resolve) => child.once("exit", resolve));
    this.#running.push({ line, child, ended, output: () => output });
    await new Promise<void>((resolve, reject) => {
      const onOutput = (text: Buffer): void => {
        output += text.toString();
        if (ready.test(output)) resolve();
      };
      child.stdout.on("data", onOutput);
      child.stderr.on("data", onOutput);
      void ended.then((status) => reject(new Error(`${line} ended with ${status} and printed:\n${output}`)));
    });
    return output;
  }

  #execute(line: string): Promise<string> {
    return new Promise((resolve, reject) => {
      execFile("bash", ["-c", `set -eo pipefail\n${line}`], this.#options(), (error, out, err) => {
        if (error === null) resolve(out);
        else reject(new Error(`${line} ended with ${error.code} and printed:\n${out}${err}`));
      });
    });
  }

  #options(): { readonly cwd: string; readonly env: NodeJS.ProcessEnv } {
    const path = [join(this.#folder, ".bin"), process.env["PATH"] ?? ""].join(delimiter);
    return { cwd: this.#folder, env: { ...process.env, PATH: path, PYTHONUNBUFFERED: "1" } };
  }
}

// One document at a time: an idle cluster uses a third of a core for as long as its commands wait for the others.
describe.skipIf(lacks("mosquitto_pub", "mosquitto_sub", "redis-cli", "kcat", "python3", redisPy))(
  "the live examples of each document",
  () => {
    for (const { path, examples } of documents) {
      describe(path, () => {
        const shell = new DocumentShell();
        afterAll(() => shell.close());
        for (const { block, lines } of examples) testBlock(block, lines, shell);
      });
    }
  },
);

/** The blocks of a document build on each other. */
function testBlock(block: Block, lines: readonly string[], shell: DocumentShell): void {
  const fileName = fileNameOf(block);
  if (fileName !== null) test(`${fileName} is saved`, () => shell.save(fileName, block.text));
  const fields = fieldsPrintedBy(block);
  for (const line of lines) {
    const replies = repliesAfter(line, block);
    if (replies !== undefined)
      test(line, async () => expect((await shell.run(line)).trim().split("\n")).toEqual(replies));
    else if (fields === null) test(line, async () => void (await shell.run(line)));
    else test(`${line} prints these fields`, async () => expect(fieldsOf(await shell.run(line))).toEqual(fields));
  }
}

/** redis-cli, kcat and scripts succeed with wrong output too. So their lines have it as their comment, separated by commas. */
function repliesAfter(line: string, { text }: Block): readonly string[] | undefined {
  const written = /redis-cli|kcat|^\/usr\/bin\/python3/.test(line)
    ? text.split("\n").find((each) => each.startsWith(line))
    : undefined;
  return written?.split(/\s+# /)[1]?.split(", ");
}

function fieldsOf(printed: string): readonly string[] {
  const document: unknown = JSON.parse(printed);
  return Object.keys(document ?? {}).sort();
}
