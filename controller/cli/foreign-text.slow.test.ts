import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { createTestShell, type Ended, type TestShell } from "../base/shell.fixture.ts";

const foreign = "a\u001b[5m\u009b\u007f\u202e\r</script><b id=x>\nforged";
const experiment = {
  duration: "1s",
  seed: 1,
  faults: [{ fault: "cut", target: "leader", at: "500ms", for: "100ms" }],
};

let shell: TestShell;
beforeEach(() => {
  shell = createTestShell();
});
afterEach(() => shell.remove());

function save(name: string, content: unknown): void {
  writeFileSync(join(shell.folder, name), stringify(content));
}

/** The lines that foreign text began or has control characters in, on a terminal with colours. */
async function unsafeLines(args: readonly string[]): Promise<readonly string[]> {
  const { out, err }: Ended = await shell.adrift(args, { isTerminal: true });
  const own = /\p{Cc}\[(?:[12]|22|3\d)m|\r\p{Cc}\[2K/gu;
  const lines = `${out}\n${err}`.replaceAll(own, "").split("\n");
  return lines.filter((line) => /^\s*forged|[\p{Cc}\p{Bidi_Control}]/u.test(line));
}

/** Copies of a value, each with foreign text in place of one string or one key. */
function variantsOf(value: unknown): readonly unknown[] {
  if (typeof value === "string") return [foreign];
  if (Array.isArray(value)) return value.flatMap((item, at) => variantsOf(item).map((each) => value.with(at, each)));
  if (typeof value !== "object" || value === null) return [];
  const inside = Object.entries(value).flatMap(([key, item]) =>
    variantsOf(item).map((each) => ({ ...value, [key]: each })),
  );
  return [...inside, { ...value, [foreign]: 1 }];
}

describe("foreign text neither controls the terminal nor begins a line", () => {
  test("given a description, then the terminal shows its characters, and the report has it as text", async () => {
    save("one.yaml", { ...experiment, description: foreign });
    const { status, out } = await shell.adrift(["run", "one.yaml"]);

    expect(out).toContain("\na\\u001b[5m\\u009b\\u007f\\u202e\\u000d</script><b id=x> forged\n");
    expect(readFileSync(join(shell.folder, "runs", "latest", "report.html"), "utf8")).not.toContain("<b id=x>");
    expect(status).toBe(0);
  });

  test("given it at any place of an experiment", async () => {
    const whole = { ...experiment, name: "one", bench: "three-boards", expect: ["linearizable"] };
    for (const variant of [...variantsOf(whole), { ...experiment, workload: "echo", program: [foreign] }]) {
      save("one.yaml", variant);
      expect(await unsafeLines(["run", "one.yaml"])).toEqual([]);
    }
  });

  test("given it at any place of a bench", async () => {
    const cutters = [{ name: "relays", driver: "relay", serialPort: "/dev/adrift-none" }];
    for (const variant of variantsOf({ name: "one", cluster: "one", boards: 3, cutters })) {
      save("bench.yaml", variant);
      expect(await unsafeLines(["broker", "--mosquitto"])).toEqual([]);
    }
  });

  test("given it at any place of a stored run's record", async () => {
    save("one.yaml", experiment);
    await shell.adrift(["run", "one.yaml"]);
    const file = join(shell.folder, "runs", "latest", "run.json");
    for (const variant of variantsOf(JSON.parse(readFileSync(file, "utf8")))) {
      writeFileSync(file, JSON.stringify(variant));
      expect(await unsafeLines(["replay", "latest"])).toEqual([]);
    }
  });

  test.each([[], ["run"], ["check"], ["replay"], ["lab"], ["run", "--seed"], ["fuzz", "--mutant"]])(
    "given it as an argument of %s",
    async (...args) => expect(await unsafeLines([...args, foreign])).toEqual([]),
  );
});

test.each(["--keys", "--write", "--host"])(
  "given a line break in %s, then Mosquitto's files are refused, and nothing is written",
  async (option) => {
    const args = ["broker", "--mosquitto", "--write", "out", "--keys", "keys", option, "out\nallow_anonymous true"];
    const { status, err } = await shell.adrift(args);

    expect(err).toMatch(/^.*out\\u000aallow_anonymous true.*(line break|not an IP address).*\n$/);
    expect(["out", "out\nallow_anonymous true"].filter((name) => existsSync(join(shell.folder, name)))).toEqual([]);
    expect(status).toBe(64);
  },
);
