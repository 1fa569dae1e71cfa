import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, onTestFinished, test } from "vitest";
import { createTestShell } from "../../controller/base/shell.fixture.ts";
import { pageAddress } from "../../controller/page/access/token.ts";
import { Film } from "../../controller/page/film/film.ts";
import { serveLivePage } from "../../controller/page/live/live-page.ts";
import { readFreeExperiment } from "../../controller/page/site.ts";
import { openedRunOf } from "../../controller/runs/opened-run.ts";
import { readRunFolder } from "../../controller/runs/stored-run.ts";
import { parseBench } from "../../hardware/bench.ts";
import { button, headline, lacksBrowser } from "../browser.fixture.ts";
import { barrierFinder } from "./barriers.ts";
import { usePage } from "./page.fixture.ts";

/** Text that a page must show as it is. Drawn as HTML, it would load an image, and its script would throw. */
const hostile = `</script><img src=nothing><script>throw new Error("executed")</script>`;

describe.skipIf(lacksBrowser)("the page in a browser", () => {
  const shell = createTestShell();
  const { open, serve, addressOf } = usePage();
  afterAll(() => shell.remove());

  const openLatest = async () => open(await serve(openedRunOf(readRunFolder("latest", shell.folder))));

  test("given a new run, when a click cuts the leader's cable, then another board leads and all answers stay valid", async () => {
    const page = await open("#play");
    await button(page, "Pause").waitFor();
    await button(page, "pi-1 leads, term 1").waitFor();
    await button(page, "Cut cable pi-1").hover();
    await headline(page, "pi-1 would be alone; the other 4 boards would carry on.").waitFor();
    await button(page, "Cut cable pi-1").click();
    await button(page, "pi-1 believes it leads, term 1").waitFor();
    await headline(page, "asks the others for their votes").waitFor();
    await button(page, /^pi-[2-5] leads, term 2$/).waitFor();
    await page.getByRole("heading", { name: "Valid so far" }).waitFor();
  });

  test("given a moment that was rewound, when a cable is cut, then the old future remains as a branch", async () => {
    const page = await open("#five-boards/free?seed=6&at=6");
    await button(page, "pi-3 leads, term 1").waitFor();
    await page.keyboard.press("ArrowLeft");
    await button(page, "Cut cable pi-1").click();
    await button(page, "next of 2 branches").waitFor();
    await button(page, "Plug in cable pi-1").waitFor();
    await page.keyboard.press("b");
    await button(page, "Cut cable pi-1").waitFor();
  });

  test("given an election, when the user clicks the leader's bar, then the votes are shown, until Escape", async () => {
    const page = await open("#five-boards/cut-leader?seed=6&at=5.6&for=3.2");
    const { x = 0, y = 0, height = 0 } = (await page.locator(".names li", { hasText: "pi-4" }).boundingBox()) ?? {};
    await page.mouse.click(x - 30, y + height / 2);
    await headline(page, "vote for pi-4. In all, it has 3 of 5 votes").waitFor();
    await page.keyboard.press("Escape");
    await headline(page, "Clients get answers again").waitFor();
    await page.keyboard.press("e");
    await headline(page, "pi-4 answers").waitFor();
    await button(page, "show everything again").click();
    await headline(page, "Clients get answers again").waitFor();
  });

  test("given clients with a lock, when one is cut off, then both views of its session, its node and its late watch are shown", async () => {
    const page = await open("#five-boards/lock-holder-cut?seed=1&at=4&do=2:cut:pi-2");
    const service = page.getByRole("region", { name: "Coordination service" });
    const row = (name: RegExp) => service.getByRole("row", { name });
    await page.locator("[data-machine=c2]", { hasText: /c2 on pi-2.*holds, unaware/ }).waitFor();
    await page.locator("[data-machine=c3]", { hasText: /c3 on pi-3.*waits for c2/ }).waitFor();
    await button(page, "details").press("Enter");
    await row(/^c1 2\.\d s safe$/).waitFor();
    await row(/^c2 0\.\d s in jeopardy$/).waitFor();
    await row(/^…0001 c2 c3$/).waitFor();
    await row(/^…0000 3\.\d\d s c2 not yet, 0\.\d\d s$/).waitFor();
    await page.getByRole("slider").press("ArrowLeft");
    await page.getByRole("slider").press("ArrowLeft");
    await row(/^…0000 c1 c2$/).waitFor();
    await page.locator("[data-machine=c1]", { hasText: /holds the lock.*token \d+$/ }).waitFor();
    await (await barrierFinder(page))("the locks");
    await service.getByRole("button", { name: "hide" }).press("Enter");
    await service.getByRole("table").first().waitFor({ state: "detached" });
  });

  test("given acks=1 and a leader that is cut off, then its records are shown as doomed, and later as deleted", async () => {
    const page = await open("#five-boards/log-acks-one?seed=1&at=8.5");
    const service = page.getByRole("region", { name: "Event log" });
    await button(page, "details").click();
    await service.getByText(/^pi-\d has \d+ records that the new leader lacks/).waitFor();
    await service.getByRole("row", { name: /^pi-\d out of sync \d+$/ }).waitFor();
    await service.getByRole("row", { name: /^events, 0 \d+ \d+ records?$/ }).waitFor();
    await (await barrierFinder(page))("the event log");
    await page.goto(addressOf("#five-boards/log-acks-one?seed=1&at=11"));
    await service.getByText(/pi-\d deleted \d+ records from offset \d+ on, to match the leader/).waitFor();
  });

  test("given the address of a moment, then another browser shows the same", async () => {
    const page = await open("#play");
    await button(page, "pi-1 leads, term 1").waitFor();
    await button(page, "Cut cable pi-1").click();
    await button(page, /^pi-[2-5] leads, term 2$/).waitFor();
    await expect.poll(() => page.url()).toContain("cut:pi-1");
    await button(page, "Pause").click();
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await button(page, "Copy link").click();
    await button(page, "Copied").waitFor();
    const link = new URL(await page.evaluate<string>("navigator.clipboard.readText()"));
    // The link omits the token, since its receiver has another.
    expect(link.pathname).toBe("/");
    const other = await open(link.hash);
    await button(page, "Copy link").waitFor();
    await button(other, "Plug in cable pi-1").waitFor();
    expect(await other.locator("main").ariaSnapshot()).toBe(await page.locator("main").ariaSnapshot());
  });

  test("given a cut, when its branch is compared with the old future, then both are shown, also from their address", async () => {
    const page = await open("#five-boards/free?seed=6&at=6");
    await button(page, "pi-3 leads, term 1").waitFor();
    await page.getByRole("slider").press("ArrowLeft");
    await button(page, "Cut cable pi-3").click();
    await button(page, "next of 2 branches").waitFor();
    await button(page, "more").click();
    await button(page, "compare").click();
    await button(page, /^The other branch/).click();
    await headline(page, "Only A has a fault, and answers resume after").waitFor();
    await page.keyboard.press("ArrowRight");
    const old = page.getByRole("region", { name: /^B: Without that$/ });
    const { x = 0, y = 0, height = 0 } = (await old.locator(".names li", { hasText: "pi-3" }).boundingBox()) ?? {};
    await page.mouse.click(x - 30, y + height / 2);
    await headline(page, "B: pi-").waitFor();
    await page.keyboard.press("Escape");
    await headline(page, "Only A has a fault, and answers resume after").waitFor();
    await expect.poll(() => page.url()).toContain("&beside=five-boards/free?seed=6");
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await button(page, "Copy link").click();
    await button(page, "Copied").waitFor();
    const other = await open(new URL(await page.evaluate<string>("navigator.clipboard.readText()")).hash);
    await headline(other, "Only A has a fault, and answers resume after").waitFor();
    await button(other, "exchange A and B").click();
    await headline(other, "Only B has a fault, and answers resume after").waitFor();
    await button(other, "show only A").click();
    await button(other, "Cut cable pi-3").waitFor();
  });

  test("given pull, then a fetch is found and explained, and one click shows push beside it, also from the address", async () => {
    const page = await open("#five-boards/cut-leader?seed=6&at=2");
    await button(page, "more").click();
    await page.getByRole("combobox", { name: "Replication" }).selectOption("pull");
    await button(page, "beside push").waitFor();
    await button(page, "Pause").press("/");
    await page.getByRole("textbox", { name: "What to find" }).fill("fetch from=pi-1");
    await page.getByRole("button", { name: "pi-1 → pi-3: fetch, term 1" }).first().click();
    await headline(page, "pi-1 asks pi-3 for what follows entry").waitFor();
    await button(page, "beside push").click();
    await expect.poll(() => page.url()).toMatch(/replication=pull.*&beside=.*replication=push/);
    const other = await open(page.url());
    await other.getByRole("region", { name: "A: Pull: followers fetch entries" }).waitFor();
    await other.getByRole("row", { name: /^Messages \d+ a second \d+ a second$/ }).waitFor();
  });

  test("given a learner's Raft that votes twice, then its report opens at the violation, with roles, votes and logs", async () => {
    const model = readFileSync(new URL("../../docs/labs/19-your-own-raft/answer/raft.ts", import.meta.url), "utf8");
    writeFileSync(join(shell.folder, "raft.ts"), model.replace(/const isVoteFree = .*/, "const isVoteFree = true;"));
    const { out } = await shell.adrift(["test", "-w", "lin-kv", "--stage", "elect", "raft.ts"]);
    expect(out).toContain("✗ breaks an invariant");
    const page = (await open(reportAddress())).frameLocator("iframe");
    await page.getByRole("heading", { name: "Invalid" }).waitFor();
    await headline(page, "breaks “one vote in a term”").waitFor();
    await page
      .locator(".panel", { hasText: /^\dn\d.*(leader|leads|candidate)/ })
      .first()
      .waitFor();
  });

  test("given a run with a wrong answer, then the page and the report on disk open at it", async () => {
    await shell.adrift(["run", "trunk-split", "--mutant", "takes-half-for-a-majority", "--seed", "1"]);
    const report = await open(reportAddress());
    for (const page of [await openLatest(), report.frameLocator("iframe")]) {
      await page.getByRole("heading", { name: "Invalid" }).waitFor();
      await headline(page, "wrong answer").waitFor();
    }
    const inReport = report.frameLocator("iframe");
    await button(inReport, "Cut cable pi-1").click();
    await button(inReport, "Plug in cable pi-1").waitFor();
  });

  test("given a run of own nodes, then its report shows the wrong answer, and what a message contained", async () => {
    writeFileSync(
      join(shell.folder, "copies.mjs"),
      `export default ({ id, ids, send }) => {
        let latest = null;
        return {
          write: ({ value }) => {
            latest = value;
            for (const other of ids) if (other !== id) send(other, { type: "copy", value, term: 3 });
            return {};
          },
          copy: ({ value }) => void (latest = value),
          read: () => ({ value: latest }),
          cas: () => ({}),
        };
      };`,
    );
    await shell.adrift(["test", "-w", "lin-kv", "--node-count", "3", "copies.mjs"]);
    const report = await open(reportAddress());
    const page = report.frameLocator("iframe");
    await page.getByRole("heading", { name: "Invalid" }).waitFor();
    await page.getByText("The guarantee “linearizable” is broken.").first().waitFor();
    await page.locator(".panel", { hasText: /^3n0\s*runs/ }).waitFor();
    await button(page, "Legend and keys").focus();
    await report.keyboard.press("/");
    await page.getByRole("textbox", { name: "What to find" }).fill("copy from=n1");
    await page.getByRole("listitem").getByRole("button", { name: "copy value:" }).first().click();
    await headline(page, "n1 sends").waitFor();
  });

  test("given a failing run of a campaign, then the page opens at the failure, and its address does too", async () => {
    await shell.adrift(["fuzz", "--mutant", "takes-half-for-a-majority"]);
    const page = await openLatest();
    await headline(page, "breaks the invariant").waitFor();
    await expect.poll(() => page.url()).toMatch(/#runs\/.*-seed-1\?mutant=takes-half-for-a-majority&at=0\.\d/);
    await page.reload();
    await page.getByRole("heading", { name: "Invalid" }).waitFor();
    await headline(page, "breaks the invariant").waitFor();
    // An earlier command may have served another run at this address.
    await page.goto(page.url().replace(/#runs.*/, "#runs/2026-03-04T05-06-07-cuts?at=1"));
    await page.reload();
    await headline(page, "breaks the invariant").waitFor();
  });

  test("given an experiment whose description contains a script, then the report shows it as text", async () => {
    writeFileSync(
      join(shell.folder, "hostile.yaml"),
      JSON.stringify({ name: "hostile", description: hostile, duration: "1s" }),
    );
    await shell.adrift(["run", "hostile.yaml"]);
    const report = await open(reportAddress());
    await report.getByText(hostile).waitFor();
    await button(report.frameLocator("iframe"), "Play").waitFor();
  });

  test("given edited files of a run with scripts in names and values, then the page shows them as text", async () => {
    await shell.adrift(["run", "trunk-split", "--mutant", "takes-half-for-a-majority", "--seed", "1"]);
    turnIntoRealRun();
    edit("events.jsonl", (text) => text.replaceAll('"trunk"', JSON.stringify(hostile)));
    edit("history.jsonl", (text) => text.replaceAll(/"c\d-\d+"/g, (value) => JSON.stringify(hostile + value)));
    const page = await openLatest();
    await page.getByRole("heading", { level: 1 }).getByRole("button").click();
    await page.getByRole("listitem").getByText(hostile).first().waitFor();
  });

  test("given an edited record of the tree, then the page shows scripts in it as text, and works without a valid one", async () => {
    await shell.adrift(["run", "lock-holder-cut", "--seed", "1"]);
    turnIntoRealRun();
    edit("events.jsonl", (text) => text.replaceAll('"data":"c1"', `"data":${JSON.stringify(hostile)}`));
    const page = await openLatest();
    await button(page, "details").click();
    await page.getByRole("region", { name: "Coordination service" }).getByText(hostile).first().waitFor();
    edit("events.jsonl", (text) => text.replaceAll(/"path":"[^"]*","node"/g, '"path":7,"node"'));
    const damaged = await openLatest();
    await button(damaged, "details").click();
    await damaged.getByText("The records of locks, sessions and tree are damaged").waitFor();
    await button(damaged, "Play").click();
    await button(damaged, "Pause").waitFor();
  });

  test.each(["light", "dark"] as const)(
    "given %s colours, then axe finds no barrier on the page or in any dialog",
    async (colorScheme) => {
      const page = await open("#five-boards/cut-leader?seed=6&at=5.6", { colorScheme });
      const findBarriers = await barrierFinder(page);
      await button(page, /^pi-4 leads/).click();
      await page.getByRole("heading", { level: 1 }).getByRole("button").click();
      await button(page, "more").click();
      await findBarriers("the page with its story and a board's menu");
      for (const name of ["Legend and keys", "compare", "a hundred runs", "break a rule"]) {
        await button(page, name).click();
        await findBarriers(name);
        await page.keyboard.press("Escape");
      }
      await button(page, "edit").click();
      await page.getByRole("dialog").getByRole("textbox").waitFor();
      await findBarriers("the editor");
      await page.keyboard.press("Escape");
      await page.keyboard.press("/");
      await findBarriers("the search");
      await page.keyboard.press("Escape");
      await button(page, "compare").click();
      await button(page, /^Another seed/).click();
      await page.getByRole("region", { name: /^B: / }).waitFor();
      await findBarriers("two runs");
      await page.goto(addressOf("#five-boards/lock-holder-cut?seed=1&at=4&do=2:cut:pi-2"));
      await button(page, "details").click();
      await page.getByRole("row", { name: /^c2 .* in jeopardy$/ }).waitFor();
      await findBarriers("clients with a lock");
    },
  );

  test("given a board to separate, then its cable is shown and cut, unless Escape ends it", async () => {
    const page = await open("#two-switches/free?seed=6&at=2");
    const preview = async (board: string): Promise<void> => {
      await button(page, new RegExp(`^${board} follows `)).click();
      await button(page, "Separate").hover();
      await headline(page, `Cut cable ${board}: ${board} would be alone`).waitFor();
      await page.locator(`[data-cable=${board}] .plan`).waitFor({ state: "attached" });
    };
    await preview("pi-1");
    await page.keyboard.press("Escape");
    await preview("pi-2");
    await button(page, "Separate").click();
    await page.mouse.move(0, 0);
    await button(page, "Plug in cable pi-2").waitFor();
    await button(page, "Cut cable pi-1").waitFor();
    await page.keyboard.press("1");
    await button(page, "Join pi-2").focus();
    await headline(page, "Cut cable trunk, plug in pi-2").waitFor();
    await page.keyboard.press("Enter");
    await button(page, "Plug in cable trunk").waitFor();
  });

  test.each([
    ["no-preference", "0.24s"],
    ["reduce", "0s"],
  ] as const)("given the preference %s for less motion, then a cable parts in %s", async (reducedMotion, duration) => {
    const page = await open("#five-boards/free?seed=6&at=2", { reducedMotion });
    await button(page, "Cut cable pi-1").waitFor();
    const style = `getComputedStyle(document.querySelector(".cable .line"))`;
    expect(await page.evaluate(`${style}.transitionDuration`)).toBe(duration);
  });

  test("given a touch screen, then two taps separate a board", async () => {
    const page = await open("#two-switches/free?seed=6&at=2", { hasTouch: true });
    await button(page, /^pi-1 /).tap();
    await button(page, "Separate").tap();
    await button(page, "Plug in cable pi-1").waitFor();
  });

  test("given an edited experiment, then other runs have it as well, and the editor keeps its text", async () => {
    const page = await open("#play");
    await button(page, "messages").click();
    await button(page, "more").click();
    await button(page, "edit").click();
    await page.getByRole("dialog").getByRole("textbox").press("ControlOrMeta+End");
    await button(page, "Run it here").click({ trial: true });
    await page.keyboard.insertText("faults: [{ fault: cut, target: pi-1, at: 1s, for: 20s }]");
    // At once, before the editor has marked any problems.
    await button(page, "Run it here").dispatchEvent("click");
    await button(page, "Plug in cable pi-1").waitFor();
    await button(page, "another run").dblclick();
    await button(page, "Pause").click();
    await expect.poll(() => page.url()).toContain("seed=6");
    await button(page, "Plug in cable pi-1").waitFor();
    await button(page, "Copy link").click();
    await headline(page, "A link cannot hold an edited experiment").waitFor();
    await button(page, "edit").click();
    await page.getByRole("dialog").getByText("target: pi-1").first().waitFor();
  });

  test("given any run, when the user breaks a rule, then a run that fails is opened, also from its address", async () => {
    const page = await open("#play");
    await button(page, "break a rule").click();
    await page.getByText(/^Raft \(\d+\)$/).click();
    await button(page, /counts-itself-before-durable: wrong answer$/).click();
    const goToCauseAndBack = async (mutant: string) => {
      await page.locator(".verdict.invalid", { hasText: `broken rule: ${mutant.replaceAll("-", " ")}` }).waitFor();
      await page.locator(".wrong-answer li > button", { hasText: mutant }).click();
      await page.locator(".wrong-answer [aria-current=true]", { hasText: mutant }).waitFor();
      expect(await page.locator(".verdict h2").innerText()).not.toContain("Valid");
      await page.locator(".wrong-answer li > button").first().click();
    };
    await goToCauseAndBack("counts-itself-before-durable");
    await headline(page, "wrong answer").waitFor();
    await button(page, "break a rule").click();
    await page.getByText("The coordination service").click();
    await button(page, /keeps-half-a-multi: broken invariant$/).click();
    await goToCauseAndBack("keeps-half-a-multi");
    await headline(page, "a multi takes effect completely or not at all").waitFor();
    const at = await page.getByRole("slider").getAttribute("aria-valuenow");
    await expect.poll(() => page.url()).toContain(`mutant=keeps-half-a-multi&at=${at}&`);
    const other = await open(page.url());
    await headline(other, "a multi takes effect completely or not at all").waitFor();
    await button(other, "break a rule").click();
    await button(other, "Follow all rules again").click();
    await other.getByRole("heading", { name: "Valid so far" }).waitFor();
  });

  test("given a search for a failing run, when its dialog is closed, then the search ends", async () => {
    const page = await open("#play");
    // The search cannot end without its worker.
    await page.route("**/whole-worker.js", () => undefined);
    await button(page, "break a rule").click();
    const dialog = page.getByRole("dialog");
    await dialog.getByText("The cache service").click();
    await button(page, /answers-before-the-log/).click();
    await dialog.getByRole("status").waitFor();
    await page.keyboard.press("Escape");
    await button(page, "break a rule").click();
    await dialog.getByText("Choose a rule").waitFor();
    expect(await dialog.getByRole("status").count()).toBe(0);
  });

  test("given a bench that runs now, then its page shows it, also at the address of an earlier simulation", async () => {
    const bench = parseBench("boards: 3", "lesson.yaml");
    const source = { recorder: { film: new Film(bench), nowUs: 0, update: () => undefined }, notice: null };
    const opened = { bench, experiment: readFreeExperiment(), pulledByHand: [], refusal: null, refusals: [] };
    const served = await serveLivePage({
      source: { ...source, act: () => undefined },
      person: null,
      opened,
      place: 0,
    });
    onTestFinished(() => served.close("The lesson is over."));
    const page = await open(`${pageAddress(served.port)}#five-boards/cut-leader?seed=6&at=2`);
    await page.getByText("lesson, live").waitFor();
  });

  test("given only a keyboard, then a cable is cut and plugged in, and a board is killed", async () => {
    const page = await open("#five-boards/free?seed=6&at=2");
    await button(page, "Cut cable pi-1").focus();
    await headline(page, "pi-1 would be alone").waitFor();
    await page.keyboard.press("Enter");
    await button(page, "Plug in cable pi-1").waitFor();
    await page.keyboard.press("Space");
    await button(page, "Cut cable pi-1").waitFor();
    await button(page, "pi-2 follows pi-3, term 1").focus();
    await page.keyboard.press("Enter");
    await button(page, "Kill").focus();
    await page.keyboard.press("Enter");
    await button(page, /^pi-2 is off/).waitFor();
  });

  function reportAddress(): string {
    return pathToFileURL(join(shell.folder, "runs/latest/report.html")).href;
  }

  /** The page repeats a simulated run from its seed, but shows what the files of a real one contain. */
  function turnIntoRealRun(): void {
    edit("run.json", (text) => {
      const record = JSON.parse(text);
      const real = { kind: "local", durationUs: record.virtualUs, deaths: [], violation: null, liveness: null };
      return JSON.stringify({ ...record, ...real });
    });
  }

  /** Changes a file of the latest run. */
  function edit(name: string, change: (text: string) => string): void {
    const path = join(shell.folder, "runs/latest", name);
    writeFileSync(path, change(readFileSync(path, "utf8")));
  }
});
