import { chmodSync, writeFileSync } from "node:fs";
import { Socket } from "node:net";
import { join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { explainSsh } from "../controller/bench/cutters/hosts/ssh.ts";
import { type Login, SnmpFailure } from "../controller/bench/cutters/switch/snmp-failure.ts";
import { judgeBroker } from "../controller/bench/setup/doctor/brokers.ts";
import { platform } from "../device/board/platform.ts";
import { connect } from "../device/mqtt/client.ts";
import { privacyAdvice } from "../device/mqtt/system-advice.ts";
import { parseBench } from "../hardware/bench.ts";
import { temporaryFolder } from "./folders.fixture.ts";

describe.each(["darwin", "linux"])("given no route to a host on %s", (system) => {
  const error = new Error("connect EHOSTUNREACH 127.0.0.1:1");
  const { timing } = parseBench("boards: 3", "bench.yaml");
  const login = { management: { address: "switch" }, secrets: { file: "community" } } as Login;
  const failedSsh = { status: 255, out: "", err: "ssh: connect to host pi-1 port 22: No route to host" };

  function failToConnect(failure: Error): Promise<unknown> {
    const spy = vi.spyOn(Socket.prototype, "connect").mockImplementation(function (this: Socket) {
      return this.destroy(failure);
    });
    onTestFinished(() => spy.mockRestore());
    return connect({ cluster: "c", brokers: ["mqtt://127.0.0.1:1"], connectWithinMs: 1 }).catch(String);
  }

  test.each<[string, () => unknown]>([
    ["doctor", () => judgeBroker("broker", { kind: "unreachable", reason: error.message }, timing)],
    ["SSH", () => explainSsh(failedSsh, { kind: "ssh", host: "pi-1", user: null })],
    ["SNMP", () => new SnmpFailure(error, { change: null, hasAnswered: false }, login).message],
    ["a client", () => failToConnect(error)],
    // biome-ignore lint/suspicious/useErrorMessage: the error of Node has none
    ["a client of a name with two addresses", () => failToConnect(new AggregateError([error, error]))],
  ])("then %s names the permission only on macOS", async (_, report) => {
    const value = process.platform;
    Object.defineProperty(process, "platform", { value: system });
    onTestFinished(() => void Object.defineProperty(process, "platform", { value }));
    expect(JSON.stringify(await report()).includes("Local Network")).toBe(system === "darwin");
  });
});

test.runIf(platform.hasFileModes)(
  "given a key with the mode of all files below /mnt/c, then the advice is to move it",
  () => {
    const folder = temporaryFolder();
    const key = join(folder, "key");
    writeFileSync(key, "");
    expect(privacyAdvice(key)).toMatch(/^Run `chmod 600 .*`\.$/);
    chmodSync(key, 0o777);
    expect(privacyAdvice(key)).toMatch(/WSL.*move the folder.*metadata/);
  },
);
