/** The header of a relay's messages. Their body holds the bytes of `data`, in that order. */

import { isCount, isList, isObject, type Json } from "../../../json.ts";
import type { BoardAddress, GatewayMessage, Peer } from "../../gateway.ts";

/** A message on a link. Connections have the ids that the standby's port gave them. */
export type Header = {
  /** Chosen by the standby, and never used again. */
  readonly link: string;
  /** Counts from 1 in each direction. 0: only an acknowledgement. -1: the link has ended. */
  readonly number: number;
  /** The highest number that the sender has received. */
  readonly ack: number;
  /** In the standby's first message: the token of the leader that it is for. */
  readonly token?: number;
  readonly open: readonly { readonly id: number; readonly peer: Peer }[];
  /** Connections, and how many bytes of the body each has. 0: the client has shut down its sending side. */
  readonly data: readonly Amount[];
  /** Connections, and how many further bytes the receiver may send on each. */
  readonly credit: readonly Amount[];
  readonly close: readonly number[];
};

/** A connection and a number of bytes. */
export type Amount = readonly [id: number, bytes: number];

/** The `number` of a link's last message. */
export const endNumber = -1;

/** A message without content: an acknowledgement, or the end of a link. */
export function emptyMessage(link: string, number: number, ack: number): GatewayMessage {
  return { header: { link, number, ack, open: [], data: [], credit: [], close: [] }, body: new Uint8Array(0) };
}

/** The header of a received message; `null` if it is malformed, or does not match the body. */
export function headerOf({ header, body }: GatewayMessage): Header | null {
  if (!isHeader(header)) return null;
  let bytes = 0;
  for (const [, length] of header.data) bytes += length;
  return bytes === body.length ? header : null;
}

function isHeader(value: Json): value is Header {
  if (!isObject(value)) return false;
  const { link, number, ack, token = 0, open, data, credit, close } = value;
  if (typeof link !== "string" || !(number === endNumber || isCount(number))) return false;
  if (!isCount(ack) || !isCount(token) || !isListOf(open, isOpening)) return false;
  return isListOf(data, isAmount) && isListOf(credit, isAmount) && isListOf(close, isCount);
}

function isListOf(value: Json | undefined, isItem: (item: Json) => boolean): boolean {
  return isList(value) && value.every(isItem);
}

function isAmount(value: Json): boolean {
  return isList(value) && isCount(value[0]) && isCount(value[1]);
}

function isOpening(value: Json): boolean {
  if (!isObject(value) || !isCount(value["id"]) || !isObject(value["peer"])) return false;
  const { address, port, boards = [] } = value["peer"];
  return typeof address === "string" && isCount(port) && isListOf(boards, isBoardAddress);
}

function isBoardAddress(value: Json): value is BoardAddress {
  if (!isObject(value)) return false;
  return typeof value["board"] === "string" && typeof value["host"] === "string" && isCount(value["port"]);
}
