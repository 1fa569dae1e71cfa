/** The agent that runs a learner's program on a board, for one trial. */

import { Connection } from "../../../../../device/mqtt/connection.ts";
import { parseExact } from "../../../../../device/node/exact-json.ts";
import { controllerName, topicsOf } from "../../../../../device/transport/topics.ts";
import { type AgentPlace, print, runAgent } from "../../../agents/agent-process.ts";
import type { AgentGreeting, AgentSetup } from "../protocol.ts";
import { Agent } from "./agent.ts";
import { whyNotStartable } from "./requirements.ts";
import { Workspace } from "./workspace.ts";

runAgent((line, place) => {
  const setup = parseExact(line) as AgentSetup;
  const workspace = new Workspace(place.folder, setup);
  const greeting: AgentGreeting = { problem: problemOf(setup, place, workspace), unconfined: workspace.unconfined };
  print(JSON.stringify(greeting));
  return greeting.problem === null ? connect(setup, place, workspace) : null;
});

function problemOf({ program, isRemote, mustConfine }: AgentSetup, { keys }: AgentPlace, workspace: Workspace) {
  if (isRemote && keys === null)
    return "has no keys, so any client could give orders to the program. Write its card with keys.";
  if (mustConfine && workspace.unconfined !== null) return `cannot confine the program: ${workspace.unconfined}`;
  const hasCommand = (name: string) => workspace.hasCommand(name);
  return whyNotStartable(program, { system: process.platform, architecture: process.arch, hasCommand });
}

/** Like the board, the agent receives from its own inbox, and sends to the inbox of each receiver. */
function connect(setup: AgentSetup, { configuration, keys }: AgentPlace, workspace: Workspace): Agent {
  const { board, cluster, boards, brokers } = configuration;
  const topics = topicsOf(cluster);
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
    else if (setup.isRemote) started.link.receive(payload.toString());
  };
  const handlers = { up: report, down: report, message };
  const connections: ReadonlyMap<string, Connection> = new Map(
    brokers
      .filter(({ name }) => boards.some(({ inbox }) => inbox === name))
      .map(({ name, url }) => [name, new Connection({ url, name: `${cluster}-${board}-node`, keys, handlers })]),
  );
  inboxOf(board)?.subscribe(topics.nodeInbox(board));
  return started;
}
