/** Opens the page in Chromium or Firefox. */

import { existsSync } from "node:fs";
import {
  type Browser,
  type BrowserContextOptions,
  chromium,
  type FrameLocator,
  firefox,
  type LaunchOptions,
  type Page,
} from "playwright-core";
import { lacks } from "./parts.fixture.ts";

/** The headless shell is Chromium without its windows and menus. With it, the tests need a third less processor time. */
const headlessShell = "/usr/bin/chromium-headless-shell";
const executablePath = existsSync(headlessShell) ? headlessShell : "/usr/bin/chromium";

/** Whether the tests of the page are skipped. */
export const lacksBrowser: boolean = lacks(executablePath);

export function launchBrowser(options: LaunchOptions = {}): Promise<Browser> {
  // Chromium's sandbox does not work for root.
  return chromium.launch({ ...options, executablePath, args: ["--no-sandbox"] });
}

const firefoxPath = "/usr/bin/firefox-esr";

/**
 * Debian's Firefox is driven by WebDriver BiDi, since it lacks Playwright's own protocol.
 * Playwright stays at 1.64: later versions send `emulation.setMediaFeaturesOverride`, which Firefox ESR 153 does not know.
 */
function launchFirefox(options: LaunchOptions = {}): Promise<Browser> {
  return firefox.launch({ ...options, channel: "moz-firefox", executablePath: firefoxPath });
}

export const browsers = [
  { name: "Chromium", isLacking: lacksBrowser, launch: launchBrowser },
  { name: "Firefox", isLacking: lacks(firefoxPath), launch: launchFirefox },
] as const;

/** Opens an address as a new visitor. Adds to `errors` what the browser reports. */
export async function visit(
  browser: Browser,
  address: string,
  errors: string[],
  options: BrowserContextOptions = {},
): Promise<Page> {
  const page = await browser.newPage(options);
  // A deadline only ends what hangs: the browser may be slow on a busy machine.
  page.setDefaultTimeout(120_000);
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  page.on("pageerror", (error) => errors.push(error.message));
  page.on("requestfailed", (request) => {
    // An edit ends the labs' worker, even while it loads the learner's script. Leaving a lab ends the language service.
    const isOfWorker = /^blob:|\/labs-types\.js$/.test(request.url());
    const isAbortedScript = isOfWorker && request.failure()?.errorText === "net::ERR_ABORTED";
    if (!isAbortedScript) errors.push(`${request.url()} was not loaded.`);
  });
  await page.goto(address);
  return page;
}

/** Opens the page, cuts a cable of its first screen, and returns the errors that the browser reported. */
export async function cutCableAt(address: string): Promise<readonly string[]> {
  const browser = await launchBrowser();
  try {
    const errors: string[] = [];
    const page = await visit(browser, address, errors);
    await page.getByRole("button", { name: "Cut cable pi-3" }).click();
    await page.getByRole("button", { name: "Plug in cable pi-3" }).waitFor();
    return errors;
  } finally {
    await browser.close();
  }
}

/** A page, or one that is embedded in another. */
type Shown = Page | FrameLocator;

export function button(page: Shown, name: string | RegExp) {
  return page.getByRole("button", { name, exact: true });
}

/** The sentence at the top of the page, if it contains this text. */
export function headline(page: Shown, text: string) {
  return page.getByRole("heading", { level: 1 }).getByText(text);
}
