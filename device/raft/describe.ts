/** The core's messages and effects as short texts, for transcripts. */

import { isJoint } from "./configuration.ts";
import type { RaftEvent, ReadResult, Save } from "./effects.ts";
import type { Configuration, Entry, Fetch, HardState, MemberId, Message } from "./types.ts";

/** An entry as `index/term` and its content. */
export function describeEntry(entry: Entry): string {
  const place = `${entry.index}/${entry.term}`;
  switch (entry.kind) {
    case "empty":
      return `${place} empty`;
    case "command":
      return entry.data.length > 100
        ? `${place} "${entry.data.slice(0, 20)}" and ${entry.data.length - 20} more bytes`
        : `${place} "${entry.data}"`;
    case "configuration":
      return `${place} ${describeConfiguration(entry.configuration)}`;
    default:
      return entry satisfies never;
  }
}

/** A configuration as its groups of members. */
export function describeConfiguration(configuration: Configuration): string {
  const parts = [`voters ${configuration.voters.join(" ")}`];
  if (isJoint(configuration)) parts.push(`and voters ${configuration.votersOutgoing.join(" ")}`);
  if (configuration.learners.length > 0) parts.push(`learners ${configuration.learners.join(" ")}`);
  if (configuration.learnersNext.length > 0) parts.push(`learners next ${configuration.learnersNext.join(" ")}`);
  if (isJoint(configuration)) parts.push(configuration.autoLeave ? "left automatically" : "left on request");
  return `(${parts.join(", ")})`;
}

/** A message in compact form: sender, receiver, type and content. */
export function describeMessage(message: Message): string {
  return `${message.from}→${message.to} ${describeContent(message)}`;
}

/** A message's type, term and details, without its sender and receiver. */
export function describeContent(message: Message): string {
  return `${message.type} term ${message.term}${details(message)}`;
}

/** A message's sender, receiver and type. */
export function nameMessage(message: Message): string {
  return `${message.from}→${message.to} ${message.type}`;
}

function details(message: Message): string {
  switch (message.type) {
    case "vote":
    case "preVote":
      return `, log ends at ${message.lastIndex}/${message.lastTerm}${message.transfer ? ", by transfer" : ""}`;
    case "voteReply":
    case "preVoteReply":
      return message.granted ? ": granted" : ": refused";
    case "append":
      return `, after ${message.prevIndex}/${message.prevTerm}: ${entries(message.entries)}, commit ${message.commit}`;
    case "appendAccepted":
      return `: matches up to ${message.matchIndex}`;
    case "appendRejected":
      return message.prevIndex === 0
        ? ": that term is over"
        : `: not ${message.prevIndex}; term ${message.conflictTerm} from ${message.conflictIndex} on, ends at ${message.lastIndex}`;
    case "heartbeat":
      return `, round ${message.round}, commit ${message.commit}, match ${message.match}`;
    case "heartbeatReply":
      return `, round ${message.round}`;
    case "snapshot":
      return `, as of ${message.snapshotIndex}/${message.snapshotTerm}: ${message.isLast ? "last part" : "part"} ${message.part}, "${message.data}"`;
    case "snapshotReply":
      return `, as of ${message.snapshotIndex}: holds ${message.heldParts} parts`;
    case "announce":
      return `, round ${message.round}`;
    case "fetch":
      return `, after ${message.prevIndex}/${message.prevTerm}, round ${message.round}, commit ${message.commit}${wanted(message)}`;
    case "fetchReply":
      return `, after ${message.prevIndex}/${message.prevTerm}: ${entries(message.entries)}, round ${message.round}, commit ${message.commit}, match ${message.match}`;
    case "fetchDiverged":
      return `: not ${message.prevIndex}/${message.prevTerm}; term ${message.divergingTerm} ends at ${message.endIndex}`;
    case "redirect":
      return message.leader === null ? ": no leader is known" : `: ${message.leader} leads`;
    case "timeoutNow":
      return ": campaign now";
    case "readIndex":
      return `, read ${message.read}`;
    case "readIndexReply":
      return `, read ${message.read}: ${message.index === null ? "refused" : `index ${message.index}`}`;
    default:
      return message satisfies never;
  }
}

function wanted({ isFlushing, snapshotIndex, heldParts }: Fetch): string {
  if (isFlushing) return ": still flushing";
  return heldParts === 0 ? "" : `: part ${heldParts} of the snapshot as of ${snapshotIndex}`;
}

function entries(list: readonly Entry[]): string {
  return list.length === 0 ? "nothing" : list.map(describeEntry).join(", ");
}

/** An event of board `id`. */
export function describeEvent(event: RaftEvent, id: MemberId): string {
  switch (event.type) {
    case "role":
      return `becomes ${event.role} in term ${event.term}: ${event.reason}`;
    case "leader":
      if (event.leader === null) return "has no leader now";
      return event.leader === id ? `leads in term ${event.term}` : `follows ${event.leader} in term ${event.term}`;
    case "committed":
      return `commits up to ${event.index}`;
    case "truncated":
      return `truncates its log from ${event.from} on`;
    case "configuration":
      return `uses the configuration of ${event.index}: ${describeConfiguration(event.configuration)}`;
    case "snapshotReceived":
      return `has the whole snapshot as of ${event.index}`;
    case "snapshotSent":
      return `has sent ${event.to} the whole snapshot as of ${event.index}`;
    case "transfer":
      return `transfer to ${event.to}: ${event.phase}`;
    default:
      return event satisfies never;
  }
}

/** The content of a save. */
export function describeSave(save: Save): string {
  const parts: string[] = [];
  if (save.hardState !== null) parts.push(describeHardState(save.hardState));
  const [first] = save.parts;
  if (first !== undefined) parts.push(`${save.parts.length} parts of a snapshot, from ${first.part} on`);
  if (save.snapshot !== null) parts.push(`snapshot as of ${save.snapshot.index}/${save.snapshot.term}`);
  if (save.entries.length > 0) parts.push(entries(save.entries));
  return parts.join("; ");
}

/** A term and the vote in it. */
export function describeHardState({ term, votedFor }: HardState): string {
  return `term ${term}, ${votedFor === null ? "no vote" : `vote for ${votedFor}`}`;
}

/** The result of a read. */
export function describeRead(result: ReadResult): string {
  return result.ready ? `read ${result.id} is ready at ${result.index}` : `read ${result.id} failed: ${result.reason}`;
}
