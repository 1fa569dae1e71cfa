/** Runs the real programs for which the tests of racks have fakes. */

import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { endOf } from "../../controller/base/command.fixture.ts";
import { RackMachines } from "../../controller/bench/rack/machines.ts";
import { probeSystem } from "../../controller/bench/setup/doctor/system-probe.ts";
import { judgeSystem } from "../../controller/bench/setup/doctor/systems.ts";
import { parseBench } from "../../hardware/bench.ts";
import { useTemporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { Home, homeParts } from "./home.fixture.ts";

const install = "[Install]\nWantedBy=multi-user.target";
/** How systemd starts, watches and restarts a board. */
const supervision = readFileSync("hardware/image/adrift.service", "utf8").match(/^(Type|Notify|Restart|Watchdog).*/gm);
const board = "echo started; while systemd-notify --ready WATCHDOG=1; do sleep 1; done";
const units = {
  daemon: `[Service]\nExecStart=/bin/sleep infinity\n${install}`,
  job: `[Service]\nType=oneshot\nExecStart=/bin/sleep infinity\n${install}`,
  adrift: `[Service]\nExecStart=/bin/sh -c "${board}"\n${supervision?.join("\n")}`,
};

/** They leave the service stopped and disabled, as they find it. */
const changes = [
  "kill --signal=KILL daemon.service",
  "try-reload-or-restart daemon.service",
  "enable daemon.service",
  "kill --signal=KILL daemon.service",
  "start daemon.service",
  "start --no-block daemon.service",
  "kill -s STOP daemon.service",
  "kill -s CONT daemon.service",
  "restart daemon.service",
  "disable daemon.service",
  "stop daemon.service",
  "stop daemon.service",
  "--quiet enable --now daemon.service",
  "disable --now daemon.service",
];
const queries = [
  "is-active daemon",
  "is-enabled daemon",
  "--quiet is-enabled daemon",
  "show --property=MainPID --value daemon",
];

describe.skipIf(lacks(...homeParts))("given a machine with the real systemd", () => {
  const home = new Home(useTemporaryFolder());
  const guest = home.guest("laptop");
  const host = {
    name: "guest",
    async run(command: readonly string[]) {
      const { status, ...output } = await endOf(guest.spawn(...command));
      return { status: status ?? 128, ...output };
    },
  };
  const write = (path: string, text: string) => guest.sh(`cat >${path} <<'END'\n${text}\nEND`);
  const show = async (name: string) => (await guest.sh(`systemctl show --property=${name} --value adrift`)).trim();

  beforeAll(async () => {
    await home.open();
    for (const [name, text] of Object.entries(units)) await write(`/etc/systemd/system/${name}.service`, text);
    await write("/root/fake", readFileSync("test/rack/system/systemctl.sh", "utf8"));
    await guest.sh("mkdir /etc/enabled; systemctl daemon-reload");
  });
  afterAll(() => home.close());

  /** Each command with its output and exit status. */
  async function transcriptOf(systemctl: string, commands: readonly string[]): Promise<string> {
    const lines = commands.map((words) => `echo '> ${words}'; ${systemctl} ${words} || echo "status $?"`);
    return (await guest.sh(lines.join("\n"))).replaceAll(/^[1-9]\d*$/gm, "PID");
  }

  test("when a service is changed, then the fake systemctl answers as the real one does", async () => {
    const commands = changes.flatMap((change) => [change, ...queries]);
    expect(await transcriptOf("sh /root/fake", commands)).toBe(await transcriptOf("systemctl", commands));
  });

  test.each(["systemctl", "sh /root/fake"])("while a oneshot service runs, %s calls it activating", async (program) => {
    await guest.sh(`${program} start --no-block job`);
    await expect.poll(() => transcriptOf(program, ["is-active job"])).toContain("activating\nstatus 3");
  });

  test("when a run pauses and crashes a board, then systemd leaves it so, and the next run starts it", async () => {
    const power = { switchOff: vi.fn(), switchOn: vi.fn() };
    const machines = new RackMachines(parseBench("boards: 3", "bench.yaml"), () => host, power);
    await machines.start("pi-1");
    const [pid, watchdog] = [await show("MainPID"), await show("WatchdogUSec")];
    const state = () => guest.sh(`grep ^State: /proc/${pid}/status`);

    await machines.pause("pi-1");
    await expect.poll(state).toContain("stopped");
    expect(await show("WatchdogUSec")).toBe("1h");
    await machines.resume("pi-1");
    expect(await state()).not.toContain("stopped");
    expect(await show("WatchdogUSec")).toBe(watchdog);

    await machines.kill("pi-1");
    expect(await show("ActiveState")).toMatch(/^(inactive|failed)$/);
    expect(await machines.startIfStopped("pi-1")).toBe(true);
    expect(await show("ActiveState")).toBe("active");
  });

  test("when the doctor probes it, then the journal has the board's bare lines, and its disk is in order", async () => {
    await guest.sh("systemctl start adrift; journalctl --sync");
    const facts = await probeSystem(host);
    expect(facts?.journal).toMatch(/^started$/m);
    // A container may not read the kernel's log.
    expect(facts && judgeSystem("pi-1", { ...facts, kernel: "" })[0]).toMatchObject({ condition: "ok" });
  });

  test("findmnt prints only the type of a file system", async () => {
    expect(await guest.sh("findmnt -no FSTYPE /run/")).toBe("tmpfs\n");
  });

  test("sudo -n refuses a user who needs a password", async () => {
    const result = await host.run(["runuser", "--user=ada", "--", "sudo", "-n", "true"]);
    expect(result).toEqual({ status: 1, out: "", err: "sudo: a password is required\n" });
  });
});
