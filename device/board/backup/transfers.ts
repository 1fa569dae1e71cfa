/** Sends the lines of a backup to the controller, one requested piece at a time. See `docs/reference/backups.md`. */

import { createHash, type Hash } from "node:crypto";
import { partsOf } from "../../backup/backup.ts";
import { messageOf } from "../../errors.ts";
import type { Gateway } from "../../gateway/gateway.ts";
import type { Replica } from "../../replica/replica.ts";
import type { BackupRequest } from "../../transport/envelope.ts";
import type { Outcome, Reply } from "../../transport/protocol.ts";
import { partitionLines } from "./event-log-lines.ts";

type Transfer = {
  readonly lines: Iterator<string, void> | AsyncIterator<string, void>;
  /** Of all text that was taken from `lines`. */
  readonly hash: Hash;
  readonly expiry: NodeJS.Timeout;
  /** The text from `position` on that was taken. It stays until a later piece is requested, since a reply may be lost. */
  text: string;
  position: number;
  isTaken: boolean;
  isReading: boolean;
};

/** A transfer of the state keeps all values in memory that have been replaced since its start. */
const transfersMax = 3;
const idleMsMax = 60_000;
const pieceBytesMax = 64 * 1_024;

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
    if (transfer === null) return reply({ kind: "refused", error: "The board has dropped the transfer." });
    if (transfer.isReading || position < transfer.position) return;
    this.#transfers.delete(id);
    this.#transfers.set(id, transfer);
    transfer.expiry.refresh();
    try {
      reply({ kind: "ok", value: await readPiece(transfer, position, Math.min(request.bytesMax, pieceBytesMax)) });
    } catch (error) {
      this.#release(id);
      reply({ kind: "refused", error: messageOf(error) });
    }
  }

  #open({ transfer: id, records }: BackupRequest): Transfer {
    const all = [...this.#transfers];
    const [dispensable = id] = all.find(([, { isTaken }]) => isTaken) ?? all[0] ?? [];
    if (all.length >= transfersMax) this.#release(dispensable);
    const lines = records ? partitionLines(this.#replica, this.#gateways, records) : stateLines(this.#replica);
    const expiry = setTimeout(() => this.#release(id), idleMsMax).unref();
    return { lines, hash: createHash("sha256"), expiry, text: "", position: 0, isTaken: false, isReading: false };
  }

  #release(id: number): void {
    clearTimeout(this.#transfers.get(id)?.expiry);
    this.#transfers.delete(id);
  }
}

async function readPiece(transfer: Transfer, position: number, bytesMax: number) {
  transfer.text = transfer.text.slice(position - transfer.position);
  transfer.position = position;
  transfer.isReading = true;
  while (!transfer.isTaken && transfer.text.length <= bytesMax) {
    const { done = false, value } = await transfer.lines.next();
    const text = done ? "" : `${value}\n`;
    transfer.isTaken = done;
    transfer.text += text;
    transfer.hash.update(text);
  }
  transfer.isReading = false;
  const isLast = transfer.text.length <= bytesMax;
  return { text: transfer.text.slice(0, bytesMax), sha256: isLast ? transfer.hash.copy().digest("hex") : null };
}

/** A leader that has applied an entry of its own term has all writes that it, or an earlier leader, has acknowledged. */
function* stateLines({ raft, machines, cards, whyNotServing }: Replica): Generator<string, void> {
  if (whyNotServing !== null) throw new Error(`The board does not serve: ${whyNotServing}.`);
  if (machines === null || raft?.role !== "leader" || raft.termAt(raft.appliedIndex) !== raft.term) {
    throw new Error("The board no longer leads.");
  }
  const parts = partsOf(machines, pieceBytesMax);
  yield JSON.stringify({ index: raft.appliedIndex, term: raft.term, founding: cards?.stamp.founding });
  for (const { data } of parts) yield data;
}
