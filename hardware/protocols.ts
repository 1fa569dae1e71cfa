/** `protocols` in `bench.yaml`: the ports of boards for the clients of other systems. */

import * as z from "zod";
import type { ProtocolChoice } from "./model.ts";

// A board's process has no privileges, which lower ports need.
const aPort = "a port, 1024 to 65535";
const port = z.int({ error: aPort }).min(1_024, { error: aPort }).max(65_535, { error: aPort });
const flag = z.boolean({ error: "true or false" });

/** One entry for each protocol of `device/gateway/protocols.ts`, with the same settings as in `board.yaml`. */
export const protocolsEntry = z
  .strictObject({
    zookeeper: protocol({ linearizableReads: flag.describe("Whether reads see all that was committed before them") }),
  })
  .describe("The protocols of other systems that the boards serve; on a rack none by default");

/** Converts the short forms. */
export function resolveProtocols(
  written: z.output<typeof protocolsEntry>,
): Readonly<Record<string, ProtocolChoice | null>> {
  const choices = Object.entries(written).map(([name, choice = false]) => {
    if (choice === false) return [name, null] as const;
    const { port = null, ...settings } = choice === true ? {} : choice;
    return [name, { port, settings }] as const;
  });
  return Object.fromEntries(choices);
}

function protocol<Settings extends z.core.$ZodShape>(settings: Settings) {
  const shape = { port: port.describe("The port of each board; by default the protocol's usual one"), ...settings };
  const error = `true, false, or a mapping with some of ${Object.keys(shape).join(", ")}`;
  return z.union([z.boolean(), z.strictObject(shape).partial()], { error }).optional();
}
