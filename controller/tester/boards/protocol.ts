/**
 * What the controller and the agents that run a learner's program send each other.
 * All times are microseconds on the controller's clock, since the start of the run.
 */

import type { Body, Message } from "../../../device/node/message.ts";
import type { Flight } from "../../../sim/nodes/nodes.ts";
import type { BenchAction } from "../../base/bench-action.ts";
import type { CommonSetup, Greeting } from "../../bench/agents/payloads.ts";
import type { NetworkLimits } from "../../experiment/programs/server-settings.ts";
import type { NodeAddress } from "../programs/addresses.ts";
import type { BypassWay } from "../programs/bypass.ts";
import type { ProgramFailure } from "../programs/failures.ts";
import type { KernelGuard } from "../programs/guard/kernel-guard.ts";
import type { ServicePort } from "../run/real-service.ts";

/** A program as it is sent to boards. Paths are relative, with `/`. */
export type Shipment = {
  readonly command: readonly string[];
  /** The folder in which the command starts. */
  readonly folder: string;
  readonly files: readonly ShippedFile[];
  /** See `ProgramCommand`. */
  readonly ownsOutput?: boolean;
  /** The text of the built-in adapter, if the command starts an HTTP server. */
  readonly adapter?: string;
  /** Absolute paths on this machine that a confined program may read, each after those that contain it. */
  readonly sharedFolders?: readonly string[];
};

/** A file or a link of a shipment. */
export type ShippedFile = {
  readonly path: string;
  readonly isExecutable: boolean;
  readonly base64: string;
  /** The absolute path of a large file, for boards on the same machine. `base64` then has only its beginning. */
  readonly source?: string;
  /** Makes it a link to this path, which is relative to the link, or one of `sharedFolders`. */
  readonly link?: string;
};

/** The first line on an agent's standard input. This is the only way in which code reaches a board. */
export type AgentSetup = CommonSetup & {
  readonly program: Shipment;
  /** The text of the module that Python loads before the program. */
  readonly sitecustomize: string;
  /** The user of the program, if the agent can confine it. */
  readonly userId: number;
  readonly mustConfine: boolean;
  /** The workload's request to a node after each start. */
  readonly setup: Body | null;
  /** For an HTTP server with clients: the request that must succeed after each start, and its timeout. */
  readonly readiness?: { readonly request: Body; readonly timeoutUs: number } | undefined;
  /** Further fields of `init`, for the built-in adapter. */
  readonly initFields?: Body | undefined;
  readonly handover: Handover;
  /** The kinds of faults that the run may have. Some need preparations before the program starts. */
  readonly faults: readonly string[];
  /** `null` if the program has no network. */
  readonly network: NetworkSetup | null;
  /** `null` if the program has no backing services. */
  readonly backing: BackingSetup | null;
  /** For a program that shares the network of the controller's machine, if that has the kernel's guard. */
  readonly guard: KernelGuard | null;
};

/** How a node reaches its backing services, whose forwarders are on the controller's loopback. */
export type BackingSetup = {
  readonly variables: Readonly<Record<string, string>>;
  /** For a node with a loopback of its own. */
  readonly ports: readonly ServicePort[];
};

/** What one end of a connection to a backing service has done. */
export type StreamPart = { readonly id: number } & (
  | { readonly type: "open"; readonly port: number }
  | { readonly type: "data"; readonly base64: string }
  | { readonly type: "end" | "reset" }
);

/** A part as a line of the channel, in either direction. It is not recorded. */
export type StreamLine = { readonly kind: "stream"; readonly part: StreamPart };

/** The network among the nodes of one run, as one board reaches it. */
export type NetworkSetup = NetworkLimits & (Tunnels | Loopback);

/** Each node has an address of its own, and its packets pass the cables. */
export type Tunnels = {
  readonly kind: "tunnels";
  /** Separates it from those of other runs. */
  readonly id: number;
  readonly nodes: readonly { readonly name: string; readonly address: string; readonly boardAddress: string }[];
};

/** The HTTP servers of a local bench share the machine's network, where no fault affects their traffic. */
type Loopback = { readonly kind: "loopback"; readonly nodes: readonly NodeAddress[] };

/** What an agent leaves for its successor, before its board loses power. */
export type Handover = {
  /** The state that the node saved, as JSON. */
  readonly saved: string | null;
  /** Whether the program's folder has files that must stay. */
  readonly hasFiles: boolean;
  /** How many names of clients and ids of messages were used. */
  readonly clients: number;
  readonly messages: number;
  readonly clock?: ClockState;
};

/** How far a node's clock is ahead, and why its program runs without libfaketime, if it does. */
export type ClockState = { readonly offsetUs: number; readonly obstacle: string | null };

/** The first line on an agent's standard output: why the program cannot run, and why it is not confined. */
export type AgentGreeting = Greeting & { readonly unconfined: string | null };

/** What an agent can do to its node. */
export type NodeAction = BenchAction & { readonly kind: (typeof nodeActions)[number] };

const nodeActions = [
  "start",
  "kill",
  "powerOff",
  "pause",
  "resume",
  "eraseCard",
  "setDisk",
  "flipBit",
  "loseFlush",
  "jumpClock",
  "setClockDrift",
  "setNoise",
] as const;

/** Whether agents carry out this action. */
export function isNodeAction(action: BenchAction): action is NodeAction {
  return nodeActions.some((kind) => kind === action.kind);
}

/** An action, the fault that it begins, if any, and the seed of its random choices. */
export type ActionOrder = { readonly action: NodeAction; readonly fault: number | null; readonly seed: string };

/** An order of the controller. */
export type Order =
  | ({ readonly kind: "act" } & ActionOrder)
  /** `requestedAtUs` is set for a client's request. */
  | { readonly kind: "deliver"; readonly id: string; readonly message: Message; readonly requestedAtUs: number | null }
  /** From now on, all that the node sends to these nodes is lost. */
  | { readonly kind: "drop"; readonly to: readonly string[] }
  | ({ readonly kind: "stock" } & Stock)
  | StreamLine
  | { readonly kind: "leave"; readonly keepsFiles: boolean };

/** The requests that the board's own client sends while the controller is out of reach. */
export type Stock = { readonly requests: readonly Body[]; readonly everyUs: number; readonly timeoutUs: number };

/** A call of the board's own client. It ended no later than `endedByUs`; `null` if no bound is known. */
export type OwnCall = {
  readonly client: string;
  readonly request: Body;
  readonly answer: Message | null;
  readonly invokedAtUs: number;
  readonly endedByUs: number | null;
};

/** What happens on a board. */
export type Happening =
  | { readonly kind: "sent"; readonly id: string; readonly by: string; readonly message: Message }
  | { readonly kind: "arrived"; readonly id: string; readonly lost: Flight["lost"] }
  /** `faults` is that field of an adapter's `init_ok`, unchecked. */
  | { readonly kind: "ready"; readonly faults?: unknown }
  | { readonly kind: "starts" | "dies" | "pauses" | "resumes" | "leads" | "follows" }
  /** Whether the agent is connected to all inboxes. */
  | { readonly kind: "connection"; readonly isUp: boolean }
  | { readonly kind: "error line"; readonly line: string }
  | { readonly kind: "call"; readonly call: OwnCall }
  /** `isLate`: it has exceeded a time limit. */
  | { readonly kind: "fails"; readonly failure: ProgramFailure; readonly isLate?: boolean }
  | { readonly kind: "bypass"; readonly bypass: BypassWay }
  /** An action is complete. `spared` ends a sentence: why its fault has not affected this node. */
  | { readonly kind: "acted"; readonly fault: number | null; readonly spared: string | null }
  /** A power cut has stopped the node, which ran on until now. */
  | { readonly kind: "off"; readonly fault: number }
  /** The server has ended on a full disk or with damaged files, as it may. */
  | { readonly kind: "resigns"; readonly cause: "a full disk" | "a damaged file" }
  /** The program exceeded what boards can carry or record. That is no proof of a mistake. */
  | { readonly kind: "overrun"; readonly reason: string }
  | { readonly kind: "left"; readonly handover: Handover };

/** `atUs` is never later than the true time, and later than that of every cause, on whichever board. */
export type BoardRecord = Happening & { readonly atUs: number };

/** A payload from one board to another. */
export type PeerPayload = {
  readonly run: string;
  readonly atUs: number;
  readonly id: string;
  readonly message: Message;
};

/** The time for the first answer of a node that starts a server. */
export const startSecondsDefault = 30;

/** Each board has this many names for its own clients. The controller's clients have the numbers below. */
const clientsPerBoard = 1_000_000;

/** The name of a client that runs on a board. Some programs parse these names, so they are like Maelstrom's. */
export function boardClient(board: string, boards: readonly string[], number: number): string {
  return `c${(boards.indexOf(board) + 1) * clientsPerBoard + number}`;
}

/** The board on which a node or a client runs; `undefined` for those on the controller. */
export function boardOf(name: string, boards: readonly string[]): string | undefined {
  if (boards.includes(name)) return name;
  return /^c\d+$/.test(name) ? boards[Math.floor(Number(name.slice(1)) / clientsPerBoard) - 1] : undefined;
}
