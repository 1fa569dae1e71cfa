/** One client's connection: its unhandled frames, its open requests and its unsent responses. */

import { viewOf } from "../../../bytes.ts";
import { Queue } from "../../../client/queue.ts";
import { type ClosingCause, reportClosing } from "../../closing.ts";
import type { GatewayHost, Peer } from "../../gateway.ts";
import {
  type ApiName,
  apis,
  encodeResponse,
  FrameSplitter,
  type KafkaRequest,
  type RequestBody,
  type ResponseInput,
} from "../codec/index.ts";
import { limits } from "../limits.ts";

/** A request that is being handled. Its functions only record something, so any callback may call them. */
export type OpenRequest<Name extends ApiName> = {
  readonly version: number;
  readonly clientId: string | null;
  readonly body: RequestBody<Name>;
  readonly connection: Pick<Connection, "id" | "peer" | "isClosed" | "finish">;
  /** Ends the request; with `null`, without a response. Call it once. */
  respond(body: ResponseInput<Name> | null): void;
  /** Lets the connection's next Produce request begin before this one has ended. */
  release(): void;
};

/** A place in the order of responses. `bytes` is what it holds: the request, later the response. */
type Slot = { response: Uint8Array | null; bytes: number };

const noResponse = new Uint8Array(0);

/** The state of a connection. */
export class Connection {
  readonly id: number;
  readonly peer: Peer;
  readonly splitter = new FrameSplitter(limits.frameBytes);
  isClosed = false;
  /** Whether it takes no further bytes, and is closed after its last response. */
  isEnding = false;
  /** When bytes last arrived or left. */
  activeUs: number;
  /** `heldBytes`, as last added to the sum of all connections. */
  countedBytes = 0;
  readonly #onChange: (connection: Connection) => void;
  readonly #frames = new Queue<Uint8Array>();
  #frameBytes = 0;
  /** The requests that have begun and whose response is not completely sent, in their order. */
  readonly #slots = new Queue<Slot>();
  #slotBytes = 0;
  /** The number of slots without a response, and the bytes of the others. */
  #unanswered = 0;
  #unsentBytes = 0;
  /** The latest request, until it is answered or released. */
  #blocking: Slot | null = null;

  /** `onChange` is called when the connection may have new output or work. */
  constructor(id: number, peer: Peer, nowUs: number, onChange: (connection: Connection) => void) {
    this.id = id;
    this.peer = peer;
    this.activeUs = nowUs;
    this.#onChange = onChange;
  }

  get heldBytes(): number {
    return this.splitter.heldBytes + this.#frameBytes + this.#slotBytes;
  }

  get wantsBytes(): boolean {
    return this.#frameBytes < limits.unhandledBytes;
  }

  get hasOutput(): boolean {
    return (this.#slots.first?.response ?? null) !== null;
  }

  /** Whether a request waits for this board, and not for the client. */
  get isParked(): boolean {
    return this.#unanswered > 0;
  }

  get isDone(): boolean {
    return this.isEnding && this.#frames.size + this.#slots.size === 0;
  }

  add(bytes: Uint8Array): void {
    for (const frame of this.splitter.add(bytes)) {
      this.#frames.add(frame);
      this.#frameBytes += frame.length + limits.frameOverheadBytes;
    }
  }

  /** Drops the requests that have not begun, and closes the connection after the responses to the others. */
  finish(host: Pick<GatewayHost, "warn">, cause: ClosingCause, detail?: string): void {
    reportClosing(host, this.peer, cause, detail);
    this.isEnding = true;
    this.#frames.removeAll(() => true);
    this.#frameBytes = 0;
    this.#onChange(this);
  }

  /** Whether the next request may begin. Only Produce requests overlap, so that one flush serves several. */
  hasWork(mayPipeline: boolean): boolean {
    const frame = this.#frames.first;
    if (frame === undefined || this.#blocking !== null || this.#unsentBytes >= limits.unsentBytes) return false;
    if (this.#unanswered === 0) return true;
    const hasRoom = this.#slots.size < limits.pipelinedRequests && this.#slotBytes < limits.pipelinedBytes;
    return mayPipeline && hasRoom && frame.length >= 2 && viewOf(frame).getInt16(0) === apis.produce.key;
  }

  takeFrame(): Uint8Array {
    const frame = this.#frames.first ?? noResponse;
    this.#frames.removeFirst();
    this.#frameBytes -= frame.length + limits.frameOverheadBytes;
    return frame;
  }

  /** Begins a request, which holds `bytes` until it is answered. */
  open<Name extends ApiName>(request: KafkaRequest<Name>, bytes: number): OpenRequest<Name> {
    const slot = this.#addSlot(bytes);
    return {
      version: request.version,
      clientId: request.clientId,
      body: request.body,
      connection: this,
      respond: (body) => {
        if (!this.isClosed) this.#fill(slot, body === null ? noResponse : encodeResponse<Name>(request, body));
      },
      release: () => this.#release(slot),
    };
  }

  /** Answers a request that needs no handler. */
  answer(response: Uint8Array): void {
    this.#fill(this.#addSlot(0), response);
  }

  /** Returns the next bytes to send, possibly none. Call it only with `hasOutput`. */
  takeOutput(): Uint8Array {
    const slot = this.#slots.first;
    if (slot === undefined || slot.response === null) return noResponse;
    const slice = slot.response.subarray(0, limits.sliceBytes);
    slot.response = slot.response.subarray(slice.length);
    this.#unsentBytes -= slice.length;
    if (slot.response.length === 0) {
      this.#slots.removeFirst();
      this.#slotBytes -= slot.bytes;
    }
    return slice;
  }

  /** Frees the buffers, since callbacks may refer to the connection for a while. */
  close(): void {
    this.isClosed = true;
    this.splitter.close();
    this.#frames.removeAll(() => true);
    this.#slots.removeAll(() => true);
  }

  #addSlot(bytes: number): Slot {
    const slot = { response: null, bytes };
    this.#slots.add(slot);
    this.#slotBytes += bytes;
    this.#unanswered += 1;
    this.#blocking = slot;
    return slot;
  }

  #fill(slot: Slot, response: Uint8Array): void {
    if (slot.response !== null) throw new Error("A request of a Kafka client was answered twice.");
    this.#slotBytes += response.length - slot.bytes;
    this.#unsentBytes += response.length;
    this.#unanswered -= 1;
    slot.bytes = response.length;
    slot.response = response;
    this.#release(slot);
  }

  #release(slot: Slot): void {
    if (this.#blocking === slot) this.#blocking = null;
    this.#onChange(this);
  }
}
