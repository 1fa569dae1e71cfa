/** Redis's protocol, RESP2 and RESP3. Keys, values and arguments are binary strings: one character for each byte. */

export { bytesOf, textOf } from "./binary.ts";
export { encodeRequest, ReplyParser } from "./client.ts";
export {
  double,
  type ErrorReply,
  error,
  integer,
  isError,
  lengthOf,
  map,
  members,
  nullArray,
  ok,
  push,
  type Reply,
  type RespVersion,
  status,
  verbatim,
} from "./reply.ts";
export { encodeReply, ReplyWriter } from "./reply-writer.ts";
export { type Malformed, type Request, RequestParser, requestBytesMax, valueBytesMax } from "./request-parser.ts";
