/** The commands that messages name on one machine, typed as they are printed. */

import { chmodSync, renameSync } from "node:fs";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { noteCall } from "../../controller/base/advice.ts";
import { cloudInitFiles, makeStockImage, skipsCards } from "../../controller/bench/setup/cards/stock-card.fixture.ts";
import { checkKeys } from "../../controller/bench/setup/doctor/keys.ts";
import { nodeArchive } from "../../controller/bench/setup/node/node-archive.fixture.ts";
import { hopeless } from "../../controller/check/hard-history.fixture.ts";
import { parseBoardConfiguration } from "../../device/board/configuration/read-configuration.ts";
import { messageOf } from "../../device/errors.ts";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { keyFiles, readKeys } from "../../device/mqtt/read-keys.ts";
import { parseBench } from "../../hardware/bench.ts";
import { messageWithoutLeader } from "./stand-ins.fixture.ts";
import { commandsIn, User } from "./user.fixture.ts";

const python = `import json, sys
for line in sys.stdin:
    m = json.loads(line)
    body = dict(echo=m["body"].get("echo"), type=m["body"]["type"] + "_ok", in_reply_to=m["body"]["msg_id"])
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
`;

let user: User;
beforeEach(() => {
  user = new User();
  user.write("short.yaml", "duration: 1s\n");
  user.write("echo.mjs", "export default () => ({ echo: ({ echo }) => ({ echo }) });\n");
  user.write("echo.py", python);
  user.write("own.yaml", "program: echo.mjs\nworkload: { kind: echo }\nduration: 1s\n");
});
afterEach(() => user.leave());

const run = () => user.type("run short.yaml --seed 1", 0);
const testRun = (program: string) => () => user.type(`test -w echo --node-count 1 --time-limit 1 ${program}`, 0);
const storedWith = (fields: object) => async () => {
  await run();
  user.write("runs/latest/run.json", JSON.stringify({ ...JSON.parse(user.read("runs/latest/run.json")), ...fields }));
};
const nothing = () => undefined;

test.each([
  ["run", "[cli/run.ts]", nothing],
  ["run short.yaml", "[cli/run.ts]", nothing],
  ["run short.yaml --open", "[cli/run.ts]", run],
  ["run own.yaml --open", "[cli/tester/run-file.ts]", () => user.type("run own.yaml", 0)],
  ["replay latest", "of a real run [cli/replay.ts]", storedWith({ kind: "local" })],
  ["replay latest", "of a changed run [cli/replay.ts]", storedWith({ fingerprint: "0123456789abcdef" })],
  ["replay latest", "of real nodes [runs/tester/repeat.ts]", testRun("--real -- python3 echo.py")],
  ["replay latest --node n0", "[runs/tester/repeat.ts]", testRun("echo.mjs")],
  ["test --leave-db-running", "[cli/tester/jepsen-options.ts]", testRun("-- python3 echo.py")],
  ["test", "[tester/programs/find-program.ts]", nothing],
  ["serve --host 0.0.0.0", "[cli/options.ts]", run],
  ["plan", "[cli/plan/plan.ts]", nothing],
  [
    "plan --help",
    "[cli/plan/commands.ts]",
    () => user.write("bench.yaml", "boards: 5\ncutters: [{ name: broker, driver: broker }]\n"),
  ],
  ["lab 99", "[course/lab-folders.ts]", nothing],
])("adrift %s %s names commands that succeed", async (command, _, given) => {
  await given();
  await user.follow((await user.type(command)).replace(/^Usage:.*/, ""));
});

test.each([
  ["replay latest", "[runs/stored-run.ts]"],
  ["put x 1 --timeout 1m", "[bench/running/find-cluster.ts]"],
  ["cut pi-1", "[bench/local/up-file.ts]"],
])("adrift %s succeeds after its advice %s", async (command) => {
  await user.follow(await user.type(command, 64));
  await user.type(command, 0);
});

test.each([
  ["run short.yaml --seed 1 --mutant answers-before-commit", "[cli/run.ts]", "run", 1, /invalid/i],
  ["lab --once", "[cli/lab/lab.ts]", "lab", 1, /14/],
])("adrift %s %s names a command that shows the failure", async (command, _, start, status, shown) => {
  expect(await user.follow(await user.type(command), start, {}, status)).toMatch(shown);
});

test("a mutant that no client observes is caught by the advised campaign [cli/run.ts]", async () => {
  const mutant = "--mutant forgets-its-term";
  const message = await user.type(`run ${mutant}`, 64);
  expect(commandsIn(await user.type(`run short.yaml --seed 1 ${mutant}`), "fuzz")).toEqual(commandsIn(message, "fuzz"));
  expect(await user.follow(message, "fuzz")).toMatch(/caught/i);
});

test("a caught mutant is shown again [runs/campaign/campaign.ts, cli/campaign/test-mutants.ts, cli/campaign/text.ts, report/html.ts]", async () => {
  const message = await user.type("fuzz --mutant answers-before-commit --replication pull", 0);
  const report =
    user
      .read("runs/latest/report.html")
      .match(/<pre class="command">npx[^<]*/g)
      ?.join("\n") ?? "";
  expect(commandsIn(report, "fuzz")).toEqual(commandsIn(message, "fuzz"));
  for (const start of ["fuzz", "replay", "open"]) await user.follow(`${message}\n${report}`, start);
  expect(await user.type(commandsIn(report, "check").join())).toContain("linearizable");
  await user.follow(message, "run", {}, 1);
});

test("the advised check accepts a history [check/linearizability/keys.ts]", async () => {
  user.write(
    "hard.jsonl",
    hopeless("x")
      .map((event) => JSON.stringify(event))
      .join("\n"),
  );
  await run();
  // The hard one would take all of the longer time.
  await user.follow(await user.type("check hard.jsonl --time-limit 0.1", 2), "", { FILE: "runs/latest/history.jsonl" });
});

test("after a local run without a leader, the advised commands show its boards [bench/first-leader.ts]", async () => {
  user.write("lab.yaml", "boards: [solo]\n");
  onTestFinished(noteCall(user.shell.folder, { bench: "local:lab.yaml" }));
  const message = await messageWithoutLeader({ kind: "local", bench: parseBench(user.read("lab.yaml"), "lab.yaml") });
  await user.follow(message, "up");
  await user.start(commandsIn(message, "watch").join(), "solo");
});

test("from a board's log, advice leads to the card of another cluster, and lets it join [device/board/board.ts]", async () => {
  const up = "up --bench three-boards --data";
  for (const data of ["foreign", "own"]) {
    await user.start(`${up} ${data}`);
    await user.type(`put x ${data} --timeout 1m`, 0);
    await expect.poll(async () => (await user.type("status --json")).match(/"founding"/g)).toHaveLength(3);
    await user.stop();
  }
  user.sh("rm -r own/pi-1; mv foreign/pi-1 own");
  await user.start(`${up} own`);
  const [line] = await vi.waitUntil(
    () => /.*separately bootstrapped clusters.*/.exec(user.read("own/logs/pi-1.log")),
    60_000,
  );
  const status = () => user.type(commandsIn(line.replaceAll("\\", "")).join());
  const [option] = await vi.waitUntil(async () => /--rejoin\s+pi-1/.exec(await status()), 60_000);
  await user.stop();
  await user.start(`${up} own ${option}`);
  await expect.poll(status).toMatch(/pi-1 .*(follower|leader)/);
  expect(await status()).not.toContain("bootstrapped");
  expect(await user.type("get x --timeout 1m", 0)).toContain("own");
});

test("the example grades a class [cli/lab/lab.ts]", async () => {
  await user.type("lab 14 --once");
  renameSync(user.path("my-labs"), user.path("class"));
  await user.type(commandsIn(await user.type("lab --csv grades.csv", 64)).join());
  expect(user.read("grades.csv")).toContain("14");
});

test("from init to a running bench, each step names the next [cli/keys/next-step.ts, cli/local/up.ts]", async () => {
  const next = await user.type("init 'my lab' --bench three-boards --client anna", 0);
  user.remove("my lab/keys/pi-2.pem");
  await user.follow(await user.type(commandsIn(next).join(), 64));
  const instructions = await user.follow(next);
  await user.type("put ready 1 --as anna --timeout 1m", 0);
  await user.follow(instructions.replaceAll(/ (reads|ends it)$/gm, ""));
  await user.follow(user.read("my lab/bench.yaml"), "init");
});

test("on the advised bench, both groups have a broker [cli/local/faults.ts]", async () => {
  const partition = "partition 'pi-1,pi-2 | pi-3,pi-4,pi-5'";
  await user.start("up");
  const message = await user.type(partition, 0);
  await user.stop();
  await user.follow(message);
  expect(await user.type(partition, 0)).not.toContain("isolated");
});

test("advice leads from a run to the rack's broker [runs/tester/board-runs.ts, cluster/access.ts, bench/rack/open.ts, setup/doctor/brokers.ts]", async () => {
  const file = "my rack/lab.yaml";
  user.write(file, `boards: 1\nbrokers: [{ name: hub, address: "127.0.0.1:${await freePort()}" }]\n`);
  const own = `test -w echo --bench 'rack:${file}' -- python3 echo.py`;
  await user.follow(await user.type(own), "init");
  user.remove("my rack/keys/controller.pem");
  await user.follow(await user.type(own), "init");
  user.edit(file, "127.0.0.1", "127.0.0.2");
  const doctor = commandsIn(await user.type(`run short.yaml --bench 'rack:${file}'`), "doctor").join();
  const noBroker = await user.type(doctor);
  await user.follow(noBroker, "broker");
  await user.follow(await user.type(doctor), "init");
  await user.stop();
  await user.follow(noBroker, "broker");
  expect(await user.type(doctor)).toMatch(/brokers +(ok|warning)/);
});

test.skipIf(skipsCards)(
  "a card is written after each advice [setup/cards/addresses.ts, setup/cards/board-card.ts, cli/keys/next-step.ts]",
  async () => {
    const file = "my rack/bench.yaml";
    user.write(file, "boards: 1\nbrokers: [{ name: hub, address: 192.0.2.0 }]\n");
    makeStockImage(user.path("stock.img"), cloudInitFiles);
    const next = commandsIn(await user.type("init 'my rack'", 0)).join();
    user.write("node.tar.gz", nodeArchive("node-v26.1.0-linux-arm64"));
    const flash = next.replace("FILE --drive DRIVE", "stock.img --node node.tar.gz --out card.img --yes");
    const message = await user.type(flash, 64);
    user.edit(file, "0.2.0", "0.2.1");
    await user.follow(message);
    for (const harm of [
      () => user.edit(file, "0.2.1", "0.2.2"),
      () => user.remove("my rack/keys/pi-1.pem"),
      () => user.write("my rack/keys/hub.pem", "garbage"),
    ]) {
      await user.type(`${flash} --dry-run`, 0);
      harm();
      await user.follow(await user.type(flash, 64));
    }
    await user.type(flash, 0);
  },
);

test("a rack gets the keys that it lacks [setup/doctor/keys.ts]", async () => {
  user.write("bench.yaml", "boards: 1\n");
  const bench = parseBench(user.read("bench.yaml"), "bench.yaml");
  const check = () => checkKeys(bench, user.path("keys"), { now: new Date(), isOpenToOthers: true });
  await user.follow(check()[0]?.advice ?? "");
  expect(check()).toMatchObject([{ condition: "ok" }]);
});

test("a board gets the keys that it lacks [device/board/configuration/configuration-rules.ts]", async () => {
  const text = `board: pi-1
boards: [{ name: pi-1, inbox: hub }]
brokers: [{ name: hub, url: "mqtt://192.0.2.1:1883" }]
serves: { broker: hub, host: 0.0.0.0, port: 1883 }
redis: { host: 0.0.0.0, port: 6379 }
`;
  const parse = async (yaml: string) => parseBoardConfiguration(yaml, user.path("board.yaml"), {});
  const message = await parse(text).then(() => "", messageOf);
  expect(message.match(/adrift init/g)).toHaveLength(3);
  await user.follow(message);
  readKeys(user.path("keys"), "pi-1");
  await parse(`${text.replace("mqtt:", "mqtts:")}keys: ${JSON.stringify(keyFiles("keys", "pi-1"))}`);
});

test.each([
  [
    "a private key",
    "keys/client.key.pem",
    "status --broker mqtts://127.0.0.1:PORT --cluster a --keys keys --timeout 1ms",
  ],
  ["a private key", "keys/pi-1.key.pem", "init"],
  ["the authority's key", "keys/authority.key.pem", "doctor --json"],
  ["a program", "echo.py", "test -w echo --node-count 1 --time-limit 1 -- ./echo.py"],
])("the advised chmod cures the mode of %s (%s)", async (_, file, words) => {
  const command = words.replace("PORT", String(await freePort()));
  user.write("bench.yaml", "boards: 1\n");
  user.write("echo.py", `#!/usr/bin/env python3\n${python}`);
  await user.type("init", 0);
  chmodSync(user.path(file), 0o644);
  user.followInShell(await user.type(command), "chmod");
  expect(await user.type(command)).not.toContain("chmod");
});
