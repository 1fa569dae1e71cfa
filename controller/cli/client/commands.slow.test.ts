import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { usePatientClock } from "../../../device/mqtt/patient-clock.fixture.ts";
import { startStandIns } from "../../../test/client/stand-in.fixture.ts";
import { createTestShell, type TestShell } from "../../base/shell.fixture.ts";

usePatientClock();

let shell: TestShell;
let bench: Awaited<ReturnType<typeof startStandIns>>;

beforeAll(async () => {
  shell = createTestShell();
  bench = await startStandIns(["pi-1", "pi-2", "pi-3"]);
  writeUpFile(process.pid);
});

afterAll(async () => {
  await bench?.close();
  shell?.remove();
});

/** Writes the file by which other commands find the cluster of `adrift up`. */
function writeUpFile(pid: number): void {
  const [url = ""] = bench.urls;
  mkdirSync(join(shell.folder, ".adrift"), { recursive: true });
  writeFileSync(
    join(shell.folder, ".adrift", "up.json"),
    JSON.stringify({
      format: 1,
      pid,
      bench: "bench",
      cluster: bench.cluster,
      brokers: [{ name: "broker", url }],
      keys: null,
      control: "/nowhere",
    }),
  );
}

async function adrift(commandLine: string, ...more: readonly string[]): Promise<string> {
  const { status, out, err } = await shell.adrift([...commandLine.split(" "), ...more]);
  return `${status} ${out}${err}`.trimEnd();
}

describe("operations at the prompt", () => {
  it("given a cluster that runs in this folder, when keys are written, changed and read, then each result is printed", async () => {
    expect(await adrift("get x")).toBe("0 null");
    expect(await adrift("put x 5")).toBe("0 ok");
    expect(await adrift("add x -7")).toBe("0 -2");
    expect(await adrift("get x")).toBe("0 -2");
    expect(await adrift("delete x")).toBe("0 true");
    expect(await adrift("delete x")).toBe("0 false");
    expect(await adrift("append x", "a text")).toBe("0 ok");
    expect(await adrift("get x --stale")).toBe("0 a text");
    expect(await adrift("get x --lease --json")).toBe('0 {"op":"read","key":"x","type":"ok","result":"a text"}');
  });

  it("given a value that is not JSON, when it is put, then it is stored as text", async () => {
    await adrift("put v", '{"a":[1,null]}');
    expect(await adrift("get v")).toBe('0 {"a":[1,null]}');
    await adrift("put v", "{not json");
    expect(await adrift("get v")).toBe("0 {not json");
    await adrift("put v 12 --text");
    expect(await adrift("get v --json")).toContain('"result":"12"');
  });

  it("given a rack's bench, when it is named, then its brokers are found by their addresses", async () => {
    const [url = ""] = bench.urls;
    const text = (address: string) => `cluster: ${bench.cluster}\nboards: 3\nbrokers: [{ name: broker${address} }]\n`;
    writeFileSync(join(shell.folder, "rack.yaml"), text(`, address: "${url.replace("mqtt://", "")}"`));
    writeFileSync(join(shell.folder, "nowhere.yaml"), text(""));
    await adrift("put r here");

    expect(await adrift("get r --bench rack.yaml")).toBe("0 here");
    expect(await adrift("get r --bench nowhere.yaml")).toMatch(
      /^1 The broker broker of nowhere has no address\. Add it/,
    );
    expect(await adrift(`get r --bench rack.yaml --broker ${url}`)).toMatch(/^64 .*leave out --broker/);
  });

  it("given a cas, when it does not swap, then it prints false, and the status is 1", async () => {
    expect(await adrift("cas c null 1")).toBe("0 true");
    expect(await adrift("cas c null 2")).toBe("1 false");
    expect(await adrift("get c")).toBe("0 1");
  });

  it("given an operation that the cluster rejects, then the output says that it had no effect", async () => {
    await adrift("put t text");
    expect(await adrift("add t 1")).toMatch(/^1 add t had no effect: .*number/);
    expect(await adrift("add t 1 --json")).toMatch(/^1 \{"op":"add","key":"t","type":"fail","error":".*"\}$/);
    expect(await adrift("add t lots")).toMatch(/^64 "lots" is not a number/);
  });

  it.each([
    [["put", "n", "12345678901234567890"], /^64 .* beyond 9007199254740991, .* 12345678901234567000: .*--text/],
    [["put", "n", '{"a":[9007199254740993]}'], /^64 .* beyond 9007199254740991, .* as 9007199254740992/],
    [["put", "n", "1e999"], /^64 .*Infinity/],
    [["cas", "n", "9007199254740993", "1"], /^64 9007199254740993 holds/],
    [["cas", "n", "null", "-9007199254740993"], /^64 -9007199254740993 holds/],
    [["add", "n", "9007199254740993"], /^64 9007199254740993 is beyond 9007199254740991/],
    [["put", "n", "\ufffd"], /^64 .*not UTF-8/],
    [["append", "n", "a\ufffd"], /^64 .*not UTF-8/],
    [["get", "\ufffd"], /^64 .*not UTF-8/],
  ])(
    "given a value that would be stored differently than typed, when `adrift %j` is called, then it is rejected",
    async (args, complaint) => {
      const { status, out, err } = await shell.adrift(args);
      expect(`${status} ${out}${err}`).toMatch(complaint);
      expect(await adrift("get n")).toBe("0 null");
    },
  );

  it("given a large value that can be stored exactly, when it is put, then it is stored", async () => {
    await adrift("put m 9007199254740991");
    expect(await adrift("get m")).toBe("0 9007199254740991");
    await adrift("put m 12345678901234567890 --text");
    expect(await adrift("get m")).toBe("0 12345678901234567890");
    await adrift("put m", '"\\ufffd"');
    expect(await adrift("get m")).toBe("0 \ufffd");
  });

  it("given lost replies, when the timeout ends, then the outcome of a write is unknown, and a read had no effect", async () => {
    await adrift("put d 1");
    const [leader] = bench.boards;
    if (leader === undefined) throw new Error("There should be a leader.");
    leader.answersOnly = ["register"];
    expect(await adrift("get d --timeout 300ms")).toMatch(/^1 read d failed: No board answered within 300 ms/);
    expect(await adrift("put d 2 --timeout 300ms")).toMatch(/^2 write d may have taken effect, or may yet: .*Read d/);
    expect(await adrift("put d 2 --timeout 300ms --json")).toMatch(/^2 .*"type":"info"/);
    leader.answersOnly = [];
    expect(await adrift("put d 3 --timeout 300ms")).toMatch(/^1 write d had no effect: Never sent/);
    leader.answersOnly = null;
    expect(await adrift("get d")).toBe("0 2");
  });

  it("given no running cluster, when a command needs one, then the error says how to start it", async () => {
    writeUpFile(2 ** 22 + 1);
    expect(await adrift("get x")).toBe(
      "64 No cluster runs in this folder. Start one with npx adrift up, or name brokers with --broker, or a rack with --bench.",
    );
    rmSync(join(shell.folder, ".adrift"), { recursive: true });
    expect(await adrift("status")).toMatch(/^64 No cluster runs/);
    writeUpFile(process.pid);
  });

  it("given a rack's bench.yaml in this folder, then it is used unless adrift up has run here without ending", async () => {
    const file = join(shell.folder, "bench.yaml");
    const broker = `{ name: broker, address: "${new URL(bench.urls[0] ?? "").host}" }`;
    writeFileSync(file, `name: ${bench.cluster}\nboards: 3\nbrokers: [${broker}]\n`);
    writeUpFile(2 ** 22 + 1);
    expect(await adrift("put here 1")).toMatch(/^64 No cluster runs/);
    rmSync(join(shell.folder, ".adrift"), { recursive: true });
    expect(await adrift("put here 1")).toBe("0 ok");
    writeFileSync(file, "boards: 3\n");
    expect(await adrift("put here 1")).toMatch(/^64 No cluster runs/);
    rmSync(file);
    writeUpFile(process.pid);
  });

  it("given the file of a bench that has died, then adrift heal does not look for it", async () => {
    vi.stubEnv("XDG_STATE_HOME", shell.folder);
    expect(await adrift("heal")).toMatch(/^0 Nothing is cut: no bench runs in this folder/);
    vi.unstubAllEnvs();
  });

  it.each([
    ["get x --broker mqtt://127.0.0.1:1", /^64 Name the cluster too/],
    ["get x --broker somewhere --cluster bench", /^64 .*mqtt:\/\/HOST:PORT/],
    ["get x --broker mqtt://127.0.0.1:1 --cluster bench --timeout 200ms", /^1 No broker of bench .*ECONNREFUSED/],
    ["watch --broker mqtt://127.0.0.1:1 --cluster bench --timeout 200ms", /^1 No broker of bench .*ECONNREFUSED/],
    ["status --broker mqtt://127.0.0.1:1 --cluster bench --timeout 200ms", /^1 No broker of bench .*ECONNREFUSED/],
    ["get x --cluster other", /^64 The cluster in this folder is bench, not other/],
    ["get x --as me", /^64 --as needs --keys/],
    ["get x --keys nowhere", /^64 .*nowhere.*missing/],
    ["get x --lease --stale", /^64 .*'--lease' cannot be used with .*'--stale'/],
    ["get x --timeout soon", /^64 .*500ms or 5s/],
  ])("given `adrift %s`, then the error says what is wrong", async (commandLine, complaint) => {
    expect(await adrift(commandLine)).toMatch(complaint);
  });
});

describe("the tree at the prompt", () => {
  it("given a path without nodes, when it is set, then it can be read and listed", async () => {
    expect(await adrift("tree set /shop/price", "10 \u20ac")).toBe("0 ok");
    expect(await adrift("tree get /shop/price")).toBe("0 10 \u20ac");
    expect(await adrift("tree ls /shop")).toBe("0 price");
    expect(JSON.parse((await shell.adrift(["tree", "get", "/shop", "--json"])).out)).toMatchObject({
      op: "get",
      path: "/shop",
      type: "ok",
      result: { data: "", version: 0, session: null, children: 1 },
    });
  });

  it("given nodes below each other, then a leaf can be deleted, and a subtree only with --recursive", async () => {
    for (const path of ["/old/a/1", "/old/a/2", "/old/b", "/older"]) await adrift(`tree set ${path} x`);
    expect(await adrift("tree delete /old/b")).toBe("0 ok");
    expect(await adrift("tree delete /old")).toBe("1 delete /old had no effect: The node has children.");
    expect(await adrift("tree delete --recursive")).toMatch(/^1 delete \/ had no effect: .* always exists\.$/);
    expect(await adrift("tree ls /old")).toBe("0 a");
    expect(await adrift("tree delete /old --recursive")).toBe("0 ok");
    expect(await adrift("tree get /old")).toBe("1 There is no node /old.");
    expect(await adrift("tree get /older")).toBe("0 x");
  });

  it("given a subtree that is too large for one command, then --recursive deletes all of it", async () => {
    expect(await adrift(`tree set /deep${`/${"n".repeat(500)}`.repeat(25)} x`)).toBe("0 ok");
    expect(await adrift("tree delete /deep --recursive")).toBe("0 ok");
    expect(await adrift("tree get /deep")).toBe("1 There is no node /deep.");
  });

  it.each([
    ["tree delete /nothing", "1 delete /nothing had no effect: There is no such node."],
    ["tree ls --recursive", "64 Only delete has the option --recursive."],
    ["tree get /nothing", "1 There is no node /nothing."],
    ["tree get shop", '64 A path of the tree begins with "/": try /shop.'],
    ["tree set /shop", '64 Add the data: npx adrift tree set PATH DATA, with "" for none.'],
    ["tree set /shop//a 1", "1 set /shop//a had no effect: No node can have this path, or this one always exists."],
  ])("given `adrift %s`, then the error says what is wrong", async (commandLine, complaint) => {
    expect(await adrift(commandLine)).toBe(complaint);
  });

  it("given Ctrl-C, then a watch ends with status 0", async () => {
    expect(await shell.adrift(["tree", "watch"], { interrupted: true })).toEqual({ status: 0, out: "", err: "" });
  });
});

describe("a command that runs with a lock", () => {
  it("given a command, then it gets the fence, and its status is returned", async () => {
    const write = `fs.writeFileSync("fence", process.env.ADRIFT_FENCE + " " + process.env.ADRIFT_TOKEN); process.exit(3)`;
    expect(await adrift("lock till --", process.execPath, "-e", write)).toBe("3");
    const [fence = "", token = ""] = readFileSync(join(shell.folder, "fence"), "utf8").trim().split(" ");
    expect(fence).toMatch(/^\/locks\/till\/.*__lock__0000000000@\d+$/);
    expect(fence.endsWith(`@${token}`)).toBe(true);
    expect(await adrift("tree ls /locks/till")).toBe("0");
    expect(await adrift("put x 1 --fence", fence)).toMatch(/^1 write x had no effect: The lock is lost/);
  });

  it("given a command that does not exist, then the lock is released", async () => {
    expect(await adrift("elect printer -- nothing-here")).toMatch(/^127 nothing-here cannot be run/);
    expect(await adrift("tree ls /elections/printer")).toBe("0");
  });
});

describe("the status of the boards", () => {
  it("given three boards, then a table shows the status of each", async () => {
    const { status, out } = await shell.adrift(["status"]);
    expect(status).toBe(0);
    const rows = out
      .trimEnd()
      .split("\n")
      .map((line) => line.trim().split(/ {2,}/));
    expect(rows[0]).toEqual(["BOARD", "ROLE", "TERM", "COMMIT", "LEADER", "LAST SEEN", "CARRIER", "BROKER"]);
    expect(rows.at(-1)).toEqual(["The cluster survives 0 failures."]);
    expect(rows.slice(1, -1)).toMatchObject([
      ["pi-1", "leader", "1", expect.anything(), "pi-1", "now", "-", "broker"],
      ["pi-2", "follower", expect.anything(), expect.anything(), "-", "now", "-", "broker"],
      ["pi-3", "follower", expect.anything(), expect.anything(), "-", "now", "-", "broker"],
    ]);
  });

  it("given a leader that does not answer, then it is shown as silent, and without a leader the command fails", async () => {
    const [leader] = bench.boards;
    leader?.stop();
    const { status, out, err } = await shell.adrift(["status", "--json"]);
    expect(status).toBe(1);
    expect(err).toBe("");
    const boards = (JSON.parse(out) as { boards: { board: string; presence: string }[] }).boards;
    expect(boards.map(({ board, presence }) => `${board} ${presence}`)).toEqual([
      "pi-1 silent",
      "pi-2 online",
      "pi-3 online",
    ]);
    bench.boards[1]?.lead();
    if (leader !== undefined) leader.ignoresRequests = false;
    leader?.follow();
  });

  it("given Ctrl-C, then adrift watch exits with status 0", async () => {
    expect(await shell.adrift(["watch"], { interrupted: true })).toMatchObject({ status: 0, err: "" });
  });
});
