/**
 * A rack whose hardware is that of a netns bench, and keeps running between runs. `adrift run --bench rack:FILE` uses it like
 * a real one: ports and PoE by SNMP, processes by SSH. This process takes the place of systemd and of the PoE outlets.
 */

import { type ChildProcess, execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Bench, controllerNode, parseBench } from "../../../hardware/bench.ts";
import type { Delays } from "../../../hardware/model.ts";
import { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { builtCommand } from "../../base/command.fixture.ts";
import { parseExperiment } from "../../experiment/experiment.ts";
import { LogFile } from "../local/log-file.ts";
import { SupervisedProcess } from "../local/supervised-process.ts";
import { type AtEnd, startCleanly } from "../start-cleanly.ts";
import { type Hardware, startHardware } from "./hardware.ts";
import { Commands } from "./ip.ts";
import { thisRun } from "./leftovers.ts";
import { namespaceOf, namespacePrefix } from "./names.ts";
import { netnsParts } from "./requirements.fixture.ts";

/** What the rack needs: see `lacks`. */
export const netnsRackParts: readonly string[] = [...netnsParts, "ssh", "sshd", "socat"];

/** How a command ended. */
export type Ended = { readonly status: number; readonly out: string; readonly err: string };

/** A running rack. */
export type NetnsRack = {
  readonly hardware: Hardware;
  /** The rack as its file `bench.yaml` in `hardware.folder` describes it. */
  readonly bench: Bench;
  /** Runs `adrift` on the controller, in that folder. */
  adrift(...args: readonly string[]): Promise<Ended>;
  /** Sends a signal to the command that was started last. */
  signal(signal: NodeJS.Signals): void;
  /** The folder that stands for the root of a board's card. */
  rootOf(board: string): string;
  close(): Promise<unknown>;
};

/** The boards by their switches. The ports and the outlets of the boards have the boards' numbers. */
const sides = { a: [1, 2], b: [3, 4, 5] };
const outlets = ".1.3.6.1.2.1.105.1.1.1.3";

/** Starts five boards on two managed switches, with a broker on each side. @param delays as in a bench's file */
export function startNetnsRack(delays: "realistic" | Partial<Delays>): Promise<NetnsRack> {
  return startCleanly(async (atEnd) => {
    const cleanup = new CleanupProcess();
    atEnd(() => cleanup.release());
    const run = await thisRun();
    const controller = namespaceOf(run, controllerNode);
    cleanup.removeNamespacesOf(namespacePrefix(run));
    await new Commands(cleanup).ip([`netns add ${controller}`]);
    const tools = mkdtempSync(join(tmpdir(), "netns-rack-"));
    cleanup.remove(tools);
    const socket = join(tools, "socket");
    writeScript(tools, "poe", `echo "poe $*" | socat -t 60 - UNIX-CONNECT:${socket}`);
    writeScript(tools, "systemctl", `echo "$BOARD $*" | socat -t 60 - UNIX-CONNECT:${socket}`);

    const wiring = parseBench(JSON.stringify({ ...describeRack(null), delays }), "rack.yaml");
    const { raft } = parseExperiment("duration: 1s", "defaults.yaml");
    const snmpExtensions = [`pass ${outlets} ${tools}/poe`];
    const hardware = await startHardware({ bench: wiring, raft, run, cleanup, snmpExtensions }, atEnd);
    await serveTools(socket, hardware, atEnd);
    await startSsh(tools, wiring, hardware, atEnd);
    const text = JSON.stringify(describeRack(hardware), null, 2);
    writeFileSync(join(hardware.folder, "bench.yaml"), text);

    const command = ["netns", "exec", controller, process.execPath, await builtCommand()];
    // The ledger and SSH's sockets are the rack's own, since all such racks have the same addresses.
    const env = { ...process.env, PATH: `${tools}:${process.env["PATH"]}`, XDG_STATE_HOME: tools, TMPDIR: tools };
    let last: ChildProcess | undefined;
    const adrift = (...args: readonly string[]) =>
      new Promise<Ended>((resolve) => {
        const child = execFile("ip", [...command, ...args], { cwd: hardware.folder, env }, (_, out, err) =>
          resolve({ status: child.exitCode ?? -1, out, err }),
        );
        last = child;
      });
    const signal = (name: NodeJS.Signals) => void last?.kill(name);
    return { hardware, bench: parseBench(text, "bench.yaml"), adrift, signal, rootOf: (board) => join(tools, board) };
  });
}

/** The content of the bench's file: only the wiring, or with the addresses and devices of running hardware. */
function describeRack(hardware: Hardware | null): object {
  const switches = Object.keys(sides).map((side) => `switch-${side}`);
  const machineOf = (name: string) => hardware?.plan.machines.find(({ node }) => node === name);
  const boards = Object.entries(sides).flatMap(([side, numbers]) => numbers.map((number) => ({ side, number })));
  const cutBy = (side: string) => (hardware === null ? {} : { cutter: `ports-${side}` });
  const wiring = {
    name: "rack",
    timing: "sd-card",
    protocols: { zookeeper: true, redis: true, kafka: true },
    switches: switches.map((name) => ({ name, ports: ["gi1", "gi2", "gi3", "gi4", "gi5", "gi6", "gi7"] })),
    controller: switches,
    brokers: Object.keys(sides).map((side) => ({
      name: `broker-${side}`,
      address: machineOf(`broker-${side}`)?.brokerAddress,
    })),
    boards: boards.map(({ side, number }) => ({
      name: `pi-${number}`,
      inbox: `broker-${side}`,
      address: machineOf(`pi-${number}`)?.interfaces[0]?.address,
      ...(hardware === null ? {} : { power: `poe-${side}:${number}` }),
    })),
    cables: [
      ...boards.map(({ side, number }) => [`pi-${number}`, side, `gi${number}`]),
      ...Object.keys(sides).map((side) => [`broker-${side}`, side, "gi6"]),
    ]
      .map(([name, side = "", port]) => ({ name, ends: [name, `switch-${side}:${port}`], ...cutBy(side) }))
      .concat({ name: "trunk", ends: ["switch-a:gi7", "switch-b:gi7"], ...cutBy("a") }),
  };
  if (hardware === null) return wiring;
  const managed = Object.keys(sides).map((side) => ({ side, ...hardware.agents.get(`switch-${side}`)?.management }));
  return {
    ...wiring,
    cutters: managed.map(({ side, ...login }) => ({
      name: `ports-${side}`,
      driver: "switch",
      switch: `switch-${side}`,
      ...login,
    })),
    powerSources: managed.map(({ side, ...login }) => ({ name: `poe-${side}`, driver: "poe", ...login })),
  };
}

/** Answers the scripts `poe` and `systemctl`, which send their arguments as one line. */
async function serveTools(socket: string, { machines }: Hardware, atEnd: AtEnd): Promise<void> {
  const numbers = Object.values(sides).flat();
  const off = new Set<number>();

  /** Get, get the next, or set. Sources: `pass` in snmpd.conf(5), and `pethPsePortAdminEnable` in RFC 3621. */
  function poe([request, oid = "", , value]: readonly string[]): string {
    const asked = oid.startsWith(`${outlets}.1.`) ? Number(oid.slice(outlets.length + 3)) : 0;
    const number = numbers.find((each) => each === (request === "-n" ? asked + 1 : asked));
    if (number === undefined) return "";
    if (request !== "-s") return `${outlets}.1.${number}\ninteger\n${off.has(number) ? 2 : 1}\n`;
    if (value === "2") off.add(number);
    else off.delete(number);
    void machines[off.has(number) ? "powerOff" : "start"](`pi-${number}`);
    return "";
  }

  /** Only the output, without exit statuses. `test/guests/fakes.system.test.ts` sends the same commands to the real one. */
  async function systemctl(board: string, [verb, , signal]: readonly string[]): Promise<string> {
    if (verb === "is-active") return machines.running.includes(board) ? "active\n" : "inactive\n";
    if (verb === "show") return `${process.pid}\n`;
    if (verb === "start") await machines.start(board);
    else if (signal === "STOP") await machines.pause(board);
    else if (signal === "CONT") await machines.resume(board);
    else await machines.kill(board);
    return "";
  }

  const server = createServer({ allowHalfOpen: true }, (caller) => {
    caller.on("error", () => undefined);
    caller.once("data", async (line) => {
      const [from = "", ...args] = line.toString().trim().split(" ");
      caller.end(from === "poe" ? poe(args) : await systemctl(from, args));
    });
  });
  atEnd(async () => server.close());
  await once(server.listen(socket), "listening");
}

/** Starts an SSH server on each board, and writes a client `ssh` that has their key. */
async function startSsh(
  tools: string,
  { boards }: Bench,
  { network, cleanup, processes }: Hardware,
  atEnd: AtEnd,
): Promise<void> {
  mkdirSync("/run/sshd", { recursive: true, mode: 0o755 });
  const key = join(tools, "key");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  const trusting = "-o UserKnownHostsFile=/dev/null -o StrictHostKeyChecking=no -o LogLevel=ERROR";
  writeScript(tools, "ssh", `exec /usr/bin/ssh -F none -i ${key} -o IdentitiesOnly=yes ${trusting} "$@"`);
  for (const { name } of boards) {
    const root = join(tools, name);
    for (const folder of ["opt/adrift/bin", "etc/adrift"]) mkdirSync(join(root, folder), { recursive: true });
    symlinkSync(process.execPath, join(root, "opt/adrift/bin/node"));
    symlinkSync(processes.placeOf(name).configuration, join(root, "etc/adrift/board.yaml"));
    const options = [
      ...[`HostKey ${key}`, `AuthorizedKeysFile ${key}.pub`, "StrictModes no", "PasswordAuthentication no"],
      ...["PidFile none", `SetEnv HOME=${tools} BOARD=${name} ADRIFT_ROOT=${root} PATH=${tools}:/usr/bin:/bin`],
    ].flatMap((option) => ["-o", option]);
    const server = new SupervisedProcess({
      command: ["ip", "netns", "exec", network.namespaceOf(name), "/usr/sbin/sshd", "-D", "-f", "none", ...options],
      log: new LogFile(join(tools, `sshd-${name}.log`)),
      cleanup,
      onChange: () => undefined,
    });
    atEnd(() => server.kill());
    await server.start();
  }
}

function writeScript(folder: string, name: string, line: string): void {
  writeFileSync(join(folder, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
}
