/** The producers of a scenario, and the records that the cluster has guaranteed to them. */

import { Producer, type ProducerHost, type Response } from "./event-log-producer.ts";
import { type LoggedRecord, recordValue, setAsideFolder, valuesOn } from "./event-log-records.ts";
import type { Ledger } from "./ledger.ts";
import { places, type Rack, type RackDirectory, second } from "./rack.ts";

/** A record that must not be lost. */
export type GuaranteedRecord = LoggedRecord & Pick<Response, "acks">;

/** Each place has a producer with `acks=all`, and one with `acks=1`. */
export class RecordLedger implements ProducerHost {
  /** The records that the present cluster must have. A loss that a plan has named is taken out. */
  guaranteed: GuaranteedRecord[] = [];
  /** Set during an action without faults, in which `acks=1` is a guarantee too. */
  #isFaultless = false;
  readonly #rack: Rack;
  readonly #ledger: Ledger;
  /** Empty in a scenario without the event log. */
  #producers: readonly Producer[] = [];
  #values = 0;

  constructor(rack: Rack, ledger: Ledger) {
    this.#rack = rack;
    this.#ledger = ledger;
  }

  get isStarted(): boolean {
    return this.#producers.length > 0;
  }

  /** Starts the producers, whose first request starts the event log. */
  start(): void {
    const rack = this.#rack;
    this.#producers = places.flatMap((place) => [
      new Producer(rack, place, "all", this),
      new Producer(rack, place, 1, this),
    ]);
    for (const producer of this.#producers)
      rack.every(producer.acks === 1 ? 0.9 * second : second / 2, () => producer.send());
  }

  /** Sends one more request with `acks=1` to each of these places. */
  sendTo(targets: readonly string[]): void {
    for (const producer of this.#producers)
      if (producer.acks === 1 && targets.includes(producer.place)) producer.send();
  }

  /** Runs an action without faults, during which these places get a request with `acks=1` every 10 ms. */
  withoutFaults(targets: readonly string[], action: () => void): void {
    const send = (): void => {
      this.sendTo(targets);
      if (this.#isFaultless) this.#rack.after(second / 100, send);
    };
    this.#isFaultless = true;
    send();
    action();
    this.#isFaultless = false;
  }

  nextValue(): string {
    this.#values += 1;
    return recordValue(this.#values);
  }

  responded({ directory, acks, records }: Response): void {
    this.#ledger.serving.add(directory);
    if (directory.era !== this.#ledger.era || (acks === 1 && !this.#isFaultless)) return;
    for (const record of records) this.guaranteed.push({ ...record, acks });
  }

  /** Accepts the loss of partitions that a plan has named. Returns their records. */
  giveUp(partitions: readonly string[]): readonly GuaranteedRecord[] {
    const lost = this.guaranteed.filter(({ partition }) => partitions.includes(partition));
    this.guaranteed = this.guaranteed.filter(({ partition }) => !partitions.includes(partition));
    return lost;
  }

  /** Accepts that the records which only this disk has leave the rack with it. */
  takeAway(directory: RackDirectory): void {
    const taken = valuesOn([directory]);
    const left = valuesOn(this.#rack.directories);
    this.guaranteed = this.guaranteed.filter(({ value }) => left.has(value) || !taken.has(value));
  }

  /** Checks that the records of which a board had the only copy are set aside there, or in a log on any board. */
  checkNotDeleted(directory: RackDirectory, records: readonly GuaranteedRecord[]): void {
    const kept = new Set([...valuesOn([directory], setAsideFolder), ...valuesOn(this.#rack.directories)]);
    const deleted = records.find(({ value }) => !kept.has(value));
    if (deleted === undefined) return;
    this.#ledger.report(
      "an only copy is never deleted",
      directory,
      `offset ${deleted.offset} of ${deleted.partition} is gone`,
    );
  }

  /** Checks that a replica, whose values are given by offset, has these records. */
  checkReplica(
    directory: RackDirectory,
    values: ReadonlyMap<number, string>,
    records: readonly GuaranteedRecord[],
  ): void {
    const lost = records.filter(({ offset, value }) => values.get(offset) !== value);
    const [first] = lost;
    if (first === undefined) return;
    const detail = `it lacks ${lost.length} of ${records.length} records of ${first.partition}, from offset ${first.offset}`;
    if (lost.every(({ acks }) => acks === 1))
      this.#ledger.report("a drain without faults loses nothing", directory, detail);
    else this.#ledger.report("records are lost only as a plan has named", directory, detail);
  }
}
