import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { findLab } from "../../controller/course/lab-folders.ts";
import { readProgram } from "../../controller/course/lab-programs.ts";
import { pageAddress } from "../../controller/page/access/token.ts";
import { servePage } from "../../controller/page/server.ts";
import { readSite } from "../../controller/page/site.ts";
import type { LoopbackServer } from "../../device/broker/loopback-server.ts";
import { engines, type Tab } from "./engines.fixture.ts";

/** A Raft that passes the first stage of lab 19. */
const elect = readProgram(findLab("19"), "steps/elect/raft.ts");
const inHandler = "votes.add(voter);";
const voteResult = 'node.send(src, {\n      type: "vote_result"';
const atTopLevel = "type AppendResult = { term: number };";

/** The name of a slip, the right code, the wrong code, and the diagnosis. */
type Slip = readonly [name: string, right: string, wrong: string, problem: RegExp];

const slipsInRuns: readonly Slip[] = [
  ["an exception", inHandler, "log[0].term;", /n\d stopped.*TypeError/],
  ["a misspelt method", inHandler, "others.each((id) => votes.add(id));", /others.each is not a function +line/],
  ["a missing handler", voteResult, voteResult.replace("result", "reply"), /handler.*"vote_reply"/],
  ["a wrong argument", "after(heartbeatMs, replicate)", "after(replicate, heartbeatMs)", /n\d stopped.*after/],
  ["a wrong argument in a tail call", inHandler, "return node.send(voter);", /n\d stopped/],
  ["a malformed report", "for: candidate", "candidate", /raft_vote/],
  ["an endless loop", inHandler, "while (votes.size < majority) votes.add(voter);", /loop/],
  ["an endless recursion", inHandler, "return countVote(voter);", /call stack|recursion/],
  ["a thrown string", inHandler, 'throw "not written yet";', /n\d stopped.*not written yet/],
  ["a global of the worker", inHandler, "postMessage({ voter });", /n\d stopped.*postMessage/],
];

const slipsAtLoad: readonly Slip[] = [
  ["a syntax error", inHandler, "votes.add(voter;", /Unexpected token/],
  ["a repeated declaration", inHandler, "const voter = 1;", /^Identifier 'voter' has already been declared/],
  ["a break outside a loop", inHandler, "break;", /^This .?break.? is outside its loop/],
  ["an exception at the top level", atTopLevel, "const size = node.ids.length;", /cannot be loaded.*node/],
  ["an endless loop at the top level", atTopLevel, "for (;;);", /loop/],
];

for (const { name, isLacking, openTab } of engines) {
  describe.skipIf(isLacking)(`unfinished code in ${name}`, () => {
    let server: LoopbackServer;
    let tab: Tab;

    beforeAll(async () => {
      server = await servePage(await readSite(null), 0);
      tab = await openTab();
      await load();
      await click("fieldset button");
      await click(".buttons button");
      await shows(".lab-verdict", /Your turn/);
    });
    afterEach(async () => {
      expect(await textOf("body")).not.toMatch(/The lab stopped|\.js:\d|blob:/);
    });
    afterAll(async () => {
      await tab.close();
      await server.close();
    });

    test.each(slipsInRuns)("given %s, then its stage fails with a line and a replay", async (...slip) => {
      await expectDiagnosis(slip);
      expect(await textOf(".stages")).toContain("✕ elect");
      await expectReplay();
    });

    test.each(slipsAtLoad)("given %s, then the code does not run, and the line is shown", async (...slip) => {
      await expectDiagnosis(slip);
      expect(await textOf(".lab-verdict")).toContain("Does not run");
    });

    test("given a storm, then one round is shown, and no loop is blamed", async () => {
      const handler = "function onAppendResult({ term }: AppendResult): void {";
      await check(elect.replace(handler, `${handler} replicate();`));
      expect(await textOf(".problem")).toMatch(/^(?!.*loop).*storm of messages/);
      await expectReplay();
      expect(await textOf(".clue")).toContain(`line ${lineOf('type: "append_entries"')}`);
    });

    test("given a printed line, then it has its node and step, also in the replay", async () => {
      await check(elect.replace("const isVoteFree", 'console.log("asked in", term); log[0].term; const isVoteFree'));
      await expectReplay();
      expect(await textOf(".prints")).toMatch(/n\d receives "request_vote".*asked in 1/);
      await click(".prints button");
      await shows(".inspector", /n\d printed asked in 1/);
    });

    test("given a fault of the worker, then it is one message, until the next change", async () => {
      await tab.evaluate(`(() => {
        const { postMessage } = Worker.prototype;
        Worker.prototype.postMessage = function (job) {
          if (job.kind !== "grade") return postMessage.call(this, job);
          Worker.prototype.postMessage = postMessage;
          this.postMessage({ ...job, checks: ["unknown"] });
        };
      })()`);
      await check(`${elect}\n`);
      expect(await textOf(".lab-verdict")).toContain("Not checked");
      expect(await textOf(".outcome")).toMatch(/^Adrift could not check.*\n.*"unknown" runs only in a terminal\.$/);
      await check("const a = ;");
      expect(await textOf(".outcome")).toMatch(/^Unexpected token/);
    });

    test("given a passed stage, then it keeps its tick after a reload and after a change", async () => {
      const ticks = /1 of 6.*✓ elect✕ replicate/;
      await check(elect);
      await shows(".lab-verdict", ticks);
      await load();
      await shows(".lab-verdict", ticks);
      await check(`${elect}\n`);
      await shows(".lab-verdict", ticks);
    });

    async function load(): Promise<void> {
      await tab.goTo("about:blank");
      await tab.goTo(`${pageAddress(server.port)}labs.html#19`);
    }

    /** Pastes code over the editor's, and waits until "Checking" has come and gone. */
    async function check(source: string): Promise<void> {
      await tab.evaluate(`new Promise((resolve) => {
        const editor = document.querySelector(".code").shadowRoot.querySelector(".cm-content");
        editor.dispatchEvent(new KeyboardEvent("keydown", { key: "a", ctrlKey: true }));
        const clipboardData = { getData: () => ${JSON.stringify(source)} };
        editor.dispatchEvent(Object.assign(new Event("paste"), { clipboardData }));
        requestAnimationFrame(resolve);
      })`);
      await shows("[aria-busy=false]", /./);
    }

    async function expectDiagnosis([, right, wrong, problem]: Slip): Promise<void> {
      await check(elect.replace(right, wrong));
      expect(await textOf(".problem")).toMatch(problem);
      expect(await textOf(".problem button")).toBe(`line ${lineOf(right)}`);
    }

    async function expectReplay(): Promise<void> {
      await shows(".step-controls", /Play/);
      if ((await textOf(".more")) === "Details") await click(".more");
      await shows(".steps", /./);
    }

    async function click(selector: string): Promise<void> {
      await shows(selector, /./);
      await tab.evaluate(`document.querySelector("${selector}").click()`);
    }

    async function shows(selector: string, text: RegExp): Promise<void> {
      await vi.waitFor(async () => expect(await textOf(selector)).toMatch(text), { timeout: 240_000, interval: 200 });
    }

    function textOf(selector: string): Promise<string> {
      return tab.evaluate(`document.querySelector("${selector}")?.textContent ?? ""`);
    }
  });
}

function lineOf(code: string): number {
  return elect.slice(0, elect.indexOf(code)).split("\n").length;
}
