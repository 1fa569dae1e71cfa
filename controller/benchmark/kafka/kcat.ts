/** kcat as the client of boards and of the mock cluster, and as the process of that cluster. */

import { execFile, spawn, spawnSync } from "node:child_process";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { z } from "zod";
import { messageOf } from "../../../device/errors.ts";
import { BenchFailure } from "../../base/bench.ts";
import type { AtEnd } from "../../bench/start-cleanly.ts";

/** A topic at the boards or brokers with these addresses, which are separated by commas. */
export type TopicAt = { readonly servers: string; readonly topic: string };

/** The first partition of a topic. `leader` is an address, or `null` if there is none. */
export type Roles = { readonly leader: string | null; readonly inSync: number };

const partition = z.object({ partition: z.number(), leader: z.number(), isrs: z.array(z.unknown()) });
const metadata = z.object({
  brokers: z.array(z.object({ id: z.number(), name: z.string() })),
  topics: z.array(z.object({ partitions: z.array(partition) })),
});

/** The version of kcat's librdkafka; `null` if kcat is not installed. */
export function libraryVersion(): string | null {
  return /librdkafka (\d\S*)/.exec(spawnSync("kcat", ["-V"], { encoding: "utf8" }).stdout ?? "")?.[1] ?? null;
}

/** Starts a mock cluster of three brokers inside an idle producer, which ends with this program. Returns the addresses. */
export async function startMock(atEnd: AtEnd): Promise<string> {
  const args = ["-P", "-b", "127.0.0.1:1", "-t", "unused", "-X", "test.mock.num.brokers=3"];
  const child = spawn("kcat", args, { stdio: ["pipe", "ignore", "pipe"], detached: true });
  atEnd(() => Promise.resolve(child.kill("SIGKILL")));
  for await (const line of createInterface(child.stderr)) {
    const [, servers] = /replaced with (\S+)/.exec(line) ?? [];
    if (servers !== undefined) return servers;
  }
  throw new BenchFailure("kcat has not started a mock cluster, which needs librdkafka 1.4 or later.");
}

/** Sends each line of a file as a record. @throws {BenchFailure} unless all are acknowledged */
export async function produce(at: TopicAt, file: string, acks: "1" | "all", number = 0): Promise<void> {
  await kcat(at, ["-P", "-p", `${number}`, "-X", `acks=${acks}`, "-l", file]);
}

/** Reads records from the start of all partitions. @throws {BenchFailure} if there are fewer */
export async function consume(at: TopicAt, count: number): Promise<void> {
  // With a full queue, librdkafka would pause for a second.
  const queue = ["-X", "queued.min.messages=10000000", "-X", "queued.max.messages.kbytes=1000000"];
  const { length } = await kcat(at, ["-C", "-o", "0", "-c", `${count}`, "-e", "-q", "-f", ".", ...queue]);
  if (length !== count) throw new BenchFailure(`The measurement is invalid: kcat read ${length} of ${count} records.`);
}

/** Asks for a topic's metadata, which creates the topic. */
export async function rolesOf(at: TopicAt): Promise<Roles> {
  const { brokers, topics } = metadata.parse(JSON.parse(await kcat(at, ["-L", "-J"])));
  const first = topics[0]?.partitions.find((each) => each.partition === 0);
  return { leader: brokers.find(({ id }) => id === first?.leader)?.name ?? null, inSync: first?.isrs.length ?? 0 };
}

async function kcat({ servers, topic }: TopicAt, args: readonly string[]): Promise<string> {
  const all = ["-b", servers, "-t", topic, "-X", "socket.nagle.disable=true", ...args];
  const { stdout } = await promisify(execFile)("kcat", all, { timeout: 120_000 }).catch((error: unknown) => {
    throw new BenchFailure(`The measurement is invalid. ${messageOf(error).trim()}`);
  });
  return stdout;
}
