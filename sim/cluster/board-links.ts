/** Passes the boards' messages through the code of a real board: its lanes, its codecs and its gates. */

import { joinBytes } from "../../device/bytes.ts";
import { asciiBytes, readAscii } from "../../device/storage/ascii.ts";
import { PeerInbox } from "../../device/transport/lanes/peer-inbox.ts";
import { PeerOutbox, type PeerOutboxSettings } from "../../device/transport/lanes/peer-outbox.ts";
import type { PeerMessage } from "../../device/transport/protocol.ts";
import type { Stamp } from "../../device/transport/stamp.ts";
import type { EventQueue } from "../kernel/queue.ts";
import type { Network } from "../network/network.ts";
import type { GatewayPayload, Payloads } from "../network/network-types.ts";
import type { SimBoard } from "./sim-board.ts";

/** The parts of the world that links use. The network carries their payloads like the messages of gateways. */
export type LinksHost = {
  readonly queue: EventQueue;
  readonly boards: readonly SimBoard[];
  readonly timers: PeerOutboxSettings["timers"];
  readonly network: Pick<Network<Payloads>, "sendGateway" | "setSpeed">;
  readonly inbound: {
    peerMessage(to: number, from: number, message: PeerMessage, boot: number, stamp: Stamp): void;
    gatewayMessage(to: number, from: number, payload: GatewayPayload, boot: number): void;
  };
};

type Ends = { readonly boot: number; readonly outbox: PeerOutbox; readonly inbox: PeerInbox };

/** The links of all boards of a world. */
export class BoardLinks {
  readonly #host: LinksHost;
  readonly #names: readonly string[];
  /** Those of each board's latest process. */
  readonly #ends = new Map<SimBoard, Ends>();
  #payloads = 0;
  /** The boot of the sender whose payload is being decoded. */
  #fromBoot = 0;

  constructor(host: LinksHost) {
    this.#host = host;
    this.#names = host.boards.map(({ name }) => name);
  }

  outboxOf(board: SimBoard): PeerOutbox {
    return this.#endsOf(board).outbox;
  }

  /** Handles a payload that the network delivers. */
  arrived(to: number, from: number, { protocol, message }: GatewayPayload, fromBoot: number): void {
    const board = this.#host.boards[to];
    if (board === undefined) return;
    this.#fromBoot = fromBoot;
    this.#endsOf(board).inbox.take(protocol === "raft" ? "raft" : "gateway", this.#names[from] ?? "", message.body);
  }

  #endsOf(board: SimBoard): Ends {
    const known = this.#ends.get(board);
    if (known?.boot === board.boots) return known;
    const outbox = this.#createOutbox(board);
    const ends = { boot: board.boots, outbox, inbox: this.#createInbox(board, outbox) };
    this.#ends.set(board, ends);
    return ends;
  }

  #createOutbox(board: SimBoard): PeerOutbox {
    const { queue, network, timers } = this.#host;
    const { name: from, boots: boot, replica } = board;
    return new PeerOutbox({
      timers,
      nowMs: this.#nowMs,
      originFor: () => {
        this.#payloads += 1;
        return { from, boot, seq: this.#payloads, connection: 1 };
      },
      stamp: () => replica?.guard?.stamp,
      publish: (topic, to, { text, body }) => {
        if (board.replica !== replica) return;
        const bytes = body === undefined ? asciiBytes(text) : joinBytes([asciiBytes(text), body]);
        network.sendGateway(board.index, this.#names.indexOf(to), topic, { header: null, body: bytes });
      },
      atEndOfTurn: (flush) => queue.at(queue.nowUs, () => board.whenAwake(flush)),
      onCongested: () => undefined,
    });
  }

  #createInbox({ name, index }: SimBoard, outbox: PeerOutbox): PeerInbox {
    const { inbound } = this.#host;
    const boards = this.#names;
    return new PeerInbox({
      board: name,
      boards,
      nowMs: this.#nowMs,
      textOf: (bytes) => readAscii(bytes, 0, bytes.length),
      handlers: {
        peer: (messages, from, stamp) => {
          outbox.received(from, messages);
          for (const each of messages) inbound.peerMessage(index, boards.indexOf(from), each, this.#fromBoot, stamp);
        },
        gateway: (message) => {
          const { from, protocol, seq: number, boot } = message;
          inbound.gatewayMessage(index, boards.indexOf(from), { protocol, number, message }, boot);
        },
        signal: (topic, from, signal) => outbox.signal(topic, from, signal),
      },
    });
  }

  /** As on a real bench, the drift that a fault orders does not reach the links. */
  readonly #nowMs = (): number => this.#host.queue.nowUs / 1_000;
}
