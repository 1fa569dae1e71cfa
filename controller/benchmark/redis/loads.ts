/** The loads for servers and boards. Each runs a number of operations, and returns how many ended in a second. */

import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { messageOf } from "../../../device/errors.ts";
import { encodeRequest } from "../../../device/gateway/redis/resp/index.ts";
import { BenchFailure } from "../../base/bench.ts";
import { keys, valueBytes } from "../measure.ts";
import { RedisClient } from "./client.ts";

/** Runs `count` operations against a port. @throws {BenchFailure} if any fails */
export type Load = (port: number, count: number) => Promise<number>;

/** The stock program that creates the load. */
export const benchmarkProgram = "redis-benchmark";

/** Each client of redis-benchmark has `pipeline` commands in flight. */
export function benchmark(command: "SET" | "GET", clients: number, pipeline: number): Load {
  return async (port, count) => {
    const options = { h: "127.0.0.1", p: port, t: command, n: count, c: clients, P: pipeline, d: valueBytes, r: keys };
    const args = Object.entries(options).flatMap(([name, value]) => [`-${name}`, String(value)]);
    const { stdout } = await promisify(execFile)(benchmarkProgram, [...args, "--csv"]).catch((error: unknown) => {
      throw new BenchFailure(`The measurement is invalid. ${messageOf(error).trim()}`);
    });
    // A run that ends within a millisecond is reported as "inf".
    return Number(/^"[GS]ET","([\d.]+)"/m.exec(stdout)?.[1] ?? 1_000 * count);
  };
}

/** Clients of our own send `SET` together with the commands in `after`, which redis-benchmark cannot do. */
export function writes(clients: number, after: readonly (readonly string[])[]): Load {
  const pipelines = Array.from({ length: keys }, (_, key) =>
    Buffer.concat([["SET", `key:${key}`, "x".repeat(valueBytes)], ...after].map(encodeRequest)),
  );
  return async (port, count) => {
    const connections = Array.from({ length: clients }, () => new RedisClient(port));
    const beganMs = performance.now();
    let begun = 0;

    async function keepWriting(client: RedisClient): Promise<void> {
      while (begun < count) {
        begun += 1;
        const reply = await client.send(pipelines[begun % keys] ?? Buffer.alloc(0), 1 + after.length);
        if (reply === undefined) throw new BenchFailure(`The measurement is invalid: a write to port ${port} failed.`);
      }
    }

    try {
      await Promise.all(connections.map(keepWriting));
      return (1_000 * count) / (performance.now() - beganMs);
    } finally {
      for (const client of connections) client.close();
    }
  };
}
