import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import * as fc from "fast-check";
import { describe, expect, inject, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { messageOf } from "../../errors.ts";
import type { BoardConfiguration } from "./configuration.ts";
import { formatBoardConfiguration } from "./format-configuration.ts";
import { readBoardConfiguration } from "./read-configuration.ts";

const folder = useTemporaryFolder();

const smallest = `board: pi-1
boards:
  - { name: pi-1, inbox: broker }
  - { name: pi-2, inbox: broker }
brokers:
  - { name: broker, url: mqtt://127.0.0.1:1883 }
`;

describe("given a file with only the required fields", () => {
  test("when it is read, then all other fields have their defaults", () => {
    expect(read(smallest)).toEqual({
      board: "pi-1",
      cluster: "adrift",
      data: resolve(folder, "/var/lib/adrift"),
      boards: [
        { name: "pi-1", inbox: "broker" },
        { name: "pi-2", inbox: "broker" },
      ],
      founders: ["pi-1", "pi-2"],
      brokers: [{ name: "broker", url: "mqtt://127.0.0.1:1883" }],
      serves: null,
      timing: { heartbeatMs: 50, electionMinMs: 300, electionMaxMs: 600 },
      raft: { leaseReads: false, clockDriftPpmMax: null, snapshotAfterEntries: null, trailingEntries: null },
      rejoinAfterDamage: false,
      keys: null,
      metricsPort: null,
      logLevel: "info",
      interfaces: [],
      leds: [],
      console: null,
    } satisfies BoardConfiguration);
  });

  test("when environment variables are set, then they override the file", () => {
    const environment = {
      ADRIFT_DATA: "/srv/board",
      ADRIFT_LOG_LEVEL: "debug",
      ADRIFT_METRICS_PORT: "9464",
      ADRIFT_BROKER_BROKER: "mqtt://[::1]:1884",
      HOME: "/root",
    };
    expect(read(smallest, environment)).toEqual({
      ...read(smallest),
      data: resolve("/srv/board"),
      logLevel: "debug",
      metricsPort: 9464,
      brokers: [{ name: "broker", url: "mqtt://[::1]:1884" }],
    });
  });

  test("when an environment variable is empty, then it is ignored", () => {
    expect(read(smallest, { ADRIFT_DATA: "", ADRIFT_METRICS_PORT: "" })).toEqual(read(smallest));
  });

  test("when environment variables are invalid, then the error names each with the values allowed", () => {
    const environment = {
      ADRIFT_LOG_LEVEL: "loud",
      ADRIFT_METRICS_PORT: "99999",
      ADRIFT_BROKER_BROKER: "http://127.0.0.1",
      ADRIFT_BROKER_OTHER: "mqtt://127.0.0.1",
    };
    expect(errorsOf(smallest, environment)).toEqual([
      "ADRIFT_BROKER_OTHER: There is no such broker; the known variables are ADRIFT_BROKER_BROKER.",
      'ADRIFT_LOG_LEVEL: The variable is "loud", but must be one of trace, debug, info, warn, error, silent.',
      'ADRIFT_METRICS_PORT: The variable is "99999", but must be a whole number (a port; 0: any free port), 0 to 65535.',
      'ADRIFT_BROKER_BROKER: The variable is "http://127.0.0.1", but must be mqtt://host:port, or mqtts://host:port with keys.',
    ]);
  });

  test("when an environment variable disables metrics, then the port in the file is ignored", () => {
    expect(read(`${smallest}metricsPort: 9464\n`, { ADRIFT_METRICS_PORT: "none" }).metricsPort).toBeNull();
  });
});

describe("given an invalid file", () => {
  test("when fields are invalid, then the error lists all of them, in the order of the lines, with the values allowed", () => {
    const text = `board: Pi_1
colour: blue
boards:
  - { name: pi-1 }
brokers: broker
timing: { heartbeatMs: soon, electionMinMs: 300, electionMaxMs: 600, pace: 3 }
logLevel: loud
`;
    expect(errorsOf(text)).toEqual([
      'board.yaml:1:8: `board` is "Pi_1", but must be a name (lower-case letters, digits and hyphens, starting with a letter, at most 32 characters).',
      "board.yaml:2:1: `colour` is not a setting; use one of board, cluster, data, boards, founders, brokers, serves, zookeeper, redis, kafka, timing, raft, quotaMegabytes, rejoinAfterDamage, keys, metricsPort, logLevel, trustsClock, interfaces, leds, console.",
      "board.yaml:4:5: `boards[0].inbox` is missing; it must be a name (lower-case letters, digits and hyphens, starting with a letter, at most 32 characters).",
      'board.yaml:5:10: `brokers` is "broker", but must be a list of 1 to 32 brokers, each with name and url.',
      'board.yaml:6:24: `timing.heartbeatMs` is "soon", but must be a whole number of milliseconds, 1 to 600000.',
      "board.yaml:6:70: `timing.pace` is not a setting; use one of heartbeatMs, electionMinMs, electionMaxMs, batchMs.",
      'board.yaml:7:11: `logLevel` is "loud", but must be one of trace, debug, info, warn, error, silent.',
    ]);
  });

  test.each([
    ["raft: { snapshotAfterEntries: 10.000 }", "Write 10000 or 10."],
    ["raft: { replication: kraft }", 'Did you mean "pull"?'],
    ["redis: { host: localhost, port: 6379, maxmemory: 100mb }", "maxmemoryMegabytes: …"],
  ])("when it has %s, then the error says what to write", (line, advice) => {
    expect(errorsOf(`board: pi-1\n${line}\n`).join()).toContain(advice);
  });

  test("when names are unknown or duplicate, then the error lists them with the known names", () => {
    const text = `board: pi-9
boards:
  - { name: pi-1, inbox: post }
  - { name: pi-1, inbox: broker }
founders: [pi-1, pi-3]
brokers:
  - { name: broker, url: mqtt://localhost:1883 }
serves: { broker: post, host: 127.0.0.1, port: 1883 }
`;
    expect(errorsOf(text)).toEqual([
      "board.yaml:1:8: There is no board pi-9; there are pi-1.",
      "board.yaml:3:26: There is no broker post; there are broker.",
      "board.yaml:4:13: The name pi-1 is used twice, but names must be unique.",
      "board.yaml:8:19: There is no broker post; there are broker.",
    ]);
  });

  test("when the cache does not fit the quota, or an address names no board, then the error says so", () => {
    const redis =
      "redis: { host: 127.0.0.1, port: 0, maxmemoryMegabytes: 64, addresses: [{ board: pi-9, host: a, port: 1 }] }";
    expect(errorsOf(`${smallest}${redis}\nquotaMegabytes: 20\n`)).toEqual([
      "board.yaml:7:56: A cache of 64 MB does not fit into the quota of 20 MB: lower it, or raise `quotaMegabytes`.",
      expect.stringMatching(/^board.yaml:7:81: There is no board pi-9/),
    ]);
  });

  test("when the timers are inconsistent, then the error explains the consequence", () => {
    const text = `${smallest}timing: { heartbeatMs: 100, electionMinMs: 200, electionMaxMs: 200 }\n`;
    expect(errorsOf(text)).toEqual([
      "board.yaml:7:44: The shortest election timeout is 200 ms, but must be more than two heartbeats of 100 ms. Otherwise one lost heartbeat causes an election.",
      "board.yaml:7:64: The longest election timeout is 200 ms, but must be more than the shortest, 200 ms. Otherwise boards start elections at the same time and split the votes.",
    ]);
  });

  test.each([
    ["not YAML", "board: [pi-1\n", /^board\.yaml:2:1: This is not valid YAML: .+\.$/],
    ["empty", "", /^board\.yaml:1:1: The file is empty\.$/],
    ["an unresolved alias", "board: *missing\n", /^board\.yaml:1:\d+: /],
    [
      "larger than any configuration",
      `#${"x".repeat(262_144)}\n`,
      /^board\.yaml:1:1: The file has \d+ characters; at most 262144 are read\./,
    ],
  ])("when it is %s, then the error says so", (_, text, message) => {
    expect(errorsOf(text)).toEqual([expect.stringMatching(message)]);
  });

  test("when the file does not exist, then the error names it and the option for another path", () => {
    const path = join(folder, "none.yaml");
    expect(() => readBoardConfiguration(path, {})).toThrow(/none\.yaml: .*ENOENT.*--config/);
  });
});

describe("given a board without keys", () => {
  test.each([
    "mqtt://10.0.0.2:1883",
    "mqtt://broker.lan",
    "mqtt://127.0.0.1.example.org:1883",
    "mqtt://[fe80::1]:1883",
    "mqtt://0.0.0.0:1883",
  ])("when a broker is at %s, then the configuration is rejected", (url) => {
    expect(errorsOf(smallest.replace("mqtt://127.0.0.1:1883", `"${url}"`))).toEqual([
      expect.stringMatching(/^board\.yaml:6:26: Broker broker is on another machine .*adrift init/),
    ]);
  });

  test("when a broker requires TLS, then the error asks for keys", () => {
    expect(errorsOf(smallest.replace("mqtt:", "mqtts:"))).toEqual([
      "board.yaml:6:26: Broker broker requires TLS (mqtts://127.0.0.1:1883), so this board needs keys: set `keys`.",
    ]);
  });

  test("when its own broker listens on other addresses than loopback, then the configuration is rejected", () => {
    const text = `${smallest}serves: { broker: broker, host: 0.0.0.0, port: 1883 }\n`;
    expect(errorsOf(text)).toEqual([expect.stringMatching(/^board\.yaml:7:33: Without keys, .* not on 0\.0\.0\.0/)]);
  });

  test.each(["zookeeper", "redis", "kafka"])(
    "when %s listens on other addresses than loopback, then it is rejected",
    (name) => {
      const text = `${smallest}${name}: { host: 0.0.0.0, port: 7000 }\n`;
      expect(errorsOf(text)).toEqual([expect.stringMatching(/Without keys, .* clients may connect on loopback only/)]);
    },
  );

  test("when an environment variable names a broker on another machine, then the error names the variable", () => {
    expect(errorsOf(smallest, { ADRIFT_BROKER_BROKER: "mqtt://10.0.0.2" })).toEqual([
      expect.stringMatching(/^ADRIFT_BROKER_BROKER: Broker broker is on another machine/),
    ]);
  });
});

describe("given a board with keys", () => {
  const keys = "keys: { authority: keys/ca.pem, certificate: keys/pi-1.pem, privateKey: /etc/ssl/pi-1.key }\n";

  test("when a broker on another machine has TLS, then the paths of the keys are resolved from the file's folder", () => {
    const text = `${smallest.replace("mqtt://127.0.0.1:1883", "mqtts://10.0.0.2:8883")}${keys}`;
    expect(read(text).keys).toEqual({
      authority: join(folder, "keys/ca.pem"),
      certificate: join(folder, "keys/pi-1.pem"),
      privateKey: resolve(folder, "/etc/ssl/pi-1.key"),
    });
  });

  test("when a broker's URL is without TLS, then the configuration is rejected", () => {
    expect(errorsOf(smallest + keys)).toEqual([expect.stringMatching(/^board\.yaml:6:26: .*without TLS/)]);
  });
});

test("given any configuration, when it is formatted and read again, then it is the same", async () => {
  await fc.assert(
    fc.property(configurations(), (configuration) => {
      expect(read(formatBoardConfiguration(configuration))).toEqual(configuration);
    }),
    { numRuns: inject("isThorough") ? 100 : 10 },
  );
});

/** Valid configurations. */
function configurations(): fc.Arbitrary<BoardConfiguration> {
  // Some names are words that YAML would read as other values than strings.
  const name = fc.oneof(fc.constantFrom("true", "null", "no", "y"), fc.stringMatching(/^[a-z][a-z0-9-]{0,31}$/));
  const names = fc.uniqueArray(name, { minLength: 1, maxLength: 5 });
  const path = fc.stringMatching(/^\/[A-Za-z0-9 #:'"é-]{1,20}\/[a-z]{1,8}$/).map((each) => resolve(folder, each));
  const count = fc.option(fc.integer({ min: 1, max: 100_000 }));
  return fc
    .record({ names, brokers: names, hasKeys: fc.boolean(), inbox: fc.nat(), founders: fc.nat(), serves: fc.boolean() })
    .chain(({ names, brokers, hasKeys, inbox, founders, serves }) => {
      const scheme = hasKeys ? "mqtts" : "mqtt";
      const host = hasKeys ? "broker.example.org" : "127.0.0.1";
      const [broker = ""] = brokers;
      return fc.record<BoardConfiguration>({
        board: fc.constantFrom(...names),
        cluster: name,
        data: path,
        boards: fc.constant(
          names.map((each, at) => ({ name: each, inbox: brokers[(inbox + at) % brokers.length] ?? "" })),
        ),
        founders: fc.constant(names.slice(0, 1 + (founders % names.length))),
        brokers: fc.constant(brokers.map((each, at) => ({ name: each, url: `${scheme}://${host}:${1883 + at}` }))),
        serves: fc.constant(serves ? { broker, host, port: 1883, webSocketPort: serves ? 9001 : null } : null),
        zookeeper: fc.option(
          fc.record({
            host: fc.constant(hasKeys ? "0.0.0.0" : "127.0.0.1"),
            port: fc.constant(2181),
            linearizableReads: fc.boolean(),
          }),
        ),
        timing: fc.constantFrom(
          { heartbeatMs: 50, electionMinMs: 300, electionMaxMs: 600 },
          { heartbeatMs: 1, electionMinMs: 3, electionMaxMs: 600_000 },
        ),
        raft: fc.record({
          leaseReads: fc.boolean(),
          clockDriftPpmMax: fc.option(fc.integer({ min: 0, max: 999_999 })),
          snapshotAfterEntries: count,
          trailingEntries: count,
        }),
        trustsClock: fc.boolean(),
        rejoinAfterDamage: fc.boolean(),
        keys: hasKeys ? fc.record({ authority: path, certificate: path, privateKey: path }) : fc.constant(null),
        metricsPort: fc.option(fc.integer({ min: 0, max: 65_535 })),
        logLevel: fc.constantFrom("trace", "debug", "info", "warn", "error", "silent"),
        interfaces: fc.uniqueArray(fc.stringMatching(/^[a-z][a-z0-9@.:-]{0,14}$/), { maxLength: 3 }),
        leds: fc.array(
          fc.record({
            name: fc.stringMatching(/^[A-Za-z][A-Za-z0-9:_-]{0,14}$/),
            shows: fc.option(fc.constantFrom("leader" as const, "cutOff" as const)),
          }),
          { maxLength: 3 },
        ),
        console: fc.option(fc.stringMatching(/^\/dev\/[a-z][A-Za-z0-9]{0,14}$/)),
      });
    });
}

function read(text: string, environment: Record<string, string> = {}): BoardConfiguration {
  const path = join(folder, "board.yaml");
  writeFileSync(path, text);
  return readBoardConfiguration(path, environment);
}

/** The lines of the error message, without the folder. */
function errorsOf(text: string, environment: Record<string, string> = {}): readonly string[] {
  try {
    read(text, environment);
  } catch (error) {
    return messageOf(error).replaceAll(join(folder, "/"), "").split("\n");
  }
  return [];
}
