/** The commands that messages name for a running rack, typed in another folder than the rack's. */

import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { noteCall } from "../../controller/base/advice.ts";
import { version } from "../../controller/base/version.ts";
import { EventLog } from "../../controller/bench/running/event-log/event-log.ts";
import { RackOfProcesses, rackParts } from "../../controller/bench/setup/deploy/rack-of-processes.fixture.ts";
import { Threads } from "../../device/board/gateways/threads.ts";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { messageWithoutLeader } from "./stand-ins.fixture.ts";
import { commandsIn, failureOf, User } from "./user.fixture.ts";

describe.skipIf(lacks(...rackParts))("given a rack", () => {
  const user = new User();
  let rack: RackOfProcesses;
  const client = (words: string, status?: number, timeout = "1m") =>
    user.type(`${words} --bench ${rack.benchFile} --as anna --timeout ${timeout}`, status);
  const doctor = () => user.type(`doctor --bench ${rack.benchFile}`);
  const run = (words: string, status?: number) => user.type(`run ${words} --bench rack:${rack.benchFile}`, status);
  const configurationOf = (board: string) => join(rack.folder, board, "etc/adrift/board.yaml");
  const setInBench = (line: string) =>
    user.edit(rack.benchFile, new RegExp(`${line.split(":")[0]}:.*\n|$`), `${line}\n`);
  const until = (ask: () => Promise<string>, fault: RegExp) =>
    vi.waitFor(async () => {
      const message = await ask();
      expect(message).toMatch(fault);
      return message;
    }, 120_000);

  async function restart(board: string): Promise<void> {
    await rack.control(board, "stop");
    await rack.control(board, "start");
  }

  /** Boards do not know the bench's file, so their advice is for its folder. */
  async function followAtRack(message: string): Promise<void> {
    const there = new User();
    onTestFinished(() => there.leave());
    there.sh(`cp -a ${rack.benchFile} ${rack.folder}/keys .`);
    await there.follow(message);
  }

  /** Lets functions that a test calls directly advise as they do within a command. */
  const withinCommand = () => onTestFinished(noteCall(user.shell.folder, { bench: rack.benchFile, as: "anna" }));

  async function changeVersion(): Promise<string> {
    user.write(join(rack.folder, "pi-1/opt/adrift/board.mjs"), rack.program.replaceAll(version, "9.9.9"));
    await restart("pi-1");
    return await until(doctor, /Bring\s+all/);
  }

  beforeAll(async () => {
    rack = await RackOfProcesses.start();
    user.write("short.yaml", "duration: 1s\n");
    await client("put founded 1", 0);
  });
  afterAll(async () => {
    await rack?.stop();
    await user.leave();
  });

  test("when it lacks a port, then the advised deploy opens it [bench/rack/ports.ts, cli/services/event-log/topics.ts]", async () => {
    user.write("log.yaml", "duration: 1s\nworkload: { kind: event-log }\n");
    const message = await client("topics groups", 64);
    expect(commandsIn(await run("log.yaml"))).toEqual(commandsIn(message));
    // The boards share this machine, so each must keep its own host.
    for (const { name, address } of rack.bench.boards)
      user.edit(configurationOf(name), /$/, `kafka: { host: ${address}, port: 0 }\n`);
    setInBench(`protocols: { kafka: { port: ${await freePort()} } }`);
    await user.follow(message);
    await until(() => client("topics groups"), /no groups/);
  });

  test.each([
    ["topics", "[cli/services/event-log/actions.ts]"],
    ["topics describe unheard-of", "[bench/running/event-log/lookup.ts]"],
    ["topics describe", "[cli/services/event-log/topics.ts]"],
    ["topics list orders", "[cli/services/event-log/topics.ts]"],
    ["tree set /a", "[cli/client/tree.ts]"],
    ["identify pi-1", "[cli/rack/identify.ts]"],
  ])("then adrift %s names a command that succeeds %s", async (command) => {
    await user.follow(await client(command), "", { NAME: "orders", TOPIC: "orders", PATH: "/a" });
  });

  test("when a topic's setting is in a file, then the advised command takes it [device/spelling/foreign-words.ts]", async () => {
    user.write("wrong.yaml", "duration: 1s\nretention.ms: 7d\n");
    await client(
      commandsIn(await user.type("run wrong.yaml", 64))
        .join()
        .replace("NAME=VALUE", "retention.ms=7d"),
      0,
    );
    expect(await client("topics describe TOPIC")).toMatch(/retention\.ms +604800000/);
  });

  test("when a board has another version, then the advised deploy updates it [setup/doctor/boards.ts]", async () => {
    const message = await changeVersion();
    await user.follow(message, "deploy");
    expect(await doctor()).not.toContain("9.9.9");
  });

  test("when a board lacks its program for scripts, then its advice installs it [device/board/gateways/threads.ts]", async () => {
    const programs = join(rack.folder, "pi-1/opt/adrift");
    user.remove(join(programs, "lua.mjs"));
    const threads = new Threads(programs);
    onTestFinished(() => threads.close());
    const start = () => threads.start("lua").receive()?.reason ?? "";
    await followAtRack(start());
    expect(start()).toBe("");
  });

  test("when the confirmation of a new topic is lost, then the advised command shows the topic [bench/running/event-log/event-log.ts]", async () => {
    withinCommand();
    const ports = {
      directory: async () => ({ board: { host: "pi-1", port: 9092 } }),
      ask: () => client("topics create unconfirmed", 0).then(() => ({ topics: [] })),
    };
    const message = await failureOf(() => new EventLog(null, ports, 1_000).create({ name: "unconfirmed" }));
    expect(await user.follow(message)).toContain("unconfirmed");
  });

  test("when the boards have another replication, then the advised deploy changes it [cluster/replication.ts]", async () => {
    const message = await run("short.yaml --replication pull");
    user.edit(configurationOf("pi-1"), /^raft:.*\n( .*\n)*/m, "raft: { replication: pull }\n");
    await restart("pi-1");
    expect(commandsIn(await until(doctor, /same\s+kind/), "deploy")).toEqual(commandsIn(message));
    setInBench(/raft: \{.*?\}/.exec(message)?.[0] ?? "");
    await user.follow(message);
    expect(await run("short.yaml --replication pull")).toContain("Stored in");
  });

  test("then the report's command repeats a run [report/html.ts]", async () => {
    const [command = ""] =
      /<pre class="command">npx --no-install adrift run[^<]*/.exec(user.read("runs/latest/report.html")) ?? [];
    expect(await user.type(commandsIn(command).join())).toContain("Stored in");
  });

  test("when a run was killed, then the advised check judges it [runs/opened-run.ts]", async () => {
    user.edit("runs/latest/run.json", /"durationUs": \d+/, '"durationUs": 0');
    await user.follow(await user.type("open latest --export site", 64));
  });

  test("when boards are off, then the advised status shows them [setup/doctor/boards.ts, bench/running/event-log/lookup.ts, bench/running/event-log/event-log.ts]", async () => {
    await user.follow(await user.type(`status --bench ${rack.benchFile}`, 64));
    const closed = `topics create late --address 127.0.0.1:${await freePort()}`;
    const noPort = await until(() => client(closed, undefined, "3s"), /No board serves/);
    for (const board of ["pi-2", "pi-3"]) await rack.control(board, "stop");
    const messages = [
      noPort,
      await until(doctor, /no\s+board\s+leads/),
      await until(() => client("topics", undefined, "5s"), /adrift status/),
    ];
    for (const message of messages) expect(await user.follow(message, "status", {}, 1)).toMatch(/pi-2 +offline/);
  });

  test("when a run then finds no leader, then the advised commands show why [bench/first-leader.ts]", async () => {
    withinCommand();
    const message = await messageWithoutLeader({ kind: "rack", bench: rack.bench });
    expect(await user.follow(message, "doctor", {}, 1)).toMatch(/pi-2.*offline/);
    await user.start(commandsIn(message, "watch").join(), "offline");
  });
});
