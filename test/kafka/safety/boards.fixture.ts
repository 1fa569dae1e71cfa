/** Three boards as processes, and single requests to them. The timeouts are long, for a machine that is busy. */

import { connect } from "node:net";
import { expect, onTestFinished, vi } from "vitest";
import { type LocalBench, startLocalBench } from "../../../controller/bench/local/local-bench.ts";
import type { BoardAddress } from "../../../device/gateway/gateway.ts";
import { produceOf } from "../../../device/gateway/kafka/cluster.fixture.ts";
import {
  type ApiName,
  apis,
  decodeResponse,
  encodeRequest,
  FrameSplitter,
  type RequestInput,
  type ResponseBody,
} from "../../../device/gateway/kafka/codec/index.ts";
import { kafka } from "../../../device/gateway/kafka/protocol.ts";
import { controllerNode, parseBench } from "../../../hardware/bench.ts";
import { linesOf } from "../../zookeeper/programs.fixture.ts";

/** For `expect.poll` and `vi.waitFor`, with requests that cost the boards some time. */
export const patience = { interval: 100, timeout: 120_000 };

/** Sends a request on a new connection. Rejects if that is closed first. */
export function ask<Name extends ApiName>(
  { host, port }: BoardAddress,
  name: Name,
  body: RequestInput<NoInfer<Name>>,
  version: number = apis[name].last,
): Promise<ResponseBody<Name>> {
  const header = { name, version, correlationId: 1, clientId: null };
  const frames = new FrameSplitter(16_000_000);
  const socket = connect(port, host).setTimeout(60_000, () => socket.destroy());
  socket.write(encodeRequest(header, body));
  return new Promise((resolve, reject) => {
    socket.on("error", reject).on("close", () => reject(new Error(`The request ${name} has no response.`)));
    socket.on("data", (bytes: Uint8Array) => {
      const [response] = frames.add(bytes).map((frame) => decodeResponse(header, frame));
      if (response !== undefined && response !== null) resolve(response);
      if (response !== undefined) socket.destroy();
    });
  });
}

/** A running bench, until the end of the test. */
export class Boards {
  readonly local: LocalBench;
  readonly addresses: readonly BoardAddress[];

  static async start(folder: string | null = null, forwarders = false): Promise<Boards> {
    const bench = parseBench("boards: 3\ntiming: sd-card\nprotocols: { kafka: {} }", "bench.yaml");
    const local = await startLocalBench({ bench, folder, forwarders });
    onTestFinished(async () => void (await local.close()));
    return new Boards(local, await local.addressesFor(kafka, controllerNode));
  }

  private constructor(local: LocalBench, addresses: readonly BoardAddress[]) {
    this.local = local;
    this.addresses = addresses;
  }

  get servers(): string {
    return this.addresses.map(({ host, port }) => `${host}:${port}`).join();
  }

  /**
   * Creates a topic with three replicas, and returns the leader of its first partition.
   *
   * @param replicas the ids of their boards, the leader's first
   */
  async create(name: string, settings: Readonly<Record<string, string>> = {}, partitionCount = 1, replicas?: number[]) {
    const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }));
    const assignments = replicas && Array.from({ length: partitionCount }, (_, partition) => ({ partition, replicas }));
    const layout = assignments
      ? { partitionCount: -1, replicationFactor: -1, assignments }
      : { partitionCount, replicationFactor: 3 };
    const topics = [{ name, ...layout, configs }];
    await vi.waitFor(async () => {
      await Promise.any(this.addresses.map((address) => ask(address, "createTopics", { topics, timeoutMs: 9_000 })));
      expect((await this.describe(name)).partitions).toHaveLength(partitionCount);
    }, patience);
    return await this.inSync(name);
  }

  /** A topic's metadata from the first board that is current, with the addresses of all leaders and Raft's. */
  async describe(name: string) {
    const described = this.addresses.map(async (address) => {
      const body = { topics: [{ name }], allowAutoTopicCreation: false };
      const { brokers, controllerId, topics } = await ask(address, "metadata", body);
      const addressOf = (id: number) =>
        this.addresses.find(({ port }) => port === brokers.find(({ nodeId }) => nodeId === id)?.port);
      const [controller, [topic]] = [addressOf(controllerId), topics];
      if (controller === undefined || topic === undefined) throw new Error(`${address.board} is not current.`);
      return {
        ...topic,
        controller,
        controllerId,
        leaders: topic.partitions.map(({ leaderId }) => addressOf(leaderId)),
      };
    });
    return await Promise.any(described);
  }

  /** Waits until each partition has this many replicas in sync. Returns the leader of the first. */
  inSync(name: string, count = 3): Promise<BoardAddress> {
    return vi.waitFor(async () => {
      const { partitions, leaders } = await this.describe(name);
      expect(partitions.map(({ isr }) => isr.length)).toEqual(partitions.map(() => count));
      return leaders[0] ?? expect.unreachable(`${name} has no leader.`);
    }, patience);
  }

  /** The values of a topic as kcat reads them, which verifies their checksums. */
  read(name: string, format = "%s\n"): Promise<readonly string[]> {
    const settings = ["-X", "check.crcs=true", "-X", "fetch.wait.max.ms=10", "-X", "fetch.error.backoff.ms=50"];
    return linesOf("kcat", ["-C", "-b", this.servers, "-t", name, "-e", "-q", "-f", format, ...settings]);
  }

  async each(action: "kill" | "start"): Promise<void> {
    await Promise.all(this.addresses.map(({ board }) => this.local.machines[action](board)));
  }
}

/** Sends a batch with `acks=all`, and returns the error code. */
export async function produce(leader: BoardAddress, name: string, batch: Uint8Array): Promise<number | undefined> {
  const { topics } = await ask(leader, "produce", { ...produceOf(name, batch), timeoutMs: 30_000 });
  return topics[0]?.partitions[0]?.error;
}

/** Like `produce`, but repeats a batch that was refused: a new leader may not have its metadata yet. */
export async function store(leader: BoardAddress, name: string, batch: Uint8Array): Promise<void> {
  await expect.poll(() => produce(leader, name, batch), patience).toBe(0);
}
