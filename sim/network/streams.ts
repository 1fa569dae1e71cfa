/**
 * TCP connections between clients and the ports of boards.
 *
 * Bytes arrive in order. While a path is cut they wait, and TCP sends them again after the heal. A process that ends
 * closes its connections; a machine without power does not, so the other end notices it only when it sends something.
 */

import type { Random } from "../../device/random.ts";
import type { NodeName } from "../../hardware/model.ts";
import type { SimBoard } from "../cluster/sim-board.ts";
import type { EventQueue } from "../kernel/queue.ts";

/** The network between clients and boards. */
export type StreamNetwork = {
  readonly queue: EventQueue;
  readonly random: Random;
  readonly hopUsMin: number;
  readonly hopUsMax: number;
  /** Whether frames from one machine now reach the other. */
  readonly reaches: (from: NodeName, to: NodeName) => boolean;
  /** Called for each arrival, for the fingerprint of the run. */
  readonly arrived: (stream: number, bytes: number) => void;
};

/** The client's end. */
export type ClientEnd = {
  /** `sentUs`: when the board sent these bytes. */
  received(bytes: Uint8Array, sentUs: number): void;
  /** The board has closed the connection, or refused it. */
  closed(): void;
};

/** The port of a board's process. */
export type Port = {
  connected(stream: Stream): void;
  received(stream: Stream, bytes: Uint8Array): void;
  disconnected(stream: Stream): void;
  /** The client has read some bytes. */
  drained(stream: Stream): void;
};

/** One connection. It opens with the first bytes of the client. */
export class Stream {
  readonly id: number;
  readonly board: SimBoard;
  /** When the board's port saw that the client had closed the connection; infinite until then. */
  endSeenUs = Number.POSITIVE_INFINITY;
  readonly #network: StreamNetwork;
  readonly #portOf: (board: SimBoard) => Port | null;
  readonly #client: ClientEnd;
  readonly #toBoard: Lane;
  readonly #toClient: Lane;
  readonly #isPathWhole: () => boolean;
  #isClientOpen = true;
  /** The boot of the process that has accepted the connection; 0: none yet. */
  #boot = 0;

  constructor(
    id: number,
    route: { readonly from: NodeName; readonly board: SimBoard },
    network: StreamNetwork,
    ends: { readonly client: ClientEnd; readonly portOf: (board: SimBoard) => Port | null },
  ) {
    const { from, board } = route;
    this.id = id;
    this.board = board;
    this.#network = network;
    this.#client = ends.client;
    this.#portOf = ends.portOf;
    const isThereWhole = (): boolean => network.reaches(from, board.name);
    const isBackWhole = (): boolean => network.reaches(board.name, from);
    this.#isPathWhole = () => isThereWhole() && isBackWhole();
    this.#toBoard = new Lane(network, isThereWhole, ({ bytes }) => board.whenAwake(() => this.#atBoard(bytes)));
    this.#toClient = new Lane(network, isBackWhole, (packet) => this.#atClient(packet));
  }

  /** The client sends bytes. */
  write(bytes: Uint8Array): void {
    this.#toBoard.send(bytes);
  }

  /** The bytes of the board that the client has not read yet. */
  get unreadBytes(): number {
    return this.#toClient.bytes;
  }

  /** The client reads nothing for this time. */
  stall(forUs: number): void {
    this.#toClient.stalledUntilUs = this.#network.queue.nowUs + forUs;
  }

  /** The client closes the connection. */
  end(): void {
    this.#isClientOpen = false;
    this.#toClient.clear();
    // An attempt to connect that got no answer ends without a trace.
    if (this.#boot === 0 && !this.#isPathWhole()) this.#toBoard.clear();
    else this.#toBoard.send(null);
  }

  /** The board's process sends bytes; `null` closes the connection. */
  reply(bytes: Uint8Array | null): void {
    if (this.#isClientOpen) this.#toClient.send(bytes);
  }

  /** The board's machine has lost power, so the bytes that have not arrived yet are lost. */
  forget(): void {
    this.#toClient.clear();
  }

  #atBoard(bytes: Uint8Array | null): void {
    const { board } = this;
    const port = this.#portOf(board);
    if (this.#boot === 0 && port !== null && bytes !== null) {
      this.#boot = board.boots;
      port.connected(this);
    }
    if (port === null || this.#boot !== board.boots) {
      this.reply(null);
      return;
    }
    if (bytes === null) {
      this.endSeenUs = this.#network.queue.nowUs;
      port.disconnected(this);
    } else {
      port.received(this, bytes);
    }
    board.arm();
  }

  #atClient({ bytes, sentUs }: Packet): void {
    this.#network.arrived(this.id, bytes?.length ?? 0);
    if (bytes !== null) {
      this.#portOf(this.board)?.drained(this);
      this.#client.received(bytes, sentUs);
      return;
    }
    this.#isClientOpen = false;
    this.#toBoard.clear();
    this.#client.closed();
  }
}

/** `null`: the end of the connection. */
type Packet = { readonly bytes: Uint8Array | null; readonly sentUs: number; readonly dueUs: number };

/** One direction of a connection. */
class Lane {
  /** The size of all packets that are not delivered yet. */
  bytes = 0;
  stalledUntilUs = 0;
  readonly #network: StreamNetwork;
  readonly #isWhole: () => boolean;
  readonly #deliver: (packet: Packet) => void;
  #packets: Packet[] = [];
  #isScheduled = false;

  constructor(network: StreamNetwork, isWhole: () => boolean, deliver: (packet: Packet) => void) {
    this.#network = network;
    this.#isWhole = isWhole;
    this.#deliver = deliver;
  }

  send(bytes: Uint8Array | null): void {
    const { queue, random, hopUsMin, hopUsMax } = this.#network;
    const sentUs = queue.nowUs;
    const dueUs = Math.max(this.#packets.at(-1)?.dueUs ?? 0, sentUs + 2 * random.between(hopUsMin, hopUsMax + 1));
    this.#packets.push({ bytes, sentUs, dueUs });
    this.bytes += bytes?.length ?? 0;
    this.#schedule(dueUs);
  }

  clear(): void {
    this.#packets = [];
    this.bytes = 0;
  }

  #schedule(atUs: number): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#network.queue.at(atUs, this.#onDue);
  }

  readonly #onDue = (): void => {
    this.#isScheduled = false;
    const { queue, random } = this.#network;
    if (queue.nowUs < this.stalledUntilUs) {
      this.#schedule(this.stalledUntilUs);
      return;
    }
    if (this.#packets.length > 0 && !this.#isWhole()) {
      this.#schedule(queue.nowUs + random.between(retransmitUsMin, retransmitUsMax));
      return;
    }
    for (let next = this.#packets[0]; next !== undefined && next.dueUs <= queue.nowUs; next = this.#packets[0]) {
      this.#packets.shift();
      this.bytes -= next.bytes?.length ?? 0;
      this.#deliver(next);
    }
    const [next] = this.#packets;
    if (next !== undefined) this.#schedule(next.dueUs);
  };
}

/** The interval between TCP's attempts while a path is cut. */
const retransmitUsMin = 50_000;
const retransmitUsMax = 250_000;
