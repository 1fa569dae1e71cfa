/**
 * Describes the events of the boards as sentences. Omits what would be repetitive. A sentence states only what was recorded,
 * never what the rules of Raft imply, since the boards may run a mutant.
 */

import { type Configuration, simpleConfiguration } from "../../../device/raft/index.ts";
import type { ReplicaEvent } from "../../../device/replica/host.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import type { Replication } from "../../../hardware/model.ts";
import { type StoryLine, votesText } from "../../base/story-line.ts";
import { listed, seconds } from "../../base/words.ts";
import type { BoardEvent, Chronicle } from "../analysis/chronicle.ts";

type EventOf<Type extends ReplicaEvent["type"]> = Extract<ReplicaEvent, { readonly type: Type }>;

/** An election that is won within this time gets a single sentence. */
const promptUs = 300_000;
/** The same event on several boards within this time gets a single sentence. */
const togetherUs = 100_000;
/** A shorter time would be written as 0.00 s. */
const shortUs = 5_000;

/** What a follower and a leader miss when they are cut off. */
const silences = {
  push: { follower: "gets no more heartbeats", leader: "gets no answers from a majority" },
  pull: { follower: "gets no more answers to its fetches", leader: "has no contact with a majority" },
} as const;

function isElection(event: ReplicaEvent): boolean {
  return event.type === "role" && event.role === "leader";
}

/** The lines for all boards, in the order of time. */
export function boardStoryOf(chronicle: Chronicle, replication: Replication): readonly StoryLine[] {
  return new BoardStory(chronicle, replication).build();
}

class BoardStory {
  readonly #chronicle: Chronicle;
  readonly #silence: (typeof silences)[Replication];
  readonly #lines: StoryLine[] = [];
  /** Boards whose unsuccessful requests for votes were already reported. */
  readonly #asking = new Set<string>();
  /** Why a board would campaign. Missing if it has followed no leader since it started or led. */
  readonly #motives = new Map<string, string>();
  #configurationIndex = 0;
  #members: string;

  constructor(chronicle: Chronicle, replication: Replication) {
    this.#silence = silences[replication];
    this.#chronicle = chronicle;
    this.#members = membersText(simpleConfiguration(chronicle.bench.boards.map(({ name }) => name)));
  }

  build(): readonly StoryLine[] {
    const { boardEvents } = this.#chronicle;
    const electedBefore = boardEvents.findLast(({ atUs, event }) => atUs === 0 && isElection(event));
    boardEvents.forEach((event, at) => {
      this.#noteMotive(event);
      // From before the start of a real run, mention only the election of the first leader.
      if (event.atUs === 0 && event !== electedBefore) return;
      const text = this.#sentence(event, at);
      if (text === null) return;
      const votes = event.event.type === "role" ? event.event.votes : undefined;
      const kind = isElection(event.event) ? "elected" : "board";
      this.#lines.push({ atUs: event.atUs, kind, text, ...(votes && { votes }) });
    });
    return this.#lines;
  }

  #noteMotive({ board, event }: BoardEvent): void {
    const motives = this.#motives;
    if (event.type === "opened") motives.delete(board);
    else if (event.type === "leader" && event.leader !== null) {
      if (boardOf(event.leader) === board) motives.delete(board);
      else motives.set(board, this.#silence.follower);
    } else if (event.type === "role") {
      if (event.cause === "transfer") motives.set(board, "is asked to take over");
      else if (event.role === "preCandidate" && motives.has(board)) motives.set(board, this.#silence.follower);
    }
  }

  #sentence({ atUs, board, event }: BoardEvent, at: number): string | null {
    switch (event.type) {
      case "role":
        return this.#role(atUs, board, event, at);
      case "leader":
        // A board that lost its elections and now has a leader has rejoined.
        if (event.leader === null || boardOf(event.leader) === board || !this.#asking.delete(board)) return null;
        return `${board} follows ${boardOf(event.leader)}, in term ${event.term}.`;
      case "opened":
        this.#asking.delete(board);
        return event.tornTail === null ? null : this.#tornTails(atUs, at);
      case "damaged":
        return `${board} finds that its disk is damaged, and no longer votes with this log.`;
      case "reborn":
        return `${board} starts over with an empty log, under a new identity.`;
      case "snapshotReceived":
        return `${board} receives a snapshot up to entry ${event.index}, in place of single entries.`;
      case "configuration":
        return this.#configuration(board, event);
      case "stopped":
        return `${board} stops: ${event.reason.replace(/\.$/, "")}.`;
      case "transfer":
        if (event.reason !== undefined) return `${board} hands over to ${boardOf(event.to)}, because ${event.reason}.`;
        return event.phase === "abandoned"
          ? `${board} gives up the transfer of its leadership to ${boardOf(event.to)}.`
          : null;
      default:
        return null;
    }
  }

  #role(atUs: number, board: string, { role, term, cause, votes }: EventOf<"role">, at: number): string | null {
    switch (role) {
      case "leader": {
        this.#asking.delete(board);
        if (atUs === 0) return `${board} is already the leader, in term ${term}.`;
        const deeds = [this.#motives.get(board), votes && `gets ${votesText(votes)}`, "becomes the leader"];
        return `${board} ${listed(deeds.filter((deed) => deed !== undefined))}, in term ${term}.`;
      }
      case "preCandidate":
        if (this.#asking.has(board) || this.#isElectedSoon(atUs, board, at)) return null;
        this.#asking.add(board);
        return `${board} ${this.#motives.get(board) ?? "has no leader"} and asks whether the others would vote for it${this.#inVain(atUs, board)}.`;
      case "candidate":
        if (this.#isElectedSoon(atUs, board, at)) return null;
        this.#asking.add(board);
        return `${board} asks for votes in term ${term}${this.#hasLost(board, term, at) ? ", but does not win" : ""}.`;
      case "follower":
        if (cause !== "noMajority") return null;
        return `${board} ${this.#silence.leader}, and steps down.${this.#rival(atUs, board, term)}`;
      default:
        return role satisfies never;
    }
  }

  #isElectedSoon(atUs: number, board: string, at: number): boolean {
    const { boardEvents } = this.#chronicle;
    for (let next = at + 1; next < boardEvents.length; next += 1) {
      const later = boardEvents[next];
      if (later === undefined || later.atUs > atUs + promptUs) return false;
      if (later.board === board && isElection(later.event)) return true;
    }
    return false;
  }

  /** Whether the board changed its role again without winning this term. `false` if the election was open at the end. */
  #hasLost(board: string, term: number, at: number): boolean {
    const roles = this.#chronicle.boardEvents
      .slice(at + 1)
      .flatMap((later) => (later.board === board && later.event.type === "role" ? [later.event] : []));
    return roles.length > 0 && !roles.some((later) => isElection(later) && later.term === term);
  }

  #inVain(atUs: number, board: string): string {
    const spans = this.#chronicle.lanes.get(board) ?? [];
    const span = spans.find(({ fromUs, toUs }) => fromUs <= atUs && atUs < toUs);
    return span?.isCutOff === true ? ", but reaches no majority of the boards" : "";
  }

  /** Names another board that leads at the moment at which this one steps down. */
  #rival(atUs: number, board: string, term: number): string {
    const leaders = [...this.#chronicle.lanes].flatMap(([name, lane]) => {
      const now = lane.findLast(({ fromUs }) => fromUs < atUs);
      const first = lane.find((span) => span.state === "leader" && span.term === now?.term);
      return now?.state === "leader" && first !== undefined ? [{ name, ...first }] : [];
    });
    const own = leaders.find(({ name }) => name === board);
    const rival = leaders.find(({ name }) => name !== board);
    if (own === undefined || rival === undefined) return "";
    const forUs = atUs - Math.max(own.fromUs, rival.fromUs);
    const duration = forUs < shortUs ? "a moment" : seconds(forUs);
    return ` For ${duration} two boards led: ${board} in term ${term}, ${rival.name} in term ${rival.term}.`;
  }

  /** Boards that lost power together share a sentence. */
  #tornTails(atUs: number, at: number): string | null {
    const { boardEvents } = this.#chronicle;
    const nearby = boardEvents.filter(
      ({ atUs: thenUs, event }) =>
        Math.abs(thenUs - atUs) < togetherUs && event.type === "opened" && event.tornTail !== null,
    );
    if (nearby[0] !== boardEvents[at]) return null;
    const names = nearby.map(({ board }) => board).sort();
    const [find, logs, remove] =
      names.length === 1 ? ["finds", "its log", "removes"] : ["find", "their logs", "remove"];
    return `${listed(names)} ${find} a half-written record at the end of ${logs}, and ${remove} it.`;
  }

  /** Reports each change only once. Every board records it, and records it again after restoring a snapshot. */
  #configuration(board: string, { index, configuration }: EventOf<"configuration">): string | null {
    if (index <= this.#configurationIndex) return null;
    this.#configurationIndex = index;
    const members = membersText(configuration);
    if (members === this.#members) return null;
    this.#members = members;
    return `the members change in the log of ${board}: ${members}.`;
  }
}

/** `pi-1 and pi-2 are voters; pi-3 is a learner` */
function membersText({ voters, votersOutgoing, learners }: Configuration): string {
  const are = (members: readonly string[], one: string): string =>
    `${listed(members.toSorted())} ${members.length === 1 ? `is a ${one}` : `are ${one}s`}`;
  const joint = votersOutgoing.length === 0 ? "" : `, jointly with the old voters ${listed(votersOutgoing.toSorted())}`;
  return `${are(voters, "voter")}${joint}${learners.length === 0 ? "" : `; ${are(learners, "learner")}`}`;
}
