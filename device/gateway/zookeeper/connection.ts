/** The state of one client's connection. */

import { Queue } from "../../client/queue.ts";
import type { Peer } from "../gateway.ts";
import { FrameBuffer } from "./frames.ts";
import { RecordWriter } from "./records.ts";
import type { ClientRequest } from "./request.ts";
import type { Write } from "./writes.ts";

/** One connection. */
export class Connection {
  readonly id: number;
  /** The client's address, which is one of its identities. */
  readonly address: string;
  readonly port: number;
  readonly frames: FrameBuffer;
  /** The bytes that wait to be sent to the client. */
  readonly output = new RecordWriter();
  /** The requests without a response, in order. Those whose steps are in flight are no longer in it. */
  readonly requests = new Queue<ClientRequest>();
  /** When each request without a response arrived, including those in flight. Pings are not in it. */
  readonly arrivalsUs = new Queue<number>();
  /** `greeting`: the client has not yet asked for a session. `opening`: it has. `closed`: nothing more is handled. */
  state: "greeting" | "opening" | "open" | "closed" = "greeting";
  /** The step that opens or takes over the session, until it is sent. */
  handshake: Write | null = null;
  /** The zxid of the step that opened the session; 0 before. */
  session = 0;
  timeoutUs = 0;
  confirmedUs = 0;
  /** When each unanswered ping arrived. */
  pingsUs: number[] = [];
  /** The number of requests at the front for which the leader is asked for its last change. */
  syncing = 0;
  /** Whether the first request waits for a command or for the leader's last change. */
  isWaiting = false;
  /** Whether the step that closes the session was passed on. Never reset. */
  isClosing = false;
  /** The number of frames since the start of the connection, or since `crst`. */
  received = 0;
  sent = 0;

  constructor(id: number, { address, port }: Peer, frameBytesMax: number) {
    this.id = id;
    this.address = address;
    this.port = port;
    this.frames = new FrameBuffer(frameBytesMax);
  }
}
