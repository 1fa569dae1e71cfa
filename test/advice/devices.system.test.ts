/** Advice about relays, switches and brokers, with stand-ins for the devices. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, symlinkSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { noteCall } from "../../controller/base/advice.ts";
import { rackAccess } from "../../controller/bench/cluster/access.ts";
import { ClusterObserver } from "../../controller/bench/cluster/observer.ts";
import { openBrokerCutter } from "../../controller/bench/cutters/broker.ts";
import { closeCutter } from "../../controller/bench/cutters/deadline.ts";
import { Cutters } from "../../controller/bench/cutters/leases/cutters.ts";
import { openDevices } from "../../controller/bench/cutters/leases/cutters-opening.ts";
import { defaultLedgerFolder, Ledger } from "../../controller/bench/cutters/leases/ledger.ts";
import { SimavrBoard, simavrParts } from "../../controller/bench/cutters/relay/avr-board.fixture.ts";
import { relayHex } from "../../controller/bench/cutters/relay/relay-firmware.fixture.ts";
import { FakeRouter } from "../../controller/bench/cutters/switch/routeros.fixture.ts";
import { contextFor } from "../../controller/bench/cutters/switch/switch-bench.fixture.ts";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { parseBench } from "../../hardware/bench.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { messageWithoutLeader } from "./stand-ins.fixture.ts";
import { commandsIn, failureOf, setVariable, User, wordsOf } from "./user.fixture.ts";

let user: User;
beforeEach(() => {
  user = new User();
  setVariable("XDG_STATE_HOME", temporaryFolder());
  return noteCall(user.shell.folder, { bench: "lab.yaml" });
});
afterEach(() => user.leave());

const readBench = () => parseBench(user.read("lab.yaml"), "lab.yaml");
const doctor = () => user.type("doctor --bench lab.yaml");

test.skipIf(lacks(...simavrParts)).each([
  ["adrift", "[cutters/relay/relay-adrift.ts]"],
  ["firmata", "[cutters/relay/relay-firmata.ts]"],
])("a silent microcontroller that should run %s answers after the advised flash %s", async (firmware) => {
  const [silent, flashed] = await Promise.all([SimavrBoard.plugIn(relayHex), SimavrBoard.plugIn(relayHex)]);
  for (const board of [silent, flashed]) onTestFinished(() => board.dispose());
  silent.troubles.silent.begin();
  const port = user.path("serial");
  symlinkSync(silent.path, port);
  user.standIn("avrdude", `case "$*" in *"-P ${port} "*relay.hex:i) ln -sf ${flashed.path} ${port} ;; esac`);
  user.write(
    "lab.yaml",
    `boards: 1
cutters: [{ name: relays, driver: relay, serialPort: ${port}, firmware: ${firmware} }]
cables: [{ name: pi-1, ends: [pi-1, "switch:1"], cutter: "relays:2" }]\n`,
  );
  const message = await doctor();
  await user.follow(message, "flash", { PORT: port });
  for (const [, advised] of message.matchAll(/"firmware:\s+(\w+)"/g))
    user.edit("lab.yaml", /firmware: \w+/, `firmware: ${advised}`);
  expect(await doctor()).toMatch(/ok .*adrift-relay/);
});

describe("given a managed switch", () => {
  let router: FakeRouter;
  beforeEach(async () => {
    router = await FakeRouter.start();
    const management = { ...router.management(), passwordFile: `${router.folder}/password` };
    user.write(
      "lab.yaml",
      JSON.stringify({
        boards: [{ name: "pi-1" }, { name: "pi-2", power: "poe:ether3" }],
        switches: [{ name: "switch", ports: ["ether1", "ether2", "ether3"] }],
        cutters: [{ name: "ports", driver: "switch", switch: "switch", ...management }],
        cutter: "hand",
        powerSources: [{ name: "poe", driver: "poe", ...management }],
        cables: [1, 2].map((port) => ({
          name: `pi-${port}`,
          ends: [`pi-${port}`, `switch:ether${port + 1}`],
          cutter: "ports",
        })),
      }),
    );
    return () => router.dispose();
  });

  test("when it fails at the end of a run and recovers, then the advised heal restores cable and power [cutters/leases/cutters.ts, setup/doctor/cutters.ts]", async () => {
    const bench = readBench();
    const context = { ...contextFor(user.shell.folder, []), bench };
    const ledger = await Ledger.open(defaultLedgerFolder());
    // Without a cut healer, which would heal before the user can.
    const parts = { healer: null, lock: { release: async () => undefined }, leaseMs: 60_000, log: () => undefined };
    const cutters = new Cutters({ ...parts, bench, context, ledger, open: await openDevices(bench, context) });
    await cutters.cut("pi-1", "both");
    await cutters.switchOff("pi-2");
    router.behave("lying");
    const { leftovers } = await cutters.close();
    router.behave("well");
    // The cuts of a running process are not left over, so they pass to one that has ended.
    for (const { path, entry } of await ledger.list()) {
      await ledger.remove(path);
      if (entry !== null) await ledger.add({ ...entry, owner: { ...entry.owner, pid: spawnSync("true").pid } });
    }
    const [finding = ""] = /run\s+that\s+cut\s+it[\s\S]*?heals\s+it/.exec(await doctor()) ?? [];
    const messages = [...leftovers, finding];
    expect(messages.flatMap((message) => commandsIn(message))).toHaveLength(3);
    await user.follow(messages.join("\n"));
    expect(router.ports).toMatchObject([{}, { disabled: "false" }, { "poe-out": "auto-on" }]);
  });

  test("when others can read its password, then the advised chmod cures that", async () => {
    chmodSync(`${router.folder}/password`, 0o644);
    user.followInShell(await user.type("doctor --bench lab.yaml --json"), "chmod");
    expect(await doctor()).not.toContain("chmod");
  });
});

test("when others have access to the ledger of cuts, then it opens after the advised chmod", async () => {
  const open = () => Ledger.open(defaultLedgerFolder());
  chmodSync((await open()).folder, 0o777);
  user.followInShell(await failureOf(open), "chmod");
  await open();
});

describe("given a rack's broker", () => {
  let port: number;
  const settings = () => ({ bench: readBench(), ...rackAccess(readBench(), user.shell.folder) });
  const startAsDoctorAdvises = async (message: string) =>
    user.follow(await user.follow(message, "doctor", {}, 1), "broker");

  beforeEach(async () => {
    port = await freePort();
    user.write("lab.yaml", `boards: 2\nbrokers: [{ name: hub, address: "127.0.0.1:${port}" }]\n`);
  });

  test("when it ends during a run, then advice leads to its start [bench/broker-outages.ts, cluster/observer.ts]", async () => {
    await user.start(`broker --bench lab.yaml --port ${port}`);
    const observer = await ClusterObserver.connect(settings());
    onTestFinished(() => observer.close());
    await user.stop();
    const connect = () =>
      observer.connectCalling("anna", { timeoutUs: 1_000_000, retryAfterUs: 500_000 }, settings().brokers);
    const message = await failureOf(connect);
    const brokerOutages = () => [{ broker: "hub", fromUs: 0, toUs: null }];
    expect(commandsIn(await messageWithoutLeader({ kind: "rack", bench: readBench(), brokerOutages }))).toEqual(
      commandsIn(message, "doctor"),
    );
    await startAsDoctorAdvises(message);
    await (await connect()).close();
  });

  test.skipIf(lacks("mosquitto"))(
    "when it is Mosquitto, then advice leads to one that withholds messages [cutters/broker.ts]",
    async () => {
      const written = await user.type(`broker --bench lab.yaml --port ${port} --mosquitto --write mosquitto`, 0);
      const [program = "", ...words] = wordsOf(/mosquitto -c .*/.exec(written)?.[0] ?? "");
      const mosquitto = spawn(program, words, { stdio: "ignore" });
      onTestFinished(() => void mosquitto.kill());
      const cutter = openBrokerCutter(settings());
      onTestFinished(() => closeCutter(cutter));
      const withhold = () => failureOf(() => cutter.withhold("pi-1", "pi-2", 1_000));
      await expect.poll(withhold).toContain("does not answer");
      const message = await withhold();
      mosquitto.kill();
      await once(mosquitto, "exit");
      await startAsDoctorAdvises(message);
      await expect.poll(withhold).toBe("");
    },
  );
});
