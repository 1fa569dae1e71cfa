/**
 * One client of an application, on any kind of bench. It runs beside a board, like a program on the same machine: it can be
 * paused, and loses its memory when the machine loses its power.
 */

import type { Recipe } from "../../../../device/client/coordination/recipe.ts";
import { openSession, type Session } from "../../../../device/client/coordination/session.ts";
import { treeCommand, treeQuery } from "../../../../device/client/coordination/tree-call.ts";
import { keyValueCall } from "../../../../device/client/key-value-call.ts";
import { listOr } from "../../../../device/json.ts";
import type { Random } from "../../../../device/random.ts";
import type { NodeName } from "../../../../hardware/model.ts";
import { OperationRecorder, type RecordEvent } from "../../operation-recorder.ts";
import type { SessionChange, SessionEvent } from "../events.ts";
import type { ApplicationContext } from "./context.ts";
import { holdInTurn } from "./holder.ts";
import { LockBelief, type LockChange } from "./lock-belief.ts";
import { workOnQueue } from "./queue-worker.ts";
import { type RecipePort, RecipeRunner } from "./recipe-runner.ts";
import { type ApplicationSettings, applicationName, folderOf } from "./settings.ts";

/** A change of one client's lock, as in `events.jsonl`. */
export type LockEvent = {
  readonly atUs: number;
  readonly kind: "lock";
  readonly lock: string;
  readonly client: string;
  /** The board beside which the client runs. */
  readonly board: NodeName;
  readonly change: LockChange;
};

/** What a client reports about itself. */
export type ApplicationEvent = LockEvent | SessionEvent;

/** An `ApplicationEvent` without its timestamp. */
export type ApplicationNote = Omit<LockEvent, "atUs"> | Omit<SessionEvent, "atUs">;

/** The client library, clock and records of a client. */
export type ApplicationPort = RecipePort & {
  nowUs(): number;
  readonly record: RecordEvent;
  readonly note: (event: ApplicationNote) => void;
};

/** Settings of one client. */
export type ApplicationSetup = {
  readonly name: string;
  readonly board: NodeName;
  /** Makes names unique on boards that outlive the run. Default: none. */
  readonly prefix?: string;
  readonly settings: ApplicationSettings;
  /** How many numbers or items a client works on in a second. */
  readonly operationsPerSecond: number;
  readonly random: Random;
  readonly port: ApplicationPort;
};

/** Runs one client. */
export class Application {
  readonly board: NodeName;
  readonly #setup: ApplicationSetup;
  readonly #runner: RecipeRunner;
  readonly #operations: OperationRecorder;
  readonly #belief: LockBelief;
  #session: Session | null = null;
  #state: "idle" | "working" | "dead" | "stopping" = "idle";
  #isHurried = false;
  /** How often it has written a number or taken an item. */
  successes = 0;
  /** The token of its latest lock; 0 if it had none. */
  latestToken = 0;

  constructor(setup: ApplicationSetup) {
    const { name, board, port } = setup;
    this.board = board;
    this.#setup = setup;
    this.#runner = new RecipeRunner(port);
    this.#operations = new OperationRecorder(name, port.record);
    this.#belief = new LockBelief((change) => this.#note(change));
  }

  /** Whether it has stopped, and has no operation open. */
  get isQuiet(): boolean {
    return this.#state === "idle";
  }

  start(): void {
    if (this.#state !== "idle") return;
    this.#state = "working";
    const context = this.#createContext();
    if (context.settings.kind === "queue") this.#runner.run(workOnQueue(context), () => this.#finish());
    else this.#useSession(context);
  }

  /** From now on it gives up the lock after each number, so that every client soon has its turn. */
  hurry(): void {
    this.#isHurried = true;
  }

  /** Completes the open operation, then releases the lock. */
  stop(): void {
    if (this.#state === "dead") this.#state = "idle";
    if (this.#state !== "working") return;
    this.#state = "stopping";
    // A client that is only waiting for the lock does not check `isStopping`, so finish it here.
    if (this.#belief.fence === null && this.#operations.isIdle) this.#finish();
  }

  /** Deletes the key and the nodes of the application, if it has stopped. It is quiet again when that is done. */
  removeData(): void {
    if (this.#state !== "idle") return;
    this.#state = "stopping";
    this.#runner.run(removeAll(this.#createContext()), () => this.#finish());
  }

  pause(): void {
    this.#belief.paused();
    this.#runner.pause();
  }

  /** The client library checks the session first. The recipe then runs its next line, which may be a write. */
  resume(): void {
    if (this.#session !== null) this.#belief.judged(this.#session.state);
    this.#runner.resume();
  }

  /** Its machine has lost its power. */
  kill(): void {
    if (this.#state === "idle" || this.#state === "dead") return;
    this.#state = this.#state === "working" ? "dead" : "idle";
    this.#runner.kill();
    this.#operations.end({ type: "info", error: "The client's machine lost its power." });
    this.#belief.died();
    this.#session = null;
  }

  /** Its machine has power again. */
  restart(): void {
    if (this.#state !== "dead") return;
    this.#state = "idle";
    this.start();
  }

  /** Competes for the lock, and opens a new session whenever the previous one ends. */
  #useSession(context: ApplicationContext): void {
    const { random, nowUs, settings } = context;
    const { sessionUs: timeoutUs } = settings;
    const sinceUs = nowUs();
    const onConfirmed = (id: number, silentUs: number) => this.#noteSession(id, { type: "confirmed", silentUs });
    this.#runner.run(openSession({ timeoutMs: timeoutUs / 1_000, nowUs, random, onConfirmed }), (session) => {
      if (typeof session === "string") {
        this.#useSession(context);
        return;
      }
      this.#session = session;
      const { name: client, board } = this.#setup;
      this.#noteSession(session.id, { type: "opened", client, board, timeoutUs, silentUs: nowUs() - sinceUs });
      this.#runner.run(session.keepAlive());
      this.#runner.run(
        session.observe((state) => {
          // The end of an earlier session may be noticed only after the next one has begun.
          if (this.#session === session) this.#belief.judged(state);
        }),
      );
      this.#runner.run(holdInTurn(context, session), () => {
        if (context.isStopping()) this.#finish();
        else this.#useSession(context);
      });
    });
  }

  #createContext(): ApplicationContext {
    const { name, prefix = "", settings, operationsPerSecond, random, port } = this.#setup;
    return {
      name,
      resource: prefix + applicationName,
      settings,
      random,
      operations: this.#operations,
      belief: this.#belief,
      nowUs: () => port.nowUs(),
      workUs: Math.floor(1_000_000 / operationsPerSecond),
      note: (change) => this.#note(change),
      succeeded: () => {
        this.successes += 1;
      },
      isHurried: () => this.#isHurried,
      isStopping: () => this.#state === "stopping",
    };
  }

  #note(change: LockChange): void {
    const { name, board, port } = this.#setup;
    if (change.type === "holds") this.latestToken = change.token;
    port.note({ kind: "lock", lock: applicationName, client: name, board, change });
  }

  #noteSession(session: number, change: SessionChange): void {
    this.#setup.port.note({ kind: "session", session, change });
  }

  /** Ends all recipes, and the session, so that its lock is free immediately. */
  #finish(): void {
    const session = this.#session;
    this.#session = null;
    this.#runner.kill();
    if (session === null) this.#state = "idle";
    else {
      this.#runner.run(session.close(), () => {
        this.#state = "idle";
      });
    }
  }
}

/** Deletes the key, the items and their folder. Failures do not matter, as when another client was faster. */
function* removeAll({ settings, resource }: ApplicationContext): Recipe<void> {
  const folder = folderOf(settings, resource);
  yield keyValueCall({ op: "delete", key: resource });
  const listed = yield treeQuery({ op: "list", path: folder });
  const items = listed.type === "ok" ? listOr(listed.result).map((name) => `${folder}/${String(name)}`) : [];
  for (const path of [...items, folder]) yield treeCommand([{ op: "delete", path, version: -1 }]);
}
