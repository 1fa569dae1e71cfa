import { readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { platform } from "../../../device/board/platform.ts";
import { temporaryFolder, useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { startAdrift } from "../../base/adrift-process.fixture.ts";
import type { Row } from "../../benchmark/row.ts";

const folder = useTemporaryFolder();

const small = ["--warm-up", "0.01", "--seconds", "0.2", "--rounds", "1", "--faults", "1"];

describe("adrift bench", () => {
  it("given boards alone, then it measures the requested parts and judges the recorded histories", async () => {
    const { status, out } = await measure([
      ...small,
      "--only",
      "writes",
      "cut",
      "--layout",
      "inbox-per-board",
      "--check",
    ]);
    expect(status).toBe(0);
    expect(out).toMatch(/^writes a second +1,000 +[\d,]+\/s/m);
    expect(out).toMatch(/^fail-over, leader cut off +1 +[\d,.]+ ms/m);
    expect(out.match(/^ {2}each: [\d.,]+ payloads, [\d.,]+ bytes, /gm)).toHaveLength(3);
    expect(out.match(/^VALID/gm)).toHaveLength(2);
    expect(out.split("\n").every((line) => line.length <= 100 || line.startsWith("VALID"))).toBe(true);
  });

  it("given --vs push, then it compares pull with push when idle and after a cut", async () => {
    const { status, out } = await measure([...small, "--vs", "push", "--only", "kill", "cut"]);
    expect(status).toBe(0);
    expect(out).toMatch(/in flight +pull +spread +load +push/);
    expect(out.match(/^(?:messages when idle|fail-over, leader) .* \d+\.\d\d$/gm)).toHaveLength(3);
  });

  it("given Ctrl-C after the first row, then that row has been printed, and --json prints it in one document", async () => {
    const args = ["bench", ...small, "--only", "start", "writes", "--rounds", "1000"];
    const text = startAdrift(args, { cwd: folder });
    text.child.stdout.on("data", (lines: string) => lines.includes("first votes") && text.child.kill("SIGINT"));
    const printed = await text.ended;
    expect(printed.status, printed.err).toBe(2);

    const { child, ended } = startAdrift([...args, "--json"], { cwd: folder });
    child.stderr.on("data", (lines: string) => lines.includes("first votes") && child.kill("SIGINT"));
    const { status, out } = await ended;
    expect([status, JSON.parse(out)]).toMatchObject([
      2,
      { interrupted: true, rows: [{ what: "start to first votes" }] },
    ]);
  });

  it("given Ctrl-C, then no file or process is left", async () => {
    const { child, ended } = startAdrift(["bench", "--only", "writes", "--warm-up", "1"], {
      cwd: folder,
      env: { TMPDIR: folder },
    });
    child.stderr.on("data", (text: string) => text.includes("warming up") && child.kill("SIGINT"));
    expect((await ended).status).toBe(2);
    expect(readdirSync(folder).filter((name) => name.startsWith("adrift-"))).toEqual([]);
    expect(commandLines().filter((line) => line.includes(folder))).toEqual([]);
  });
});

describe.skipIf(lacks("etcd"))("with etcd", () => {
  it("given no Go, then it measures with the JavaScript client, and names the limit and the packages", async () => {
    const programs = temporaryFolder();
    symlinkSync(platform.findProgram("etcd") ?? "", join(programs, "etcd"));
    const args = ["bench", ...small, "--vs", "etcd", "--only", "reads"];
    const { status, out } = await startAdrift(args, { cwd: folder, env: { PATH: programs } }).ended;
    expect(status).toBe(0);
    expect(out.replaceAll("\n", " ")).toMatch(
      /grpc-js limits .*go is not installed.*apt install golang-go golang-etcd-server-dev/,
    );
    expect(out).toMatch(/^reads a second +1,000 .* \d+\.\d\d$/m);
  });
});

describe.skipIf(lacks("etcd", "go", "/usr/share/gocode/src/go.etcd.io/etcd"))("with etcd and its client", () => {
  it("then each row has the ratio of both, and the share of their load generators", async () => {
    const { status, out } = await measure([...small, "--vs", "etcd", "--json"]);
    expect(status).toBe(0);
    const { adrift: ours, peer, rows, notes } = JSON.parse(out);
    expect(notes).toContain("Rates and latencies are measured with etcd's own Go client.");
    const shares = rows.slice(1, -1).flatMap(({ loadShare }: Row) => Object.values(loadShare));
    expect(shares).toEqual(Array(40).fill(expect.any(Number)));
    expect([ours, peer]).toEqual([expect.stringMatching(/^adrift /), expect.stringMatching(/^etcd /)]);
    const names = rows.map(({ what, inFlight }: { what: string; inFlight: number | null }) => `${what} ${inFlight}`);
    expect(names).toEqual([
      "start to first votes null",
      ...["write", "read"].flatMap((operation) =>
        [1, 64, 1_000].flatMap((inFlight) => [
          `${operation}s a second ${inFlight}`,
          `${operation} latency, p50 ${inFlight}`,
          `${operation} latency, p99 ${inFlight}`,
          ...(operation === "write" && inFlight === 1_000 ? [`memory of a member, most ${inFlight}`] : []),
        ]),
      ),
      "fail-over, leader killed 1",
      "fail-over, leader cut off 1",
    ]);
    const compared = rows.filter(({ what }: { what: string }) => what !== "fail-over, leader cut off");
    expect(compared.every(({ ratio }: { ratio: number | null }) => ratio !== null && ratio > 0)).toBe(true);
  });
});

describe.skipIf(lacks("/usr/share/zookeeper/bin/zkServer.sh", "javac"))("with ZooKeeper", () => {
  it("then clients of ZooKeeper use both, before and after the leader is killed", async () => {
    const parts = ["--only", "writes", "reads", "kill", "--layout", "one-broker"];
    const { status, out } = await measure([...small, ...parts, "--vs", "zookeeper", "--json"]);
    expect(status).toBe(0);
    const { peer, rows, notes } = JSON.parse(out);
    expect(notes).toContain("Rates and latencies are measured with ZooKeeper's own Java client.");
    expect(rows[0].cost).toMatchObject({ payloads: expect.any(Number), bytes: expect.any(Number) });
    expect(peer).toMatch(/^ZooKeeper \d/);
    expect(rows.map(({ what }: { what: string }) => what)).toContain("fail-over, leader killed");
    expect(rows.every(({ ratio }: { ratio: number | null }) => ratio !== null && ratio > 0)).toBe(true);
  });

  it("given --check, then it says why that is not possible", async () => {
    expect((await measure([...small, "--vs", "zookeeper", "--check"])).status).toBe(64);
  });
});

describe.skipIf(lacks("redis-server", "redis-benchmark"))("with Redis", () => {
  it("then each row has a ratio, or the notes state that the peer lacks WAITAOF", async () => {
    const { status, out } = await measure([...small, "--seconds", "0.02", "--vs", "redis"]);
    expect(status).toBe(0);
    const rows = out.split("\n").filter((line) => /^(?:best-effort [GS]ET|majority [GS]ET|fail-over, )/.test(line));
    const withoutRatio = rows.filter((line) => !/ \d+\.\d\d(?: +\w+ [\d.]+)?$/.test(line));
    expect(rows).toHaveLength(15);
    expect(out.match(/^ {2}each: \d/gm)).toHaveLength(14);
    if (process.platform === "linux") expect(rows.filter((line) => !/ \d+ %/.test(line))).toEqual([]);
    expect(rows.at(-1)).toMatch(/^fail-over, leader cut off/);
    for (const line of withoutRatio)
      expect([line, out]).toEqual([expect.stringContaining("WAITAOF"), expect.stringMatching(/lacks\sWAITAOF/)]);
  });

  it("given --check or a part that it lacks, then it refuses", async () => {
    expect((await measure(["--vs", "redis", "--check"])).status).toBe(64);
    expect((await measure(["--vs", "redis", "--only", "kill"])).status).toBe(64);
  });
});

describe.skipIf(lacks("kcat"))("with kcat", () => {
  it("then the rates have a ratio, and the notes state what the mock cluster leaves out", async () => {
    const { status, out } = await measure([...small, "--seconds", "0.005", "--vs", "kafka"]);
    expect(status).toBe(0);
    expect(out.match(/^(?:produce|consume), .* \d+\.\d\d$/gm)).toHaveLength(3);
    expect(out.match(/^(?:memory of|restart with|fail-over,) .*\d (?:MB|ms) /gm)).toHaveLength(3);
    if (process.platform === "linux") expect(out.match(/^(?:produce|consume), .*\d %.*\d %/gm)).toHaveLength(3);
    expect(out).toMatch(/only\sin\smemory/);
  });
});

function measure(args: readonly string[]) {
  return startAdrift(["bench", ...args], { cwd: folder }).ended;
}

/** The command lines of all processes; empty except on Linux. */
function commandLines(): readonly string[] {
  if (process.platform !== "linux") return [];
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  return pids.map((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, "utf8");
    } catch {
      return "";
    }
  });
}
