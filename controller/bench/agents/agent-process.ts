/**
 * The process of an agent: `node FOLDER/agent.mjs BOARD.YAML`. It runs beside the board's own process. When its standard
 * input ends, it exits and removes its folder.
 */

import { readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import type { BoardConfiguration } from "../../../device/board/configuration/configuration.ts";
import { enabledPorts } from "../../../device/board/configuration/enabled-ports.ts";
import { readBoardConfiguration } from "../../../device/board/configuration/read-configuration.ts";
import { hostIn, resolveToLoopback } from "../../../device/mqtt/host-names.ts";
import type { Keys } from "../../../device/mqtt/keys.ts";
import { personMsMax } from "../cutters/hand.ts";
import { tickMs } from "./channel.ts";
import type { ControllerLink } from "./controller-link.ts";

/** The board on which an agent runs. */
export type AgentPlace = {
  readonly folder: string;
  readonly configuration: BoardConfiguration;
  readonly keys: Keys | null;
};

/** An agent that has sent its greeting. */
export type RunningAgent = {
  readonly link: ControllerLink;
  tick(): void;
  /** Called as the process exits. Returns whether the folder must stay for a successor. */
  end?(): boolean;
};

/** If the controller's machine disappears, the input does not end. A cut lasts at most as long as the wait for a person. */
const silenceMsMax = personMsMax + 60_000;

/** Runs this process as an agent. @param start Takes the first line of the input. Returns `null` if the agent cannot work. */
export function runAgent(start: (setup: string, place: AgentPlace) => RunningAgent | null): void {
  const [, program = "", configurationPath = ""] = process.argv;
  const folder = dirname(program);
  let agent: RunningAgent | null = null;
  process.on("exit", () => {
    const keepsFiles = agent?.end?.() === true;
    process.chdir(tmpdir());
    if (!keepsFiles) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit());
  process.stdout.on("error", () => process.exit());
  const input = createInterface({ input: process.stdin }).on("close", () => process.exit());
  input.once("line", (line) => {
    const configuration = readBoardConfiguration(configurationPath, {});
    reachOwnBoardByLoopback(configuration);
    const started = start(line, { folder, configuration, keys: readKeys(configuration) });
    if (started === null) return;
    agent = started;
    input.on("line", (payload) => started.link.receive(payload));
    setInterval(() => (started.link.silenceMs > silenceMsMax ? process.exit() : started.tick()), tickMs);
  });
}

/** Writes a line to the controller, over the connection that has started the agent. */
export function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Clients and nodes must reach their own board while its cable is pulled. Certificates are still checked against its name. */
function reachOwnBoardByLoopback(configuration: BoardConfiguration): void {
  const { board, brokers, serves } = configuration;
  const ports = enabledPorts(configuration).map(({ settings }) => settings);
  if ([serves, ...ports].some((server) => server !== null && server.host !== "0.0.0.0")) return;
  for (const { name, url } of brokers) if (name === serves?.broker) resolveToLoopback(hostIn(url));
  for (const address of ports.flatMap(({ addresses = [] }) => addresses)) {
    if (address.board === board) resolveToLoopback(address.host);
  }
}

function readKeys({ keys }: BoardConfiguration): Keys | null {
  if (keys === null) return null;
  const read = (path: string) => readFileSync(path, "utf8");
  return { authority: read(keys.authority), certificate: read(keys.certificate), privateKey: read(keys.privateKey) };
}
