/** `protocols` in `bench.yaml`: the ports of boards for the clients of other systems. */

import * as z from "zod";
import type { ProtocolChoice } from "./model.ts";
import type { Problems } from "./yaml-file.ts";

// A board's process has no privileges, which lower ports need.
const port = count(1_024, 65_535, "a port, 1024 to 65535");
const flag = z.boolean({ error: "true or false" });
const aLag = "a whole number of changes, 1 to 1000000, or none";
const aVersion = "a version of three numbers, such as 4.0.0";
const version = z.string({ error: aVersion }).regex(/^\d{1,3}\.\d{1,3}\.\d{1,3}$/, { error: aVersion });
const anOrigin = "an http:// or https:// URL without a user, a query or a fragment";
const origin = z
  .string({ error: anOrigin })
  .regex(/^https?:\/\/(?:[\w.-]+|\[[\da-fA-F:.]+\])(?::\d{1,5})?(?:\/[^\s?#]*)?$/, { error: anOrigin });

/** One entry for each protocol of `device/gateway/protocols.ts`, with the same settings as in `board.yaml`. */
export const protocolsEntry = z
  .strictObject({
    zookeeper: protocol({ linearizableReads: flag.describe("Whether reads see all that was committed before them") }),
    redis: protocol({
      mode: word(["majority", "best-effort"]).describe("Whether a reply waits until its changes are in the log"),
      lagMax: z
        .union([count(1, 1_000_000, aLag), z.literal("none")], { error: aLag })
        .describe("In best-effort: the most acknowledged changes that are not in the log yet"),
      between: word(["wait", "work", "stale"]).describe("What a board does while no leader answers it"),
      sessionMs: count(1_000, 60_000, "a whole number of milliseconds, 1000 to 60000")
        .nullable()
        .describe("How long a silent leader keeps its place; by default 1 s, and longer with slow timing"),
      maxmemoryMegabytes: count(1, 1_000_000, "a whole number of megabytes, 1 to 1000000").describe(
        "The size of a full cache",
      ),
      eviction: word(["volatile-lru", "allkeys-lru", "noeviction"]).describe("Which keys a full cache evicts"),
      origin: origin.nullable().describe("The URL below which FETCH gets missing keys"),
      version: version.describe("The version of Redis that INFO and HELLO report; by default 7.2.0"),
    }),
    kafka: protocol({
      autoCreateTopics: flag.describe("Whether the first use of an unknown topic creates it"),
      partitions: count(1, 1_024, "a whole number of partitions, 1 to 1024").describe("The partitions of a new topic"),
      replicas: count(1, 7, "a whole number of replicas, 1 to 7").describe("The replicas of each new partition"),
    }),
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

/** Reports a limit of memory in the file that the file's quota does not allow. */
export function checkMemory(
  file: {
    readonly protocols?: z.output<typeof protocolsEntry> | undefined;
    readonly quotaMegabytes?: number | undefined;
  },
  problems: Pick<Problems, "add">,
): void {
  const { protocols: { redis } = {}, quotaMegabytes = Number.POSITIVE_INFINITY } = file;
  const megabytes = typeof redis === "object" ? (redis.maxmemoryMegabytes ?? 0) : 0;
  if (megabytes <= quotaMegabytes) return;
  problems.add(
    ["protocols", "redis", "maxmemoryMegabytes"],
    `A cache of ${megabytes} MB does not fit into the quota of ${quotaMegabytes} MB: lower it, or raise "quotaMegabytes".`,
  );
}

function count(min: number, max: number, error: string) {
  return z.int({ error }).min(min, { error }).max(max, { error });
}

function word<const Word extends string>(words: readonly Word[]) {
  return z.enum(words, { error: `one of ${words.join(", ")}` });
}

function protocol<Settings extends z.core.$ZodShape>(settings: Settings) {
  const shape = { port: port.describe("The port of each board; by default the protocol's usual one"), ...settings };
  const error = `true, false, or a mapping with some of ${Object.keys(shape).join(", ")}`;
  return z.union([z.boolean(), z.strictObject(shape).partial()], { error }).optional();
}
