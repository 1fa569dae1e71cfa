import { readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, expect, test } from "vitest";
import { temporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { startBoards, type TestBoards } from "./boards.fixture.ts";
import { askWord, jars, lacksKazoo, linesOf } from "./programs.fixture.ts";
import { RawClient } from "./raw-client.fixture.ts";

const folder = fileURLToPath(new URL("clients", import.meta.url));

let boards: TestBoards;
let classes = "";

// New boards for each test, since a test that is retried must not find its own nodes.
beforeEach(async () => {
  boards = await startBoards(3);
  classes = temporaryFolder();
});

afterEach(async () => {
  await boards?.close();
});

test("given three boards, when node-zookeeper-client uses them, then its requests work", async () => {
  expect(await run(process.execPath, [join(folder, "requests.mjs")])).toEqual([
    "create /node",
    "event NODE_DATA_CHANGED",
    "getData true",
    "transaction 3",
    "getChildren b",
  ]);
});

test.skipIf(lacksKazoo())("given three boards, when kazoo uses them, then its recipes work", async () => {
  expect(await run("/usr/bin/python3", [join(folder, "recipes.py")])).toEqual([
    "lock True",
    "election 2",
    "counter 30",
    "barriers True",
    "queues [(b'1', b'1', True), (b'2', b'2', True), (b'3', b'3', True)]",
    "semaphore True",
    "watches [b'0', b'1', b'2']",
    "transactions (True, '/transaction', True)",
  ]);
});

test.skipIf(lacks(`${jars}/curator-recipes.jar`, "javac"))(
  "given three boards, when Curator uses them, then its recipes work",
  async () => {
    const libraries = readdirSync(jars).filter((name) =>
      /^(?:curator|zookeeper|guava|slf4j-(?:api|nop)|netty|failure)/.test(name),
    );
    const path = [classes, ...libraries.map((name) => join(jars, name))].join(":");
    expect(await run("javac", ["-cp", path, "-d", classes, join(folder, "Recipes.java")])).toEqual([]);
    expect(await run("java", ["-Xmx256m", "-cp", path, "Recipes"])).toEqual([
      "cache [/app NODE_CREATED, /app/x NODE_CREATED, /app/x NODE_CHANGED, /app/x NODE_DELETED]",
      "mutex true",
      "counter 10",
      "leader latch true",
      "semaphore true",
      "read-write lock true",
      "persistent node true",
      "double barrier true",
      "transaction 2",
    ]);
  },
);

test.skipIf(lacks("/usr/share/zookeeper/bin/zkServer.sh"))(
  "given three boards, when zkCli.sh uses them, then its commands work",
  async () => {
    const commands = [
      "create /cli one",
      "set /cli two",
      "get /cli",
      "create -s -e /cli/n- x",
      "ls /cli",
      "setquota -n 5 /cli",
      "listquota /cli",
      "addauth digest alice:secret",
      "setAcl /cli auth::cdrwa",
      "getAcl /cli",
      "deleteall /cli",
      "ls /",
      "quit",
    ];
    // It prints most of its answers as errors.
    const shell = [
      "-c",
      'exec "$@" 2>&1',
      "sh",
      "/usr/share/zookeeper/bin/zkCli.sh",
      "-server",
      boards.addresses.join(),
    ];
    const lines = await run("sh", shell, commands);
    for (const line of ["Created /cli", "two", "Created /cli/n-0000000000", "[n-0000000000]"]) {
      expect(lines).toContain(line);
    }
    expect(lines.filter((line) => /^\[.*zookeeper.*\]$/.test(line)).at(-1)).not.toContain("cli");
  },
);

test.skipIf(lacks("/usr/share/zookeeper/bin/zkServer.sh"))(
  "given a Java client that is configured for SASL, then it reports AuthFailed",
  async () => {
    const login = join(classes, "jaas.conf");
    const module = "org.apache.zookeeper.server.auth.DigestLoginModule";
    writeFileSync(login, `Client { ${module} required username="alice" password="secret"; };`);
    const options = [`-Djava.security.auth.login.config=${login}`, "-cp", `${jars}/zookeeper.jar`];
    expect(await run("java", [...options, join(folder, "Sasl.java")])).toEqual(["SyncConnected", "AuthFailed"]);
  },
);

test.skipIf(lacks("/usr/bin/zktop"))("given three boards, then zktop shows their roles and clients", async () => {
  expect(await run("/usr/bin/python3", [join(folder, "monitoring.py")])).toEqual([
    "follower follower leader",
    "127.0.0.1",
  ]);
});

test("given three boards, then mntr and dirs report the process, the followers and the disk", async () => {
  const answers = async (word: string) =>
    (await Promise.all(boards.addresses.map((address) => askWord(address, word)))).join("");
  await expect.poll(() => answers("mntr"), { timeout: 30_000 }).toContain("zk_synced_followers\t2\n");
  expect(await answers("mntr")).toMatch(/^zk_uptime\t[1-9]\d*\nzk_open_file_descriptor_count\t[1-9]/m);
  expect(await answers("dirs")).toMatch(/^(datadir_size: [1-9]\d*\nlogdir_size: [1-9]\d*\n){3}$/);
});

test("given eight clients that write a megabyte each at once, then all writes succeed", async () => {
  const session = { timeoutMs: 40_000, session: 0, password: new Uint8Array(16) };
  const addresses = Array.from({ length: 8 }, (_, at) => boards.addresses[at % 3] ?? "");
  const clients = await Promise.all(addresses.map((address) => RawClient.open(address, session)));
  const data = "x".repeat(1_000_000);
  const answers = await Promise.all(clients.map((client, at) => client.ask({ type: "create", path: `/${at}`, data })));
  for (const client of clients) client.end();
  expect(answers).toMatchObject(clients.map(() => [{ error: 0 }]));
});

/** Runs a program with the boards' addresses. Returns the lines that it prints. */
function run(program: string, args: readonly string[], lines: readonly string[] = []): Promise<readonly string[]> {
  return linesOf(program, args, { environment: { ZOOKEEPER: boards.addresses.join() }, lines });
}
