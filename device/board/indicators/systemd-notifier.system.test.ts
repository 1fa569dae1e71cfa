import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { temporaryFolder } from "../../../test/folders.fixture.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { SystemdNotifier } from "./systemd-notifier.ts";

/** Receives notifications like systemd. Closes the descriptors sent by `systemd-notify`, which waits for that. */
const notificationServer = `
import array, os, socket, sys
server = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
server.bind(sys.argv[1])
while True:
    text, ancillary, _, _ = server.recvmsg(4096, socket.CMSG_SPACE(64))
    for _, _, numbers in ancillary:
        for number in array.array("i", numbers[:len(numbers) // 4 * 4]):
            os.close(number)
    print(text.decode(), flush=True)
`;

describe.skipIf(lacks("systemd-notify", "python3"))("given a server that receives notifications like systemd", () => {
  let folder = "";
  let systemd: ChildProcess;
  let received: string[] = [];
  let failures: string[] = [];
  let notifier: SystemdNotifier | null = null;

  beforeEach(async () => {
    folder = temporaryFolder();
    [received, failures] = [[], []];
    systemd = spawn("python3", ["-c", notificationServer, join(folder, "socket")], {
      stdio: ["ignore", "pipe", "ignore"],
    });
    systemd.stdout?.on("data", (text: Buffer) => void received.push(...text.toString().trim().split("\n")));
    await expect.poll(() => existsSync(join(folder, "socket"))).toBe(true);
  });
  afterEach(async () => {
    notifier?.close();
    if (systemd.exitCode === null && systemd.signalCode === null) {
      systemd.kill();
      await once(systemd, "exit");
    }
  });

  function start(describe: () => string | null, watchdog: Record<string, string> = {}): SystemdNotifier {
    const environment = { PATH: process.env["PATH"], NOTIFY_SOCKET: join(folder, "socket"), ...watchdog };
    notifier = new SystemdNotifier({ environment, describe, failed: (reason) => void failures.push(reason) });
    return notifier;
  }

  test("when the board has opened its log and later shuts down, then systemd is notified of both, once", async () => {
    let state: string | null = null;
    const started = start(() => state);
    started.changed();
    state = "follower of pi-2 in term 3, committed up to 8";
    started.changed();
    started.changed();
    await expect.poll(() => received).toContain("READY=1");
    started.close();
    await expect.poll(() => received).toContain("STOPPING=1");
    expect(received.filter((line) => line === "READY=1")).toHaveLength(1);
    expect(received).toContain(`STATUS=${state}`);
    expect(failures).toEqual([]);
  });

  test("when systemd has a watchdog, then it receives regular notifications and the current status", async () => {
    let state = "candidate in term 4";
    start(() => state, { WATCHDOG_USEC: "150000", WATCHDOG_PID: String(process.pid) });
    await expect.poll(() => received.filter((line) => line === "WATCHDOG=1").length).toBeGreaterThan(2);
    state = "leader in term 4";
    await expect.poll(() => received).toContain("STATUS=leader in term 4");
  });

  test("when the watchdog is for another process, then it receives no notifications", async () => {
    start(() => "follower", { WATCHDOG_USEC: "30000", WATCHDOG_PID: "1" }).changed();
    await expect.poll(() => received).toContain("READY=1");
    expect(received).not.toContain("WATCHDOG=1");
  });

  test("when systemd's socket is gone, then one failure is reported", async () => {
    systemd.kill();
    await once(systemd, "exit");
    rmSync(join(folder, "socket"));
    start(() => "follower", { WATCHDOG_USEC: "30000" }).changed();
    await expect.poll(() => failures).toEqual([expect.stringContaining("systemd cannot be notified")]);
  });
});
