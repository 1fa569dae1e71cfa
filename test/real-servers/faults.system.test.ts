/** Each fault has the effect that its name promises, as a program sees it from within. */

import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { netnsParts } from "../../controller/bench/netns/requirements.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { runWithServers } from "./servers.fixture.ts";

/** An adapter for `echo`, with this code before its start. `every` repeats a function in a thread. */
const adapter = (code: string, isReady = "True") => `
import os, socket, sys, threading, time
from adapter import Adapter
node = Adapter()
node.on("echo")(lambda body: {"echo": body["echo"]})
def say(text): sys.stderr.write(f"{text}\\n")
def every(seconds, work):
    def repeat():
        while True: work(); time.sleep(seconds)
    threading.Thread(target=repeat, daemon=True).start()
${code}
node.run(is_ready=lambda: ${isReady})
`;

function run(code: string, faults: readonly string[], nodes = 1, setting = "") {
  const lines = faults.map((fault) => `  - { fault: ${fault} }\n`).join("");
  const experiment = `program: [python3, node.py]\nnetwork: true\nnodes: ${nodes}\nworkload: { kind: echo }\nduration: 6s\n${setting}\nfaults:\n${lines}`;
  return runWithServers("run tried.yaml", { "node.py": adapter(code), "tried.yaml": experiment });
}

const numbersAfter = (word: string, log: string) =>
  Array.from(log.matchAll(new RegExp(`^${word} (.+)`, "gm")), ([, text]) => Number(text));

describe.skipIf(lacks(...netnsParts, "python3", "mkfs.ext4", "perl", "faketime", "etcd", "redis-server"))(
  "a node with a network",
  () => {
    test("given noise, then its packets are lost, repeated and reordered, and TCP still works", async () => {
      const code = `
import itertools
udp, numbers = socket.socket(type=socket.SOCK_DGRAM), itertools.count()
udp.bind(("", 7000))
if node.id == "n0":
    listener = socket.create_server(("", 7000))
    every(0, lambda: say(f"packet {int(udp.recv(99))}"))
    every(0, lambda: say(f"stream {len(listener.accept()[0].makefile('rb').read())}"))
else:
    def stream():
        with socket.socket() as tcp:
            if tcp.connect_ex(("n0", 7000)) == 0: tcp.sendall(bytes(300001))
    every(0.005, lambda: udp.sendto(b"%d" % next(numbers), ("n0", 7000)))
    every(0.5, stream)`;
      const { verdict, logs } = await run(
        code,
        ["noise, lossPercent: 3, duplicationPercent: 20, delayPercent: 10, delayMax: 20ms, at: 1s, for: 5s"],
        2,
      );
      const packets = numbersAfter("packet", logs[0]);
      const distinct = [...new Set(packets)];
      expect(verdict).toBe("valid");
      expect(distinct.length).toBeLessThan(Math.min(packets.length, Math.max(...packets) - packets[0]));
      expect(distinct).not.toEqual(distinct.toSorted((one, other) => one - other));
      const repeated = packets.filter((packet, at) => packets.indexOf(packet) !== at);
      const [from, to] = [repeated[20], repeated.at(-20)].map((packet) => logs[0].indexOf(`packet ${packet}\n`));
      expect(logs[0].slice(from, to)).toContain("stream 300001");
    });

    test("given a jump and a drift, then its wall clock moves against its monotonic one", async () => {
      const code =
        'zero = time.time() - time.monotonic()\nevery(0.1, lambda: say(f"offset {time.time() - time.monotonic() - zero}"))';
      const faults = [
        "clock-jump, target: n0, by: -1h, at: 1s",
        "clock-drift, target: n0, driftPercent: 50, at: 3s, for: 2s",
      ];
      const { verdict, logs } = await run(code, faults);
      const offsets = numbersAfter("offset", logs[0]);
      expect([verdict, Math.round(Math.min(...offsets) / 60)]).toEqual(["valid", -60]);
      expect(offsets.at(-1) + 3_600).toBeGreaterThan(0.3);
    });

    test.each([
      ["etcd", 2379, "etcd is written in Go"],
      ["redis-server", 6379, "does not start with libfaketime"],
    ])("given %s, whose clock cannot be moved, then a jump makes the verdict unknown", async (server, port, reason) => {
      const code = `node.start("${server}")\nwhile socket.socket().connect_ex(("127.0.0.1", ${port})): time.sleep(0.1)`;
      const { verdict, faults, promises } = await run(code, ["clock-jump, target: n0, by: 1m, at: 1s"]);
      expect([verdict, faults, promises.at(-1).reason]).toEqual(["unknown", [], expect.stringContaining(reason)]);
    });

    test("given a full disk, then its writes fail, it may end, and it starts again", async () => {
      const code = `
log = open(node.folder + "/log", "ab", buffering=0)
def append():
    try: log.write(bytes(1000))
    except OSError as error: say(error); os._exit(1)
every(0.01, append)`;
      const { verdict, logs, caveats, evidence } = await run(code, ["disk-full, target: n0, at: 1s, for: 3s"]);
      expect([verdict, evidence.finalReads.nodes]).toEqual(["valid", ["n0"]]);
      expect(logs[0]).toContain("No space left");
      expect(caveats.join()).toContain("ended by itself after a full disk");
    });

    test("given a server that hangs with libfaketime, then it runs without it, also after its board's power cut", async () => {
      const code = 'if "libfaketime" in open("/proc/self/maps").read(): threading.Event().wait()';
      const faults = ["power-cut, target: n0, at: 1s, for: 100ms", "clock-jump, target: n0, by: 1m, at: 5s"];
      const { evidence, promises } = await run(code, faults, 1, "startLimit: 3s");
      expect(evidence.finalReads.nodes).toEqual(["n0"]);
      expect(promises.at(-1).reason).toContain("does not start with libfaketime");
    });

    test("given a jump and a long pause during a start, then both happen, and the start is not late", async () => {
      const code = 'for _ in range(15): time.sleep(0.1)\nsay(f"started {time.monotonic()}")';
      const faults = [
        "crash, target: n0, at: 100ms, for: 100ms",
        "clock-jump, target: n0, by: 1m, at: 210ms",
        "pause, target: n0, at: 220ms, for: 5s",
      ];
      const { verdict, logs } = await run(code, faults, 1, "startLimit: 4s");
      const [first, second] = numbersAfter("started", logs[0]);
      expect(verdict).toBe("valid");
      expect(second - first).toBeGreaterThan(5);
    });

    test("given a file of 100 MiB in its command, then it can read all of it after a power cut", async () => {
      const files = {
        "node.py": adapter('say(f"size {len(open(sys.argv[1]).read())}")'),
        large: "x".repeat(100 << 20),
      };
      const options = "-w echo --node-count 1 --time-limit 2 --nemesis power-cut --nemesis-interval 1";
      const { logs } = await runWithServers(`test --network ${options} -- python3 node.py large`, files);
      expect(numbersAfter("size", logs[0]).slice(0, 2)).toEqual([100 << 20, 100 << 20]);
    });

    test("given damage, then a bit of its data flips, and the end of its data is cut off, not its reserved space", async () => {
      const code = `
if node.is_new: open(node.folder + "/log", "wb").write(b"x" * 1000 + bytes(5_000_000))
data = open(node.folder + "/log", "rb").read()
say(f"intact {data.count(b'x')}\\nsize {len(data)}")`;
      const { logs } = await run(code, [
        "bit-rot, target: n0, at: 500ms",
        "lost-flush, target: n0, at: 5s, for: 100ms",
      ]);
      expect(numbersAfter("intact", logs[0]).slice(0, 2)).toEqual([1_000, 999]);
      expect(numbersAfter("size", logs[0]).at(-1)).toSatisfy((size) => size >= 488 && size < 1_000);
    });

    test("given damage without any data, then the verdict is unknown", async () => {
      const { verdict, promises } = await run("", ["bit-rot, target: n0, at: 1s"]);
      expect([verdict, promises.at(-1).reason]).toEqual(["unknown", expect.stringContaining("had no data")]);
    });

    test("it cannot connect to a socket file of the machine, nor write to a folder that is open to all", async () => {
      const folder = mkdtempSync("/var/lib/adrift-test-");
      const server = createServer().listen({ path: join(folder, "socket"), writableAll: true, readableAll: true });
      onTestFinished(() => void server.close(() => rmSync(folder, { recursive: true })));
      await once(server, "listening");
      chmodSync(folder, 0o777);
      const code = `say([os.strerror(socket.socket(socket.AF_UNIX).connect_ex("${folder}/socket")), os.access("${folder}", os.W_OK)])`;
      const { logs } = await runWithServers("test --network -w echo --node-count 1 --time-limit 1 -- python3 node.py", {
        "node.py": adapter(code),
      });
      expect(logs).toEqual(["['Connection refused', False]\n"]);
    });

    test("given a check of readiness that keeps failing beside a talkative server, then its error is shown", async () => {
      const files = { "node.py": adapter('every(0.01, lambda: say("chatter"))', '{}["has_qourum"]') };
      const { status, promises } = await runWithServers(
        "test --network --node-count 1 --start-limit 3 -- python3 node.py",
        files,
      );
      expect([status, promises[0].reason]).toEqual([2, expect.stringContaining("KeyError('has_qourum')")]);
    });
  },
);

test.skipIf(lacks(...netnsParts, "mkfs.ext4", "perl", "eatmydata")).each([
  ["flush", {}, "valid"],
  ["do not flush", { LD_PRELOAD: "libeatmydata.so" }, "invalid"],
])(
  "given Raft's own boards that %s, when all lose their power, then the run shows it",
  async (_, variables, verdict) => {
    const experiment =
      "bench: three-boards\nduration: 10s\nfaults: [{ fault: power-cut, target: all, at: 3s, for: 1s }]\nexpect: [linearizable]";
    const result = await runWithServers(
      "run tried.yaml",
      { "tried.yaml": experiment },
      { ...process.env, ...variables },
    );
    // Boards that notice the loss refuse to serve, which is only unknown on an overloaded machine.
    const isNoticed = result.eventsText.includes('"type":"damaged"');
    expect(isNoticed && verdict === "valid").toBe(false);
    expect(
      isNoticed && result.verdict === "unknown" ? "invalid" : result.verdict,
      JSON.stringify(result.findings),
    ).toBe(verdict);
    expect(result.caveats.join()).not.toContain("only killed");
  },
);
