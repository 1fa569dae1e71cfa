import { execFileSync } from "node:child_process";
import { chmodSync, cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { lacks } from "../../../test/parts.fixture.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { missOfTestRun, repeatAfterStall } from "../../bench/stalls.fixture.ts";

/** Speaks the protocol. `handle` returns the fields of the answer. */
const skeleton = (handle: string, atStart = "") => `
const { createInterface } = require("node:readline");
const { setTimeout: wait } = require("node:timers/promises");
let id;
const send = (dest, body) => console.log(JSON.stringify({ src: id, dest, body }));
${atStart}
createInterface({ input: process.stdin }).on("line", async (line) => {
  const { src, body } = JSON.parse(line);
  if (body.type === "init") id = body.node_id;
  const answer = body.type === "init" ? {} : await (${handle})(body, JSON.parse(line));
  send(src, { type: body.type + "_ok", in_reply_to: body.msg_id, ...answer });
});
`;

const programs = {
  "ids.js": skeleton(
    "async () => { await wait(30); await require('node:fs').promises.readFile(__filename); " +
      "return { id: [id, Date.now(), Math.random(), crypto.randomUUID()] }; }",
  ),
  "started.js": skeleton(
    "() => ({ id: [id, startedMs, (count += 1)] })",
    "const startedMs = Date.now(); let count = 0;",
  ),
  "numbered.js": skeleton("(_body, message) => ({ id: message.id })"),
  "unended.js": skeleton("({ echo }) => ({ echo })", "console.log = (text) => process.stdout.write(text);"),
  // Stores an id of 64 bits in a service, reads it again, and never parses it.
  "large.js": `
let count = 0n;
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest: id, body } = JSON.parse(line);
  const send = (dest, fields) => console.log(\`{"src":"\${id}","dest":"\${dest}","body":{\${fields}}}\`);
  if (body.type === "init") send(src, '"type":"init_ok","in_reply_to":1');
  if (body.type === "generate") {
    const key = 2n ** 62n + (count += 2n) + BigInt(id.slice(1));
    send("lin-kv", \`"type":"write","key":\${key},"value":\${key},"msg_id":"\${src} \${body.msg_id} \${key}"\`);
  }
  const [client, request, key] = String(body.in_reply_to).split(" ");
  if (body.type === "write_ok") send("lin-kv", \`"type":"read","key":\${key},"msg_id":"\${body.in_reply_to}"\`);
  if (body.type === "read_ok") send(client, \`"type":"generate_ok","in_reply_to":\${request},"id":\${/"value":(\\d+)/.exec(line)[1]}\`);
});
`,
  // Its count is stale once, for the first read after a pause.
  "stale.js": skeleton(
    "({ delta }) => { if (delta === undefined) return { value: Date.now() - addedMs < 5_000 || reads++ > 0 ? sum : 0 }; " +
      "addedMs = Date.now(); sum += delta; return {}; }",
    "let sum = 0, reads = 0, addedMs = Date.now();",
  ),
  "saves.py":
    'from adrift import Node\nnode = Node()\n\n\n@node.on("generate")\ndef generate(body, src):\n' +
    '    count = (node.saved or 2**62) + 1\n    node.save(count)\n    return {"id": [node.id, count]}\n\n\nnode.run()\n',
  "fraction.py":
    'from adrift import Node\nnode = Node()\n\n\n@node.on("echo")\ndef echo(body, src):\n' +
    '    node.after(20.5, lambda: node.reply(src, body, {"echo": body["echo"]}))\n\n\nnode.run()\n',
  // Keeps turns by itself, and always asks to be woken at the time in its argument.
  "wakes.py": `
import json, sys
for line in sys.stdin:
    message = json.loads(line)
    body, at = message["body"], message["at"]
    send = lambda dest, **body: print(json.dumps({"src": message["dest"], "dest": dest, "body": body}))
    if "msg_id" in body:
        send(message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], echo=body.get("echo"), turns=True)
    send("bench", type="turn", wake=eval(sys.argv[1]))
`,
  // Never flushes. Another thread prints a message between the pieces of each answer, or only before its line break.
  "threads.py": `
import json, sys, threading
for line in sys.stdin:
    message = json.loads(line)
    body, src = message["body"], message["dest"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "echo": body.get("echo")}
    text = json.dumps({"src": src, "dest": message["src"], "body": answer})
    middle = int(sys.argv[1])
    turn = threading.Event()
    other = threading.Thread(target=lambda: turn.wait() and print(json.dumps({"src": src, "dest": "bench", "body": {"type": "save", "state": 1}})))
    other.start()
    sys.stdout.write(text[:middle])
    turn.set()
    other.join()
    print(text[middle:])
`,
  "slow.js": skeleton("async ({ echo }) => (await wait(50), { echo })"),
  "prints.py":
    'from adrift import Node\nnode = Node()\n\n\n@node.on("echo")\ndef echo(body, src):\n' +
    '    while True:\n        print(\'{"src":"n0","dest":"n0","body":{}}\')\n\n\nnode.run()\n',
  "strict.js": skeleton(
    "({ echo }) => ({ echo })",
    `process.stdin.on("data", (text) => String(text).includes('"turns"') && process.exit(1));`,
  ),
  "debug.js": skeleton("() => ({})", 'console.log("listening on stdin");'),
  "dies.js": skeleton('() => { throw new Error("out of ideas"); }'),
  "network.js": skeleton("({ echo }) => ({ echo })", 'require("node:net").createServer().listen(0);'),
  "forks.js": skeleton(
    "({ echo }) => ({ echo })",
    "const child = require('node:child_process').spawn(process.execPath, ['-e', 'process.on(\"SIGTERM\", () => {}); setInterval(() => {}, 1000)']);" +
      "require('node:fs').appendFileSync('pids', child.pid + '\\n');",
  ),
  "echo.mjs": "export default () => ({ echo: ({ echo }) => ({ echo }) });\n",
  "grows.mjs":
    "export default () => ({ echo: () => { for (const all = []; ; ) all.push(new Array(1e5).fill(7)); } });\n",
  "plain.py": "print(1)\n",
  "node.py": 'print("listening on stdin", flush=True)\ninput()\n',
  "echo.py":
    'from adrift import Node\nnode = Node()\n\n\n@node.on("echo")\ndef echo(body, src):\n    return {"echo": body["echo"]}\n\n\nnode.run()\n',
} as const;

const guide = fileURLToPath(new URL("../../../docs/guide", import.meta.url));
const libraries = fileURLToPath(new URL("../../../device/program/libraries", import.meta.url));
const { folder, adrift, remove } = createTestShell();
const run = (line: string) => adrift(["test", "--node-count", "2", "--time-limit", "3", ...line.split(" ")]);

beforeAll(() => {
  for (const [file, text] of Object.entries(programs)) writeFileSync(join(folder, file), text);
  cpSync(join(libraries, "adrift.py"), join(folder, "adrift.py"));
  chmodSync(join(folder, "plain.py"), 0o644);
});
afterAll(remove);

describe("adrift test with processes", () => {
  test("an unchanged Node.js program keeps virtual time, and its run can be repeated", async () => {
    const { status, out } = await run("-w unique-ids --json -- node ids.js");
    expect(JSON.parse(out)).toMatchObject({ verdict: "valid", time: "virtual", difference: null });
    expect(status).toBe(0);
    const { out: repeated } = await adrift(["replay", "latest"]);
    expect(repeated).toContain("THE SAME");
    const { out: alone } = await adrift(["replay", "latest", "--node", "n1"]);
    expect(alone).toMatch(/THE SAME {2}n1 printed the same [1-9]\d* messages/);
    writeFileSync(join(folder, "ids.js"), skeleton("() => new Promise(() => {})"));
    const { status: changed, out: silent } = await adrift(["replay", "latest", "--node", "n1"]);
    expect(silent).toMatch(/DIFFERENT {2}n1 printed the same 0 messages .*now {3}\(nothing more\)\n$/s);
    expect(changed).toBe(1);
  });

  test("a Node.js program that starts again after a crash reads the current time while it loads", async () => {
    const { out } = await run("-w unique-ids --nemesis crash --time-limit 40 --rate 2 --json -- node started.js");
    expect(JSON.parse(out)).toMatchObject({ verdict: "valid", time: "virtual" });
  });

  test.each(["", "--real "])("numbers keep their digits in services, stored runs and replays: %s", async (option) => {
    expect((await run(`-w unique-ids --time-limit 1 ${option}-- node large.js`)).status).toBe(0);
    for (const file of ["history.jsonl", "events.jsonl"]) {
      expect(readFileSync(join(folder, "runs/latest", file), "utf8")).toContain(`"id":${2n ** 62n + 3n}`);
    }
    expect((await adrift(["replay", "latest", "--node", "n1"])).out).toContain("THE SAME");
    if (option === "") expect((await adrift(["replay", "latest"])).out).toContain("THE SAME");
  });

  test("in real time, a stale final read is not repeated", async () => {
    const { status, out } = await repeatAfterStall(
      () => run("-w g-counter --node-count 1 --time-limit 1 --real -- node stale.js"),
      (ended) => missOfTestRun(ended.out),
    );
    expect(out).toContain("n0 reports 0 in the end");
    expect(status).toBe(1);
  });

  test("numbers keep their digits in the state that a node saves", async () => {
    expect((await run("-w unique-ids --nemesis crash -- python3 saves.py")).status).toBe(0);
  });

  test("a Python program with the library keeps virtual time", async () => {
    const { out } = await run("-w echo --json -- python3 echo.py");
    expect(JSON.parse(out)).toMatchObject({ verdict: "valid", time: "virtual", difference: null });
  });

  test("a timer fires although its time is not a whole number", async () => {
    const { out } = await run("-w echo --json -- python3 fraction.py");
    expect(JSON.parse(out)).toMatchObject({ verdict: "valid", time: "virtual" });
  });

  test.each(["at", "-1", "at+1e-9", "1e300"])("time passes for a node that always asks to wake at %s", async (wake) => {
    const { out } = await run(`-w echo --node-count 1 --time-limit 1 --json -- python3 wakes.py ${wake}`);
    expect(JSON.parse(out)).toMatchObject({ verdict: "valid", time: "virtual" });
  });

  test.each([
    ["Python's threads write lines in pieces", "python3 -u threads.py 10"],
    ["threads of any language write a line and its break separately", "python3 -I -u threads.py 1000"],
  ])("messages stay whole if %s", async (_how, command) => {
    const { out } = await run(`-w echo --node-count 1 --time-limit 1 --real --json -- ${command}`);
    expect(JSON.parse(out)).toMatchObject({ verdict: "valid" });
  });

  test("a wake that JSON does not have is explained", async () => {
    const { out } = await run("-w echo -- python3 wakes.py 1e999");
    expect(out.replaceAll(/\s+/g, " ")).toContain("n0 printed the number Infinity, which JSON does not have");
  });

  test("a turn with endless output is ended, and its message is named", async () => {
    const { out } = await run("-w echo --node-count 1 -- python3 prints.py");
    expect(out.replaceAll(/\s+/g, " ")).toMatch(
      /n0 does not finish its work on the message .*"echo".*: it has printed 100,000 messages/,
    );
  });

  test("given a machine that stalls again and again, then a right program is valid, and the first line says why", async () => {
    const now = performance.now.bind(performance);
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 7_000 * Math.floor(now() / 300));
    onTestFinished(() => clock.mockRestore());
    const { out } = await run("-w echo --node-count 1 --rate 100 --time-limit 1 --real -- node slow.js");
    expect(out).toMatch(/^VALID {2}This machine stalled or was overloaded for \d+/);
  });

  test.skipIf(lacks("go"))("so does a Go program, with the guide's example", async () => {
    const go = join(folder, "go");
    cpSync(join(libraries, "adrift.go"), join(go, "adrift.go"));
    const [, example = ""] = /```go echo.go\n(.*?)```/s.exec(readFileSync(join(guide, "own-node.md"), "utf8")) ?? [];
    writeFileSync(join(go, "echo.go"), example);
    execFileSync("go", ["build", "-o", join(folder, "echo"), "."], {
      cwd: go,
      env: { ...process.env, GO111MODULE: "off" },
    });
    const { out } = await run("-w echo --json --bin echo");
    expect(JSON.parse(out)).toMatchObject({ verdict: "valid", time: "virtual", difference: null });
  });

  test("a program that uses the network runs in real time, and the output says why", async () => {
    const { status, out, err } = await run("-w echo -- node network.js");
    expect(err).toContain("The test begins again in real time, because the program uses the network");
    expect(out).toContain("in real time, because the program uses the network");
    expect(status).toBe(0);
  });

  test("each message has an id of its own, also after a crash, and the same one when a node is repeated", async () => {
    expect((await run("-w unique-ids --nemesis crash -- node numbered.js")).status).toBe(0);
    expect((await adrift(["replay", "latest", "--node", "n1"])).out).toContain("THE SAME");
  });

  test.each(["", "--real "])("an answer without a line break is reported as such: %s", async (option) => {
    const { status, out } = await run(`-w echo ${option}-- node unended.js`);
    expect(out.replaceAll(/\s+/g, " ")).toMatch(/printed \S+"init_ok"\S+ without a line break/);
    expect(status).toBe(1);
  });

  test("a program that rejects unknown fields of init runs in real time", async () => {
    const { status, out } = await run("-w echo -- node strict.js");
    expect(out.replaceAll(/\s+/g, " ")).toContain('in real time, because the program fails if "init" offers turns');
    expect(status).toBe(0);
  });

  test("a debug print names the way to standard error", async () => {
    const { status, out } = await run("-w echo -- node debug.js");
    expect(out.replaceAll(/\s+/g, " ")).toContain("n0 printed `listening on stdin`, which is not a message.");
    expect(out).toContain("console.error(…)");
    expect(status).toBe(1);
  });

  test("a debug print of node.py names Python's way", async () => {
    const { out } = await run("-w echo -- python3 node.py");
    expect(out.replaceAll(/\s+/g, " ")).toContain("print(…, file=sys.stderr)");
  });

  test("a list of too many nodes is refused", async () => {
    const names = Array.from({ length: 101 }, (_, at) => `n${at}`).join();
    const { status, err } = await adrift(["test", "--nodes", names, "echo.mjs"]);
    expect(err).toContain("It must not name more than 100 nodes.");
    expect(status).toBe(64);
  });

  test("a program that dies shows its last errors", async () => {
    const { out } = await run("-w echo -- node dies.js");
    expect(out).toMatch(/n\d ended by itself, with the exit status 1/);
    expect(out).toContain("Error: out of ideas");
  });

  test("what a program has started ends with the run", async () => {
    await run("-w echo --real -- node forks.js");
    const pids = readFileSync(join(folder, "runs/latest/files/n0/project/pids"), "utf8").trim().split("\n").map(Number);
    expect(pids.length).toBeGreaterThan(0);
    await vi.waitFor(() => expect(pids.filter(isAlive)).toEqual([]), { timeout: 120_000 });
  });

  test("a node without a process that fills the memory is stopped in time", async () => {
    const { status, out } = await run("-w echo grows.mjs");
    expect(out.replaceAll(/\s+/g, " ")).toMatch(
      /does not finish its work on the message .* has taken 700 MiB of memory/,
    );
    expect(status).toBe(1);
  });

  test("a node without a process cannot be repeated alone, and the message says so", async () => {
    expect((await run("-w echo echo.mjs")).status).toBe(0);
    const { status, err } = await adrift(["replay", "latest", "--node", "n0"]);
    expect(err).toContain("echo.mjs exports a function, so no node can be repeated alone.");
    expect(status).toBe(64);
  });

  test("a file that cannot be started is explained", async () => {
    const { status, err } = await run("-w echo --bin plain.py");
    expect(err).toContain("plain.py is not executable. Run `chmod +x plain.py`, or write: -- python3 plain.py.");
    expect(status).toBe(64);
  });
});

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch {
    return false;
  }
}
