/** A client of a campaign: it sends the pipelines of its uses to any board, and records them in the history. */

import { isError, type Reply, type Request } from "../../../device/gateway/redis/resp/index.ts";
import type { NodeName } from "../../../hardware/model.ts";
import type { ClientEnd, Stream } from "../../network/streams.ts";
import { boardsFrom } from "../client.ts";
import { OperationRecorder, type RecordEvent } from "../operation-recorder.ts";
import type { ServiceWorld } from "../service.ts";
import { Exchanges } from "./exchanges.ts";
import { type Command, type Steps, type UseName, type User, uses } from "./uses.ts";

/** The settings of a client. It runs on the machine `place`, and tries the board `first` before the others. */
export type CampaignClientSettings = Pick<User, "random" | "settings" | "loggedReplies" | "isLogged" | "timesSent"> & {
  readonly name: string;
  readonly place: NodeName;
  readonly first: NodeName;
  readonly uses: readonly UseName[];
  /** Called for each request that it sends. */
  readonly onSent: (request: Request, stream: Stream) => void;
};

const thinkUsMax = 400_000;

/** A pipeline with one of these is not repeated: its commands depend on each other, or on the connection's state. */
const unrepeatable: ReadonlySet<string | undefined> = new Set(["WATCH", "MULTI", "SELECT", "PUBLISH"]);

/** One client. It has one pipeline open at a time. */
export class CampaignClient {
  readonly name: string;
  readonly place: NodeName;
  /** Whether, since `probe`, a leader has logged one of its writes or rejected it for lack of memory. */
  isServed = false;
  readonly #settings: CampaignClientSettings;
  readonly #world: ServiceWorld;
  readonly #exchanges: Exchanges;
  readonly #user: User;
  /** How often it sends the unanswered commands of a pipeline again on a new connection, as ioredis does. */
  readonly #repeatsMax: number;
  /** One for each position in a pipeline. */
  readonly #recorders: OperationRecorder[] = [];
  /** The use that is running, and what continues it on a new connection. `null` between two uses. */
  #steps: Steps | null = null;
  #onConnected: (() => void) | null = null;
  #stream: Stream | null = null;
  #texts = 0;
  #state: "working" | "probing" | "stopped" = "working";

  constructor(world: ServiceWorld, settings: CampaignClientSettings) {
    const { name, place, first, random } = settings;
    this.name = name;
    this.place = place;
    this.#settings = settings;
    this.#world = world;
    const open = (board: NodeName, end: ClientEnd): Stream => {
      this.#stream = world.connect(place, board, end);
      return this.#stream;
    };
    this.#exchanges = new Exchanges(
      { queue: world.queue, boards: boardsFrom(world.bench, first), open },
      random.pick([400_000, 1_500_000, 3_000_000]),
      () => this.#onConnected?.(),
    );
    this.#repeatsMax = random.chance(1, 5) ? 0 : 20;
    this.#user = {
      ...settings,
      seen: new Map(),
      ids: [],
      fresh: () => {
        this.#texts += 1;
        return `${name}-${this.#texts}`;
      },
      stall: (forUs) => this.#stream?.stall(forUs),
      report: (invariant, detail) =>
        world.report(invariant, this.#stream?.board.name ?? first, `for the client ${name}, ${detail}`),
    };
  }

  /** Begins the next use after a pause. */
  start(): void {
    const { queue } = this.#world;
    const { random, uses: names } = this.#settings;
    this.#steps = null;
    this.#onConnected = null;
    queue.at(queue.nowUs + random.between(0, thinkUsMax), () => {
      if (this.#state === "stopped") return;
      this.#steps = this.#state === "probing" ? this.#probe() : uses[random.pick(names)](this.#user);
      this.#continue([]);
    });
  }

  /** From now on, only tries whether its writes reach the log. */
  probe(): void {
    this.#state = "probing";
  }

  stop(): void {
    this.#state = "stopped";
    this.#exchanges.close();
  }

  *#probe(): Steps {
    const value = this.#user.fresh();
    const [reply] = yield [{ request: ["SET", "safe", value] }, { request: ["WAIT", "1", "1000"] }];
    if (this.#user.isLogged(value) || (isError(reply) && reply.text.startsWith("OOM"))) this.isServed = true;
  }

  #continue(replies: readonly Reply[]): void {
    const step = this.#steps?.next(replies);
    if (step?.done !== false) this.start();
    else if (this.#exchanges.isConnected) this.#send(step.value);
    else this.#reconnect(step.value, replies.length > 0);
  }

  /** A use ends with its connection, because a `WATCH` does. */
  #reconnect(commands: readonly Command[], hasBegun: boolean): void {
    if (hasBegun) {
      this.start();
      return;
    }
    this.#onConnected = () => this.#send(commands);
    this.#exchanges.connect();
  }

  /**
   * Sends the commands after those with `earlier` replies. Ends each pipeline with `ECHO`, whose reply is ready at once
   * and must still come last.
   */
  #send(commands: readonly Command[], earlier: readonly Reply[] = [], repeats = 0): void {
    const mark = `mark ${this.#user.fresh()}`;
    const open = commands.slice(earlier.length);
    for (const [at, { request, operation }] of open.entries()) {
      if (operation !== undefined && this.#isChecked(operation.op)) this.#recorder(at).begin(operation);
      if (this.#stream !== null) this.#settings.onSent(request, this.#stream);
    }
    this.#onConnected = () => {
      const replies = this.#exchanges.replies;
      this.#record(open, replies);
      const mayRepeat = repeats < this.#repeatsMax && !commands.some(({ request }) => unrepeatable.has(request[0]));
      if (mayRepeat) this.#send(commands, [...earlier, ...replies], repeats + 1);
      else this.#continue([]);
    };
    this.#exchanges.ask([...open.map(({ request }) => request), ["ECHO", mark]], (replies) => {
      if (replies.at(-1) !== mark) {
        const detail = `reply ${replies.indexOf(mark) + 1} answers request ${replies.length}`;
        this.#user.report("the replies on a connection are in order", detail);
      }
      // A board that is cut off from the others would refuse this client indefinitely.
      if (replies.some((reply) => isError(reply) && reply.text.startsWith("TRYAGAIN"))) this.#exchanges.close();
      else this.#exchanges.succeeded();
      this.#record(open, replies);
      this.#continue([...earlier, ...replies.slice(0, -1)]);
      if (repeats > 0) this.#checkFirstReply(open[0]?.request, replies[0]);
    });
  }

  /** On a new connection, a yes to `WAIT` is a guess, even if the write has survived. */
  #checkFirstReply(request: Request | undefined, reply: Reply | undefined): void {
    if (request?.[0] !== "WAIT" || typeof reply !== "number" || reply === 0) return;
    this.#user.report("WAIT confirms nothing on a new connection", `WAIT was the first request, and returned ${reply}`);
  }

  /** Ends the operations of one attempt. A repeated command is a further operation, since both may take effect. */
  #record(commands: readonly Command[], replies: readonly Reply[]): void {
    for (const [at, { operation, resultOf = (reply: Reply) => reply }] of commands.entries()) {
      const reply = replies[at];
      const result = reply === undefined || isError(reply) ? undefined : resultOf(reply);
      const type = reply === undefined && operation?.op !== "read" ? "info" : "fail";
      this.#recorders[at]?.end(result === undefined ? { type, error: "No result." } : { type: "ok", result });
    }
  }

  /** Whether the settings promise that an operation is linearizable. */
  #isChecked(op: string): boolean {
    const { mode, eviction, between } = this.#settings.settings;
    return mode === "majority" && eviction !== "allkeys-lru" && (op !== "read" || between !== "stale");
  }

  #recorder(at: number): OperationRecorder {
    const { record, queue } = this.#world;
    const recordNow: RecordEvent = (event) => record({ ...event, atUs: queue.nowUs });
    this.#recorders[at] ??= new OperationRecorder(`${this.name}-${at + 1}`, recordNow);
    return this.#recorders[at];
  }
}
