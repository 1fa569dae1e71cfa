/** Sends the lines of a backup to the controller, in the pieces that it requests. See `docs/internals/encodings.md`. */

import { createHash, type Hash } from "node:crypto";
import { setImmediate as nextTurn } from "node:timers/promises";
import { partsOf } from "../../backup/backup.ts";
import { messageOf } from "../../errors.ts";
import type { Gateway } from "../../gateway/gateway.ts";
import type { Replica } from "../../replica/replica.ts";
import { type BackupRequest, pieceBytesMax } from "../../transport/envelope.ts";
import type { Outcome, Reply } from "../../transport/protocol.ts";
import { partitionLines } from "./event-log-lines.ts";

type Transfer = {
  readonly lines: Iterator<string, void> | AsyncIterator<string, void>;
  /** Of all text that was taken from `lines`. */
  readonly hash: Hash;
  readonly expiry: NodeJS.Timeout;
  /** The text from `position` on that was taken. It stays until the controller confirms it, since a reply may be lost. */
  text: string;
  position: number;
  isTaken: boolean;
  /** The numbers of the requests that wait for their reply. */
  readonly waiting: Set<number>;
  /** Resolves after the last of those replies. */
  queue: Promise<void>;
};

/** A transfer of the state keeps all values in memory that have been replaced since its start. */
const transfersMax = 3;
const idleMsMax = 60_000;
const unconfirmedBytesMax = 1_024 * 1_024;
const dropped: Outcome = { kind: "refused", error: "The board has dropped the transfer." };

/** The transfers of one board. */
export class BackupTransfers {
  readonly #replica: Replica;
  readonly #gateways: readonly Gateway[];
  /** By id, the least recently used first. */
  readonly #transfers = new Map<number, Transfer>();

  constructor(replica: Replica, gateways: readonly Gateway[]) {
    this.#replica = replica;
    this.#gateways = gateways;
  }

  /** Replies with a piece. Ignores a late copy of a request, and one whose piece is still being read. */
  async serve(request: BackupRequest, send: (reply: Reply) => void): Promise<void> {
    const reply = (outcome: Outcome): void => send({ client: request.client, request: request.request, outcome });
    const { transfer: id, position } = request;
    const transfer = this.#transfers.get(id) ?? (position === 0 ? this.#open(request) : null);
    if (transfer === null) return reply(dropped);
    if (transfer.waiting.has(request.request)) return;
    this.#transfers.delete(id);
    this.#transfers.set(id, transfer);
    transfer.expiry.refresh();
    transfer.waiting.add(request.request);
    transfer.queue = transfer.queue.then(async () => {
      // With one piece in each turn of the event loop, heartbeats and clients wait for at most one.
      await nextTurn();
      if (position >= transfer.position) reply(await this.#answer(transfer, request));
      transfer.waiting.delete(request.request);
    });
    await transfer.queue;
  }

  async #answer(transfer: Transfer, request: BackupRequest): Promise<Outcome> {
    // After a failure, `lines` would seem to be complete.
    if (this.#transfers.get(request.transfer) !== transfer) return dropped;
    try {
      return { kind: "ok", value: await readPiece(transfer, request) };
    } catch (error) {
      this.#release(request.transfer);
      return { kind: "refused", error: messageOf(error) };
    }
  }

  #open({ transfer: id, records }: BackupRequest): Transfer {
    const all = [...this.#transfers];
    const [dispensable = id] = all.find(([, { isTaken }]) => isTaken) ?? all[0] ?? [];
    if (all.length >= transfersMax) this.#release(dispensable);
    const lines = records ? partitionLines(this.#replica, this.#gateways, records) : stateLines(this.#replica);
    const expiry = setTimeout(() => this.#release(id), idleMsMax).unref();
    return {
      lines,
      hash: createHash("sha256"),
      expiry,
      text: "",
      position: 0,
      isTaken: false,
      waiting: new Set(),
      queue: Promise.resolve(),
    };
  }

  #release(id: number): void {
    clearTimeout(this.#transfers.get(id)?.expiry);
    this.#transfers.delete(id);
  }
}

async function readPiece(transfer: Transfer, { position, bytesMax, received = position }: BackupRequest) {
  const confirmedBytes = Math.max(0, Math.min(received, position) - transfer.position);
  if (confirmedBytes > transfer.text.length || position - received > unconfirmedBytesMax) {
    throw new Error(`The position ${position} is too far ahead.`);
  }
  transfer.text = transfer.text.slice(confirmedBytes);
  transfer.position += confirmedBytes;
  const start = position - transfer.position;
  const end = start + Math.min(bytesMax, pieceBytesMax);
  while (!transfer.isTaken && transfer.text.length <= end) {
    const { done = false, value } = await transfer.lines.next();
    const text = done ? "" : `${value}\n`;
    transfer.isTaken = done;
    transfer.text += text;
    transfer.hash.update(text);
  }
  const sha256 = transfer.text.length <= end ? transfer.hash.copy().digest("hex") : null;
  return { text: transfer.text.slice(start, end), sha256, isPipelined: true };
}

/** A leader that has applied an entry of its own term has all writes that it, or an earlier leader, has acknowledged. */
function* stateLines({ raft, machines, guard, whyNotServing }: Replica): Generator<string, void> {
  if (whyNotServing !== null) throw new Error(`The board does not serve: ${whyNotServing}.`);
  if (machines === null || raft?.role !== "leader" || raft.termAt(raft.appliedIndex) !== raft.term) {
    throw new Error("The board no longer leads.");
  }
  const parts = partsOf(machines, pieceBytesMax);
  yield JSON.stringify({ index: raft.appliedIndex, term: raft.term, founding: guard?.stamp.founding });
  for (const { data } of parts) yield data;
}
