import { type ChildProcess, execFile } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Browser, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { startAdrift } from "../../controller/base/adrift-process.fixture.ts";
import { reservePort } from "../../controller/base/ports.ts";
import { namespaceFolder, parseNamespace } from "../../controller/bench/netns/names.ts";
import { netnsParts } from "../../controller/bench/netns/requirements.fixture.ts";
import { button, headline, lacksBrowser, launchBrowser, visit } from "../browser.fixture.ts";
import { lacks } from "../parts.fixture.ts";

const execute = promisify(execFile);
/** The deadline of one step. It is shorter than that of a test, so that a failure names its step. */
const patienceMs = 120_000;

describe.skipIf(lacksBrowser)("the page of a bench that runs now", () => {
  let browser: Browser;
  let folder = "";
  let running: { readonly child: ChildProcess; readonly ended: Promise<unknown> } | null = null;

  beforeAll(async () => {
    browser = await launchBrowser();
    folder = mkdtempSync(join(tmpdir(), "live-page-"));
  });
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close();
    // One that a failed test has stopped would not end.
    running?.child.kill("SIGCONT");
    running?.child.kill("SIGINT");
    await running?.ended;
    running = null;
  });
  afterAll(async () => {
    await browser.close();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Starts a command, and returns the address of its page. */
  async function start(...args: readonly string[]): Promise<string> {
    const { child, output } = startAdrift(args, { cwd: folder });
    running = { child, ended: once(child, "exit") };
    return await vi.waitUntil(
      () => {
        if (child.exitCode !== null) throw new Error(`The command has ended: ${output()}`);
        return /http:\S+/.exec(output())?.[0];
      },
      { timeout: patienceMs },
    );
  }

  /** A new visitor. The browser reports each request that fails while the server is away, which is expected here. */
  async function open(address: string): Promise<Page> {
    const page = await visit(browser, address, []);
    page.setDefaultTimeout(patienceMs);
    return page;
  }

  test("given a new page, then real boards in the cluster view show their own deadlines, a written value, their votes and the tally", async () => {
    writeFileSync(
      join(folder, "slow.yaml"),
      "boards: 3\ntiming: { heartbeatMs: 200, electionMinMs: 4000, electionMaxMs: 8000 }",
    );
    const page = await open(await start("up", "--bench", "slow.yaml", "--port", String(await reservePort())));
    await page.locator(".parcels").getByText("heartbeat").first().waitFor();
    const name = await page.locator(".panel.strong").getAttribute("data-machine");
    await button(page, `Cut cable ${name}`).click();
    await page.locator(".panel .timer:not(.rough)").nth(1).waitFor();
    const winner = page.locator(`.panel.strong:not([data-machine=${name}])`);
    const vote = page.getByText(`voted for ${await winner.getAttribute("data-machine")}`);
    await button(page, "Write").click();
    await winner.locator(".panel-value", { hasText: "x = 1" }).waitFor();
    await page.keyboard.press("Shift+ArrowLeft");
    await winner.getByText("2 votes").waitFor();
    await vote.waitFor();
  });

  test("given a teacher's lesson, then two tabs agree, cuts by click and by command can be healed by click, and the end is announced", async () => {
    const port = String(await reservePort());
    const address = await start("up", "--port", port);
    const [page, other] = [await open(address), await open(address)];
    const leader = button(page, /^pi-\d leads, term \d+$/);
    const name = (await leader.getAttribute("aria-label"))?.split(" ", 1)[0] ?? "";
    await button(page, `Cut cable ${name}`).click();
    await leader.and(page.locator(`:not([aria-label^="${name} "])`)).waitFor();
    await other.locator(".cable.cut .lease").waitFor();
    await button(other, `Plug in cable ${name}`).click();
    await button(page, `Cut cable ${name}`).waitFor();

    expect(await startAdrift(["cut", "pi-2"], { cwd: folder }).ended).toMatchObject({ status: 0 });
    await button(page, "Plug in cable pi-2").click();
    await button(other, "Cut cable pi-2").waitFor();

    // The computer sleeps, and wakes up.
    running?.child.kill("SIGSTOP");
    await headline(page, "The bench does not answer.").waitFor();
    running?.child.kill("SIGCONT");
    await headline(page, "The bench does not answer.").waitFor({ state: "hidden" });

    // A browser wakes a hidden tab once a second.
    await other.evaluate("{ const later = setTimeout; setTimeout = (then, ms) => later(then, Math.max(ms, 1000)); }");
    await other.waitForResponse(/film/);
    await other.waitForResponse(/film/);
    running?.child.kill("SIGINT");
    for (const tab of [page, other]) await headline(tab, "The bench has ended.").waitFor();
    await running?.ended;
  });

  test("given an experiment that runs, then the page shows it, and cannot act", async () => {
    writeFileSync(
      join(folder, "cut.yaml"),
      "duration: 20s\nfaults:\n  - { fault: cut, target: leader, at: 8s, for: 10s }\n",
    );
    const page = await open(await start("run", "./cut.yaml", "--bench", "local", "--open"));
    await button(page, "Cut cable pi-1").hover();
    await headline(page, "An experiment runs on this bench").waitFor();
    await page.mouse.move(0, 0);
    await page.locator(".cable.cut").waitFor();
    expect(await page.locator(".cable.cut").count()).toBe(1);
  });

  test.skipIf(lacks(...netnsParts))(
    "given cables that a person pulls, then the page asks for it, and waits until the cable is out, or in again",
    async () => {
      writeFileSync(join(folder, "table.yaml"), "name: table\nboards: 3\ncutter: hand\n");
      const page = await open(await start("open", "--bench", "netns:./table.yaml", "--no-browser"));
      await button(page, "Cut cable pi-3").click();
      await page.getByRole("alert").getByText("Pull the cable pi-3").waitFor();
      await button(page, "Leave cable pi-3 as it is").click();
      await page.getByRole("alert").waitFor({ state: "detached" });

      await button(page, "Cut cable pi-3").click();
      await page.getByText("pull pi-3 now").waitFor();
      await setPort("3", "down");
      await page.locator(".cable.pulled").waitFor();
      await button(page, "Plug in cable pi-3").click();
      await page.getByText("plug pi-3 in", { exact: true }).waitFor();
      await setPort("3", "up");
      await button(page, "Cut cable pi-3").waitFor();
    },
  );

  /** Takes a port of the switch down or up: the other end of its cable loses or regains its carrier. */
  async function setPort(port: string, state: "down" | "up"): Promise<void> {
    const namespace = readdirSync(namespaceFolder).find((each) => {
      const parsed = parseNamespace(each);
      return parsed?.node === "switch" && parsed.run.pid === running?.child.pid;
    });
    await execute("ip", ["-n", namespace ?? "", "link", "set", `port${port}`, state]);
  }
});
