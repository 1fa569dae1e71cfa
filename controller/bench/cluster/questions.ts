/** Questions to one board, whatever its role. Its answers are validated like all external input. */

import { setTimeout as pause } from "node:timers/promises";
import type { ConnectedClient, Inquiry } from "../../../device/mqtt/client.ts";
import type { BoardStatus, BoardTime, FlightRecord } from "../../../device/transport/envelope.ts";
import { readRecord } from "../../../device/transport/event-codec.ts";
import { Fields } from "../../../device/transport/fields.ts";
import { readBoardTime } from "../../../device/transport/request-codec.ts";
import { readStatus } from "../../../device/transport/status-codec.ts";
import { patient } from "../../base/patience.ts";

type Client = Pick<ConnectedClient, "inquire">;
type Question = Extract<Inquiry, { readonly board: string }>["ask"];

/** How long a board may take to answer. */
const answerMsMax = 1_500;
/** A board whose cable was just plugged in again must first connect. */
const flightMsMax = 5_000;
/** How often a connected board is asked in vain. On a busy machine it is only slow, and the verdict needs its records. */
const silencesMax = 6;
/** More records than fit in one reply. */
const recordsMax = 100_000;

/** Requests a board's status; `null` without a valid answer in time. */
export function askStatus(
  client: Client,
  board: string,
  withinMs: number = patient(answerMsMax),
): Promise<BoardStatus | null> {
  return ask(client, board, { type: "status" }, readStatus, withinMs);
}

/** Requests the time on a board's clocks; `null` without a valid answer in time. */
export function askTime(client: Client, board: string): Promise<BoardTime | null> {
  return ask(client, board, { type: "time" }, readBoardTime);
}

/** Gives a board this machine's time. Does nothing if it does not answer quickly. */
export async function giveTime(client: Client, board: string): Promise<void> {
  const askedMs = Date.now();
  const time = await askTime(client, board);
  if (time === null) return;
  const set = { ...time, wallUs: 500 * (askedMs + Date.now()) };
  await ask(client, board, { type: "time", set }, readBoardTime);
}

/** Requests the records of a board's flight recorder after number `after`, as far as the board answers. Asks again while `isConnected`. */
export async function fetchFlight(
  client: Client,
  board: string,
  after = 0,
  isConnected: () => boolean = () => false,
): Promise<readonly FlightRecord[]> {
  const records: FlightRecord[] = [];
  for (let last = after, silences = 0; ;) {
    const read = (fields: Fields) => ({
      records: fields.objects("records", recordsMax, 0).map(readRecord),
      last: fields.whole("last"),
    });
    const part = await ask(client, board, { type: "flight", after: last }, read, patient(flightMsMax));
    if (part === null && isConnected() && ++silences < silencesMax) continue;
    const newest = part?.records.at(-1);
    if (part === null || newest === undefined) return records;
    records.push(...part.records);
    last = newest.number;
    if (last >= part.last) return records;
  }
}

async function ask<Answer>(
  client: Client,
  board: string,
  question: Question,
  read: (fields: Fields) => Answer,
  withinMs = patient(answerMsMax),
): Promise<Answer | null> {
  const answer = await Promise.race([
    client.inquire({ board, ask: question }).catch(() => null),
    pause(withinMs, null, { ref: false }),
  ]);
  const fields = new Fields({ answer });
  const value = read(fields.object("answer"));
  return fields.problem === null ? value : null;
}
