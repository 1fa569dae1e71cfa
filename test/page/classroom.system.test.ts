import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from "vitest";
import { startAdrift } from "../../controller/base/adrift-process.fixture.ts";
import { storyLink } from "../../controller/page/links.ts";
import { readSite } from "../../controller/page/site.ts";
import { stepsOf } from "../../controller/page/stories/stories.fixture.ts";
import { withTypeService } from "../../controller/page/type-service-file.ts";
import { temporaryFolder } from "../folders.fixture.ts";
import { engines, type Tab } from "./engines.fixture.ts";

/** Browsers count a loopback address as secure, so the server has a name, and is their proxy. */
const address = "http://classroom.test/course/";
const server = createServer();

/** An answer to lab 8. It is short, since each key takes a round trip to the browser. */
const leaseAnswer = "export const leaseUntil = (s, a, t, d) => s + t * (1 - d) / (1 + d);";

beforeAll(async () => {
  const exported = await withTypeService(await readSite(null));
  server.on("request", ({ url = "" }, response) => {
    const file = url.startsWith(address) ? exported.get(url.slice(address.length) || "index.html") : undefined;
    response.writeHead(file === undefined ? 404 : 200, { "content-type": file?.type ?? "text/plain" });
    response.end(file?.content);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

for (const { name, isLacking, openTab } of engines) {
  describe.skipIf(isLacking)(`a student with ${name}, and a classroom's server without HTTPS`, () => {
    let tab: Tab;

    beforeEach(async () => {
      tab = await openTab(`127.0.0.1:${(server.address() as AddressInfo).port}`);
    });
    afterEach(() => tab.close());

    test("types the answer to a lab, sees it pass and saves it, and the teacher's grade agrees", async () => {
      await open("labs.html#8");
      await click("fieldset button");
      await click("button", "Change the code");
      await shows(".lab-verdict", "Your turn");
      await click(".code");
      await tab.pressWithControl("a");
      await tab.type(leaseAnswer);
      await shows(".lab-verdict", "Passed");
      await click("a", "All labs");
      await click(".work-file input");
      await tab.type("Ada");
      const folder = temporaryFolder();
      writeFileSync(join(folder, "work.json"), await download("Save my work"));
      await shows("[role=status]", "Saved 1 lab as adrift-Ada.json.");

      const grading = startAdrift(["lab", "--grade", "work.json", "--csv", "grades.csv"], { cwd: folder });
      await grading.ended;
      const table = readFileSync(join(folder, "grades.csv"), "utf8").trim().split(/\r?\n/);
      const [columns, row] = table.map((line) => line.replaceAll('"', "").split(","));
      const cells = ["name", "passed", "lab 8"].map((column) => row[columns.indexOf(column)]);
      expect(cells, grading.output()).toEqual(["Ada", "1", "passed"]);
    });

    test("reads a story to its end, with a wrong and a right prediction, and finds it done", async () => {
      const steps = await stepsOf("pull");
      const firstQuestion = steps.find(({ predict }) => predict !== null);
      await open(storyLink("pull"));
      for (const [at, step] of steps.entries()) {
        const { predict, act, text } = step;
        const main = `main[data-step="pull/${at + 1}"]`;
        if (act !== null) await click("button.next", act.button);
        if (predict !== null) {
          const outcome = predict.choices[predict.outcome];
          const guess = step === firstQuestion ? predict.choices.find((each) => each !== outcome) : outcome;
          await shows(main, predict.question);
          await click(".guesses button", guess);
          await shows(main, `You expected: ${guess} What happened: ${guess === outcome ? "just that" : outcome}`);
        }
        await shows(`${main}[data-phase=done]`, text);
        await click("button.next");
      }
      await shows("h1", "Lab 13");
      await open("#chapters");
      await shows("main", "Push and pull ✓ done");
    });

    test("cuts a cable, and copies a link that repeats the run", async () => {
      await open("#boards-3/quiet?seed=4&at=2&show=bench");
      await click("[data-machine=pi-1]");
      await click(".board-menu button", "Separate");
      await shows("h1", "Cable pi-1 is cut.");
      await click("button", "Copy link");
      await shows(".head", "Copied");

      await tab.evaluate(`void document.body.replaceChildren(document.createElement("textarea"))`);
      await click("textarea");
      await tab.pressWithControl("v");
      const pasted = () => tab.evaluate<string>(`document.querySelector("textarea").value`);
      await eventually(async () => expect(await pasted()).toContain(`${address}#boards-3/quiet`));
      await open((await pasted()).slice(address.length));
      await shows("h1", "Cable pi-1 is cut.");
    });

    async function open(place: string): Promise<void> {
      await tab.goTo("about:blank");
      await tab.goTo(address + place);
      expect(await tab.evaluate(`[isSecureContext, "clipboard" in navigator]`)).toEqual([false, false]);
    }

    /** Clicks the middle of an element that has a text, as soon as nothing covers it. */
    async function click(selector: string, text = ""): Promise<void> {
      const [x, y] = await eventually(() =>
        tab.evaluate<[number, number]>(`(() => {
          const element = ${elementWith(selector, text)};
          element.scrollIntoView({ block: "nearest" });
          const { x, y, width, height } = element.getBoundingClientRect();
          const middle = [x + width / 2, y + height / 2].map(Math.round);
          if (element.contains(document.elementFromPoint(...middle))) return middle;
          throw new Error(element.outerHTML + " is covered.");
        })()`),
      );
      await tab.clickAt(x, y);
    }

    /** Returns the file that a button offers. WebKit's driver has no access to downloads. */
    async function download(button: string): Promise<string> {
      await tab.evaluate(`void (HTMLAnchorElement.prototype.click = async function () {
        if (this.download !== "") window.downloaded = await (await fetch(this.href)).text();
      })`);
      await click("button", button);
      return await eventually(() => tab.evaluate("downloaded"));
    }

    async function shows(selector: string, text: string): Promise<void> {
      const shown = `[...document.querySelectorAll(${JSON.stringify(selector)})].map((each) => each.textContent).join()`;
      await eventually(async () => expect(await tab.evaluate(shown)).toContain(text));
    }
  });
}

function elementWith(selector: string, text: string): string {
  return `[...document.querySelectorAll(${JSON.stringify(selector)})]
    .find((each) => each.checkVisibility() && each.textContent.includes(${JSON.stringify(text)}))`;
}

function eventually<Value>(attempt: () => Promise<Value>): Promise<Value> {
  return vi.waitFor(attempt, { timeout: 120_000, interval: 200 });
}
