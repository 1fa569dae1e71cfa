/** The schema of `bench.yaml`. `resolve.ts` fills in defaults. Editors show the descriptions by JSON Schema. */

import * as z from "zod";
import { panelParts } from "./panel.ts";
import { protocolsEntry } from "./protocols.ts";
import { jsonSchemaText } from "./yaml-file.ts";

const aName = "a name (lower-case letters, digits and hyphens, starting with a letter, at most 32 characters)";
const name = z.string({ error: aName }).regex(/^[a-z][a-z0-9-]{0,31}$/, { error: aName });

/** A whole number between two bounds. `unit` is used in messages, as in "of milliseconds". */
function count(min: number, max: number, unit: string) {
  const error = `a whole number ${unit}, ${min} to ${max}`;
  return z.int({ error }).min(min, { error }).max(max, { error });
}

const label = z.union([count(1, 1024, "of a port"), z.string().regex(/^[A-Za-z0-9][A-Za-z0-9/._-]{0,31}$/)], {
  error: "a port's number or its label, as in ge-0/0/1",
});

const aPlug = 'a port, such as pi-1, pi-1:eth1 or switch:3 (the machine, ":", the label of the port)';
const plug = z
  .string({ error: aPlug })
  .regex(/^[a-z][a-z0-9-]{0,31}(:[A-Za-z0-9][A-Za-z0-9/._-]{0,31})?$/, { error: aPlug });

const aCutter = 'a cutter, such as virtual, hand or relays:2 (the cutter, ":", its channel)';
const cableCutter = z.string({ error: aCutter }).regex(/^[a-z][a-z0-9-]{0,31}(:[0-9]{1,4})?$/, { error: aCutter });

const anOutlet = 'an outlet, such as poe:3 (the power source, ":", its outlet)';
const powerOutlet = z
  .string({ error: anOutlet })
  .regex(/^[a-z][a-z0-9-]{0,31}:[A-Za-z0-9][A-Za-z0-9/._-]{0,31}$/, { error: anOutlet });

const milliseconds = count(1, 600_000, "of milliseconds");
const aLine = "one line without control characters";
const shortText = z
  .string()
  .min(1)
  .max(256)
  .refine((text) => !/\p{Cc}/u.test(text), { error: aLine });

const anAddress = "a host name or an IP address, as in 192.168.7.11 or pi-1.local";
const hostAddress = z
  .string({ error: anAddress })
  .max(253)
  .regex(/^[A-Za-z0-9:]([A-Za-z0-9.:_-]*[A-Za-z0-9])?$/, { error: anAddress });
const aService = "a host name or an IP address, with a port if it is not the default, as in 192.168.7.2:1883";
const service = z
  .string({ error: aService })
  .max(260)
  .regex(/^(\[[0-9A-Fa-f:]+\]|[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?)(:[0-9]{1,5})?$/, { error: aService });

const batchMs = count(0, 1_000, "of milliseconds").describe(
  "The interval between small appends to a follower that commits do not need; 0: no batches. Default: 10",
);

const timing = z
  .union(
    [
      z.enum(["lan", "sd-card"]),
      z.strictObject({
        heartbeatMs: milliseconds.describe("The interval of a leader's heartbeats"),
        electionMinMs: milliseconds.describe("The shortest election timeout; more than twice the heartbeat"),
        electionMaxMs: milliseconds.describe("The longest election timeout; more than the shortest"),
        batchMs: batchMs.optional(),
      }),
    ],
    { error: "lan, sd-card, or a mapping with heartbeatMs, electionMinMs and electionMaxMs" },
  )
  .describe("Raft's timers: lan (heartbeat 50 ms, election 300-600 ms), sd-card (150 ms, 1000-2000 ms) or numbers");

/** The setting `raft.replication` of benches and experiments. */
export const replication = z
  .enum(["push", "pull"])
  .describe("Whether the leader pushes entries to its followers (the default), or they pull them");

const delayMs = count(0, 60_000, "of milliseconds");
const delays = z
  .union(
    [
      z.enum(["none", "realistic"]),
      z.strictObject({
        bootMs: delayMs.optional().describe("From the return of a board's power to the start of its process"),
        linkMs: delayMs
          .optional()
          .describe("The longest negotiation of a link after a heal; the shortest is 60% of it"),
        switchingMs: delayMs
          .optional()
          .describe("The longest time that a cutter or a power source takes for a command"),
        timeoutPercent: count(0, 100, "of percent").optional().describe("The share of their commands that time out"),
      }),
    ],
    { error: "none, realistic, or a mapping with bootMs, linkMs, switchingMs or timeoutPercent" },
  )
  .describe(
    "Hardware's delays in the simulator and on netns: none (the default), realistic (boot 25 s, link 5 s, switching 300 ms, " +
      "no timeouts), or numbers that replace some of the realistic ones",
  );

/** A machine's name, or a mapping with its name and these settings. */
function machine<Settings extends z.core.$ZodShape>(settings: Settings) {
  return z.union([name, z.strictObject({ name, ...settings })], { error: "a name, or a mapping with a name" });
}
const board = machine({
  inbox: name
    .optional()
    .describe("The broker from which it receives its messages; by default the one on this board, or the only one"),
  switch: name.optional().describe("The switch for its own cable, if `cables` lists none for it"),
  address: hostAddress.optional().describe("Its host name or IP address, for a rack"),
  power: powerOutlet.optional().describe("The outlet that feeds it, as in poe:3"),
  console: shortText.optional().describe("The controller's serial port at the board's console, as in /dev/ttyUSB0"),
});

const broker = machine({
  board: name.optional().describe("The board on which it runs; by default it has its own machine"),
  switch: name.optional().describe("The switch for its machine's own cable, if `cables` lists none for it"),
  address: service.optional().describe("Its host name or IP address, with a port if it is not the default, for a rack"),
});

const switchEntry = machine({
  ports: z
    .union([count(1, 1024, "of ports"), z.array(label).min(1).max(1024)], {
      error: "a whole number of ports, 1 to 1024, or a list of their labels",
    })
    .optional()
    .describe("The number of its ports, or their labels; by default those that cables use"),
});

const cable = z.strictObject({
  name: name.describe("Its name in faults and commands"),
  ends: z
    .array(plug)
    .length(2, { error: "a list of two ports, such as [pi-1, switch:1]" })
    .describe("The two ports that it connects"),
  cutter: cableCutter.optional().describe("The cutter that opens it; by default the bench's `cutter`"),
  speedMbps: z
    .literal([10, 100, 1000, 2500])
    .optional()
    .describe("The speed of the link; 100 by default, because a cutter opens two of the four pairs"),
});

const management = {
  protocol: z
    .enum(["snmp-v3", "snmp-v2c", "mikrotik"])
    .default("snmp-v3")
    .describe("The management protocol; mikrotik is the REST interface of RouterOS"),
  address: service.describe("The management address of the switch"),
  user: shortText.nullable().default(null).describe("The user that manages it; SNMP v2c has no users"),
  passwordFile: shortText.describe("A file with the password or the community, so that stored runs do not contain it"),
  authentication: z
    .enum(["md5", "sha1", "sha224", "sha256", "sha384", "sha512"])
    .optional()
    .describe("The hash of the SNMP v3 user; by default it is found by trying"),
  privacy: z
    .enum(["des", "aes", "aes256", "aes256-cisco", "none"])
    .optional()
    .describe("The cipher of the SNMP v3 user; by default it is found by trying"),
};

const cutter = z.discriminatedUnion("driver", [
  z.strictObject({
    name,
    driver: z.literal("relay"),
    serialPort: shortText,
    firmware: z.enum(["firmata", "adrift"]).default("firmata").describe("The firmware of the microcontroller"),
  }),
  z.strictObject({ name, driver: z.literal("usb-relay"), serialPort: shortText }),
  z.strictObject({
    name,
    driver: z.literal("switch"),
    switch: name.describe("The switch whose ports it closes"),
    ...management,
    protectedPorts: z
      .array(label.transform(String))
      .max(1024)
      .default([])
      .describe("Ports that are never closed: the uplink, and the port over which the switch is managed"),
  }),
  z.strictObject({
    name,
    driver: z.literal("gpio"),
    chip: shortText.describe("The chip's label, as in pinctrl-rp1"),
    activeLow: z.boolean().default(false).describe("Whether a low line opens the cable"),
    host: hostAddress
      .nullable()
      .default(null)
      .describe("The machine with the chip, reached by SSH; by default this one"),
  }),
  z.strictObject({
    name,
    driver: z.literal("firewall"),
    user: shortText.nullable().default(null).describe("The SSH user on the boards"),
  }),
  z.strictObject({ name, driver: z.literal("broker") }),
  z.strictObject({ name, driver: z.literal("hand") }),
  z.strictObject({ name, driver: z.literal("virtual") }),
]);

const powerSource = z.discriminatedUnion("driver", [
  z.strictObject({ name, driver: z.literal("poe"), ...management }),
  z.strictObject({ name, driver: z.literal("usb-hub"), location: shortText.describe("The hub, as uhubctl names it") }),
]);

/** The schema of `bench.yaml`. */
export const benchFile = z
  .strictObject({
    name: name.optional().describe("The bench's name; by default the name of the file"),
    cluster: name.optional().describe("The cluster's name in MQTT topics; by default the name of the bench"),
    timing: timing.optional(),
    raft: z.strictObject({ replication }).optional().describe("Raft's settings; an experiment's own win"),
    delays: delays.optional(),
    quotaMegabytes: count(1, 1_000_000, "of megabytes")
      .optional()
      .describe("The size beyond which the state may not grow; by default what the smallest board's memory allows"),
    allowNetwork: z.boolean().optional().describe("Whether your own nodes may use a rack's network, with --network"),
    protocols: protocolsEntry.optional(),
    boards: z
      .union([count(1, 32, "of boards"), z.array(board).min(1).max(32)], {
        error: "a whole number of boards, 1 to 32, or a list of boards",
      })
      .describe("The boards, or their number (their names are then pi-1, pi-2, ...)"),
    brokers: z.array(broker).min(1).max(32).optional().describe("The MQTT brokers; by default one, called broker"),
    switches: z.array(switchEntry).min(1).max(32).optional().describe("The switches; by default one, called switch"),
    cables: z
      .array(cable)
      .max(256)
      .optional()
      .describe("The cables; a board or broker without one gets a cable to its switch, with its own name"),
    cutters: z
      .array(cutter)
      .max(256)
      .optional()
      .describe("The cutters, except hand, virtual, firewall and broker, which need no declaration"),
    powerSources: z.array(powerSource).max(256).optional().describe("The devices that can switch boards off and on"),
    cutter: cableCutter.optional().describe("The cutter of cables that name none; virtual by default"),
    controller: z
      .array(name)
      .min(1)
      .max(32)
      .optional()
      .describe("The switches to which the controller's laptop is connected; by default all"),
    panel: z
      .strictObject({
        serialPort: shortText.optional().describe("Its serial port; by default the only free USB serial port"),
        ...panelParts,
      })
      .optional()
      .describe("The control panel, an Arduino with StandardFirmata; by default wired for an Uno"),
  })
  .meta({
    title: "An Adrift bench",
    description: "The boards, brokers, switches, cables and cutters of a bench",
  });

/** A valid bench file. */
export type BenchFile = z.output<typeof benchFile>;

/** The JSON Schema for editors: the text of `bench.schema.json`. */
export function benchJsonSchema(): string {
  return jsonSchemaText(benchFile);
}
