import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { useTemporaryFolder } from "../../../test/folders.fixture.ts";
import { nextMessage } from "../../../test/lua-threads.fixture.ts";
import { Threads } from "./threads.ts";

const folder = useTemporaryFolder();
const threads = new Threads(folder);
afterAll(async () => {
  await threads.close();
});

describe("given a board's threads", () => {
  test("when a program is missing, then its thread fails at once, and names the remedy", () => {
    expect(threads.start("missing").receive()).toEqual(failure(/missing\.mjs cannot be started.*adrift deploy/));
  });

  test("when a program was bundled with another board, then it is not started", () => {
    writeFileSync(join(folder, "other.mjs"), "");
    const thread = new Threads(folder, { other: "0".repeat(64) }).start("other");
    expect(thread.receive()).toEqual(failure(/belongs to another board\.mjs.*adrift deploy/));
  });

  test.each([
    ["throws", "throw new Error('broken')", /has failed: broken/],
    ["exits", "process.exit(1)", /has ended/],
    ["fills its heap", "for (const all = []; ; ) all.push(new Array(10_000).fill(0.5))", /memory/],
  ])("when a program %s, then its thread fails, and the process continues", async (name, code, reason) => {
    writeFileSync(join(folder, `${name}.mjs`), code);
    expect(await nextMessage(threads.start(name))).toEqual(failure(reason));
  });

  test("when a thread sends nothing, then `receive` returns, and after `stop` it reports the end", () => {
    writeFileSync(join(folder, "endless.mjs"), "for (;;);");
    const thread = threads.start("endless");
    expect(thread.receive()).toBeUndefined();
    thread.stop();
    thread.send("ignored");
    expect(thread.receive()).toEqual(failure(/was stopped/));
  });
});

function failure(reason: RegExp): object {
  return { kind: "failed", reason: expect.stringMatching(reason) };
}
