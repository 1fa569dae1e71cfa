import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { builtCommand } from "../controller/base/command.fixture.ts";
import { connect } from "../device/mqtt/client.ts";
import { freePort } from "../device/mqtt/free-port.fixture.ts";
import type { BoardStatus } from "../device/transport/envelope.ts";
import { type Block, blocksOf, readDocument } from "./documents.ts";
import { useTemporaryFolder } from "./folders.fixture.ts";
import { lacks } from "./parts.fixture.ts";

/** In the document, pi-1 leads, and the first session has the number 2. */
const blocks = blocksOf(readDocument("docs/reference/mqtt.md"));
const writtenLeader = "pi-1";
const writtenSession = 2;

/** The default bench with long timeouts. A subscription names a follower, so a busy machine must not cause elections. */
const bench = "name: five-boards\nboards: 5\ntiming: { heartbeatMs: 50, electionMinMs: 5000, electionMaxMs: 7000 }\n";

const endedWithinMs = 10_000;

describe.skipIf(lacks("mosquitto_pub", "stdbuf"))(
  "the examples in docs/reference/mqtt.md, with Debian's mosquitto-clients",
  () => {
    const folder = useTemporaryFolder();
    const children: ChildProcess[] = [];
    /** The output lines of all subscriptions. */
    const shown: string[] = [];
    /** The output of `adrift up`. */
    let printed = "";
    let port = 0;
    let leader = writtenLeader;
    let session = writtenSession;

    beforeAll(async () => {
      port = await freePort();
      writeFileSync(join(folder, "bench.yaml"), bench);
      const args = [await builtCommand(), "up", "--bench", "bench.yaml", "--port", String(port)];
      const up = spawn(process.execPath, args, { cwd: folder, stdio: ["ignore", "pipe", "inherit"] });
      children.push(up);
      up.stdout.on("data", (text: Buffer) => (printed += text));
    });

    afterAll(async () => {
      for (const child of children.reverse()) {
        if (child.exitCode !== null || child.signalCode !== null) continue;
        const ended = once(child, "exit");
        child.kill("SIGINT");
        const killer = setTimeout(() => child.kill("SIGKILL"), endedWithinMs);
        await ended;
        clearTimeout(killer);
      }
    });

    test("the boards start, and elect a leader", async () => {
      await expect.poll(() => printed).toMatch(/Ctrl-C.* leads/s);
      await awaitAgreement();
    });

    for (const [place, block] of blocks.entries()) {
      if (block.language !== "sh") continue;
      const next = blocks[place + 1];
      const answer = next?.language === "text" ? linesOf(next) : [];
      // One command may cause output of two subscriptions.
      const after = blocks[place + 2];
      const more = answer.length > 0 && after?.language === "text" ? linesOf(after) : [];
      for (const command of linesOf(block)) {
        if (block.notes.includes("watch")) test(`${command} prints these lines`, () => watch(command, answer));
        else test(`${command} causes these messages`, () => ask(command, [...answer, ...more]));
      }
    }

    test("the document contains no other commands", () => {
      const commands = blocks.filter(({ language }) => language === "sh").flatMap(linesOf);
      expect(commands.filter((command) => !/^mosquitto_(?:pub|sub) /.test(command))).toEqual([]);
      expect(commands.length).toBeGreaterThan(10);
    });

    /** Waits until all boards follow one leader, and have applied its whole log. */
    async function awaitAgreement(): Promise<void> {
      const client = await connect({
        cluster: "five-boards",
        brokers: [`mqtt://127.0.0.1:${port}`],
        deadlineMs: 60_000,
      });
      async function boardsBehind(): Promise<readonly BoardStatus[]> {
        const asked = [1, 2, 3, 4, 5].map((each) => client.inquire({ board: `pi-${each}`, ask: { type: "status" } }));
        const statuses = (await Promise.all(asked)) as BoardStatus[];
        const leading = statuses.find(({ role }) => role === "leader");
        leader = leading?.member ?? leader;
        return statuses.filter((status) => status.leader !== leader || status.appliedIndex !== leading?.lastIndex);
      }
      await expect.poll(boardsBehind).toEqual([]);
      await client.close();
    }

    async function watch(command: string, expected: readonly string[]): Promise<void> {
      const from = shown.length;
      // With -d, it prints when the broker has acknowledged the subscription.
      const child = spawn("sh", ["-c", `exec stdbuf -oL ${asHere(command)} -d`], {
        stdio: ["ignore", "pipe", "inherit"],
      });
      children.push(child);
      let rest = "";
      child.stdout.on("data", (data: Buffer) => {
        const lines = (rest + data.toString()).split("\n");
        rest = lines.pop() ?? "";
        shown.push(...lines);
      });
      await expect.poll(() => shown.slice(from).some((line) => line.startsWith("Subscribed"))).toBe(true);
      await expect.poll(() => missing(0, expected)).toEqual([]);
    }

    async function ask(command: string, expected: readonly string[]): Promise<void> {
      if (command.includes('"stale"')) await awaitAgreement();
      const from = shown.length;
      expect(spawnSync("sh", ["-c", asHere(command)], { encoding: "utf8" })).toMatchObject({ status: 0, stderr: "" });
      await expect.poll(() => missing(from, expected)).toEqual([]);
      if (command.includes('"register"')) session = sessionIn(shown.slice(from)) ?? session;
    }

    /** The lines of the document that no subscription has printed. */
    function missing(from: number, expected: readonly string[]): readonly string[] {
      const real = shown.slice(from).map(readLine);
      return expected.map(asHere).filter((line) => !real.some((other) => isLike(readLine(line), other)));
    }

    /** Adapts a text of the document to this bench. */
    function asHere(text: string): string {
      // Swaps the leader and pi-1, except in lists of voters and boards, which are sorted.
      const hereFor = new Map([
        [leader, writtenLeader],
        [writtenLeader, leader],
      ]);
      return text
        .replace(/^mosquitto_(pub|sub)/, (client) => `${client} -h 127.0.0.1 -p ${port}`)
        .replaceAll(`"session":${writtenSession},`, `"session":${session},`)
        .replaceAll(/"(?:voters|boards)":\[[^\]]*\]|\bpi-\d\b/g, (found) => hereFor.get(found) ?? found);
    }
  },
);

type Line = { readonly topic: string; readonly content: unknown };

/** `topic payload`, or a further line of a payload. */
function readLine(text: string): Line {
  const [, topic = "", payload = ""] = /^(?:(adrift\/\S+) )?(.*)$/.exec(text) ?? [];
  try {
    return { topic, content: JSON.parse(payload) };
  } catch {
    return { topic, content: payload };
  }
}

/** Texts in `varyingTexts`, and numbers in all fields except `fixedNumbers`, differ between runs. */
const varyingTexts: ReadonlySet<string> = new Set(["crc", "version", "founding", "id"]);
const fixedNumbers: ReadonlySet<string> = new Set(["v", "request"]);

/** Whether a real line agrees with the document, except for values that differ between runs. */
function isLike(written: unknown, real: unknown, field = ""): boolean {
  if (typeof written !== typeof real && field !== "carrier") return false;
  if (typeof written === "number") return !fixedNumbers.has(field) || written === real;
  if (typeof written === "string") return varyingTexts.has(field) || written === real;
  if (typeof written === "object" && written !== null) {
    if (typeof real !== "object" || real === null) return false;
    const names = Object.keys(written);
    if (names.join() !== Object.keys(real).join()) return false;
    return names.every((name) => isLike(Reflect.get(written, name), Reflect.get(real, name), name));
  }
  return field === "carrier" || written === real;
}

function sessionIn(lines: readonly string[]): number | null {
  for (const line of lines) {
    const value = /"replies":\[\{"request":\d+,"outcome":\{"kind":"ok","value":(\d+)\}/.exec(line)?.[1];
    if (value !== undefined) return Number(value);
  }
  return null;
}

function linesOf({ text }: Block): readonly string[] {
  return text.split("\n").filter((line) => line !== "");
}
