import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { readDocument } from "../documents.ts";
import { lacks } from "../parts.fixture.ts";
import { classroomParts } from "./classroom.fixture.ts";
import { OperatedRack, onLaptop } from "./operated-rack.fixture.ts";

const parts = [...classroomParts, "kcat", "redis-cli", "mosquitto_rr"];
const founders = ["pi-1", "pi-2", "pi-3"];
const five = [...founders, "pi-4", "pi-5"];
const remaining = ["pi-2", "pi-3", "pi-4"];

/** The guide's commands that no test has taken yet, by the headings above them. */
const untried = new Map(
  readDocument("docs/guide/operating.md")
    .text.split("\n## ")
    .map((section) => [
      section.split("\n")[0],
      [...(section.match(/(?<=^\$ ).*|(?:sudo )?npx (?:--no-install )?adrift [^`\n]*/gm) ?? [])],
    ]),
);

/** Takes the next command of a section. */
function next(heading: string): string {
  const line = untried.get(heading)?.shift();
  if (line === undefined) throw new Error(`The guide has no further command under "${heading}".`);
  return line;
}

// The tests are the steps of one rack's life, in their order.
describe.skipIf(lacks(...parts))("an operator follows docs/guide/operating.md", () => {
  let rack: OperatedRack;
  beforeAll(async () => {
    rack = await OperatedRack.create(five);
  });
  afterAll(() => rack?.room.close());

  const replacement = next("Replace a card");
  const restore = next("Restore");
  const follow = (heading: string) => rack.type(next(heading));
  const screenOf = (line: string) => async () => (await rack.room.type(line)).screen;
  const settingsOf = (board: string) => parse(rack.room.board(board).sh("cat /etc/adrift/board.yaml"));

  async function replaceCards(boards: readonly string[]): Promise<void> {
    for (const board of boards) {
      await rack.room.discardCard(board);
      await rack.type(replacement.replace("pi-2", board));
    }
    await rack.switchOn(boards);
    await rack.expectVoters(founders);
    await rack.expectInSync();
  }

  /** Writes a word while pi-3 is off, so that pi-2 must have it. Then only the card of pi-2 is left. */
  async function loseMajorityAfter(word: string): Promise<void> {
    await rack.room.discardCard("pi-3");
    await rack.write(word);
    await rack.room.discardCard("pi-1");
  }

  test("three boards bootstrap the cluster, and show its state", async () => {
    await rack.describe(founders);
    await rack.type("npx adrift init");
    for (const board of founders) await rack.type(replacement.replace("pi-2", board).replace(" --join", ""));
    await rack.switchOn(founders);
    await rack.expectVoters(founders);
    await rack.adrift("topics create orders --partitions 5 --replicas 3 --timeout 1m");
    await rack.write("saved");
    await expect.poll(screenOf(next("Check the cluster's health"))).toMatch(/(.*(leader|follower).*\n){3}/);
    await expect.poll(screenOf(next("Check the cluster's health"))).toContain("survives 1 failure");
  });

  test("a board with a new card gets all data", async () => {
    await replaceCards(["pi-2"]);
    await rack.expectWords(["saved"]);
  });

  test("two boards try an update and go back, and then all are updated", async () => {
    // The folder test/upgrades has the real releases. Here, only a comment differs.
    const mark = "// earlier";
    for (const board of founders) rack.room.board(board).sh(`echo '${mark}' >>/opt/adrift/board.mjs`);
    await rack.copyProgram("pi-1", "earlier");
    const isEarlier = (board: string) => rack.room.board(board).sh("tail -n 1 /opt/adrift/board.mjs").includes(mark);
    for (const earlier of [["pi-3"], founders, []]) {
      await follow("Upgrade and roll back");
      expect(founders.filter(isEarlier)).toEqual(earlier);
      await rack.expectWords(["saved"]);
    }
  });

  test("the operator takes a backup, which other users cannot read", async () => {
    expect(await follow("Take a backup")).toContain("verified");
    expect(await rack.type("stat -c %a monday.backup")).toBe("600\n");
  });

  test("the command and the boards refuse a backup with a client's key", async () => {
    expect(await rack.adrift("backup other.backup --as client", 64)).toContain("Only the key of controller");
    const ask = (name: string, request: object) => {
      const keys = `--cafile keys/authority.pem --cert keys/${name}.pem --key keys/${name}.key.pem`;
      const topics = `-t adrift/rack/board/pi-2/request/${name} -e adrift/rack/reply/${name}`;
      const payload = JSON.stringify({ v: 1, requests: [{ request: 1, ...request }] });
      return screenOf(`mosquitto_rr -V 311 -W 3 -h 192.168.7.12 -p 8883 ${keys} ${topics} -m '${payload}'`);
    };
    const backup = { type: "backup", transfer: 1, position: 0, bytesMax: 4_096 };
    await expect.poll(ask("controller", backup)).toContain("replies");
    await expect.poll(ask("client", { type: "status" })).toContain("replies");
    // A board drops a forbidden request without a reply.
    expect(await ask("client", backup)()).toContain("Timed out");
  });

  test("a restore that is killed while it sets data aside can be abandoned", async () => {
    await rack.write("kept");
    await rack.killAt(restore, "pi-2", "mv", "*set-aside/*/log*");
    expect(await rack.adrift("recover", 1)).toContain("A majority still has its data");
    await rack.type(`${restore} --abandon`);
    await rack.expectVoters(founders);
    await rack.expectWords(["saved", "kept"]);
  });

  test.each([
    ["copies the new data", "chown", "*staged-*"],
    ["moves the new data into place", "mv", "*incoming-*/log*"],
  ])("a restore that is killed while it %s succeeds when it is repeated", async (_step, program, pattern) => {
    await rack.write("undone");
    await rack.killAt(restore, "pi-2", program, pattern);
    await rack.type(restore);
    await rack.expectVoters(founders);
    await rack.expectWords(["saved"]);
    for (const board of founders) {
      expect(rack.room.board(board).sh("ls /var/lib/adrift")).not.toMatch(/staged|incoming/);
      expect(rack.room.board(board).sh("ls /var/lib/adrift/set-aside/*/log")).toContain("boot");
    }
  });

  test("a card that has missed a restore stays out, until it is replaced", async () => {
    await rack.write("undone");
    await rack.room.board("pi-3").cutPower();
    expect(await rack.type(restore, 1)).toContain("--without pi-3");
    await follow("Restore");
    await rack.switchOn(["pi-3"]);
    await expect.poll(screenOf(next("A board with stale data"))).toMatch(/^pi-3: .*has replaced its own/m);
    await rack.expectVoters(["pi-1", "pi-2"]);
    await rack.expectWords(["saved"]);
    await replaceCards(["pi-3"]);
  });

  const recovery = "Recover from a lost majority";

  test("after two cards have died, status advises the recovery, which keeps the survivor's data", async () => {
    expect(await rack.adrift("recover", 1)).toMatch(/majority.*nothing was changed/);
    await loseMajorityAfter("second");
    await follow(recovery);
    await follow(recovery);
    await rack.switchOn(["pi-1", "pi-3"]);
    const [status, recover] = [next(recovery), next(recovery)];
    await expect
      .poll(screenOf(status))
      .toMatch(new RegExp(`majority that is lost.*\n.*${recover.replace("npx adrift", "")}"`));
    const starts = () => rack.room.board("pi-2").sh(`journalctl | grep '"msg":"started"'`);
    const before = starts();
    expect(await rack.type(`${recover} --dry-run`)).toContain("continues from pi-2");
    await rack.type(`echo no | ${recover}`, 1);
    expect(starts()).toBe(before);
    expect(await rack.type(recover)).toContain("continues from pi-2");
    await rack.expectVoters(founders);
    await rack.expectWords(["saved", "second"]);
    await rack.expectInSync();
  });

  const words = ["saved", "second", "third"];

  test("a survivor continues alone, and new cards join it later", async () => {
    await loseMajorityAfter("third");
    await expect.poll(screenOf("npx adrift status --bench bench.yaml")).toContain("No board leads");
    await follow(recovery);
    await rack.expectVoters(["pi-2"]);
    await rack.expectWords(words);
    await replaceCards(["pi-1", "pi-3"]);
  });

  test("it grows to five boards, and the first three keep their cards and programs", async () => {
    rack.room.board("pi-1").sh("echo '// own build' >>/opt/adrift/board.mjs");
    await rack.describe(five);
    const [init, fourth, fifth, add] = Array.from({ length: 4 }, () => next("Add boards"));
    for (const line of [init, fourth, fifth]) await rack.type(line);
    await rack.switchOn(["pi-4", "pi-5"]);
    expect(await rack.type(add)).toContain("survives 2 failures");
    await rack.expectVoters(five);
    const all = { length: 5 };
    expect(settingsOf("pi-1")).toMatchObject({ founders, boards: all, brokers: all, kafka: { addresses: all } });
    expect(rack.room.board("pi-1").sh("tail -n 1 /opt/adrift/board.mjs")).toContain("own build");
    expect(await rack.type(add)).not.toContain("restart");
    await rack.expectWords(words);
  });

  test("it shrinks to three without an initial member and a dead board, whose partitions move", async () => {
    await rack.adrift("topics create spread --partitions 5 --replicas 3 --timeout 1m");
    await rack.room.board("pi-5").cutPower();
    await follow("Remove boards");
    await rack.room.board("pi-1").cutPower();
    await rack.describe(remaining);
    for (const topic of ["orders", "spread"])
      expect(await rack.adrift(`topics describe ${topic} --timeout 1m`)).not.toMatch(/pi-[15]/);
    await follow("Remove boards");
    expect(settingsOf("pi-2")).toMatchObject({ founders, boards: { length: 3 }, brokers: { length: 3 } });
    await rack.expectVoters(remaining);
    await rack.write("fourth");
    await rack.expectWords([...words, "fourth"]);
  });

  test("the rack's backup runs on the laptop", async () => {
    for (const board of remaining) await rack.room.board(board).cutPower();
    await follow("Move from a rack to a laptop");
    void rack.room.type(next("Move from a rack to a laptop"));
    await rack.expectWords(["saved"], onLaptop);
  });

  test("the guide has no other command", () => {
    expect([...untried.values()].flat()).toEqual([]);
  });
});
