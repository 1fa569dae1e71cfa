/**
 * The process of an agent: `node FOLDER/agent.mjs BOARD.YAML`. It runs beside the board's own process, for one trial. When its
 * standard input ends, it kills the program and removes its folder.
 */

import { readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import type { BoardConfiguration } from "../../../../../device/board/configuration/configuration.ts";
import { readBoardConfiguration } from "../../../../../device/board/configuration/read-configuration.ts";
import { Connection } from "../../../../../device/mqtt/connection.ts";
import type { Keys } from "../../../../../device/mqtt/keys.ts";
import { parseExact } from "../../../../../device/node/exact-json.ts";
import { controllerName, topicsOf } from "../../../../../device/transport/topics.ts";
import { personMsMax } from "../../../../cutters/hand.ts";
import { tickMs } from "../channel.ts";
import type { AgentGreeting, AgentSetup } from "../protocol.ts";
import { Agent } from "./agent.ts";
import { whyNotStartable } from "./requirements.ts";
import { Workspace } from "./workspace.ts";

/** If the controller's machine disappears, the input does not end. A cut lasts at most as long as the wait for a person. */
const silenceMsMax = personMsMax + 60_000;

const [, program = "", configurationPath = ""] = process.argv;
const folder = dirname(program);
let agent: Agent | null = null;

process.on("exit", () => {
  agent?.kill();
  process.chdir(tmpdir());
  if (agent?.leaving?.keepsFiles !== true) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
});
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit());
process.stdout.on("error", () => process.exit());
createInterface({ input: process.stdin })
  .on("close", () => process.exit())
  .once("line", function (this: NodeJS.EventEmitter, line: string) {
    agent = start(parseExact(line) as AgentSetup, readBoardConfiguration(configurationPath, {}));
    this.on("line", (payload: string) => agent?.fromController(payload));
  });

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function start(setup: AgentSetup, configuration: BoardConfiguration): Agent | null {
  const workspace = new Workspace(folder, setup);
  const greeting: AgentGreeting = {
    problem: problemOf(setup, configuration, workspace),
    unconfined: workspace.unconfined,
  };
  print(JSON.stringify(greeting));
  return greeting.problem === null ? connect(setup, configuration, workspace) : null;
}

function problemOf({ program, isRemote, mustConfine }: AgentSetup, { keys }: BoardConfiguration, workspace: Workspace) {
  if (isRemote && keys === null)
    return "has no keys, so any client could give orders to the program. Write its card with keys.";
  if (mustConfine && workspace.unconfined !== null) return `cannot confine the program: ${workspace.unconfined}`;
  const hasCommand = (name: string) => workspace.hasCommand(name);
  return whyNotStartable(program, { system: process.platform, architecture: process.arch, hasCommand });
}

/** Like the board, the agent receives from its own inbox, and sends to the inbox of each receiver. */
function connect(setup: AgentSetup, configuration: BoardConfiguration, workspace: Workspace): Agent {
  const { board, cluster, boards, brokers } = configuration;
  const topics = topicsOf(cluster);
  const keys = readKeys(configuration);
  const inboxOf = (name: string) => connections.get(boards.find((each) => each.name === name)?.inbox ?? "");
  const started = new Agent(setup, {
    board,
    boards: boards.map(({ name }) => name),
    workspace,
    toBoard: (to, payload) => inboxOf(to)?.publish(topics.node(to, board), payload),
    toController: setup.isRemote
      ? (payload) => inboxOf(board)?.publish(topics.node(controllerName, board), payload)
      : print,
  });
  const report = (): void => {
    started.record({ kind: "connection", isUp: [...connections.values()].every(({ isUp }) => isUp) });
  };
  const message = (topic: string, payload: Buffer): void => {
    if (topic !== topics.node(board, controllerName)) started.fromBoard(payload.toString());
    else if (setup.isRemote) started.fromController(payload.toString());
  };
  const handlers = { up: report, down: report, message };
  const connections: ReadonlyMap<string, Connection> = new Map(
    brokers
      .filter(({ name }) => boards.some(({ inbox }) => inbox === name))
      .map(({ name, url }) => [name, new Connection({ url, name: `${cluster}-${board}-node`, keys, handlers })]),
  );
  inboxOf(board)?.subscribe(topics.nodeInbox(board));
  setInterval(() => (started.silenceMs > silenceMsMax ? process.exit() : started.tick()), tickMs);
  return started;
}

function readKeys({ keys }: BoardConfiguration): Keys | null {
  if (keys === null) return null;
  const read = (path: string) => readFileSync(path, "utf8");
  return { authority: read(keys.authority), certificate: read(keys.certificate), privateKey: read(keys.privateKey) };
}
