/**
 * What a board may send to boards of older versions, during an update. A board that lacks a machine would refuse its
 * commands and keep a different state, and would stop at a snapshot that names it. Boards of format 1 have only the
 * machine `kv`, without fences. A board that has a machine may still lack its later formats.
 */

import { identityFormat } from "../../cluster-identity.ts";
import { isObject, type Json } from "../../json.ts";
import { contentOfSnapshot, formatMax, formatOf } from "../../machine/labels.ts";
import { decodeCommand } from "../../machine/log-command.ts";
import { refusalName } from "../../machine/refusal.ts";
import type { Configuration, Entry } from "../../raft/index.ts";
import type { BoardId } from "../../replica/identity.ts";
import { exclusionFormat } from "../../storage/exclusion.ts";
import type { StatusEnvelope } from "../../transport/envelope.ts";
import { asChunkReply } from "../../transport/format-1.ts";
import { boardsOf } from "../../transport/message-codec.ts";
import { needsUpdate, type PeerMessage } from "../../transport/protocol.ts";
import type { Stamp } from "../../transport/stamp.ts";

type Command = { readonly machine: string; readonly command: Json };

/** What a board's status shows of its version. */
export type Abilities = Pick<StatusEnvelope, "format" | "machines" | "formatMax">;

/** Settings of `OlderBoards`. */
export type OlderBoardsSettings = {
  /** The names of this board's machines. */
  readonly machines: readonly string[];
  /** From a board's latest status; `undefined` before the first. */
  readonly abilitiesOf: (board: BoardId) => Abilities | undefined;
  /** See `MemberFormats.inUse`. */
  readonly formatInUse: () => number;
  readonly report: (board: BoardId, reason: string) => void;
};

/** The machines of the versions of format 2 whose status does not list them. */
const unlistedMachines: readonly string[] = ["kv", "tree"];

/** Keeps from older boards what they cannot take, and reports it. */
export class OlderBoards {
  readonly #settings: OlderBoardsSettings;
  /** Each reason is reported once in a boot. */
  readonly #reported = new Set<string>();
  /** The boards from which a message was kept, with the format that they read then. */
  readonly #withheld = new Map<BoardId, number>();

  constructor(settings: OlderBoardsSettings) {
    this.#settings = settings;
  }

  /** The message as this board understands it; `null` if it must not be sent. */
  adapt(board: BoardId, message: PeerMessage): PeerMessage | null {
    const abilities = this.#settings.abilitiesOf(board);
    const hasMachines = this.#settings.machines.every((machine) => abilities?.machines?.includes(machine));
    if (hasMachines && formatReadBy(abilities) >= formatMax) return message;
    // A board that has just connected may be an older one. Its status follows, and Raft repeats the message.
    const task = impossibleTask(message, abilities ?? {});
    if (task === null)
      return abilities?.format === 1 && message.type === "snapshotReply" ? asChunkReply(message) : message;
    if (abilities === undefined) return null;
    this.#explain(board, task);
    this.#withheld.set(board, formatReadBy(abilities));
    return null;
  }

  /** The boards that cannot follow until they are updated. */
  tooOld(strangers: readonly BoardId[]): readonly BoardId[] {
    const withheld = [...this.#withheld].flatMap(([board, format]) => (this.formatOf(board) === format ? [board] : []));
    return [...new Set([...withheld, ...strangers.filter((board) => this.#isUnstamped(board))])];
  }

  /** Returns whether a board is kept out only because its release cannot name its cluster, and reports that. */
  reportIfUnstamped(board: BoardId): boolean {
    if (!this.#isUnstamped(board)) return false;
    this.#explain(board, "follow a cluster that has an identity");
    return true;
  }

  /** Whether a board subscribes to the messages of gateways. The broker of an older one would disconnect their sender. */
  takesGatewayMessages(board: BoardId): boolean {
    return this.#settings.abilitiesOf(board)?.machines !== undefined;
  }

  /** Why one of these members may be unable to apply a command; otherwise `null`. */
  whyNotApplicable(command: Command, members: Configuration): string | null {
    // Every version has it, or this board refuses the command itself.
    if (isOfFormat1(command) || !this.#settings.machines.includes(command.machine)) return null;
    for (const board of boardsOf(members)) {
      const task = impossibleCommand(command, this.#settings.abilitiesOf(board) ?? this.#leastAbilities());
      if (task !== null) return this.#explain(board, task);
    }
    return null;
  }

  /** The newest format that a board reads; `undefined` before its first status. */
  formatOf(board: BoardId): number | undefined {
    const abilities = this.#settings.abilitiesOf(board);
    return abilities && formatReadBy(abilities);
  }

  /** Those of the oldest release that can follow this cluster. */
  #leastAbilities(): Abilities {
    const { machines, formatInUse } = this.#settings;
    const format = formatInUse();
    return format > 2 ? { machines, formatMax: format } : format === 1 ? { format } : {};
  }

  #isUnstamped(board: BoardId): boolean {
    return (this.formatOf(board) ?? identityFormat) < identityFormat;
  }

  #explain(board: BoardId, task: string): string {
    const reason =
      this.#settings.abilitiesOf(board) === undefined
        ? `${board} is absent, and perhaps ${needsUpdate}, which cannot ${task}: start it, or remove it from the members`
        : `${board} ${needsUpdate}, which cannot ${task}: update it with "adrift deploy ${board}"`;
    if (!this.#reported.has(reason)) this.#settings.report(board, reason);
    this.#reported.add(reason);
    return reason;
  }
}

/** The stamp in a status. A restored board of a release before claims shows its quorum by having a leader. */
export function stampOf(envelope: StatusEnvelope): Stamp | undefined {
  const { stamp, status } = envelope;
  if (stamp?.founding?.lineage === undefined || formatReadBy(envelope) >= exclusionFormat) return stamp;
  return status?.leader && status.replacedBy === undefined ? { ...stamp, claim: "quorum" } : stamp;
}

/** The newest format of its machines that a board reads. Up to format 3, each machine has only one. */
function formatReadBy(abilities: Abilities | undefined): number {
  return abilities?.formatMax ?? 3;
}

/** What a board would have to do for this message and cannot; otherwise `null`. */
function impossibleTask(message: PeerMessage, abilities: Abilities): string | null {
  const isFormat1 = abilities.format === 1;
  switch (message.type) {
    case "append":
    case "fetchReply":
      return message.entries.map((entry) => impossibleEntry(entry, abilities)).find((task) => task !== null) ?? null;
    case "snapshot":
      if (isFormat1) return "receive a snapshot from this version";
      return message.part === 0 ? impossibleSnapshot(message.data, abilities) : null;
    case "joinOffer":
      return isFormat1 ? "join a leader of this version" : null;
    case "forward":
    case "forwardReply":
      return isFormat1 ? "serve the clients of other boards' ports" : null;
    default:
      return null;
  }
}

function impossibleEntry(entry: Entry, abilities: Abilities): string | null {
  const command = entry.kind === "command" ? decodeCommand(entry.data, entry.index) : null;
  return command === null || command.kind === "register" ? null : impossibleCommand(command, abilities);
}

function impossibleCommand(command: Command, abilities: Abilities): string | null {
  const { format, machines = unlistedMachines } = abilities;
  if (isOfFormat1(command)) return null;
  if (!machines.includes(command.machine)) return `apply commands for the machine "${command.machine}"`;
  if (format === 1) return "apply commands for the tree or with a fence";
  const needed = formatOf(command.machine, command.command);
  return needed > formatReadBy(abilities) ? `apply commands of format ${needed}` : null;
}

function impossibleSnapshot(firstPart: string, abilities: Abilities): string | null {
  const { machines, format } = contentOfSnapshot(firstPart);
  const unknown = machines.find((machine) => !(abilities.machines ?? unlistedMachines).includes(machine));
  if (unknown !== undefined) return `receive a snapshot of the machine "${unknown}"`;
  return format > formatReadBy(abilities) ? `receive a snapshot of format ${format}` : null;
}

function isOfFormat1({ machine, command }: Command): boolean {
  // Every version refuses a refusal, and changes nothing else.
  if (machine === refusalName) return true;
  return machine === "kv" && !(isObject(command) && "fence" in command);
}
