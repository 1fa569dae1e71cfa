import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import type { NodeEvent } from "../../../sim/nodes/nodes.ts";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { runAdriftSync } from "../../base/adrift-process.fixture.ts";
import { TableInTerminal } from "../../bench/netns/person.fixture.ts";
import { type NetnsRack, netnsRackParts, startNetnsRack } from "../../bench/netns/rack.fixture.ts";

const files = {
  "table.yaml": "name: table\nboards: 3\ncutter: hand\n",
  "by-hand.yaml":
    "program: [python3, raft.py]\nduration: 6s\nfaults: [{ fault: cut, target: pi-1, at: 1s, for: 1s }]\n",
  "all-faults.yaml": `
program: [python3, raft.py]
duration: 9s
faults:
  - { fault: cut, target: pi-3, at: 1s, for: 5s }
  - { fault: crash, target: [pi-1, pi-2], at: 6.5s, for: 500ms }
  - { fault: power-cut, target: pi-4, at: 7.5s, for: 500ms }
`,
  "stale.yaml":
    "program: cached.ts\nduration: 5s\nworkload: { operationsPerSecond: 60 }\nfaults: [{ fault: cut, target: pi-3, at: 1s, for: 3s }]\n",
  // Right without cuts: the first node decides everything. But a node that gets no answer reads from its cache.
  "cached.ts": `
export default ({ id, ids: [first], send, reply, after }) => {
  const values = new Map();
  const waiting = new Map();
  const read = (key) => (values.has(key) ? { type: "read_ok", value: values.get(key) } : { type: "error", code: 20 });
  const apply = ({ type, key, value, from, to }) => {
    if (type === "read") return read(key);
    if (type === "cas" && values.get(key) !== from) return { type: "error", code: 22 };
    values.set(key, value ?? to);
    return { type: type + "_ok" };
  };
  const answer = (number, body) => waiting.has(number) && (reply(waiting.get(number), body), waiting.delete(number));
  const forward = (request, origin) => {
    const number = Math.random();
    waiting.set(number, origin);
    send(first, { type: "decide", number, request });
    console.log(id, "forwards");
    after(200, () => answer(number, request.type === "read" ? read(request.key) : { type: "error", code: 0 }));
  };
  return {
    read: forward, write: forward, cas: forward,
    decide: ({ number, request }, { src }) => send(src, { type: "decided", number, body: apply(request) }),
    decided: ({ number, body }) => void answer(number, body),
  };
};
`,
  // Reports what it can see. With an argument, it leaves a process behind and takes too much memory.
  "curious.py": `
import os, socket, subprocess, sys
from adrift import Node
node = Node()
node.on("echo")(lambda body, src: {"echo": body["echo"]})
seen = [os.getuid() > 0, socket.if_nameindex(), os.listdir("/tmp"), os.access("/etc", os.W_OK)]
print(seen, file=sys.stderr)
subprocess.Popen(["sleep", "86399"], start_new_session=True)
ballast = b"x" * (int(sys.argv[1]) << 20)
node.run()
`,
};

function writeFiles(folder: string): void {
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  for (const path of ["device/program/libraries/adrift.py", "docs/labs/19-your-own-raft/answer/raft.py"]) {
    cpSync(new URL(`../../../${path}`, import.meta.url), join(folder, path.split("/").at(-1) ?? ""));
  }
}

function latest(folder: string) {
  const read = (name: string) => readFileSync(join(folder, "runs/latest", name), "utf8");
  const events: NodeEvent[] = read("events.jsonl")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  return { read, events, verdict: JSON.parse(read("verdict.json")) };
}

/** The number of processes that `curious.py` has left behind. */
function sleepers(): number {
  return Number(spawnSync("pgrep", ["-cf", "^sleep 86399"], { encoding: "utf8" }).stdout);
}

describe.skipIf(lacks(...netnsRackParts, "script", "python3", "pgrep"))("a learner's nodes on boards", () => {
  const folder = useTemporaryFolder();
  beforeAll(() => writeFiles(folder));

  it("given a person who pulls a cable on request and another without one, then Raft is valid, and both cuts are recorded", async () => {
    const table = new TableInTerminal(
      folder,
      ["./by-hand.yaml", "--bench", "netns:./table.yaml"],
      ({ to, cable }, person) => {
        person[to](cable);
        if (to === "plugIn" && cable === "pi-1")
          void person.sees(/Cable pi-1 is (?!cut)/).then(() => person.pull("pi-2"));
      },
    );
    expect(await table.ended, table.screen).toBe(0);
    const { verdict } = latest(folder);
    expect(verdict.faults.map(({ text }: { text: string }) => text)).toEqual(
      expect.arrayContaining(["Cable pi-1 is cut.", "Cable pi-2 is pulled, without a request."]),
    );
    expect(verdict.figures.lostAtCuts).toBeGreaterThan(0);
  });

  it("given the guide's command for a local bench, then Raft is valid", () => {
    const line = "test -w lin-kv --bench local --node-count 3 --time-limit 5 --nemesis partition -- python3 raft.py";
    const { status, stdout } = runAdriftSync(line.split(" "), { cwd: folder });
    expect([status, stdout]).toEqual([0, expect.stringContaining("lost at cuts")]);
  });

  it("given a program that takes too much memory on a local bench, then it was confined, and the verdict is unknown", () => {
    const words = ["test", "-w", "echo", "--bench", "local", "--node-count", "1", "--", "python3", "curious.py", "600"];
    const { status, stdout } = runAdriftSync(words, { cwd: folder });
    expect([status, stdout]).toEqual([2, expect.stringMatching(/n0 uses \d+ MiB of memory/)]);
    expect(latest(folder).read("n0.log")).toBe("[True, [(1, 'lo')], [], False]\n");
    expect(sleepers()).toBe(0);
  });

  describe("on a rack", () => {
    let rack: NetnsRack;
    const onRack = ["--bench", "rack:bench.yaml"];
    const asController = ["--bench", "bench.yaml", "--as", "controller"];
    beforeAll(async () => {
      rack = await startNetnsRack({ linkMs: 500, bootMs: 500, switchingMs: 0, timeoutPercent: 0 });
      writeFiles(rack.hardware.folder);
      expect(await rack.adrift("put", "before", "kept", ...asController)).toMatchObject({ status: 0 });
    });
    afterAll(() => rack.close());

    it("given a cut, crashes and a power cut, then Raft is valid, with the reports and requests of the cut-off node", async () => {
      const { status, out, err } = await rack.adrift("run", "./all-faults.yaml", ...onRack);
      expect(status, out + err).toBe(0);
      const { events } = latest(rack.hardware.folder);
      const [fromUs = 0, toUs = 0] = events.filter((event) => "cable" in event).map(({ atUs }) => atUs);
      const duringCut = events.filter(({ atUs }) => atUs > fromUs + 500_000 && atUs < toUs);
      // Not its answers: a leader that is cut off gives none.
      expect(
        duringCut.filter(
          (event) => event.kind === "message" && event.message.dest === "pi-3" && /^c\d{7}$/.test(event.by),
        ),
      ).not.toEqual([]);
      for (const node of ["pi-1", "pi-4"]) {
        const restart = events.findLastIndex((event) => event.kind === "starts" && event.node === node);
        const restored = events.slice(restart).find((event) => event.kind === "report" && event.node === node);
        expect(restored).toMatchObject({ report: { type: "raft_role", term: expect.toSatisfy((term) => term > 0) } });
      }
      expect(
        events.filter((event) => event.kind === "message" && (event.arrivedUs ?? event.atUs) < event.atUs),
      ).toEqual([]);
    });

    it("given a node that reads from its cache while it is cut off, then the verdict is invalid", async () => {
      const { status, out, err } = await rack.adrift("run", "./stale.yaml", ...onRack);
      expect(status, out + err).toBe(1);
      const { verdict, read } = latest(rack.hardware.folder);
      expect(verdict.promises[0]).toMatchObject({ name: "linearizable", verdict: "invalid" });
      const { events } = latest(rack.hardware.folder);
      const requests = events.filter(
        (event) =>
          event.kind === "message" &&
          event.by.startsWith("c") &&
          event.message.dest === "pi-3" &&
          event.arrivedUs !== null,
      );
      expect(read("pi-3.log")).toBe("pi-3 forwards\n".repeat(requests.length));
    });

    it("given an interpreter that the boards lack, then the run does not start", async () => {
      const { status, err } = await rack.adrift("test", ...onRack, "--", "python2000", "raft.py");
      expect([status, err]).toEqual([64, expect.stringContaining('pi-1 has no command "python2000"')]);
    });

    it("given a board with an older Node, then the run does not start, and the error advises an update", async () => {
      const node = join(rack.rootOf("pi-2"), "opt/adrift/bin/node");
      renameSync(node, `${node}.kept`);
      onTestFinished(() => renameSync(`${node}.kept`, node));
      writeFileSync(node, "#!/bin/sh\necho v20.19.0\n", { mode: 0o755 });
      const { out, err } = await rack.adrift("test", ...onRack, "--", "python3", "raft.py");
      expect(out + err).toMatch(/pi-2.* has Node v20\.19\.0.*adrift deploy/s);
      expect(out).not.toContain("INVALID");
    });

    it("given a controller that is killed, then nothing of the program is left, and the boards have their data", async () => {
      const ended = rack.adrift(
        "test",
        "-w",
        "echo",
        "--time-limit",
        "600",
        ...onRack,
        "--",
        "python3",
        "curious.py",
        "0",
      );
      await expect.poll(sleepers, { interval: 300 }).toBe(5);
      rack.signal("SIGKILL");
      await ended;
      await expect.poll(sleepers, { interval: 300 }).toBe(0);
      await expect.poll(() => readdirSync(join(rack.rootOf("pi-1"), "var/lib/adrift-nodes"))).toEqual([]);
      expect((await rack.adrift("get", "before", ...asController)).out).toContain("kept");
    });
  });
});
