/** A subscriber of a campaign. It stays with one board, and subscribes again whenever its connection ends. */

import { encodeRequest, ReplyParser } from "../../../device/gateway/redis/resp/index.ts";
import type { NodeName } from "../../../hardware/model.ts";
import type { Stream } from "../../network/streams.ts";
import type { ServiceWorld } from "../service.ts";
import { newsChannel } from "./uses.ts";

const pauseUs = 300_000;

/** Runs beside its board, so that it gets the messages of a leader that is cut off. */
export class Subscriber {
  readonly #world: ServiceWorld;
  readonly #board: NodeName;
  readonly #onMessage: (text: string) => void;
  #stream: Stream | null = null;
  #isStopped = false;

  constructor(world: ServiceWorld, board: NodeName, onMessage: (text: string) => void) {
    this.#world = world;
    this.#board = board;
    this.#onMessage = onMessage;
  }

  start(): void {
    if (this.#isStopped) return;
    const { queue } = this.#world;
    const parser = new ReplyParser();
    this.#stream = this.#world.connect(this.#board, this.#board, {
      received: (bytes) => {
        for (const reply of parser.add(bytes)) {
          if (Array.isArray(reply) && reply[0] === "message") this.#onMessage(String(reply[2]));
        }
      },
      closed: () => queue.at(queue.nowUs + pauseUs, () => this.start()),
    });
    this.#stream.write(encodeRequest(["SUBSCRIBE", newsChannel]));
  }

  stop(): void {
    this.#isStopped = true;
    this.#stream?.end();
  }
}
