/** A client's producer: a steady stream of unique records, spread over all partitions. */

import { LogRecorder } from "../log-recorder.ts";
import { type Context, Timer } from "./context.ts";
import type { Metadata } from "./metadata.ts";
import { Sender } from "./sender.ts";

/** Sends at the workload's rate, whether or not earlier records have been acknowledged. */
export class Producer {
  readonly #context: Context;
  readonly #senders: readonly Sender[];
  readonly #next: Timer;
  #records = 0;
  /** The key that is deleted next. */
  #passing: { readonly sender: Sender; readonly key: string } | null = null;
  /** Counts the calls of `stop`. Each ends the attempts of `finish`. */
  #stops = 0;

  constructor(context: Context, metadata: Metadata) {
    const recorder = new LogRecorder(context.place.name, context.place.record);
    const length = context.workload.settings.partitions;
    this.#context = context;
    this.#senders = Array.from({ length }, (_, partition) => new Sender(context, metadata, recorder, partition));
    this.#next = new Timer(context);
  }

  get isIdle(): boolean {
    return this.#senders.every((sender) => sender.isIdle);
  }

  start(): void {
    const { place, workload } = this.#context;
    const { random } = place;
    const thinkUs = Math.ceil((1_000_000 * workload.clients) / workload.operationsPerSecond);
    const half = Math.floor(thinkUs / 2);
    this.#next.set(random.between(thinkUs - half, thinkUs + half + 1), () => {
      const keys = workload.settings.variety?.keys ?? 0;
      const sender = random.pick(this.#senders);
      if (keys === 0) sender.send(null, this.#newValue());
      else this.#sendWithKey(sender, keys);
      this.start();
    });
  }

  /** Begins no further record. Those that are open continue. */
  stop(): void {
    this.#next.cancel();
    this.#stops += 1;
  }

  /**
   * Stops, and sends last records with `acks=all` until each partition has acknowledged one. All earlier records have
   * their outcome by then. `done` is called for each partition, with the offset of its last record.
   */
  finish(done: (partition: number, offset: number) => void): void {
    this.stop();
    const stops = this.#stops;
    for (const [partition, sender] of this.#senders.entries()) {
      const attempt = (): void => {
        const value = this.#newValue();
        // With a key of its own, compaction keeps the record.
        sender.send(value, value, (offset) => {
          if (stops !== this.#stops) return;
          // The sender is still ending other records.
          if (offset === null) this.#context.place.queue.at(this.#context.place.queue.nowUs, attempt);
          else done(partition, offset);
        });
      };
      sender.confirm();
      attempt();
    }
  }

  /** Some keys get one value and later a tombstone. A further value would hide that a replica has missed the tombstone. */
  #sendWithKey(sender: Sender, keys: number): void {
    const { random } = this.#context.place;
    const value = this.#newValue();
    const isPassing = random.chance(1, 3);
    sender.send(isPassing ? value : `k${random.between(0, keys)}`, value);
    if (!isPassing) return;
    this.#passing?.sender.send(this.#passing.key, null);
    this.#passing = { sender, key: value };
  }

  #newValue(): string {
    this.#records += 1;
    return `${this.#context.place.name}-${this.#records}`;
  }
}
