/** Describes the events of the boards as sentences. Omits what would be repetitive. */

import { type Configuration, simpleConfiguration } from "../../device/raft/index.ts";
import type { ReplicaEvent } from "../../device/replica/host.ts";
import { boardOf } from "../../device/replica/identity.ts";
import type { BoardEvent, Chronicle } from "../analysis/chronicle.ts";
import { listed, seconds } from "../words.ts";
import type { StoryLine } from "./story-line.ts";

type EventOf<Type extends ReplicaEvent["type"]> = Extract<ReplicaEvent, { readonly type: Type }>;

/** An election that is won within this time gets a single sentence. */
const promptUs = 300_000;
/** The same event on several boards within this time gets a single sentence. */
const togetherUs = 100_000;
/** A shorter time would be written as 0.00 s. */
const shortUs = 5_000;

function isElection(event: ReplicaEvent): boolean {
  return event.type === "role" && event.role === "leader";
}

/** The lines for all boards, in the order of time. */
export function boardStoryOf(chronicle: Chronicle): readonly StoryLine[] {
  return new BoardStory(chronicle).build();
}

class BoardStory {
  readonly #chronicle: Chronicle;
  readonly #lines: StoryLine[] = [];
  /** Boards whose unsuccessful requests for votes were already reported. */
  readonly #asking = new Set<string>();
  #configurationIndex = 0;
  #members: string;

  constructor(chronicle: Chronicle) {
    this.#chronicle = chronicle;
    this.#members = membersText(simpleConfiguration(chronicle.bench.boards.map(({ name }) => name)));
  }

  build(): readonly StoryLine[] {
    const { boardEvents } = this.#chronicle;
    const electedBefore = boardEvents.findLast(({ atUs, event }) => atUs === 0 && isElection(event));
    boardEvents.forEach((event, at) => {
      // From before the start of a real run, mention only the election of the first leader.
      if (event.atUs === 0 && event !== electedBefore) return;
      const text = this.#sentence(event, at);
      if (text !== null) {
        this.#lines.push({ atUs: event.atUs, kind: isElection(event.event) ? "elected" : "board", text });
      }
    });
    return this.#lines;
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
        return `${board} needs entries that the leader has compacted, and receives a snapshot up to entry ${event.index} instead.`;
      case "configuration":
        return this.#configuration(event);
      case "stopped":
        return `${board} stops: ${event.reason.replace(/\.$/, "")}.`;
      case "transfer":
        return event.phase === "abandoned"
          ? `${board} gives up the transfer of its leadership to ${boardOf(event.to)}.`
          : null;
      default:
        return null;
    }
  }

  #role(atUs: number, board: string, { role, term, cause }: EventOf<"role">, at: number): string | null {
    switch (role) {
      case "leader": {
        this.#asking.delete(board);
        if (atUs === 0) return `${board} is already the leader, in term ${term}.`;
        const why = this.#wasAsked(atUs, board, at) ? "is asked to take over" : "gets no more heartbeats";
        const votes = "gets the votes of a majority and becomes the leader";
        return `${board} ${term === 1 ? "" : `${why}, `}${votes}, in term ${term}.`;
      }
      case "preCandidate":
        if (this.#asking.has(board) || this.#isElectedSoon(atUs, board, at)) return null;
        this.#asking.add(board);
        return `${board} gets no more heartbeats and asks whether the others would vote for it${this.#inVain(atUs, board)}.`;
      case "candidate":
        if (this.#isElectedSoon(atUs, board, at)) return null;
        this.#asking.add(board);
        return `${board} asks for votes in term ${term}${this.#isRejected(board, at) ? ", but not enough boards vote for it" : ""}.`;
      case "follower":
        if (cause !== "noMajority") return null;
        return `${board} gets no answers from a majority, and steps down.${this.#rival(atUs, board)}`;
      default:
        return role satisfies never;
    }
  }

  #isElectedSoon(atUs: number, board: string, at: number): boolean {
    const { boardEvents } = this.#chronicle;
    for (let next = at + 1; next < boardEvents.length; next += 1) {
      const later = boardEvents[next];
      if (later === undefined || later.atUs > atUs + promptUs) return false;
      if (later.board === board && later.event.type === "role" && later.event.role === "leader") return true;
    }
    return false;
  }

  /**
   * Whether the board lost this election: it became a follower or started another. `false` if the election was still
   * open when the run ended.
   */
  #isRejected(board: string, at: number): boolean {
    const next = this.#chronicle.boardEvents
      .slice(at + 1)
      .find((later) => later.board === board && (later.event.type === "role" || later.event.type === "opened"));
    return next?.event.type === "role" && next.event.role !== "leader";
  }

  /** Whether the board campaigned at its leader's request (§3.10), which skips the pre-vote. */
  #wasAsked(atUs: number, board: string, at: number): boolean {
    const { boardEvents } = this.#chronicle;
    for (let before = at - 1; before >= 0; before -= 1) {
      const earlier = boardEvents[before];
      if (earlier === undefined || earlier.atUs < atUs - promptUs) return false;
      if (earlier.board !== board || earlier.event.type !== "role") continue;
      if (earlier.event.role === "preCandidate") return false;
      if (earlier.event.role === "candidate" && earlier.event.cause === "transfer") return true;
    }
    return false;
  }

  #inVain(atUs: number, board: string): string {
    const spans = this.#chronicle.lanes.get(board) ?? [];
    const span = spans.find(({ fromUs, toUs }) => fromUs <= atUs && atUs < toUs);
    return span?.isCutOff === true ? ", but reaches no majority" : "";
  }

  /**
   * A leader that was cut off may not know yet that there is another. This is harmless, as it cannot commit anything.
   */
  #rival(atUs: number, board: string): string {
    const rival = this.#chronicle.leaderSpans.findLast((span) => span.fromUs < atUs);
    if (rival === undefined || rival.board === board) return "";
    const forUs = atUs - rival.fromUs;
    const duration = forUs < shortUs ? "a moment" : seconds(forUs);
    return ` For ${duration} two boards led, in different terms; only ${rival.board} could commit anything.`;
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
  #configuration({ index, configuration }: EventOf<"configuration">): string | null {
    if (index <= this.#configurationIndex) return null;
    this.#configurationIndex = index;
    const members = membersText(configuration);
    if (members === this.#members) return null;
    this.#members = members;
    return `the members change: ${members}.`;
  }
}

/** `pi-1 and pi-2 are voters; pi-3 is a learner` */
function membersText({ voters, votersOutgoing, learners }: Configuration): string {
  const are = (members: readonly string[], one: string): string =>
    `${listed(members.toSorted())} ${members.length === 1 ? `is a ${one}` : `are ${one}s`}`;
  const joint = votersOutgoing.length === 0 ? "" : `; until that is committed, ${are(votersOutgoing, "voter")} too`;
  return `${are(voters, "voter")}${joint}${learners.length === 0 ? "" : `; ${are(learners, "learner")}`}`;
}
