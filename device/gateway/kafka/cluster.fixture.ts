/** Three boards with the event log's gateway, their clients, and common requests. */

import type { Decompressor } from "../../decompressors.ts";
import { GroupsMachine } from "../../machine/groups/index.ts";
import { createMachineHost } from "../../machine/host.ts";
import { TopicsMachine } from "../../machine/topics/index.ts";
import { batchesIn, type ProducerStamp, readRecords, writeBatch } from "../../partitions/batch/index.ts";
import { PowerDisk } from "../../partitions/replication/power-disk.fixture.ts";
import { createRandom } from "../../random.ts";
import { decodeUtf8, encodeUtf8 } from "../../utf8.ts";
import { type GatewayBoard, GatewayCluster } from "../cluster.fixture.ts";
import type { BoardAddress } from "../gateway.ts";
import {
  type ApiName,
  apis,
  decodeResponse,
  encodeRequest,
  FrameSplitter,
  type RequestInput,
  type ResponseBody,
} from "./codec/index.ts";
import { KafkaGateway, type KafkaOptions } from "./gateway.ts";
import type { KafkaHost } from "./host.ts";
import { type KafkaSettings, kafkaDefaults } from "./settings.ts";

/** A board with a disk for its partitions. */
export type TestBoard = GatewayBoard<KafkaGateway> & { readonly disk: PowerDisk };

/** A connection. */
export class TestClient {
  isClosed = false;
  /** Whether the client has stopped reading. */
  isCongested = false;
  /** The responses so far, without their lengths. */
  readonly frames: Uint8Array[] = [];
  readonly id: number;
  readonly board: TestBoard;
  readonly #cluster: TestCluster;
  readonly #splitter = new FrameSplitter(16_000_000);
  #requests = 0;

  constructor(cluster: TestCluster, board: TestBoard, id: number) {
    this.#cluster = cluster;
    this.board = board;
    this.id = id;
  }

  /** Passes bytes to the board, without giving it a turn. */
  write(bytes: Uint8Array): void {
    this.board.gateway.receive(this.id, bytes, this.#cluster.nowUs);
  }

  /** Receives bytes from the board. */
  read(bytes: Uint8Array): void {
    this.frames.push(...this.#splitter.add(bytes));
  }

  /** Writes a request. The result returns its response, or `null` while there is none. */
  send<Name extends ApiName>(
    name: Name,
    body: RequestInput<Name>,
    version: number = apis[name].last,
  ): () => ResponseBody<Name> | null {
    this.#requests += 1;
    const header = { name, version, correlationId: this.#requests, clientId: "test" };
    this.write(encodeRequest(header, body));
    return () => this.frames.map((frame) => decodeResponse(header, frame)).find((each) => each !== null) ?? null;
  }

  /** Sends a request, and lets time pass until it is answered. */
  call<Name extends ApiName>(name: Name, body: RequestInput<Name>, version?: number): ResponseBody<Name> {
    const response = this.send(name, body, version);
    this.#cluster.settle();
    for (let turn = 0; turn < 1_000; turn += 1) {
      const received = response();
      if (received !== null) return received;
      this.#cluster.pass(10);
    }
    throw new Error(`The request ${name} has no response.`);
  }
}

const machines = () => [new TopicsMachine(), new GroupsMachine()];

/** The boards `a`, `b` and `c`. Raft's leader is the first that is not cut off. */
export class TestCluster extends GatewayCluster<TestBoard, TestClient> {
  electionTimeoutMaxUs = 600_000;
  addresses: readonly BoardAddress[] = ["a", "b", "c"].map((board) => ({ board, host: board, port: 9_092 }));
  readonly decompressors: { gzip?: Decompressor } = {};
  readonly a: TestBoard;
  readonly b: TestBoard;
  readonly c: TestBoard;
  readonly boards: readonly TestBoard[];
  readonly #settings: KafkaSettings;
  readonly #options: KafkaOptions;
  readonly #seed: string;
  #boots = 0;

  constructor(settings: Partial<KafkaSettings> = {}, options: KafkaOptions = {}, seed = "") {
    super(machines, "topics");
    this.#seed = seed;
    this.#options = options;
    this.#settings = { ...kafkaDefaults, ...settings };
    this.a = this.#createBoard("a");
    this.b = this.#createBoard("b");
    this.c = this.#createBoard("c");
    this.boards = [this.a, this.b, this.c];
    this.settle();
  }

  /** The metadata in the log. */
  get topics(): TopicsMachine {
    const topics = this.machines.machines.get("topics");
    if (topics instanceof TopicsMachine) return topics;
    throw new Error("There is no machine for topics.");
  }

  /** The board that leads a partition. */
  leaderOf(topic: string, partition = 0): TestBoard {
    const number = this.topics.topicNamed(topic)?.partitions[partition]?.leader ?? 0;
    const board = this.boards.find(({ name }) => name === this.topics.board(number)?.name);
    if (board === undefined) throw new Error(`Partition ${partition} of ${topic} has no leader.`);
    return board;
  }

  connect(board: TestBoard = this.a): TestClient {
    const client = new TestClient(this, board, this.clients.size + 1);
    this.clients.set(client.id, client);
    const peer = { address: "127.0.0.1", port: 40_000 + client.id, boards: this.addresses };
    board.gateway.connected(client.id, peer, this.nowUs);
    return client;
  }

  /** Creates the topic `t` with one partition on these boards, and connects to the first. */
  createTopicOn(boards: readonly TestBoard[], settings: Readonly<Record<string, string>> = {}): TestClient {
    const client = this.connect(boards[0]);
    client.call("metadata", { topics: [] });
    const replicas = boards.map(({ name }) => this.topics.boardNamed(name)?.number ?? 0);
    const configs = Object.entries(settings).map(([name, value]) => ({ name, value }));
    const topic = { name: "t", partitionCount: -1, replicationFactor: -1, assignments: [{ partition: 0, replicas }] };
    client.call("createTopics", { topics: [{ ...topic, configs }], timeoutMs: 5_000 });
    return client;
  }

  /** Creates a topic, and connects to the leader of its first partition. */
  createTopic(name: string, partitionCount = 1): TestClient {
    const topics = [{ name, partitionCount, replicationFactor: 3 }];
    this.connect().call("createTopics", { topics, timeoutMs: 5_000 });
    return this.connect(this.leaderOf(name));
  }

  /** Starts a board's gateway again, as after a power cut. */
  restart(board: TestBoard): void {
    board.disk.cutPower(() => 0);
    board.gateway = new KafkaGateway(
      this.#hostOf(board, () => board),
      this.#settings,
      this.#options,
    );
  }

  /** Advances time, and fences silent boards as Raft's leader does. */
  pass(ms: number): void {
    this.advance(ms, (silent) => {
      const command = this.topics.upkeep.commandFor(silent, 0, { ageMs: () => 0 });
      if (command !== null) this.append({ kind: "upkeep", machine: "topics", command, timeMs: 0 });
      // Only boards that ask for it get a turn, so that a missing deadline fails a test.
      if (command !== null || this.boards.some((board) => this.#hasInput(board))) this.settle();
    });
  }

  /** Gives the boards turns until they have nothing further to do at this time. */
  settle(): void {
    for (let turns = 0; turns < 100_000; turns += 1) {
      const isBusy = this.boards.map((board) => this.turn(board)).includes(true);
      if (!isBusy && !this.boards.some((board) => this.#hasInput(board))) return;
    }
    throw new Error("A gateway asks for turns without end.");
  }

  #hasInput(board: TestBoard): boolean {
    return this.mayApply(board) || board.gateway.nextWakeUs() <= this.nowUs;
  }

  protected override turn(board: TestBoard): boolean {
    const hasSent = super.turn(board);
    return board.disk.step() || hasSent;
  }

  #createBoard(name: string): TestBoard {
    const parts = { name, machines: createMachineHost({ machines }), disk: new PowerDisk() };
    const host = this.#hostOf(parts, () => board);
    const gateway = new KafkaGateway(host, this.#settings, this.#options);
    const board: TestBoard = { ...parts, gateway, applied: 0, isCut: false, isStuck: false };
    return board;
  }

  #hostOf(parts: Pick<TestBoard, "name" | "machines" | "disk">, board: () => TestBoard): KafkaHost {
    const { name, disk } = parts;
    this.#boots += 1;
    const random = createRandom(`${this.#seed}${name} ${this.#boots}`);
    const leader = () => (board().isCut ? null : (this.boards.find(({ isCut }) => !isCut)?.name ?? null));
    return {
      ...this.commonHost(name, parts.machines),
      name: `${name}.kafka.${this.#boots}`,
      standing: () => (leader() === null ? "none" : leader() === name ? "leader" : "follower"),
      cluster: () => ({ voters: 3, stateBytes: 0, quotaBytes: 1e9, electionTimeoutMaxUs: this.electionTimeoutMaxUs }),
      wallMs: () => 1_700_000_000_000 + Math.floor(this.nowUs / 1_000),
      random,
      createSecret: () => String(random.between(0, 1e9)).padStart(32, "0"),
      isCongested: (id, furtherBytes) => this.clients.get(id)?.isCongested === true || furtherBytes > 65_536,
      warn: (message, { reason }) => this.warnings.push(reason ?? message),
      disk,
      diskId: () => name,
      hasJoined: () => true,
      setAside: (_isChosen, done) => done({ ok: true, value: "set-aside" }),
      decompressors: this.decompressors,
      leader,
      members: () => ["a", "b", "c"],
      progress: () => ({ applied: board().applied, committed: board().isCut ? board().applied : this.log.length }),
    };
  }
}

/** A batch with these values. Their timestamps rise by one from `timestamp` on. */
export function batchOf(
  values: readonly string[],
  producer?: ProducerStamp,
  timestamp = 1_700_000_000_000,
): Uint8Array {
  const records = values.map((value, at) => ({ timestamp: timestamp + at, key: null, value: encodeUtf8(value) }));
  return writeBatch(records, producer);
}

/** The values in the batches of a response. */
export function valuesIn(bytes: Uint8Array = new Uint8Array(0)): readonly string[] {
  return [...batchesIn(bytes)].flatMap((batch) => {
    const records = readRecords(batch, {});
    if (typeof records === "string") throw new Error(`A batch cannot be read: ${records}.`);
    return records.map(({ value }) => decodeUtf8(value ?? new Uint8Array(0)));
  });
}

/** A Produce request for one partition. */
export function produceOf(name: string, records: Uint8Array, acks = -1, partition = 0): RequestInput<"produce"> {
  return { acks, timeoutMs: 3_000, topics: [{ name, partitions: [{ partition, records }] }] };
}

/** A Fetch request for one partition, in a version up to 12. */
export function fetchOf(
  name: string,
  wanted: Partial<RequestInput<"fetch">["topics"][number]["partitions"][number]> = {},
): RequestInput<"fetch"> {
  const partitions = [{ partition: 0, fetchOffset: 0, maxBytes: 1_000_000, ...wanted }];
  return { maxWaitMs: 500, minBytes: 1, maxBytes: 50_000_000, topics: [{ name, partitions }] };
}
