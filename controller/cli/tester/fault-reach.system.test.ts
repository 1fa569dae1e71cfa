/** Crashes and power cuts reach a program's files, and a fault that cannot reach a program gives no valid verdict. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { folder, adrift, remove } = createTestShell();
afterAll(remove);

/** Tests a source of ids, whose `source` may set `last` at the start, and defines `store(id)`. */
async function testIds(source: string, options: string, format = "--json") {
  const program = `
    const fs = require("node:fs");
    const file = process.env.ADRIFT_DATA + "/last";
    const flush = (path) => fs.fsyncSync(fs.openSync(path, "r"));
    const load = (path) => (fs.existsSync(path) ? Number(fs.readFileSync(path, "utf8")) || 0 : 0);
    let last = load(file);
    ${source}
    require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const { src, dest, body: { type, msg_id } } = JSON.parse(line);
      if (type === "generate") store(String((last += 1)));
      const body = { type: type + "_ok", in_reply_to: msg_id, ...(type === "generate" && { id: dest + last }) };
      console.log(JSON.stringify({ src: dest, dest: src, body }));
    });`;
  writeFileSync(join(folder, "ids.cjs"), program);
  const words = `test -w unique-ids --node-count 1 --concurrency 20 --time-limit 3 ${options} ${format} -- node ids.cjs`;
  const { out } = await adrift(words.split(/ +/));
  return format === "" ? out : JSON.parse(out);
}

const storing = (...steps: readonly string[]) => `const store = (id) => { ${steps.join("; ")} };`;
const [write, flushFile] = ['fs.writeFileSync(file + ".tmp", id)', 'flush(file + ".tmp")'];
const [rename, flushNames] = ['fs.renameSync(file + ".tmp", file)', "flush(process.env.ADRIFT_DATA)"];
const flushData = 'fs.fdatasyncSync(fs.openSync(file, "r"))';
/** Only the stops at file operations are left. */
const early = "--nemesis-interval 5.9";

test.each([
  ["flushes all", "valid", "crash,power-cut", storing(write, flushFile, rename, flushNames)],
  ["flushes nothing", "valid", "crash", storing(write, rename)],
  ["does not flush the file", "invalid", "power-cut", storing(write, rename, flushNames)],
  ["does not flush the directory", "invalid", "power-cut", storing(write, flushFile, rename)],
  ["follows its rename only with fdatasync", "invalid", "power-cut", storing(write, flushFile, rename, flushData)],
  [
    "rewrites its file as it starts",
    "invalid",
    "crash",
    `fs.writeFileSync(file, String(last)); ${storing(write, rename)}`,
  ],
])("a store that %s is %s with --nemesis %s", async (_what, verdict, nemesis, source) => {
  const result = await testIds(source, `--nemesis ${nemesis} ${early}`);
  expect(result).toMatchObject({ verdict, time: "virtual", difference: null });
  expect(result.evidence.effects.processesKilled).toBeGreaterThan(2);
});

test("stops at file operations leave a slow start enough time", async () => {
  const rewrite = [write, flushFile, rename, flushNames].join("; ");
  const warmUp = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 9000);";
  const source = `${storing(rewrite)} ${warmUp} for (let round = 0; round < 9; round += 1) store(String(last));`;
  expect(await testIds(source, `--nemesis crash,power-cut ${early}`)).toMatchObject({ verdict: "valid" });
});

test("a crash within a synchronous write is explained, and its experiment repeats the run", async () => {
  const text = await testIds(storing("fs.writeFileSync(file, id)"), `--nemesis crash ${early}`, "");
  expect(text).toMatch(/truncate last to 0 bytes\n.* n0 is killed here/);
  const stored = JSON.parse((await adrift(["replay", "latest", "--json"])).out);
  const repeated = JSON.parse((await adrift(["run", join(stored.run, "faults.yaml"), "--json"])).out);
  expect([stored.same, repeated.fingerprint]).toEqual([true, stored.fingerprints.kept]);
});

const temporary = 'const own = require("node:os").tmpdir() + "/own";';

test.each([
  ["in real time", "cannot follow", "--real --time-limit 1", storing(write, rename)],
  ["in temporary files", "ADRIFT_DATA", "", `${temporary} last = load(own); ${storing("fs.writeFileSync(own, id)")}`],
])("a power cut does not reach a store %s", async (_where, reason, options, source) => {
  const { verdict, promises, evidence } = await testIds(source, `--nemesis power-cut ${options}`);
  expect([verdict, evidence.faults["power-cut"]]).toEqual(["unknown", undefined]);
  expect(promises.at(-1).reason).toContain(reason);
});

test("a log outside the data directory is no obstacle to a power cut", async () => {
  const source = `last = Date.now() * 100; ${temporary} ${storing("fs.appendFileSync(own, id)")}`;
  expect(await testIds(source, "--nemesis power-cut")).toMatchObject({ verdict: "valid" });
});

test.each(["--node-count 2", "--node-count 2 --real"])(
  "a partition does not reach sockets, with %s",
  async (options) => {
    const source = `const net = require("node:net");
    const server = net.createServer().listen(0, "127.0.0.1", () => net.connect(server.address().port, "127.0.0.1"));
    ${storing()}`;
    const { verdict, promises } = await testIds(source, `--nemesis partition --time-limit 1 ${options}`);
    expect([verdict, promises.at(-1).reason]).toEqual(["unknown", expect.stringContaining("uses sockets")]);
  },
);

test("a pause in real time stops the process", async () => {
  const source = `process.on("SIGCONT", () => console.error("continued")); ${storing()}`;
  const { run } = await testIds(source, "--nemesis pause --real --time-limit 1");
  expect(readFileSync(join(run, "n0.log"), "utf8")).toContain("continued");
});
