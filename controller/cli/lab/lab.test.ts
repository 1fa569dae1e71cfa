import { afterAll, expect, test } from "vitest";
import { createTestShell } from "../../base/shell.fixture.ts";

const { adrift, remove } = createTestShell();
afterAll(remove);

test.each([
  [["14", "--", "python3", "tell.py"], "a command"],
  [["14", "--bench", "local"], "a bench"],
])("given lab %j, then the error says which lab takes %s", async (args, what) => {
  expect(await adrift(["lab", ...args])).toMatchObject({
    status: 64,
    err: expect.stringContaining(`Only labs 19 and 23 take ${what}`),
  });
});

test("given a node that is stuck, then --json has the problem, and none of the facts for the page", async () => {
  const { failure } = JSON.parse((await adrift(["lab", "14", "--json"])).out);
  expect(failure).toHaveProperty("problem");
  expect(failure).not.toHaveProperty("facts");
});

test("given a command that is not installed, then lab 19 says so, and remembers the command", async () => {
  for (const command of [["--", "no-such-python", "raft.py"], []]) {
    const { status, out } = await adrift(["lab", "19", "--json", ...command]);
    expect([status, JSON.parse(out).mistake.problem]).toEqual([
      1,
      expect.stringContaining("no command no-such-python"),
    ]);
  }
});
