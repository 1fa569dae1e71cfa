/** Checks the reports about files that a program sends to the bench. */

import { z } from "zod";
import type { FileCall } from "../../../../device/program/protocol/files.ts";

/** The bench writes to such paths, so none may lead outside. */
const name = z.string().refine((text) => !/^\.{0,2}$|[/\0]/.test(text) && !/(^|\\)\.\.(\\|$)/.test(text));
const path = z.union([z.array(name), z.tuple([z.literal(".")], name)]);
const descriptor = z.int();
const size = z.int().nonnegative();
const scope = z.literal(["all", "data"]);

const fileCall: z.ZodType<FileCall> = z.discriminatedUnion("call", [
  z.object({
    call: z.literal("open"),
    path,
    descriptor: descriptor.nullable(),
    creates: z.boolean(),
    truncates: z.boolean(),
    flushes: scope.nullable(),
  }),
  z.object({ call: z.literal("write"), descriptor, position: size.nullable(), length: size }),
  z.object({ call: z.literal("truncate"), descriptor, length: size }),
  z.object({ call: z.literal("flush"), descriptor, scope }),
  z.object({ call: z.literal(["rename", "link"]), source: path.nullable(), path }),
  z.object({ call: z.literal(["mkdir", "remove", "copy"]), path }),
  z.object({ call: z.literal(["sync", "child"]) }),
  z.object({ call: z.literal("commit"), file: z.string(), statement: z.string() }),
]);

/** `null` if the body is no such report. */
export function parseFileCall(body: unknown): FileCall | null {
  return fileCall.safeParse(body).data ?? null;
}
