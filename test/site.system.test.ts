/** Builds the manual's site for a sub-path, follows all its links, and uses it in a browser. */

import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { API, type Project } from "typescript/sync";
import { afterEach, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { addressOf, documentsIn, read, root } from "../site/documents.ts";
import { apiFolder, entryPoints } from "../site/entry-points.ts";
import { serveSite } from "../site/serve.ts";
import { button, headline, lacksBrowser, launchBrowser, visit } from "./browser.fixture.ts";
import { barrierFinder } from "./page/barriers.ts";

const folder = `${root}site/dist`;
const base = "/courses/adrift/";
const documents = [
  "README.md",
  "CHANGELOG.md",
  "CONTRIBUTING.md",
  ...["controller", "device", "docs", "hardware", "sim"].flatMap(documentsIn),
];
const firstResults = {
  "split brain": "glossary.html#split-brain",
  "CAP theorem": "glossary.html#cap-theorem",
  FLP: "glossary.html#flp",
  "two-phase commit": "glossary.html#two-phase-commit",
  "eventual consistency": "glossary.html#eventual-consistency",
  paxos: "glossary.html#paxos",
  sharding: "glossary.html#sharding",
  "leader election": "glossary.html#leader-election",
  quorum: "glossary.html#quorum",
  linearizability: "glossary.html#linearizable",
  "What are heartbeats?": "glossary.html#heartbeat",
  backup: "guide/operating.html",
  linearisability: "glossary.html#linearizable",
  log: "glossary.html#log",
  G1c: "reference/transactions.html",
};
const sectionsByTask = {
  "quorum split brain": "glossary.html#split-brain",
  "connect redis client local cluster": "guide/cache.html#a-redis-compatible-cache",
  breakpoint: "labs/#debugging",
  "restore overwritten lab code": "labs/#earlier-versions",
  "grade moodle zip": "guide/grading.html#layouts",
  "replace dead sd card": "guide/operating.html#replace-a-card",
  "firewall ports": "guide/security.html#ports-and-firewalls",
  "upgrade pis": "guide/operating.html#upgrade-and-roll-back",
  "check jepsen history": "reference/histories.html#jepsen-histories",
  "python partition ci junit": "guide/own-node.html#run-it-in-ci",
  "recover lost quorum": "guide/operating.html#recover-from-a-lost-majority",
  "add node to cluster": "guide/operating.html#add-boards",
  // No section has the last word.
  "grade moodle zip tonight": "guide/grading.html#layouts",
};
const pagesByFile = new Map<string, string>();
let home = "";

beforeAll(async () => {
  const env = { ...process.env, NODE_ENV: undefined };
  execFileSync("npm", ["run", "docs:build", "--", "--base", "courses/adrift"], { cwd: root, env, stdio: "pipe" });
  const server = await serveSite(folder, base, 0);
  home = `http://127.0.0.1:${server.port}${base}`;
  return () => server.close();
});

/** Whether an address of this server lacks its file or its section. The page's fragments are no sections. */
function isDead(address: string): boolean {
  const { origin, pathname, hash } = new URL(address);
  if (!home.startsWith(origin)) return false;
  const file = join(folder, pathname.replace(/\/$/, "/index.html").slice(base.length));
  if (!pathname.startsWith(base) || !existsSync(file)) return true;
  if (hash === "" || pathname.startsWith(`${base}page/`)) return false;
  const html = pagesByFile.get(file) ?? readFileSync(file, "utf8");
  pagesByFile.set(file, html);
  return !html.includes(` id="${decodeURIComponent(hash.slice(1))}"`);
}

/** Opens an address of the site, and waits until its controls work. On a busy machine, the network is idle before Vue has mounted. */
async function load(page: Page, address: string): Promise<void> {
  await page.goto(home + address, { waitUntil: "networkidle" });
  await page.waitForFunction(() => {
    // A page of source code is plain HTML.
    const app = document.querySelector("#app");
    return app === null || "__vue_app__" in app;
  });
}

/** Types a query into the open search box, and returns the addresses of the results. */
async function searchFor(page: Page, query: string): Promise<string[]> {
  const results = page.getByRole("option");
  await page.getByRole("searchbox").clear();
  await results.first().waitFor({ state: "detached" });
  await page.getByRole("searchbox").fill(query);
  await results.first().waitFor();
  return results.evaluateAll((links) => links.map(({ href }) => href));
}

test("every link and picture of every page has its target", () => {
  const pages = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".html"));
  const addresses = pages.flatMap((path) => {
    const links = readFileSync(join(folder, path), "utf8").matchAll(/<\w+[^<>]* (?:href|src)="([^"]+)"/g);
    return Array.from(links, ([, link = ""]) => new URL(link, home + path).href);
  });
  expect(addresses).toContain(`${home}source/device/raft/rules.ts.html`);
  expect([...new Set(addresses)].filter(isDead)).toEqual([]);
});

test("the scripts contain the licences of their packages, and of the font", () => {
  const scripts = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".js"));
  const named = scripts.flatMap((path) => readFileSync(join(folder, path), "utf8").match(/(?<=^== )\S+/gm) ?? []);
  const font = "@fontsource-variable/atkinson-hyperlegible-next";
  expect(named).toEqual(expect.arrayContaining(["vitepress", "@vue/runtime-core", "minisearch", "preact", font]));
});

test("the navigation leads to every document", () => {
  const html = readFileSync(join(folder, "docs/index.html"), "utf8");
  expect(documents.filter((path) => !html.includes(`href="${base}${addressOf(path)}"`))).toEqual([]);
});

describe("the reference of the entry points", () => {
  let project: Project;
  beforeAll(() => {
    const compiler = new API({ cwd: root });
    [project] = compiler.createSnapshot({ openProjects: [join(root, "scripts/tsconfig.build.json")] }).getProjects();
    return () => compiler.close();
  });

  test.each(entryPoints)("$name is in the sidebar, and lists each export", ({ source, page }) => {
    expect(readFileSync(join(folder, "docs/index.html"), "utf8")).toContain(`href="${base}${addressOf(page)}"`);
    const listed = read(page).match(/(?<=^### )\w+/gm);
    const { checker, program } = project;
    const module = checker.getSymbolAtLocation(program.getSourceFile(join(root, source)));
    const exported = checker.getExportsOfModule(module).map(({ name }) => name);
    expect(exported).not.toEqual([]);
    expect(exported.filter((name) => !listed?.includes(name))).toEqual([]);
  });
});

describe.skipIf(lacksBrowser)("in a browser", () => {
  const errors: string[] = [];
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
    return () => browser.close();
  });
  afterEach(() => expect(errors.splice(0)).toEqual([]));

  /** A visitor who has no network beyond the site. */
  async function open(address: string, options: BrowserContextOptions = {}) {
    const page = await visit(browser, "about:blank", errors, options);
    // Leaving a page cancels its prefetches. A missing file is still an error in the console.
    page.removeAllListeners("requestfailed");
    await page.route(
      ({ href }) => !href.startsWith(home),
      (route) => route.abort(),
    );
    onTestFinished(() => page.close());
    await (options.javaScriptEnabled === false ? page.goto(home + address) : load(page, address));
    return page;
  }

  test("the first page runs the table, and leads into the course", async () => {
    const page = await open("");
    const opening = page.frameLocator("iframe");
    await button(opening, "Cut cable pi-1").click();
    await button(opening, "Plug in cable pi-1").waitFor();
    await opening.getByRole("link", { name: /^Start the course/ }).click();
    await page.waitForURL(/\/page\/[^?]*#/);
  });

  test("a search puts the glossary and the guides first, and still finds the reference", async () => {
    const page = await open("docs/");
    await button(page, "Search").click();
    for (const [query, address] of Object.entries(firstResults)) {
      expect.soft((await searchFor(page, query))[0], query).toContain(`${home}docs/${address}`);
    }
  });

  test("a search for a task has its instructions among the first five results", async () => {
    const page = await open("docs/");
    await button(page, "Search").click();
    for (const [query, address] of Object.entries(sectionsByTask)) {
      expect.soft((await searchFor(page, query)).slice(0, 5), query).toContain(`${home}docs/${address}`);
    }
  });

  test.each([
    { colorScheme: "light", viewport: { width: 1280, height: 720 } },
    { colorScheme: "dark", viewport: { width: 390, height: 844 } },
  ] as const)("given $colorScheme colours, then neither the pages nor the search have a barrier", async (options) => {
    const page = await open("", { ...options, reducedMotion: "reduce" });
    for (const address of [
      "source/device/raft/rules.ts.html",
      "404.html",
      "",
      "docs/labs/05-votes/",
      `${apiFolder}/adrift-raft/node/`,
    ]) {
      await load(page, address);
      await (await barrierFinder(page))(address);
    }
    const findBarriers = await barrierFinder(page);
    await button(page, "Search").click();
    await page.getByRole("searchbox").waitFor();
    await findBarriers("the empty search");
    await page.getByRole("searchbox").fill("quorum");
    await page.locator(".excerpt mark").first().waitFor();
    await findBarriers("the results");
  });

  test("given that its scripts have not run yet, then a page has no barrier", async () => {
    const page = await open("404.html", { viewport: { width: 1280, height: 720 } });
    await page.route(/\.js$/, (route) => route.fulfill({ contentType: "text/javascript", body: "" }));
    await page.goto(`${home}docs/labs/05-votes/`);
    await (await barrierFinder(page))("a lab's text");
  });

  test("the library's page leads to a function and its types, and a search finds a method", async () => {
    const page = await open("docs/reference/library.html");
    for (const name of ["adrift-raft/client", "ConnectOptions", "ClientLimits"]) {
      await page.locator("main").getByRole("link", { name, exact: true }).first().click();
    }
    await page.waitForURL(/Related-types\.html#api-clientlimits$/);
    await button(page, "Search").click();
    await page.getByRole("searchbox").fill("expectNoLeader");
    await page.getByRole("option", { name: /SimulatedBench.* expectNoLeader/ }).click();
    await page.waitForURL(/api\/adrift-raft\/#expectnoleader/);
  });

  test("a search leads to a term of the glossary", async () => {
    const page = await open("");
    await button(page, "Search").click();
    await page.getByRole("searchbox").fill("ELR");
    await page.getByRole("option", { name: /Glossary ELR/ }).click();
    await page.waitForURL(/docs\/glossary\.html#elr/);
  });

  test("the course leads to the bench, and the page's course back to a guide and its source", async () => {
    const page = await open("docs/guide/");
    await page.getByRole("link", { name: "#try/lost-cable", exact: true }).first().click();
    await button(page, "Cut cable pi-1").click();
    await button(page, "Plug in cable pi-1").waitFor();
    await page.goto(`${home}page/`);
    expect(await page.getByRole("link", { name: /^manual$/i }).getAttribute("href")).toBe("../docs/");
    await page.locator(".chapters details", { hasText: "The architecture" }).locator("summary").click();
    const architecture = page.getByRole("link", { name: /^The architecture/ });
    await architecture.waitFor();
    expect((await page.locator("a").evaluateAll((links) => links.map(({ href }) => href))).filter(isDead)).toEqual([]);
    await architecture.click();
    await page.getByRole("link", { name: "Manual", exact: true }).click();
    await page.waitForURL(`${home}docs/`);
    await page.locator('main a[href$="architecture.html"]').first().click();
    await page.getByRole("link", { name: "rules.ts" }).first().click();
    await headline(page, "device/raft/rules.ts").waitFor();
  });

  test("a lab's text leads to the lab, which checks the learner's code", async () => {
    const page = await open("docs/labs/14-tell-everybody/");
    await page.getByRole("link", { name: "Do this lab in your browser" }).click();
    await button(page, "neither").click();
    await button(page, "Change the code").click();
    await page.locator(".cm-content").click();
    await page.keyboard.press("ControlOrMeta+A");
    await page.keyboard.insertText(readFileSync(`${root}docs/labs/14-tell-everybody/answer/tell.ts`, "utf8"));
    await page.getByRole("heading", { name: "Passed" }).waitFor();
  });

  test("on a phone, the menu works, and no guide or reference is wider than the screen", async () => {
    const viewport = { width: 390, height: 844 };
    const page = await open("docs/", { viewport });
    await button(page, "Menu").click();
    await page.getByRole("link", { name: "The tour", exact: true }).first().click();
    await page.waitForURL(/tour\.html/);
    const still = await open("", { viewport, javaScriptEnabled: false });
    for (const path of [...documents, ...documentsIn(apiFolder)].filter((each) => !/decisions|labs\/\d/.test(each))) {
      await still.goto(home + addressOf(path));
      expect(await still.evaluate("document.documentElement.scrollWidth"), path).toBeLessThanOrEqual(viewport.width);
    }
  });
});
