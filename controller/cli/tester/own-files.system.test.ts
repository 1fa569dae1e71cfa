/** Each node has the project's files for itself, and data that nodes share elsewhere leaves a run without a verdict. */

import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { hashesIn, temporaryFolder } from "../../../test/folders.fixture.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { copyLimits } from "../../tester/world/disk/copies/project-listing.ts";

/** One register for each ten requests. */
const model = `
  export default {
    initial: 0,
    step: (value, { method, body }) =>
      method === "PUT" ? { state: body, output: { status: 204 } } : { state: value, output: { status: 200, body: value } },
    partition: ({ path }) => path,
  };
  export const generate = (random, { index }) => {
    const path = "/" + Math.floor(index / 10);
    return random.chance(1, 2) ? { method: "PUT", path, body: index + 1 } : { method: "GET", path };
  };
  export const recoveryMs = 2_000;
  export const finalReads = (calls) => [...new Set(calls.map(({ input }) => input.path))].map((path) => ({ method: "GET", path }));`;

/** `store` defines `get(key)` and `put(key, value)`. The server never replicates. */
const server = (store: string) => `
  const fs = require("node:fs");
  ${store}
  require("node:http").createServer(async (request, response) => {
    const body = String(Buffer.concat(await request.toArray()));
    if (request.method === "PUT") put(request.url, Number(body));
    const answer = request.method === "PUT" ? undefined : JSON.stringify(get(request.url) ?? 0);
    response.writeHead(answer === undefined ? 204 : 200, { "content-type": "application/json" }).end(answer);
  }).listen(process.env.PORT);`;

const replacing = 'fs.writeFileSync(file + ".new", text); fs.renameSync(file + ".new", file)';
const flushing = `fs.writeFileSync(file + ".new", text, { flush: true }); fs.renameSync(file + ".new", file);
  fs.fsyncSync(fs.openSync(require("node:path").dirname(file), "r"))`;

/** A store in one file, whose path is an expression. */
const inFile = (path: string, write = replacing) => `
  const file = ${path};
  const load = () => JSON.parse((fs.existsSync(file) && fs.readFileSync(file, "utf8").replace(/.*\\0.*/, "")) || "{}");
  const get = (key) => load()[key];
  const put = (key, value) => { const text = JSON.stringify({ ...load(), [key]: value }); ${write}; };`;

/** A project that has a `db.json`. Each command must leave it and the folder `elsewhere` as they were, apart from `runs`. */
function createProject() {
  const { folder, adrift, remove } = createTestShell();
  onTestFinished(remove);
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  write("model.mjs", model);
  write("db.json", '{"seeded":1}');
  const elsewhere = temporaryFolder();
  const hashes = () =>
    Object.entries({ ...hashesIn(folder), ...hashesIn(elsewhere) }).filter(
      ([path]) => path !== folder && !path.startsWith(join(folder, "runs")),
    );
  const run = async (words: string) => {
    const before = hashes();
    const { out, err } = await adrift(words.split(/ +/));
    expect(hashes()).toEqual(before);
    if (out === "") throw new Error(err);
    return JSON.parse(out);
  };
  const testCommand = (options: string, command: string) =>
    run(`test --json --model model.mjs --time-limit 2 --rate 20 ${options} -- ${command}`);
  const testStore = (store: string, options: string) => {
    write("server.cjs", server(store));
    return testCommand(options, "node server.cjs");
  };
  return { folder, elsewhere, write, run, testCommand, testStore };
}

const read = (...path: readonly string[]): string => readFileSync(join(...path), "utf8");

test.each([
  ["a relative path", '"db.json"', ""],
  ["__dirname", '__dirname + "/db.json"', ""],
  ["the project's absolute path", '"FOLDER/db.json"', ""],
  ["the project's absolute path in real time", '"FOLDER/db.json"', "--real"],
])("nodes that do not replicate are invalid if they store by %s", async (_how, path, options) => {
  const { folder, testStore } = createProject();
  const store = inFile(path.replace("FOLDER", folder.replaceAll("\\", "/")));
  const { verdict, run } = await testStore(store, `--node-count 2 ${options}`);
  expect(verdict).toBe("invalid");
  expect(read(folder, "db.json")).toBe('{"seeded":1}');
  expect(readdirSync(folder).sort()).toEqual(["db.json", "model.mjs", "runs", "server.cjs"]);
  const [writer = ""] = readdirSync(join(run, "files"));
  expect(read(run, "files", writer, "project/db.json")).toMatch(/^\{"seeded":1,"\/\d+":/);
});

test.each([
  ["replaces it", "valid", "crash", replacing],
  ["overwrites it", "invalid", "crash", "fs.writeFileSync(file, text)"],
  ["replaces it without a flush", "invalid", "power-cut", replacing],
  ["replaces it with flushes", "valid", "power-cut", flushing],
])("a store in a file of the project that %s is %s with --nemesis %s", async (_how, verdict, nemesis, write) => {
  const options = `--node-count 1 --nemesis ${nemesis} --runs 2`;
  const result = await createProject().testStore(inFile('"db.json"', write), options);
  expect(result).toMatchObject({ verdict, time: "virtual", difference: null });
  expect(result.evidence.faults[nemesis]).toBeGreaterThan(0);
});

test("a run repeats although the program sends its own paths", async () => {
  const { run, testStore } = createProject();
  const result = await testStore("const get = () => __filename, put = () => {};", "--node-count 1");
  expect(result).toMatchObject({ verdict: "invalid", difference: null });
  expect((await run("replay latest --json")).same).toBe(true);
});

test("a function outside the working directory has its own files too", async () => {
  const source = temporaryFolder();
  writeFileSync(
    join(source, "ids.ts"),
    `import { appendFileSync, statSync } from "node:fs";
    const file: URL = new URL("count", import.meta.url);
    export default () => ({ generate: () => (appendFileSync(file, "x"), { id: statSync(file).size }) });`,
  );
  const { promises } = await createProject().run(`test --json -w unique-ids --time-limit 1 ${join(source, "ids.ts")}`);
  expect([promises[0].verdict, promises[0].name]).toEqual(["invalid", expect.stringContaining("unique")]);
  expect(readdirSync(source)).toEqual(["ids.ts"]);
});

test.each(["echo.ts", "echo.mjs"])("%s can import TypeScript by an absolute path", async (name) => {
  const { write, run } = createProject();
  const path = join(temporaryFolder(), "handlers.ts");
  writeFileSync(path, "export const start = async () => ({ echo: async ({ echo }: { echo: string }) => ({ echo }) });");
  write(name, `export { start as default } from ${JSON.stringify(name.endsWith(".ts") ? path : pathToFileURL(path))};`);
  expect(await run(`test --json -w echo --time-limit 1 ${name}`)).toMatchObject({ verdict: "valid" });
});

test("a stack trace names the user's file", async () => {
  const { folder, testStore } = createProject();
  const { failure, run } = await testStore(
    'const get = () => { throw new Error("no"); }, put = get;',
    "--node-count 1",
  );
  for (const text of [failure.lastErrors.join("\n"), read(run, "n0.log")])
    expect(text).toContain(`(${join(folder, "server.cjs")}:3`);
});

test.each(["", "--real"])("nodes that share a file elsewhere get no verdict %s", async (options) => {
  const { elsewhere, testStore } = createProject();
  const file = join(elsewhere, "shared.json");
  const store = inFile(JSON.stringify(file), "fs.writeFileSync(file, text)");
  const { verdict, promises } = await testStore(store, `--node-count 2 ${options}`);
  expect([verdict, promises[0].reason]).toEqual(["unknown", expect.stringContaining(`has read ${file}, which n`)]);
});

test("a file elsewhere survives a node's crashes, and is gone in the next run", async () => {
  const { elsewhere, testStore } = createProject();
  const store = inFile(JSON.stringify(join(elsewhere, "old.json")));
  expect(await testStore(store, "--node-count 1 --nemesis crash --runs 2")).toMatchObject({
    verdict: "valid",
    time: "virtual",
    difference: null,
  });
});

test("a script of npm can write to a cache in node_modules", async () => {
  const { folder, write, testCommand } = createProject();
  mkdirSync(join(folder, "node_modules"));
  const prestart = `node -e "fs.mkdirSync('node_modules/.cache')"`;
  write("package.json", JSON.stringify({ scripts: { prestart, start: "node server.cjs" } }));
  write("server.cjs", server(`fs.writeFileSync("node_modules/.cache/a", ""); ${inFile('"db.json"')}`));
  expect(await testCommand("--node-count 1", "npm start")).toMatchObject({ verdict: "valid", time: "virtual" });
});

test("a change that can go to no copy ends the test with the file's name, at the start or later", async () => {
  const { elsewhere, testStore } = createProject();
  const file = join(elsewhere, "large");
  writeFileSync(file, "");
  truncateSync(file, 513 << 20);
  const change = `try { fs.appendFileSync(${JSON.stringify(file)}, "x") } catch {}`;
  const reason = `n0 was stopped before it could change ${file}.`;
  const { verdict, promises } = await testStore(`const get = () => 7, put = () => { ${change} };`, "--node-count 1");
  expect([verdict, promises[0].reason]).toEqual(["unknown", expect.stringContaining(reason)]);
  await expect(testStore(change, "--node-count 1")).rejects.toThrow(/n0 was stopped before it could change/);
});

test("a common log and temporary files of the same name do not prevent a verdict", async () => {
  const { elsewhere, testStore } = createProject();
  const logs = JSON.stringify(join(elsewhere, "logs"));
  const logging = `if (!fs.existsSync(${logs})) fs.mkdirSync(${logs}, { recursive: true });
    const log = fs.openSync(${logs} + "/all.log", "a+");
    setInterval(() => fs.writeSync(log, fs.statSync(${logs} + "/all.log").isFile() + "\\n"), 100);`;
  const store = logging + inFile('require("node:os").tmpdir() + "/db.json"');
  const result = await testStore(store, "--node-count 2");
  expect(result.verdict, JSON.stringify(result)).toBe("invalid");
});

test.runIf(process.platform === "linux")(
  "a server without the preload is stopped before it changes a file beyond the limits of a copy",
  async () => {
    const { folder, write, testCommand } = createProject();
    write("large", "");
    truncateSync(join(folder, "large"), (copyLimits.mib << 20) + 1);
    write("server.cjs", server(`fs.appendFileSync("large", "x"); ${inFile('"db.json"')}`));
    // Without the preload, this stands for a server in another language.
    write("start.sh", `NODE_OPTIONS= exec ${JSON.stringify(process.execPath)} server.cjs`);
    const { verdict, promises } = await testCommand("--node-count 2", "sh start.sh");
    expect([verdict, promises[0].reason]).toEqual([
      "unknown",
      expect.stringContaining(`change ${join(folder, "large")},`),
    ]);
  },
);

test.runIf(process.platform === "linux")("so is a server's child in another language, during a run", async () => {
  const { elsewhere, testStore } = createProject();
  const file = join(elsewhere, "new");
  const store = `const get = () => 7, put = () => require("node:child_process").spawnSync("touch", [${JSON.stringify(file)}]);`;
  const { verdict, promises } = await testStore(store, "--node-count 1");
  expect([verdict, promises[0].reason]).toEqual(["unknown", expect.stringContaining(`change ${file},`)]);
});

const hasPython = spawnSync("python3", ["--version"]).status === 0;

test.runIf(hasPython).each([
  ["its project", "invalid", () => "db.json"],
  ["another folder", "unknown", (elsewhere: string) => join(elsewhere, "db.json")],
])("nodes in Python that store in %s are %s", async (_where, verdict, pathOf) => {
  const { folder, elsewhere, write, testCommand } = createProject();
  write(
    "server.py",
    `import http.server, json, os
path = ${JSON.stringify(pathOf(elsewhere))}
def load():
    try: return json.load(open(path))
    except (OSError, ValueError): return {}
class Handler(http.server.BaseHTTPRequestHandler):
    def do_PUT(self):
        text = json.dumps({**load(), self.path: int(self.rfile.read(int(self.headers["content-length"])))})
        with open(path, "w") as file: file.write(text)
        self.wfile.write(b"HTTP/1.0 204 OK\\r\\n\\r\\n")
    def do_GET(self):
        self.wfile.write(b"HTTP/1.0 200 OK\\r\\ncontent-type: application/json\\r\\n\\r\\n%d" % load().get(self.path, 0))
http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()`,
  );
  expect((await testCommand("--node-count 2", "python3 server.py")).verdict).toBe(verdict);
  expect(read(folder, "db.json")).toBe('{"seeded":1}');
});

/** `put` is the body of a function, in which `remove` and `insert` are SQL. */
const inSqlite = (put: string, path = "app.db") => `
  const database = new (require("node:sqlite").DatabaseSync)(${JSON.stringify(path)});
  database.exec("PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS pairs (key TEXT PRIMARY KEY, value INTEGER)");
  const get = (key) => database.prepare("SELECT value FROM pairs WHERE key = ?").get(key)?.value;
  const put = (key, value) => {
    const [remove, insert] = [\`DELETE FROM pairs WHERE key = '\${key}';\`, \`INSERT INTO pairs VALUES ('\${key}', \${value});\`];
    ${put}
  };`;

const inTransaction = 'database.exec("BEGIN;" + remove); database.prepare(insert).run(); database.exec("COMMIT");';

test.each([
  ["two statements", "invalid", "database.prepare(remove).run(); database.prepare(insert).run();"],
  ["one exec", "invalid", "database.exec(remove + insert);"],
  ["a transaction", "valid", inTransaction],
])("a row that is replaced in %s is %s with crashes", async (_how, verdict, put) => {
  const { folder, run, testStore } = createProject();
  const result = await testStore(inSqlite(put), "--node-count 1 --nemesis crash --runs 3");
  expect(result).toMatchObject({ verdict, time: "virtual", difference: null });
  expect(result.evidence.effects.processesKilled).toBeGreaterThan(0);
  expect((await run("replay latest --json")).same).toBe(true);
  expect([folder, join(result.run, "files/n0/project")].map((each) => existsSync(join(each, "app.db")))).toEqual([
    false,
    true,
  ]);
});

test("a power cut does not reach a database in the project", async () => {
  const { verdict, promises } = await createProject().testStore(
    inSqlite(inTransaction),
    "--node-count 1 --nemesis power-cut",
  );
  expect([verdict, promises.at(-1).reason]).toEqual(["unknown", expect.stringContaining("./app.db")]);
});

test("nodes that share a database elsewhere get no verdict", async () => {
  const { elsewhere, testStore } = createProject();
  const file = join(elsewhere, "shared.db");
  const { verdict, promises } = await testStore(inSqlite(inTransaction, file), "--node-count 2");
  expect([verdict, promises[0].reason]).toEqual(["unknown", expect.stringContaining(file)]);
});
