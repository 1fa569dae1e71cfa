/** The schema of `board.yaml`, with defaults and error messages. */

import * as z from "zod/mini";
import { kafkaDefaults } from "../../gateway/kafka/settings.ts";
import { cacheDefaults } from "../../gateway/redis/settings.ts";
import { replicationKinds } from "../../raft/options.ts";
import { describeLimits, kafkaValues, type Limits, redisValues } from "../../spelling/protocol-settings.ts";
import { namePattern } from "../../transport/topics.ts";

const mqttUrlPattern = /^mqtts?:\/\/(?:\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9._-]+)(?::\d+)?$/;

const name = text(
  "a name (lower-case letters, digits and hyphens, starting with a letter, at most 32 characters)",
  namePattern,
);
const host = text("a host name or an address", /^[A-Za-z0-9.:_-]{1,253}$/);
const path = text("the path of a file or folder", /^[^\0]{1,4096}$/);
const networkInterface = text("the name of a network interface, such as eth0", /^(?!\.{1,2}$)[^\s/\0]{1,15}$/);
const led = text("the name of an LED in /sys/class/leds, such as ACT", /^(?!\.{1,2}$)[^\s/\0]{1,63}$/);
const serialLine = text("the path of a serial line, such as /dev/serial0", /^\/dev\/[^\0]{1,250}$/);
const milliseconds = count(1, 600_000, "of milliseconds");
const port = count(0, 65_535, "(a port; 0: any free port)");
const aLag = `must be ${describeLimits(redisValues.lagMax)}, or none`;
const lag = z
  .int()
  .check(z.gte(redisValues.lagMax.min, { error: aLag }), z.lte(redisValues.lagMax.max, { error: aLag }));
const origin = text(redisValues.origin.meaning, redisValues.origin.patternOfBoard).check(
  z.refine((url) => URL.canParse(url), { error: "must be a URL with a valid host, and a port up to 65535" }),
);

/** The URL of a broker. */
export const brokerUrl = text("mqtt://host:port, or mqtts://host:port with keys", mqttUrlPattern).check(
  z.refine((url) => URL.canParse(url), { error: "must be a URL with a port up to 65535" }),
);

/** The folder for a board's durable state. */
export const dataFolder = path;
/** The data folder of a `board.yaml` that names none. */
export const defaultDataFolder = "/var/lib/adrift";

/** The timing of a board whose file names none. */
export const defaultTiming = { heartbeatMs: 50, electionMinMs: 300, electionMaxMs: 600 } as const;

/** The port of the metrics server. */
export const metricsPort = port;

/** The lowest level that is logged. */
export const logLevel = word(["trace", "debug", "info", "warn", "error", "silent"]);

/** The schema of the whole file. */
export const boardFile = mapping({
  board: name,
  cluster: z._default(name, "adrift"),
  data: z._default(dataFolder, defaultDataFolder),
  boards: list(mapping({ name, inbox: name }), 1, "boards, each with name and inbox"),
  founders: z.optional(list(name, 1, "names of boards")),
  brokers: list(mapping({ name, url: brokerUrl }), 1, "brokers, each with name and url"),
  serves: orNull(mapping({ broker: name, host, port, webSocketPort: orNull(port) })),
  zookeeper: protocolPort({ linearizableReads: z._default(flag(), false) }),
  redis: protocolPort({
    mode: z._default(word(redisValues.mode), cacheDefaults.mode),
    lagMax: z._default(z.union([lag, z.literal("none")], { error: aLag }), cacheDefaults.lagMax),
    between: z._default(word(redisValues.between), cacheDefaults.between),
    sessionMs: orNull(within(redisValues.sessionMs)),
    maxmemoryMegabytes: z._default(within(redisValues.maxmemoryMegabytes), cacheDefaults.maxmemoryMegabytes),
    eviction: z._default(word(redisValues.eviction), cacheDefaults.eviction),
    origin: orNull(origin),
    version: z.optional(text(redisValues.version.meaning, redisValues.version.pattern)),
  }),
  kafka: protocolPort({
    autoCreateTopics: z._default(flag(), kafkaDefaults.autoCreateTopics),
    partitions: z._default(within(kafkaValues.partitions), kafkaDefaults.partitions),
    replicas: z._default(within(kafkaValues.replicas), kafkaDefaults.replicas),
  }),
  timing: z._default(
    mapping({
      heartbeatMs: milliseconds,
      electionMinMs: milliseconds,
      electionMaxMs: milliseconds,
      batchMs: z.optional(count(0, 1_000, "of milliseconds")),
    }),
    defaultTiming,
  ),
  raft: z._default(
    mapping({
      replication: z.optional(word(replicationKinds)),
      leaseReads: z._default(flag(), false),
      clockDriftPpmMax: orNull(count(0, 999_999, "of parts in a million")),
      snapshotAfterEntries: orNull(count(1, 1_000_000_000, "of entries")),
      trailingEntries: orNull(count(1, 1_000_000_000, "of entries")),
      entriesInFlightMax: z.optional(count(1, 512, "of entries")),
    }),
    { leaseReads: false, clockDriftPpmMax: null, snapshotAfterEntries: null, trailingEntries: null },
  ),
  quotaMegabytes: z.optional(count(1, 1_000_000, "of megabytes")),
  rejoinAfterDamage: z._default(flag(), false),
  keys: orNull(mapping({ authority: path, certificate: path, privateKey: path })),
  metricsPort: orNull(metricsPort),
  logLevel: z._default(logLevel, "info"),
  trustsClock: z.optional(flag()),
  interfaces: z._default(list(networkInterface, 0, "names of network interfaces"), []),
  leds: z._default(
    list(
      mapping({ name: led, shows: orNull(word(["leader", "follower", "candidate", "cutOff", "broken"])) }),
      0,
      "LEDs, each with name and optionally shows",
    ),
    [],
  ),
  console: orNull(serialLine),
});

/** A parsed `board.yaml`, with defaults. */
export type BoardFile = z.output<typeof boardFile>;

/** The port for a protocol of `gateway/protocols.ts`, with that protocol's own settings. */
function protocolPort<Settings extends z.core.$ZodShape>(settings: Settings) {
  const addresses = list(mapping({ board: name, host, port }), 0, "addresses, each with board, host and port");
  const listener = mapping({ port: count(1, 65_535, "(a port)"), addresses });
  const listeners = z.optional(list(listener, 0, "listeners, each with port and addresses"));
  return z.optional(z.nullable(mapping({ host, port, ...settings, addresses: z.optional(addresses), listeners })));
}

function text(meaning: string, pattern: RegExp) {
  const error = `must be ${meaning}`;
  return z.string({ error }).check(z.regex(pattern, { error }));
}

function count(min: number, max: number, unit: string) {
  const error = `must be a whole number ${unit}, ${min} to ${max}`;
  return z.int({ error }).check(z.gte(min, { error }), z.lte(max, { error }));
}

function within({ min, max, unit }: Limits) {
  return count(min, max, `of ${unit}`);
}

function flag() {
  return z.boolean({ error: "must be true or false" });
}

function word<const Word extends string>(words: readonly Word[]) {
  return z.enum(words, { error: `must be one of ${words.join(", ")}` });
}

function list<Entry extends z.core.SomeType>(entry: Entry, lengthMin: number, what: string) {
  const error = `must be a list of ${lengthMin} to 32 ${what}`;
  return z.array(entry, { error }).check(z.minLength(lengthMin, { error }), z.maxLength(32, { error }));
}

/** Rejects unknown keys, so that a misspelt setting is not ignored. */
function mapping<Shape extends z.core.$ZodShape>(shape: Shape) {
  const keys = Object.keys(shape).join(", ");
  return z.strictObject(shape, {
    error: ({ code }) =>
      code === "unrecognized_keys" ? `is not a setting; use one of ${keys}` : `must be a mapping with ${keys}`,
  });
}

function orNull<Value extends z.core.SomeType>(value: Value) {
  return z._default(z.nullable(value), null);
}
