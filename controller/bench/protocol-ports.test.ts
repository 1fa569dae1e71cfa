import { describe, expect, test } from "vitest";
import { boardFile } from "../../device/board/configuration/configuration-schema.ts";
import { protocols } from "../../device/gateway/protocols.ts";
import { parseBench } from "../../hardware/bench.ts";
import { configurePorts, onAllInterfaces, servedProtocols, withAllProtocols, withProtocols } from "./protocol-ports.ts";
import { rackAddresses, requireProtocols } from "./rack/ports.ts";

const benchWith = (entries: string, boards = "3") =>
  parseBench(`name: table\nboards: ${boards}\nprotocols: { ${entries} }`, "bench.yaml");

test.each(protocols)("both files accept $name with all its settings, and have the same defaults", (protocol) => {
  const { name, port, defaults } = protocol;
  const address = { host: "0.0.0.0", port };
  const expected = { ...address, ...defaults };
  for (const written of ["true", JSON.stringify(defaults)]) {
    expect(configurePorts(benchWith(`${name}: ${written}`), onAllInterfaces)).toEqual({ [name]: expected });
  }
  for (const written of [address, expected]) expect(boardFile.shape[name].parse(written)).toEqual(expected);
});

test("given a bench that enables nothing, then a board's file names no protocol", () => {
  expect(configurePorts(parseBench("boards: 3", "bench.yaml"), onAllInterfaces)).toEqual({});
  expect(configurePorts(benchWith("zookeeper: false"), onAllInterfaces)).toEqual({});
});

test("when all protocols are enabled, then those of the file keep their settings, and closed ones stay closed", () => {
  const names = (entries: string) => servedProtocols(withAllProtocols(benchWith(entries))).map(({ name }) => name);
  expect(names("")).toEqual(protocols.map(({ name }) => name));
  expect(names("zookeeper: false")).not.toContain("zookeeper");
  const [kept] = servedProtocols(withAllProtocols(benchWith("zookeeper: { port: 2200, linearizableReads: true }")));
  expect(kept).toMatchObject({ port: 2200, settings: { linearizableReads: true } });
});

test("given a run that needs a setting, then it replaces that of the file", () => {
  const bench = withProtocols(benchWith("zookeeper: { port: 2200 }"), { zookeeper: { linearizableReads: true } });
  expect(servedProtocols(bench)).toMatchObject([{ port: 2200, settings: { linearizableReads: true } }]);
});

test.each([
  ["zookeper: true", /is not a setting; use one of .*Did you mean "zookeeper"/],
  ["zookeeper: 2181", /must be true, false, or a mapping with some of port, linearizableReads/],
  ["zookeeper: { port: 80 }", /must be a port, 1024 to 65535/],
  ["zookeeper: { host: 0.0.0.0 }", /is not a setting; use one of port, linearizableReads/],
  ["redis: { mode: fast }", /must be one of majority, best-effort/],
  ["redis: { lagMax: 0 }", /must be a whole number of changes, 1 to 1000000, or none/],
  ["redis: { sessionMs: 1 MB }", /must be a whole number of milliseconds, 1000 to 60000/],
  ["redis: { maxmemory: 64 }", /is not a setting; use one of port, mode, .*maxmemoryMegabytes/],
  ["redis: { origin: 'file:///pages' }", /must be an http:\/\/ or https:\/\/ URL/],
  ["redis: { version: 4 }", /must be a version of three numbers, such as 4.0.0/],
])("given %s in the file, then the error says what is allowed", (entries, message) => {
  expect(() => benchWith(entries)).toThrow(message);
});

test("given a cache that is larger than the quota, then the bench's file is refused, unless it has the default size", () => {
  const withQuota = (entries: string) => () => benchWith(entries, "3\nquotaMegabytes: 20");
  expect(withQuota("redis: { maxmemoryMegabytes: 64 }")).toThrow(
    /:4:.*A cache of 64 MB does not fit into the quota of 20 MB/,
  );
  expect(withQuota("redis: true")).not.toThrow();
});

describe("on a rack", () => {
  test("a protocol that names addresses to its clients gets those of the boards", () => {
    const ports = configurePorts(
      benchWith("zookeeper: true, redis: true", "[{ name: a, address: a.local }]"),
      onAllInterfaces,
    );
    expect([ports.redis?.addresses, ports.zookeeper?.addresses]).toEqual([
      [{ board: "a", host: "a.local", port: 6379 }],
      undefined,
    ]);
  });

  test("given a run that needs a closed port or other settings, then the error says what to write", () => {
    expect(() => requireProtocols(benchWith(""), { zookeeper: {} })).toThrow(
      /^The rack table has no port for ZooKeeper clients. Write "protocols: { zookeeper: true }" .*deploy/,
    );
    expect(() => requireProtocols(benchWith("zookeeper: true"), { zookeeper: { linearizableReads: true } })).toThrow(
      /with other settings. Write "protocols: { zookeeper: { linearizableReads: true } }"/,
    );
    expect(() =>
      requireProtocols(benchWith("zookeeper: { linearizableReads: true }"), { zookeeper: {} }),
    ).not.toThrow();
  });

  test("clients reach each board at its address", () => {
    const addresses = (boards: string) => {
      const bench = benchWith("zookeeper: { port: 2200 }", boards);
      return servedProtocols(bench).flatMap((protocol) => rackAddresses(bench, protocol));
    };
    const boards = "[{ name: a, address: a.local }]";
    expect(addresses(boards)).toEqual([{ board: "a", host: "a.local", port: 2200 }]);
    expect(() => addresses("[a]")).toThrow(/cannot reach a, since it has no address/);
  });
});
