/** Boards in this process that serve ZooKeeper's clients. They have long timeouts, for a machine that is busy. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { reservePort } from "../../controller/base/ports.ts";
import { BoardRuntime } from "../../device/board/board-runtime.ts";
import type { BoardConfiguration } from "../../device/board/configuration/configuration.ts";
import { provision } from "../../device/board/disk/data-folder.ts";
import { createLog } from "../../device/board/telemetry/log.ts";
import { keyFiles } from "../../device/mqtt/read-keys.ts";

/** Running boards, and their addresses for ZooKeeper's clients. */
export type TestBoards = { readonly addresses: readonly string[]; close(): Promise<void> };

/** Starts boards, with the keys in a folder if one is given. Resolves when one of them leads. */
export async function startBoards(count: number, keys: string | null = null): Promise<TestBoards> {
  const folder = mkdtempSync(join(tmpdir(), "adrift-boards-"));
  const names = Array.from({ length: count }, (_, at) => `pi-${at + 1}`);
  const brokerPort = await reservePort();
  const addresses: string[] = [];
  const runtimes: BoardRuntime[] = [];
  for (const name of names) {
    await provision(join(folder, name), { cluster: "c", board: name, founders: names });
    const port = await reservePort();
    addresses.push(`127.0.0.1:${port}`);
    const configuration: BoardConfiguration = {
      board: name,
      cluster: "c",
      data: join(folder, name),
      boards: names.map((each) => ({ name: each, inbox: "broker" })),
      founders: names,
      brokers: [{ name: "broker", url: `mqtt${keys === null ? "" : "s"}://127.0.0.1:${brokerPort}` }],
      serves: name === names[0] ? { broker: "broker", host: "127.0.0.1", port: brokerPort, webSocketPort: null } : null,
      timing: { heartbeatMs: 50, electionMinMs: 2_000, electionMaxMs: 2_500 },
      raft: { leaseReads: false, clockDriftPpmMax: null, snapshotAfterEntries: null, trailingEntries: null },
      rejoinAfterDamage: false,
      keys: keys === null ? null : keyFiles(keys, name),
      metricsPort: null,
      logLevel: "silent",
      interfaces: [],
      leds: [],
      console: null,
      zookeeper: { host: "127.0.0.1", port, linearizableReads: false },
    };
    const stopped = (reason: string): never => {
      throw new Error(`${name} stopped: ${reason}`);
    };
    runtimes.push(
      await BoardRuntime.open({ configuration, log: createLog("silent", name), acceptsOrders: false, stopped }),
    );
  }
  while (!runtimes.some(({ board }) => board.status.role === "leader")) {
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  return {
    addresses,
    async close() {
      for (const runtime of runtimes.toReversed()) await runtime.shutDown();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
