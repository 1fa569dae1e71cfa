/** A client that carries out the operations of a workload's mix through ZooKeeper's port. Each key is a node. */

import type { KeyValueOperation } from "../../../device/client/key-value-call.ts";
import { type Asked, readStat } from "../../../device/gateway/zookeeper/client-codec.ts";
import type { Json } from "../../../device/json.ts";
import { treeError } from "../../../device/machine/tree/index.ts";
import { drawThinkUs, keysOf, OperationSource, type Workload } from "../../cluster/workload.ts";
import { noTicket, type Ticket } from "../../kernel/queue.ts";
import type { ClientPlace, PortWorkload, ServiceClient } from "../client.ts";
import { OperationRecorder } from "../operation-recorder.ts";
import type { ConnectionChecks } from "./connection-checks.ts";
import { type Answer, StockClient } from "./stock-client.ts";

/** The timeout of each client's session. */
export type KeyClientSettings = { readonly sessionUs: number };

/** The requests of one operation, one after the other. Returns its result. */
type Steps<Result> = Generator<Asked, Result, Answer>;

/** One client. It begins an operation only while it is connected. */
export class KeyClient implements ServiceClient {
  readonly name: string;
  answered = 0;
  readonly #workload: Workload;
  readonly #place: ClientPlace;
  readonly #client: StockClient;
  readonly #operations: OperationSource;
  readonly #recorder: OperationRecorder;
  #isConnected = false;
  /** The open operation and its last request; `null` if none is open. Answers to other requests are late. */
  #open: { readonly steps: Steps<Json>; readonly operation: KeyValueOperation; asked?: Asked } | null = null;
  #next: Ticket = noTicket;
  #timeout: Ticket = noTicket;
  #removing = 0;

  /** Begins to connect. Only the simulator can provide `checks`. */
  constructor(workload: PortWorkload<KeyClientSettings>, place: ClientPlace, checks?: ConnectionChecks) {
    const { name, random } = place;
    this.name = name;
    this.#workload = workload;
    this.#place = place;
    this.#operations = new OperationSource(workload, name, random);
    this.#recorder = new OperationRecorder(name, place.record);
    this.#client = new StockClient({
      ...place,
      timeoutMs: Math.floor(workload.settings.sessionUs / 1_000),
      ...(checks && { checks }),
      seenZxid: 0,
      onConnected: () => {
        this.#isConnected = true;
      },
      onEvent: () => undefined,
      onLost: () => {
        this.#isConnected = false;
        this.#removing = 0;
        this.#giveUp("The connection was lost.");
      },
    });
    this.#client.start();
  }

  get isQuiet(): boolean {
    return this.#open === null && this.#removing === 0;
  }

  startWork(): void {
    const { queue, random } = this.#place;
    queue.cancel(this.#next);
    this.#next = queue.at(queue.nowUs + drawThinkUs(random, this.#workload), () => {
      if (this.#isConnected && this.#open === null) this.#begin(this.#operations.next());
      this.startWork();
    });
  }

  stopWork(): void {
    this.#place.queue.cancel(this.#next);
  }

  removeData(): void {
    for (const key of this.#isConnected ? keysOf(this.#workload) : []) {
      this.#removing += 1;
      this.#client.ask({ type: "delete", path: this.#pathOf(key) }, () => {
        this.#removing -= 1;
      });
    }
  }

  #pathOf(key: string): string {
    return `/${this.#place.prefix}${key}`;
  }

  #begin(operation: KeyValueOperation): void {
    const { queue } = this.#place;
    const { readMode, timeoutUs } = this.#workload;
    const steps = stepsOf(operation, this.#pathOf(operation.key), readMode !== "stale");
    this.#open = { steps, operation };
    this.#timeout = queue.at(queue.nowUs + timeoutUs, () => this.#giveUp("No answer arrived in time."));
    // A node is not the key of that name in the store `kv`, which other clients of the same history may use.
    this.#recorder.begin({ ...operation, key: `/${operation.key}` });
    this.#continue(steps.next());
  }

  #continue(step: IteratorResult<Asked, Json>): void {
    const open = this.#open;
    if (open === null) return;
    if (step.done === true) {
      this.answered += 1;
      if (open.operation.op === "read") this.#operations.saw(open.operation.key, step.value);
      this.#end({ type: "ok", result: step.value });
      return;
    }
    open.asked = step.value;
    this.#client.ask(step.value, (answer) => {
      if (this.#open !== open) return;
      if (expectedErrors.includes(answer.error)) this.#continue(open.steps.next(answer));
      else this.#giveUp(`The board answered with the error ${answer.error}.`);
    });
  }

  /** Earlier requests of the operation had no effect, so only a write in flight leaves the outcome unknown. */
  #giveUp(error: string): void {
    const type = this.#open?.asked?.type;
    this.#end({ type: type === "sync" || type === "getData" ? "fail" : "info", error });
  }

  #end(outcome: Parameters<OperationRecorder["end"]>[0]): void {
    this.#open = null;
    this.#place.queue.cancel(this.#timeout);
    this.#recorder.end(outcome);
  }
}

/** The answers that show the state of a node, as opposed to a failure of the cluster. */
const expectedErrors: readonly number[] = [0, treeError.noNode, treeError.nodeExists, treeError.badVersion];

/**
 * A version does not identify a value if the node is deleted and created again, so `delete` writes `null` instead.
 *
 * @param syncs whether a read first waits until the board has applied all earlier writes
 */
function* stepsOf(operation: KeyValueOperation, path: string, syncs: boolean): Steps<Json> {
  switch (operation.op) {
    case "read":
      return (yield* read(path, syncs)).value;
    case "write":
      while (!(yield* write(path, operation.value, anyVersion)) && !(yield* write(path, operation.value, null)));
      return null;
    case "delete":
      return (yield* update(path, (value) => (value === null ? undefined : null))) !== undefined;
    case "cas": {
      const [expected, next] = operation.value;
      return (yield* update(path, (value) => (value === expected ? next : undefined))) !== undefined;
    }
    case "append":
      yield* update(path, (value) => `${value ?? ""}${operation.value}`);
      return null;
    case "add":
      return (yield* update(path, (value) => Number(value) + operation.value)) ?? null;
  }
}

/** Reads, and writes unless another client wrote meanwhile; then it tries again. `change` returns `undefined` for no write. */
function* update(path: string, change: (value: Json) => Json | undefined): Steps<Json | undefined> {
  for (;;) {
    const { value, version } = yield* read(path, true);
    const next = change(value);
    if (next === undefined || (yield* write(path, next, version))) return next;
  }
}

/** The value of a node; `version` is `null` if it does not exist. */
function* read(path: string, syncs: boolean): Steps<{ readonly value: Json; readonly version: number | null }> {
  if (syncs) yield { type: "sync", path };
  const { error, record } = yield { type: "getData", path };
  if (error !== 0) return { value: null, version: null };
  return { value: JSON.parse(record.string()), version: readStat(record).version };
}

const anyVersion = -1;

/** Writes if the node has this version or, for `null`, does not exist. Returns whether it did. */
function* write(path: string, value: Json, version: number | null): Steps<boolean> {
  const data = JSON.stringify(value);
  const { error } = yield version === null ? { type: "create", path, data } : { type: "setData", path, data, version };
  return error === 0;
}
