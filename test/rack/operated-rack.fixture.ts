/** A rack with keys, flashed cards, SSH and `systemctl`, and the steps that its operator repeats. Each board runs its own inbox. */

import { once } from "node:events";
import { expect, vi } from "vitest";
import { Classroom } from "./classroom.fixture.ts";

const kcatKeys =
  "-X security.protocol=ssl -X ssl.ca.location=keys/authority.pem -X ssl.certificate.location=keys/client.pem -X ssl.key.location=keys/client.key.pem";
const redisKeys = "--tls --cacert keys/authority.pem --cert keys/client.pem --key keys/client.key.pem";

/** How each service's client finds a cluster. */
type Clients = { readonly adrift: string; readonly redis: string; readonly kcat: string };

/** The stock clients connect to pi-2. */
const onRack: Clients = {
  adrift: "--bench bench.yaml --timeout 1m",
  redis: `redis-cli -e --raw -h 192.168.7.12 ${redisKeys}`,
  kcat: `kcat -b 192.168.7.12:9092 ${kcatKeys}`,
};
export const onLaptop: Clients = {
  adrift: "--timeout 1m",
  redis: "redis-cli -e --raw",
  kcat: "kcat -b 127.0.0.1:9092",
};

/** A board's name ends in a digit, which gives its address. */
export function addressOf(board: string): string {
  return `192.168.7.1${board.at(-1)}`;
}

export class OperatedRack {
  readonly room: Classroom;

  /** Plugs in these boards, with blank cards. */
  static async create(boards: readonly string[]): Promise<OperatedRack> {
    const rack = new OperatedRack(await Classroom.create(boards));
    await rack.type("cp /downloads/* .");
    return rack;
  }

  private constructor(room: Classroom) {
    this.room = room;
  }

  /** Types a line on the laptop, answers "yes" to questions, and returns the screen. For `flash`, first inserts the card. */
  async type(line: string, expectedStatus = 0): Promise<string> {
    const [, flashed] = /adrift flash (\S+)/.exec(line) ?? [];
    if (flashed !== undefined) this.room.insertCard(flashed);
    const { status, screen } = await this.room.type(line);
    expect(status, `${line}\n${screen}`).toBe(expectedStatus);
    return screen;
  }

  /** Types a command with `--bench bench.yaml`. */
  adrift(words: string, expectedStatus = 0): Promise<string> {
    return this.type(`npx adrift ${words} --bench bench.yaml`, expectedStatus);
  }

  /** Types a line, and kills its process when a board runs this program with arguments that match a shell's pattern. */
  async killAt(line: string, board: string, program: string, pattern: string): Promise<void> {
    const [machine, trap] = [this.room.board(board), `/usr/local/sbin/${program}`];
    const script = `case "$*" in ${pattern}) rm ${trap}; exec tail -f /dev/null;; esac; exec /usr/bin/${program} "$@"`;
    machine.sh(`printf '#!/bin/sh\\n%s\\n' '${script}' >${trap}; chmod +x ${trap}`);
    const typed = this.room.type(`echo $$ >pid; exec ${line}`);
    await expect.poll(() => machine.sh(`[ -e ${trap} ] || echo reached`), { interval: 200 }).toContain("reached");
    await this.type('kill -KILL "$(cat pid)"');
    await typed;
  }

  /** Copies a board's program to a new folder on the laptop. */
  async copyProgram(board: string, folder: string): Promise<void> {
    await this.type(`mkdir ${folder}`);
    const sender = this.room.board(board).spawn(["tar", "-cC", "/opt/adrift", "board.mjs", "lua.mjs"]);
    const receiver = this.room.laptop.spawn(["tar", "-xC", `/home/teacher/${folder}`]);
    sender.stdout.pipe(receiver.stdin);
    await once(receiver, "close");
  }

  /** Writes a `bench.yaml` with these boards. */
  async describe(boards: readonly string[]): Promise<void> {
    const bench = {
      name: "rack",
      timing: "sd-card",
      protocols: { zookeeper: true, redis: true, kafka: true },
      boards: boards.map((name) => ({ name, address: addressOf(name) })),
      brokers: boards.map((board) => ({ name: `inbox-${board}`, board })),
    };
    await this.type(`echo '${JSON.stringify(bench)}' >bench.yaml`);
  }

  /** Resolves when the boards' programs have started. */
  async switchOn(boards: readonly string[]): Promise<void> {
    await Promise.all(boards.map((board) => this.room.switchOn(board)));
    for (const board of boards)
      await expect.poll(() => this.room.board(board).sh("journalctl")).toContain('"msg":"started"');
  }

  /** Waits until exactly these boards vote, and all of them are up. */
  async expectVoters(boards: readonly string[]): Promise<void> {
    const voters = async () => {
      const { members } = JSON.parse(await this.adrift("members --json"));
      return members.filter(({ role }: { role: string }) => role === "voter");
    };
    await expect.poll(voters).toMatchObject(boards.map((board) => ({ board, isUp: true })));
  }

  /** Waits until all replicas of the topic `orders` are in sync. */
  async expectInSync(): Promise<void> {
    const sizes = async () => {
      const { partitions } = JSON.parse(await this.adrift("topics describe orders --json")).result;
      return new Set(partitions.map(({ isr }: { isr: readonly string[] }) => isr.length));
    };
    await expect.poll(sizes).toEqual(new Set([3]));
  }

  /** Stores a word as a value, in the tree and in the cache, and appends it to the topic `orders`. */
  async write(word: string): Promise<void> {
    const { adrift, redis, kcat } = onRack;
    await this.type(`npx adrift put word ${word} ${adrift} && npx adrift tree set /word ${word} ${adrift}`);
    await expect.poll(() => this.type(`${redis} set word ${word}`)).toContain("OK");
    await this.type(`echo ${word} | ${kcat} -P -t orders -p 0 -X enable.idempotence=true -E`);
  }

  /** Checks that the topic has exactly these words, and the other services the last one. */
  async expectWords(words: readonly string[], { adrift, redis, kcat } = onRack): Promise<void> {
    for (const line of [`npx adrift get word ${adrift}`, `npx adrift tree get /word ${adrift}`, `${redis} get word`])
      expect(await this.#whenServed(line)).toContain(words.at(-1));
    const records = await this.#whenServed(`${kcat} -C -t orders -p 0 -e -q 2>/dev/null`);
    expect(records.trim().split("\n")).toEqual(words);
  }

  /** Repeats a line only until it succeeds, so that a wrong answer is not retried. */
  #whenServed(line: string): Promise<string> {
    return vi.waitFor(() => this.type(line), { timeout: 120_000 });
  }
}
