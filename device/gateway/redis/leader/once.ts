/** `ONCE id command`: the reply is logged in the same batch as the command's changes, so both survive or neither. */

import { type Command, isSteps, type Steps } from "../commands/index.ts";
import {
  bytesOf,
  encodeReply,
  error,
  lengthOf,
  type Reply,
  ReplyParser,
  textOf,
  valueBytesMax,
} from "../resp/index.ts";
import type { Copy } from "./copy.ts";
import type { Memory } from "./memory.ts";

/** The limit for the heap of all saved replies: 100,000 short ones take 25 MB. */
const answerBytesMax = 32_000_000;

/** Any reply of a command that changes keys is shorter. */
const replyBytesMax = valueBytesMax + 1_024;

/** Returns the saved reply for an id. If there is none, runs the command and saves its reply. */
export function* once(copy: Copy, memory: Memory, id: string, command: Command, run: () => Reply | Steps): Steps {
  const saved = copy.answer(id);
  if (saved !== undefined) return decode(saved);
  if (copy.answerBytes > answerBytesMax) {
    copy.showAll();
    return error("OOM the saved replies of ONCE take 32 MB; each is kept for 10 minutes");
  }
  const { changes } = copy;
  const result = run();
  const reply = isSteps(result) ? yield* result : result;
  const growth = { bytes: lengthOf(reply), keys: 0 };
  if (growth.bytes > replyBytesMax) return error("ERR the reply is too large for ONCE; send the command without it");
  // The reply of any other command is short, or a value that it has just removed.
  const duplicates = copy.changes === changes || command.name === "getex";
  if (duplicates && !memory.fitsQuota(growth) && !(yield* memory.makeRoom(growth))) {
    return error("OOM the cluster's quota has no room for the reply of ONCE; send the command without it");
  }
  copy.saveAnswer(id, textOf(encodeReply(reply, 3)));
  return reply;
}

function decode(saved: string): Reply {
  try {
    const [reply] = new ReplyParser().add(bytesOf(saved));
    if (reply !== undefined) return reply;
  } catch {
    // Any client of the cluster can write an entry.
  }
  return error("ERR the saved reply for this id is not valid RESP");
}
