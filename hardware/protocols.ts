/** `protocols` in `bench.yaml`: the ports of boards for the clients of other systems. */

import * as z from "zod";
import { describeLimits, kafkaValues, type Limits, redisValues } from "../device/spelling/protocol-settings.ts";
import type { ProtocolChoice } from "./model.ts";
import type { Problems } from "./yaml-file.ts";

// A board's process has no privileges, which lower ports need.
const port = count({ min: 1_024, max: 65_535, unit: "port" }, "a port, 1024 to 65535");
const flag = z.boolean({ error: "true or false" });
const aLag = `${describeLimits(redisValues.lagMax)}, or none`;
const version = text(redisValues.version.meaning, redisValues.version.pattern);
const origin = text(redisValues.origin.meaning, redisValues.origin.patternOfBench);

/** One entry for each protocol of `device/gateway/protocols.ts`, with the same settings as in `board.yaml`. */
export const protocolsEntry = z
  .strictObject({
    zookeeper: protocol({ linearizableReads: flag.describe("Whether reads see all that was committed before them") }),
    redis: protocol({
      mode: word(redisValues.mode).describe("Whether a reply waits until its changes are in the log"),
      lagMax: z
        .union([count(redisValues.lagMax, aLag), z.literal("none")], { error: aLag })
        .describe("In best-effort: the most acknowledged changes that are not in the log yet"),
      between: word(redisValues.between).describe("What a board does while no leader answers it"),
      sessionMs: count(redisValues.sessionMs)
        .nullable()
        .describe("How long a silent leader keeps its place; by default 1 s, and longer with slow timing"),
      maxmemoryMegabytes: count(redisValues.maxmemoryMegabytes).describe("The size of a full cache"),
      eviction: word(redisValues.eviction).describe("Which keys a full cache evicts"),
      origin: origin.nullable().describe("The URL below which FETCH gets missing keys"),
      version: version.describe("The version of Redis that INFO and HELLO report; by default 7.2.0"),
    }),
    kafka: protocol({
      autoCreateTopics: flag.describe("Whether the first use of an unknown topic creates it"),
      partitions: count(kafkaValues.partitions).describe("The partitions of a new topic"),
      replicas: count(kafkaValues.replicas).describe("The replicas of each new partition"),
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

function text(error: string, pattern: RegExp) {
  return z.string({ error }).regex(pattern, { error });
}

function count(limits: Limits, error = describeLimits(limits)) {
  return z.int({ error }).min(limits.min, { error }).max(limits.max, { error });
}

function word<const Word extends string>(words: readonly Word[]) {
  return z.enum(words, { error: `one of ${words.join(", ")}` });
}

function protocol<Settings extends z.core.$ZodShape>(settings: Settings) {
  const shape = { port: port.describe("The port of each board; by default the protocol's usual one"), ...settings };
  const error = `true, false, or a mapping with some of ${Object.keys(shape).join(", ")}`;
  return z.union([z.boolean(), z.strictObject(shape).partial()], { error }).optional();
}
