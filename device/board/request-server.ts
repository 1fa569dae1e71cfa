/** Serves the requests that arrive over MQTT. Those about the board itself are answered here, and all others by the replica. */

import type { Via } from "../replica/host.ts";
import type { Replica } from "../replica/replica.ts";
import type { DropCounters } from "../transport/drop-counters.ts";
import type { AnyRequest, BoardStatus } from "../transport/envelope.ts";
import type { Outcome, Reply } from "../transport/protocol.ts";
import { decodeRequests } from "../transport/request-codec.ts";
import type { BackupTransfers } from "./backup/transfers.ts";
import type { BoardClock } from "./board-clock.ts";
import type { Links } from "./links/links.ts";
import { type RequestPayload, RequestQueue } from "./links/request-queue.ts";
import type { SharedTime } from "./shared-time.ts";
import type { FlightRecorder } from "./telemetry/flight-recorder.ts";

/** Settings of a `RequestServer`. */
export type RequestServerSettings = {
  readonly board: string;
  readonly replica: Pick<Replica, "request">;
  readonly links: Pick<Links, "viaOf" | "isBehindWithReplies" | "reply" | "sent">;
  readonly backups: BackupTransfers;
  readonly flight: FlightRecorder;
  readonly time: SharedTime;
  readonly clock: Pick<BoardClock, "wallMs">;
  readonly drops: DropCounters;
  readonly status: () => BoardStatus;
  /** Blinks the board's LEDs. Returns `false` if it has none that works. */
  readonly blink: (forMs: number) => boolean;
  /** Called when a payload was queued. Must call `serve` soon. */
  readonly onInput: () => void;
};

/** The maximum size of the flight records in one reply. */
const flightBytesMax = 128 * 1024;
/** The estimated cost of any other request. */
const requestBytes = 512;

/** The request server of one board. */
export class RequestServer {
  readonly #settings: RequestServerSettings;
  readonly #queue: RequestQueue;

  constructor(settings: RequestServerSettings) {
    const { links, drops } = settings;
    this.#settings = settings;
    this.#queue = new RequestQueue({
      decode: (payload) => this.#decode(payload),
      serve: (request, payload) => this.#handle(request, links.viaOf(payload)),
      isReady: (client) => !links.isBehindWithReplies(client),
      onLate: () => drops.count("stale"),
      nowMs: () => performance.now(),
    });
  }

  /** Queues a payload, or drops it if the queue is full. */
  add(payload: RequestPayload): void {
    if (this.#queue.add(payload)) this.#settings.onInput();
    else this.#settings.drops.count("congested");
  }

  /** Serves clients until `untilMs`. Returns the milliseconds until there is more to do. */
  serve(untilMs: number): number {
    return this.#queue.serve(untilMs);
  }

  #decode({ client, payload }: RequestPayload): readonly AnyRequest[] {
    const decoded = decodeRequests(payload.toString(), { client });
    if (decoded.ok) return decoded.value.requests;
    this.#settings.drops.count(decoded.reason);
    return [];
  }

  /** Handles a request. Returns its cost in bytes to read and write. */
  #handle(request: AnyRequest, via: Via): number {
    const { replica, links, backups, flight, time, clock, status } = this.#settings;
    switch (request.type) {
      case "status":
        this.#reply(via, request, { ...status(), sent: links.sent });
        break;
      case "flight":
        this.#reply(via, request, flight.after(request.after, flightBytesMax));
        return flightBytesMax;
      case "time":
        if (request.set !== undefined) time.fromController(request.set);
        this.#reply(via, request, { ...flight.time(), wallUs: 1_000 * clock.wallMs() });
        break;
      case "backup":
        void backups.serve(request, (reply) => links.reply(via, reply));
        break;
      case "identify":
        this.#identify(via, request);
        break;
      default:
        replica.request(request, via);
    }
    return requestBytes;
  }

  #identify(via: Via, { client, request, forMs }: Extract<AnyRequest, { readonly type: "identify" }>): void {
    const { board, links, blink } = this.#settings;
    const error = `${board} has no working LED: add one under \`leds\` in its board.yaml.`;
    const outcome: Outcome = blink(forMs) ? { kind: "ok", value: true } : { kind: "refused", error };
    links.reply(via, { client, request, outcome });
  }

  #reply(via: Via, { client, request }: AnyRequest, value: object): void {
    // All values passed here are JSON.
    const reply = { client, request, outcome: { kind: "ok", value } } as Reply;
    this.#settings.links.reply(via, reply);
  }
}
