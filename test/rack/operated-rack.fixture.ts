/** A rack with keys, flashed cards, SSH and `systemctl`, and the steps that its owner repeats. Each board runs its own inbox. */

import { expect } from "vitest";
import { Classroom } from "./classroom.fixture.ts";

export class OperatedRack {
  readonly room: Classroom;

  /** Plugs in these boards, with blank cards. A board's name ends in a digit, which gives its address. */
  static async create(boards: readonly string[]): Promise<OperatedRack> {
    return new OperatedRack(await Classroom.create(boards));
  }

  private constructor(room: Classroom) {
    this.room = room;
  }

  /** Types a line on the laptop, answers "yes" to questions, and returns the screen. */
  async type(line: string, expectedStatus = 0): Promise<string> {
    const { status, screen } = await this.room.type(line);
    expect(status, `${line}\n${screen}`).toBe(expectedStatus);
    return screen;
  }

  /** Types a command with `--bench bench.yaml`. */
  adrift(words: string, expectedStatus = 0): Promise<string> {
    return this.type(`npx adrift ${words} --bench bench.yaml`, expectedStatus);
  }

  /** Writes a `bench.yaml` with these boards, and creates the missing keys. */
  async describe(boards: readonly string[]): Promise<void> {
    const bench = {
      name: "rack",
      timing: "sd-card",
      protocols: { zookeeper: true, redis: true, kafka: true },
      boards: boards.map((name) => ({ name, address: `192.168.7.1${name.at(-1)}` })),
      brokers: boards.map((board) => ({ name: `inbox-${board}`, board })),
    };
    await this.type(`echo '${JSON.stringify(bench)}' >bench.yaml && npx adrift init`);
  }

  /** Writes the cards of these boards, and switches them on. */
  async install(boards: readonly string[], flags = ""): Promise<void> {
    const sources = "--image /downloads/raspios-lite.img.xz --node /downloads/node-v24-linux-arm64.tar.xz";
    for (const board of boards) {
      this.room.insertCard(board);
      await this.type(`sudo npx adrift flash ${board} ${sources} --drive /dev/sdb ${flags}`);
    }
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
}
