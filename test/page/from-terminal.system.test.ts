/** Runs the command that a failing lab prints, and opens the address that this prints. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Page } from "playwright-core";
import { describe, expect, onTestFinished, test } from "vitest";
import { builtCommand, endOf } from "../../controller/base/command.fixture.ts";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { button, lacksBrowser } from "../browser.fixture.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { lacks } from "../parts.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";

const lab = findLab("19");
const timeout = 120_000;

describe.skipIf(lacksBrowser)("a failure in the terminal", () => {
  const { open } = usePage();

  test("given TypeScript, then its run can be taken over, and the browser's other code is kept", async () => {
    const source = readProgram(lab, "wrong/votes-twice.patch");
    const { address, printed, path } = await followAdvice({ "raft.ts": source });
    const localStorage = [{ name: `adrift lab ${lab.name}`, value: JSON.stringify({ source: "// an evening" }) }];
    const storageState = { cookies: [], origins: [{ origin: new URL(address).origin, localStorage }] };
    const page = await open(address, { storageState, reducedMotion: "reduce" });
    expect(printed).toContain(await problemOn(page));
    await button(page, "Details").click();
    await page.getByText(/\d nodes, .*?, seed \d+/.exec(printed)?.[0] ?? "no case").waitFor();
    await button(page, "Take over here").click();
    await button(page, "Undo").waitFor();
    await button(page, "earlier versions").click();
    await page.getByText("// an evening").waitFor({ state: "attached" });
    expect(readFileSync(join(path, "raft.ts"), "utf8")).toBe(source);
  });

  test("given several files, then an error is marked in its file, and the run can be taken over", async () => {
    const { address } = await followAdvice({
      "raft.ts": 'import { fail } from "./fail.ts";\nexport default (node) => { node.after(9, fail); return {}; };',
      "fail.ts": 'export function fail() {\n  throw new Error("not yet");\n}',
    });
    const page = await open(address, { reducedMotion: "reduce" });
    await page
      .getByRole("textbox", { name: "fail.ts" })
      .getByText(/threw here.*not yet/)
      .waitFor();
    await button(page, "Take over here").click();
    await button(page, "Undo").waitFor();
  });

  test.skipIf(lacks("python3"))("given Python, then the recording has what was printed, sent and saved", async () => {
    const source = readProgram(lab, "answer/raft.py").replace(
      "if len(state.votes) < majority():",
      'import sys\n    if print("<b>counting</b>", file=sys.stderr):',
    );
    const { address, printed } = await followAdvice({ "raft.py": source }, ["--", "python3", "raft.py"]);
    const page = await open(address, { reducedMotion: "reduce" });
    expect(printed).toContain(await problemOn(page));
    const step = await page.getByRole("region", { name: "This step" }).innerText();
    expect(oneLine(step)).toMatch(/printed <b>counting<\/b>.*sent request_vote.*saved.*current_term: 1/);
    await page.getByText("but not take over").waitFor();
    expect(await button(page, "Take over here").count()).toBe(0);
    await (await barrierFinder(page))("a recorded run");
  });

  test.skipIf(lacks("python3"))(
    "given a package, then each file has a tab, and each named line opens in its file",
    async () => {
      const files = {
        "raft.py": "from adrift import Node\nfrom parts import raft\nnode = Node()\nraft.begin()\n",
        "parts/raft.py": "def begin():\n    raise KeyError('term')\n",
        "parts/unused.py": "",
      };
      const { address } = await followAdvice(files, ["--", "python3", "raft.py"]);
      const page = await open(address, { reducedMotion: "reduce" });
      const editorOf = (name: string) => page.getByRole("textbox", { name, exact: true });
      await editorOf("parts/raft.py")
        .getByText(/failed here.*term/)
        .waitFor();
      expect((await page.locator(".files button").allInnerTexts()).sort()).toEqual(Object.keys(files).sort());
      await button(page, "raft.py:4").click();
      await editorOf("raft.py").waitFor();
    },
  );
});

/** Checks these files once, and gives the last line of the output to a shell. */
async function followAdvice(files: Record<string, string>, args: readonly string[] = []) {
  const cwd = join(temporaryFolder(), "my course");
  const path = join(cwd, "my-labs", lab.name);
  mkdirSync(path, { recursive: true });
  for (const [name, source] of Object.entries(files)) {
    mkdirSync(dirname(join(path, name)), { recursive: true });
    writeFileSync(join(path, name), source);
  }
  // The variables of the test's own npm would change the advice.
  const settings = { cwd, env: { PATH: process.env["PATH"] } };
  const { out } = await endOf(spawn(process.execPath, [await builtCommand(), "lab", "19", ...args], settings));
  const child = spawn("sh", ["-c", `exec ${out.trim().split("\n").at(-1)}`], settings);
  const closed = once(child, "close");
  onTestFinished(async () => {
    child.kill("SIGINT");
    expect(await closed).toEqual([1, null]);
  });
  let text = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (more) => (text += more));
  await expect.poll(() => text, { timeout }).toContain("until Ctrl-C");
  return { address: /http:\S+/.exec(text)?.[0] ?? "", printed: oneLine(out), path };
}

/** What the diagnosis of a failure says after the name of the broken property. */
async function problemOn(page: Page): Promise<string> {
  return oneLine(await page.locator(".diagnosis.fails .problem").innerText()).replace(/^Broken: .*? – /, "");
}

function oneLine(text: string): string {
  return text.replaceAll(/\s+/g, " ").trim();
}
