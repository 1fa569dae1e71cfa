/** A producer that stays connected to one place of the rack, whatever has become of the board there. */

import { apis, errors } from "../../device/gateway/kafka/codec/index.ts";
import { Connection } from "../services/event-log/clients/connection.ts";
import { metadataOf } from "./event-log-boards.ts";
import { batchOf, type LoggedRecord } from "./event-log-records.ts";
import { type Rack, type RackDirectory, second } from "./rack.ts";

/** A request, and the records that its response has acknowledged. */
export type Response = {
  readonly directory: RackDirectory;
  readonly acks: 1 | "all";
  readonly records: readonly LoggedRecord[];
};

/** Supplies the values of records, and receives the responses. */
export type ProducerHost = { nextValue(): string; responded(response: Response): void };

const timeoutMs = 500;

/** Has at most one open request, and repeats none. */
export class Producer {
  readonly place: string;
  readonly acks: Response["acks"];
  readonly #rack: Rack;
  readonly #host: ProducerHost;
  readonly #connection: Connection;

  constructor(rack: Rack, place: string, acks: Response["acks"], host: ProducerHost) {
    this.place = place;
    this.acks = acks;
    this.#rack = rack;
    this.#host = host;
    this.#connection = new Connection({
      place: { name: "producer", queue: rack.queue, open: (board, end) => rack.connect(board, end) },
      workload: { retryAfterUs: second / 10 },
      versionOf: (name) => apis[name].last,
    });
  }

  /** Sends a record to each partition that the board leads according to its own metadata, which may be stale. */
  send(): void {
    const { place, acks } = this;
    const directory = this.#rack.directoryAt(place);
    if (directory === undefined || this.#connection.openRequests > 0) return;
    const sends = partitionsLedBy(directory).map((led) => ({ ...led, value: this.#host.nextValue() }));
    const topics = sends.map(({ name, partition, value }) => ({
      name,
      partitions: [{ partition, records: batchOf(value) }],
    }));
    const request = { acks: acks === "all" ? -1 : acks, timeoutMs, topics };
    this.#connection.ask({ board: place, parkedMs: timeoutMs }, "produce", request, (response) => {
      if (response === null) return;
      const records = sends.flatMap(({ name, partition, value }, at) => {
        const result = response.topics[at]?.partitions[0];
        if (result?.error !== errors.none) return [];
        return [{ partition: `${name}/${partition}`, offset: result.baseOffset, value }];
      });
      this.#host.responded({ directory, acks, records });
    });
  }
}

function partitionsLedBy(directory: RackDirectory): readonly { readonly name: string; readonly partition: number }[] {
  const metadata = metadataOf(directory);
  const own = metadata.boardNamed(directory.board.name)?.number;
  return [...metadata.topics()].flatMap(({ name, partitions }) =>
    partitions.flatMap(({ leader }, partition) => (leader === own ? [{ name, partition }] : [])),
  );
}
