/** The boards of a running cluster as one table, which commands, benches, `deploy` and `doctor` read. */

import type { ConnectedClient } from "../../../device/mqtt/client.ts";
import type { BoardStatus, StatusEnvelope } from "../../../device/transport/envelope.ts";
import { boardOf } from "../../../device/transport/message-codec.ts";
import { isSameProcess } from "../../../device/transport/status-codec.ts";
import type { Bench } from "../../../hardware/bench.ts";
import type { BrokerAddress } from "./access.ts";
import { askStatus } from "./questions.ts";

/** The known state of one board, as plain JSON. */
export type BoardRow = {
  readonly board: string;
  /**
   * `online`: connected to a broker, with a recent message. `silent`: connected, but it sends nothing. `offline`: not
   * connected. `unknown`: no broker that can be reached has reported it.
   */
  readonly presence: "online" | "silent" | "offline" | "unknown";
  /** The age of its last message in milliseconds; `null` if it has sent none since the table was created. */
  readonly lastSeenMs: number | null;
  /** The names of the brokers to which it is connected. */
  readonly brokers: readonly string[];
  /** Its latest status, with its role, term, indexes and carrier; `null` if there is none. */
  readonly status: BoardStatus | null;
  /** Why it has stopped itself, according to its latest report. */
  readonly failure?: string;
  /** It is not online, but answers with other keys than this machine's. It may well be serving. */
  readonly hasOtherKeys?: true;
};

/** The cluster whose boards are observed. */
export type BoardTableSettings = {
  readonly client: Pick<ConnectedClient, "brokers" | "onBroker" | "onStatus" | "inquire">;
  readonly brokers: readonly BrokerAddress[];
  /** The boards of the bench, if it is known. Others are added when they are reported. */
  readonly boards?: readonly string[];
  /** Shows on which machine each broker runs. */
  readonly rack?: { readonly bench: Pick<Bench, "brokers"> } | null;
  /** A monotonic clock. */
  readonly nowMs?: () => number;
};

type Entry = {
  status: BoardStatus | null;
  /** The latest payload with a status. */
  envelope: StatusEnvelope | null;
  failure?: string | undefined;
  seenAtMs: number | null;
  readonly knownSinceMs: number;
};

/** A broker that can be reached, and whether each board that it has reported is connected to it. */
type ReachedBroker = { readonly sinceMs: number; readonly connected: Map<string, boolean> };

/** Boards report every second. After this time without a report, a board is silent. */
const silentAfterMs = 2_500;
/** How long a newly discovered board has for its first report. */
const graceMs = 1_000;

/** Follows the boards until the client is closed. */
export class BoardTable {
  readonly #client: BoardTableSettings["client"];
  readonly #brokers: BoardTableSettings["brokers"];
  readonly #rack: BoardTableSettings["rack"];
  readonly #nowMs: () => number;
  readonly #entries = new Map<string, Entry>();
  /** By URL. */
  readonly #reached = new Map<string, ReachedBroker>();
  #leader: { readonly board: string; readonly term: number } | null = null;

  constructor({ client, brokers, boards = [], rack, nowMs = () => performance.now() }: BoardTableSettings) {
    this.#client = client;
    this.#brokers = brokers;
    this.#rack = rack;
    this.#nowMs = nowMs;
    for (const board of boards) this.#entry(board);
    for (const { url, isUp } of client.brokers()) this.#onBroker(url, isUp);
    client.onBroker((url, isUp) => this.#onBroker(url, isUp));
    client.onStatus((envelope, { brokerUrl, isRetained }) => this.#onStatus(envelope, brokerUrl, isRetained));
  }

  /** All boards, by name. */
  rows(): readonly BoardRow[] {
    const nowMs = this.#nowMs();
    return [...this.#entries]
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .map(([board, entry]) => ({
        board,
        presence: this.#presenceOf(board, entry),
        lastSeenMs: entry.seenAtMs === null ? null : Math.round(nowMs - entry.seenAtMs),
        brokers: this.#brokers.filter(({ name }) => this.isConnected(board, name) === true).map(({ name }) => name),
        status: entry.status,
        ...(entry.failure !== undefined && { failure: entry.failure }),
        ...(this.#presenceOf(board, entry) !== "online" && this.#hasOtherKeys(board) && { hasOtherKeys: true }),
      }));
  }

  /** The latest leader that any board has reported. During an election, this is the previous one. */
  get leader(): { readonly board: string; readonly term: number } | null {
    return this.#leader;
  }

  /** The latest status of each board, however old. */
  get statuses(): ReadonlyMap<string, BoardStatus> {
    return new Map([...this.#entries].flatMap(([board, { status }]) => (status === null ? [] : [[board, status]])));
  }

  /** Requests the status of every board. Returns the answers; boards that do not answer in time are missing. */
  async ask(withinMs?: number): Promise<ReadonlyMap<string, BoardStatus>> {
    const answers = [...this.#entries].map(async ([board, entry]): Promise<readonly [string, BoardStatus][]> => {
      const status = await askStatus(this.#client, board, withinMs);
      if (status === null) return [];
      entry.seenAtMs = this.#nowMs();
      this.#take(entry, status);
      return [[board, status]];
    });
    return new Map((await Promise.all(answers)).flat());
  }

  /** Whether this machine is connected to a broker. */
  isReached(broker: string): boolean {
    return this.#reachedBroker(broker) !== undefined;
  }

  /**
   * Whether a board is connected to a broker; `null` if the broker cannot be reached, or was reached so recently that the
   * board may not have reported there yet.
   */
  isConnected(board: string, broker: string): boolean | null {
    const reached = this.#reachedBroker(broker);
    if (reached === undefined) return null;
    const isLate = this.#nowMs() - reached.sinceMs > silentAfterMs;
    return reached.connected.get(board) ?? (isLate ? false : null);
  }

  #onBroker(url: string, isUp: boolean): void {
    if (!isUp) this.#reached.delete(url);
    else if (!this.#reached.has(url)) this.#reached.set(url, { sinceMs: this.#nowMs(), connected: new Map() });
  }

  #onStatus(envelope: StatusEnvelope, brokerUrl: string, isRetained: boolean): void {
    const { from, boot, seq, online, status } = envelope;
    const entry = this.#entry(from);
    this.#reached.get(brokerUrl)?.connected.set(from, online);
    const latest = entry.envelope ?? envelope;
    // A new data directory may have lower boot numbers, so they decide only against a retained status.
    const isOld = isSameProcess(envelope, latest) ? seq < latest.seq : isRetained && boot < latest.boot;
    // A broker that the board did not reach before it stopped has only an earlier will.
    if (!isOld && (online || envelope.failure !== undefined)) entry.failure = envelope.failure;
    if (status === null || isOld) return;
    entry.envelope = envelope;
    // A retained status does not show when the board was last alive.
    if (!isRetained) entry.seenAtMs = this.#nowMs();
    this.#take(entry, status);
  }

  #take(entry: Entry, status: BoardStatus): void {
    entry.status = status;
    for (const voter of status.voters) this.#entry(boardOf(voter));
    // Terms begin anew when all boards get new data directories.
    const leaderTerm = this.#leader?.term ?? 0;
    const isOutdated = [...this.#entries.values()].every((each) => (each.status?.term ?? 0) < leaderTerm);
    const { leader, term } = status;
    if (leader !== null && (term > leaderTerm || isOutdated)) this.#leader = { board: boardOf(leader), term };
  }

  #entry(board: string): Entry {
    const known = this.#entries.get(board);
    if (known !== undefined) return known;
    const entry: Entry = {
      status: null,
      envelope: null,
      seenAtMs: null,
      knownSinceMs: this.#nowMs(),
    };
    this.#entries.set(board, entry);
    return entry;
  }

  #reachedBroker(name: string): ReachedBroker | undefined {
    return this.#reached.get(this.#brokers.find((broker) => broker.name === name)?.url ?? "");
  }

  /** Whether the board's broker presents its certificate from another authority. Without a rack, any broker may be its own. */
  #hasOtherKeys(board: string): boolean {
    const isOnBoard = ({ name }: BrokerAddress): boolean =>
      this.#rack?.bench.brokers.some((broker) => broker.name === name && broker.node === board) ?? true;
    const urls = this.#brokers.filter(isOnBoard).map(({ url }) => url);
    return this.#client.brokers().some(({ url, foreignName }) => foreignName === board && urls.includes(url));
  }

  #presenceOf(board: string, { seenAtMs, knownSinceMs }: Entry): BoardRow["presence"] {
    const reports = [...this.#reached.values()].map(({ connected }) => connected.get(board));
    if (!reports.includes(true)) return reports.includes(false) ? "offline" : "unknown";
    const nowMs = this.#nowMs();
    const isRecent = seenAtMs === null ? nowMs - knownSinceMs < graceMs : nowMs - seenAtMs < silentAfterMs;
    return isRecent ? "online" : "silent";
  }
}

/** The names of the boards that answer with other keys. */
export function namesWithOtherKeys(rows: readonly Pick<BoardRow, "board" | "hasOtherKeys">[]): readonly string[] {
  return rows.filter(({ hasOtherKeys }) => hasOtherKeys).map(({ board }) => board);
}

/** Whether a board is online, and leads a cluster that has not been replaced. */
export function isLeading({ presence, status }: Pick<BoardRow, "presence" | "status">): boolean {
  return presence === "online" && status?.role === "leader" && status.replacedBy === undefined;
}
