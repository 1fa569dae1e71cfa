import { spawn, spawnSync } from "node:child_process";
import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { type Ended, runInShell } from "../../base/shell.fixture.ts";
import { exitStatus, UserError } from "../../base/shell.ts";
import { SimavrBoard, simavrParts } from "../../bench/cutters/relay/avr-board.fixture.ts";
import { relayHex } from "../../bench/cutters/relay/relay-firmware.fixture.ts";
import { type FlashRelayOptions, flashRelay } from "./flash-relay.ts";

describe("adrift flash relay, with a fake avrdude", () => {
  let folder: string;

  beforeEach(() => {
    folder = temporaryFolder();
    vi.stubEnv("PATH", `${folder}${delimiter}${process.env["PATH"]}`);
  });
  afterEach(() => {
    vi.unstubAllEnvs();
  });

  const calls = (): string => readFileSync(join(folder, "calls"), "utf8");
  function fakeAvrdude(body: string): void {
    const path = join(folder, "avrdude");
    writeFileSync(path, `#!/bin/sh\necho "$@" >> "${join(folder, "calls")}"\n${body}\n`);
    chmodSync(path, 0o755);
  }

  test("given a dry run without a board, then it prints what it would do and does nothing", async () => {
    fakeAvrdude("exit 0");
    const { status, out, err } = await run({ port: "/dev/adrift-nowhere", dryRun: true });
    expect([status, out]).toEqual([exitStatus.done, "Nothing was written.\n"]);
    expect(err).toMatch(/avrdude -c arduino -p m328p -P \/dev\/adrift-nowhere .*flash:w:.*relay\.hex:i/);
    expect(calls).toThrow(/ENOENT/);
  });

  test("given an unknown port, then the error says how to find the right one", async () => {
    await expect(run({ port: "/dev/adrift-nowhere", yes: true })).rejects.toThrow(UserError);
  });

  test("given an answer other than yes, then nothing is written", async () => {
    fakeAvrdude("exit 0");
    expect(await run({ port: "/dev/null" }, "no\n")).toMatchObject({
      status: exitStatus.failed,
      err: expect.stringMatching(/Nothing was written\.\n$/),
    });
    expect(calls).toThrow(/ENOENT/);
  });

  test("given no avrdude, then the error says how to install it", async () => {
    vi.stubEnv("PATH", folder);
    await expect(run({ port: "/dev/null", yes: true })).rejects.toThrow(/apt install avrdude.*dnf install avrdude/);
  });

  test("given no avrdude, then the command does not wait for the time limit of the writing", () => {
    const adrift = fileURLToPath(new URL("../../../bin/adrift.mjs", import.meta.url));
    const args = [adrift, "flash", "relay", "--port", "/dev/null", "--yes"];
    const { status } = spawnSync(process.execPath, args, { env: { ...process.env, PATH: folder }, timeout: 50_000 });
    expect(status).toBe(exitStatus.failed);
  });

  // From the format strings in the binary of avrdude 7.1.
  test.each([
    ["attempt 10 of 10: not in sync: resp=0x00", /boot loader of an Arduino Uno/],
    ["cannot open port /dev/null: Permission denied", /dialout/],
    ["cannot open port /dev/null: Device or resource busy", /Another program uses/],
    ["verification mismatch", /could not write the firmware: .*verification mismatch/],
  ])("given that avrdude fails with %s, then the error explains the reason", async (says, reason) => {
    fakeAvrdude(`echo "avrdude: ${says}" >&2; exit 1`);
    await expect(run({ port: "/dev/null", yes: true })).rejects.toThrow(reason);
  });

  test.skipIf(lacks(...simavrParts))(
    "given a board, when the firmware is written, then it reports its identity",
    async () => {
      fakeAvrdude("exit 0");
      const board = await SimavrBoard.plugIn(relayHex);
      try {
        const { status, out } = await run({ port: board.path, json: true, yes: true });
        expect(status).toBe(exitStatus.done);
        expect(JSON.parse(out)).toMatchObject({
          isWritten: true,
          identity: { device: "adrift-relay 1.0.0, 6 channels" },
        });
        expect(calls()).toMatch(
          new RegExp(`^-c arduino -p m328p -P ${board.path} -b 115200 -D -U flash:w:\\S+relay.hex:i\\n$`),
        );
      } finally {
        await board.dispose();
      }
    },
  );
});

test.skipIf(lacks("avrdude", "socat"))(
  "given the real avrdude and a device that only echoes, then the error names the boot loader",
  async () => {
    const port = join(temporaryFolder(), "port");
    const device = spawn("socat", [`pty,raw,echo=0,link=${port}`, "pipe"]);
    onTestFinished(() => void device.kill());
    await vi.waitUntil(() => existsSync(port), { timeout: 30_000 });
    await expect(run({ port, yes: true })).rejects.toThrow(/boot loader of an Arduino Uno.*not in sync/s);
  },
);

function run(options: FlashRelayOptions, input = ""): Promise<Ended> {
  const place = { folder: tmpdir(), commandLine: "adrift flash relay" };
  return runInShell((shell) => flashRelay(shell, options), place, { input });
}
