/** What the preload for Node.js reports about a program's files: see `device/program/virtual-time/file-calls.cjs`. */

import { z } from "zod";

/** The names from the data directory down to a file. The bench writes to such paths, so none may lead outside. */
const path = z.array(z.string().refine((name) => !/^\.{0,2}$|[/\0]/.test(name) && !/(^|\\)\.\.(\\|$)/.test(name)));
const descriptor = z.int();
const size = z.int().nonnegative();

const fileCall = z.discriminatedUnion("call", [
  z.object({
    call: z.literal("open"),
    path,
    /** `null` if the same call has closed it. */
    descriptor: descriptor.nullable(),
    creates: z.boolean(),
    truncates: z.boolean(),
    /** Whether each write is flushed before it returns. */
    flushes: z.boolean(),
  }),
  /** Without a `position`, it is at the descriptor's own. */
  z.object({ call: z.literal("write"), descriptor, position: size.nullable(), length: size }),
  z.object({ call: z.literal("truncate"), descriptor, length: size }),
  z.object({ call: z.literal("flush"), descriptor }),
  /** `source` is `null` if it is outside the data directory. */
  z.object({ call: z.literal(["rename", "link"]), source: path.nullable(), path }),
  /** These may affect a whole tree. A symbolic link counts as a copy. */
  z.object({ call: z.literal(["mkdir", "remove", "copy"]), path }),
]);

/** A system call that has succeeded. */
export type FileCall = z.infer<typeof fileCall>;

/** `null` if the body is no such report. */
export function parseFileCall(body: unknown): FileCall | null {
  return fileCall.safeParse(body).data ?? null;
}
