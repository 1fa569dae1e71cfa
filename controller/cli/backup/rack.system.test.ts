import { readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect as connectTls } from "node:tls";
import { expect, onTestFinished, test, vi } from "vitest";
import { callOver } from "../../../device/board/gateways/kafka-socket.fixture.ts";
import { batchOf, fetchOf } from "../../../device/gateway/kafka/cluster.fixture.ts";
import { connect } from "../../../device/mqtt/client.ts";
import { freePort } from "../../../device/mqtt/free-port.fixture.ts";
import { readKeys } from "../../../device/mqtt/read-keys.ts";
import { lacks } from "../../../test/parts.fixture.ts";
import { createTestShell } from "../../base/shell.fixture.ts";
import { RackOfProcesses, rackParts } from "../../setup/deploy/rack-of-processes.fixture.ts";

const until = <Value>(attempt: () => Promise<Value>) => vi.waitFor(attempt, { timeout: 60_000, interval: 200 });

test.skipIf(lacks(...rackParts))(
  "a rack with keys is saved, restored, and recovered from one card",
  { timeout: 300_000 },
  async () => {
    const shell = createTestShell();
    onTestFinished(shell.remove);
    vi.stubEnv("XDG_STATE_HOME", shell.folder);
    onTestFinished(() => void vi.unstubAllEnvs());
    const rack = await RackOfProcesses.start();
    onTestFinished(() => rack.stop());
    const adrift = (line: string) => shell.adrift([...line.split(" "), "--bench", rack.benchFile]);
    const succeed = async (line: string) => {
      const { status, err } = await adrift(line);
      expect(status, err).toBe(0);
    };
    const keys = readKeys(join(rack.folder, "keys"), "anna");
    const client = await connect({ cluster: "rack", brokers: rack.access.brokers.map(({ url }) => url), keys });
    onTestFinished(() => client.close());
    await until(() => client.write("x", "saved"));

    const port = await freePort();
    for (const { name, address } of rack.bench.boards) {
      const file = join(rack.folder, name, "etc/adrift/board.yaml");
      writeFileSync(
        file,
        `${readFileSync(file, "utf8").replace("kafka: null\n", "")}kafka: { host: ${address}, port: ${port} }\n`,
      );
      await rack.control(name, "stop");
      await rack.control(name, "start");
    }
    const tls = { port, ca: keys.authority, cert: keys.certificate, key: keys.privateKey };
    const call = (name, version: number, body) =>
      until(() =>
        Promise.any(
          rack.bench.boards.map(async ({ address: host }) => {
            const [partition] = (await callOver(connectTls({ ...tls, host }), name, version, body)).topics[0]
              .partitions;
            expect(partition.error).toBe(0);
            return partition;
          }),
        ),
      );
    const write = async (word: string) => {
      await until(() => client.write("x", word));
      const partitions = [{ partition: 0, records: batchOf([word], undefined, Date.now()) }];
      await call("produce", 3, { acks: -1, timeoutMs: 30_000, topics: [{ name: "orders", partitions }] });
    };
    const read = async () => {
      const records = Buffer.from((await call("fetch", 4, fetchOf("orders"))).records);
      return [
        await until(() => client.read("x")),
        ["saved", "undone", "later"].filter((word) => records.includes(word)),
      ];
    };
    await call("metadata", 1, { topics: [{ name: "orders" }] });
    await write("saved");

    await succeed("backup file");
    expect(statSync(join(shell.folder, "file")).mode & 0o777).toBe(0o600);
    await write("undone");
    expect((await adrift("recover --yes")).err).toMatch(/majority.*nothing was changed/);
    await succeed("restore file --yes");
    expect(await read()).toEqual(["saved", ["saved"]]);

    // Without pi-3, each acknowledged write is on pi-2.
    await rack.control("pi-3", "stop");
    await write("later");
    await rack.control("pi-1", "stop");
    for (const board of ["pi-1", "pi-3"]) rmSync(join(rack.folder, board, "var/lib/adrift"), { recursive: true });
    await until(async () =>
      expect(await client.inquire({ board: "pi-2", ask: { type: "status" } })).toMatchObject({ leader: null }),
    );
    await succeed("recover --yes --without pi-1 --without pi-3");
    expect(await read()).toEqual(["later", ["saved", "later"]]);
    await rack.control("pi-1", "start");
    await write("with a second replica");
  },
);
