/** The agent that runs a learner's program on a board, for one run. */

import { readFileSync, realpathSync } from "node:fs";
import { totalmem } from "node:os";
import { messageOf } from "../../../../device/errors.ts";
import { Connection } from "../../../../device/mqtt/connection.ts";
import { parseExact } from "../../../../device/node/exact-json.ts";
import { controllerName, topicsOf } from "../../../../device/transport/topics.ts";
import { orElse } from "../../../base/file-system.ts";
import { type AgentPlace, print, runAgent } from "../../../bench/agents/agent-process.ts";
import type { AgentGreeting, AgentSetup } from "../protocol.ts";
import { Agent } from "./agent.ts";
import { Overlay } from "./overlay.ts";
import { whyNotStartable } from "./requirements.ts";
import { Workspace } from "./workspace.ts";

runAgent((line, place) => {
  const setup = parseExact(line) as AgentSetup;
  const overlay = missingUser(setup) ?? overlayOf(setup, place);
  if (typeof overlay === "string") {
    print(JSON.stringify({ problem: overlay, unconfined: null } satisfies AgentGreeting));
    return null;
  }
  const workspace = new Workspace(realpathSync(place.folder), place.configuration.board, setup, overlay);
  const greeting: AgentGreeting = { problem: problemOf(setup, place, workspace), unconfined: workspace.unconfined };
  print(JSON.stringify(greeting));
  return greeting.problem === null ? connect(setup, place, workspace) : null;
});

/** Without root, a netns bench has only the subordinate ids of its user. */
function missingUser({ mustConfine, userId }: AgentSetup): string | null {
  const hasId = (map: string): boolean =>
    Array.from(map.matchAll(/(\d+) +\d+ +(\d+)/g)).some(
      ([, first, count]) => userId >= Number(first) && userId < Number(first) + Number(count),
    );
  const isMapped = ["uid_map", "gid_map"].every((file) =>
    orElse(() => hasId(readFileSync(`/proc/self/${file}`, "utf8")), true),
  );
  return !mustConfine || isMapped
    ? null
    : "has no user for the program. Give your user 65,536 ids in /etc/subuid and /etc/subgid, or use sudo.";
}

/** The node's own network, if it has one; or why the board cannot create it. */
function overlayOf({ network, faults }: AgentSetup, { configuration }: AgentPlace): Overlay | string | null {
  try {
    return network?.kind === "tunnels" ? new Overlay(configuration.board, network, faults.includes("noise")) : null;
  } catch (error) {
    return `cannot give the program a network, which needs iproute2 and a kernel with VXLAN: ${messageOf(error)}`;
  }
}

function problemOf(
  { program, isRemote, mustConfine, network }: AgentSetup,
  { keys }: AgentPlace,
  workspace: Workspace,
) {
  if (isRemote && keys === null)
    return "has no keys, so any client could give orders to the program. Adopt it again, with keys.";
  if (mustConfine && workspace.unconfined !== null) return `cannot confine the program: ${workspace.unconfined}`;
  const allowedMib = Math.floor(totalmem() / 2 ** 20 / 1.5);
  if ((network?.memoryMib ?? 0) > allowedMib) return `can spare only ${allowedMib} MiB of memory. Lower the limit.`;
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
