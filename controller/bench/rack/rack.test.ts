import { describe, expect, it } from "vitest";
import type { KeyValueOperation } from "../../../device/client/key-value-call.ts";
import { parseBench } from "../../../hardware/bench.ts";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import type { BenchClient } from "../../base/bench.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { rackAccess, urlOf } from "../cluster/access.ts";
import type { CommandHost, CommandResult } from "../cutters/cutter-context.ts";
import { RackMachines } from "./machines.ts";
import { RunKeys } from "./run-keys.ts";

describe("the addresses of a rack's brokers", () => {
  const folder = useTemporaryFolder();

  it("given an address without a port, then the default port is used, which depends on keys", () => {
    expect(urlOf("192.168.7.2", false)).toBe("mqtt://192.168.7.2:1883");
    expect(urlOf("lab.local:2000", true)).toBe("mqtts://lab.local:2000");
    expect(urlOf("[fe80::1]:1884", true)).toBe("mqtts://[fe80::1]:1884");
    expect(urlOf("fe80::1", true)).toBe("mqtts://[fe80::1]:8883");
  });

  it("given a broker on a board, then it has the board's address", () => {
    const bench = parseBench("boards: [{ name: a, address: 10.0.0.1 }]\nbrokers: [{ name: q, board: a }]", "x.yaml");
    expect(rackAccess(bench, folder).brokers).toEqual([{ name: "q", url: "mqtt://10.0.0.1:1883" }]);
  });

  it("given a broker without an address, then the error says what to add", () => {
    expect(() => rackAccess(parseBench("boards: 3", "table.yaml"), folder)).toThrow(
      'The broker broker of table has no address. Add it to the bench\'s file, as in "brokers: [{ name: broker, address: 192.168.7.2 }]".',
    );
  });
});

describe("a run's own keys", () => {
  it("given two runs, then neither sees the other's keys, and each deletes only its own", async () => {
    const store = new Map<string, unknown>();
    const client: BenchClient = {
      perform(operation: KeyValueOperation) {
        if (operation.op === "write") store.set(operation.key, operation.value);
        if (operation.op === "delete") store.delete(operation.key);
        const result = operation.op === "read" ? (store.get(operation.key) ?? null) : null;
        return Promise.resolve({ type: "ok", result: result as string | null });
      },
      close: () => Promise.resolve(),
    };
    const cluster = { connectClient: () => Promise.resolve(client) };
    const { workload } = parseExperiment("duration: 1s\n", "short.yaml");
    const [one, other] = [new RunKeys("1", cluster), new RunKeys("2", cluster)];
    const [ann, bob] = [await one.connectClient("ann", workload), await other.connectClient("bob", workload)];
    await ann.perform({ op: "write", key: "x", value: 1 });
    await bob.perform({ op: "write", key: "x", value: 2 });
    expect(await ann.perform({ op: "read", key: "x" })).toEqual({ type: "ok", result: 1 });
    await one.clear();
    expect(store).toEqual(new Map([["run-2/x", 2]]));
  });
});

describe("the boards of a rack", () => {
  const power = { switchOff: () => Promise.resolve(), switchOn: () => Promise.resolve() };

  function boardThatAnswers(result: CommandResult) {
    const commands: string[] = [];
    const host: CommandHost = {
      name: "pi-1 (ssh 10.0.0.1)",
      place: { kind: "ssh", host: "10.0.0.1", user: null },
      run(command) {
        commands.push(command.slice(4).join(" "));
        return Promise.resolve(result);
      },
      hold: () => {
        throw new Error("Nothing is held.");
      },
    };
    const bench = parseBench("boards: 3", "table.yaml");
    return { machines: new RackMachines(bench, () => host, power), commands };
  }

  it("given a crash, then the process is killed, and systemd does not restart it until it is started", async () => {
    const { machines, commands } = boardThatAnswers({ status: 0, out: "", err: "" });
    await machines.kill("pi-1");
    expect(machines.running).toEqual(["pi-2", "pi-3"]);
    await machines.start("pi-1");
    expect(commands).toEqual([
      "sh -ec systemctl kill --signal=KILL adrift.service; systemctl stop adrift.service",
      "systemctl start adrift.service",
    ]);
  });

  it("given a paused board, then it does not run, and is resumed at the end of the run", async () => {
    const { machines, commands } = boardThatAnswers({ status: 0, out: "", err: "" });
    await machines.pause("pi-1");
    expect(machines.running).toEqual(["pi-2", "pi-3"]);
    expect(await machines.startAll()).toEqual([]);
    expect(machines.running).toEqual(["pi-1", "pi-2", "pi-3"]);
    expect(commands).toEqual([
      expect.stringMatching(/notify WATCHDOG_USEC=3600000000; systemctl kill -s STOP adrift.service$/),
      expect.stringMatching(/systemctl kill -s CONT adrift.service; notify "\$usual"$/),
    ]);
  });

  it("given a board that an earlier run has left paused, then the next run lets it continue", async () => {
    const { machines, commands } = boardThatAnswers({ status: 0, out: "active\n", err: "" });
    expect(await machines.startIfStopped("pi-1")).toBe(false);
    expect(commands.at(-1)).toContain("kill -s CONT");
  });

  it("given a paused board that is killed, when the pause ends, then nothing is sent to the stopped service", async () => {
    const { machines, commands } = boardThatAnswers({ status: 0, out: "", err: "" });
    await machines.pause("pi-1");
    await machines.kill("pi-1");
    await machines.resume("pi-1");
    expect(commands.at(-1)).toMatch(/; systemctl stop adrift.service$/);
  });

  it("given a board that rejects the command, then the error names the board and the reason", async () => {
    const { machines } = boardThatAnswers({ status: 1, out: "", err: "sudo: a password is required\n" });
    await expect(machines.pause("pi-1")).rejects.toThrow(
      "pi-1 (ssh 10.0.0.1): a pause failed with 1: sudo: a password is required",
    );
  });
});
