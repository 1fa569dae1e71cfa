import type { Browser, BrowserContextOptions } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { pageAddress } from "../../controller/page/access/token.ts";
import { servePage } from "../../controller/page/server.ts";
import { readSite, type Site } from "../../controller/page/site.ts";
import type { LoopbackServer } from "../../device/broker/loopback-server.ts";
import { launchBrowser, visit } from "../browser.fixture.ts";

/** Serves the page to a browser for the tests of a suite. A test fails if the browser has reported an error. */
export function usePage(launch = launchBrowser) {
  const errors: string[] = [];
  const servers: LoopbackServer[] = [];
  let browser: Browser;
  let address: string;

  /** Serves the page once more, as for a stored run, and returns its address. */
  async function serve(opened: Parameters<typeof readSite>[0]): Promise<string> {
    return serveSite(await readSite(opened));
  }

  async function serveSite(site: Site): Promise<string> {
    const server = await servePage(site, 0);
    servers.push(server);
    return pageAddress(server.port);
  }

  beforeAll(async () => {
    browser = await launch();
    address = await serve(null);
  });
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close();
    expect(errors.splice(0)).toEqual([]);
  });
  afterAll(async () => {
    await browser.close();
    for (const server of servers) await server.close();
  });

  /** The address of a place such as `#play`. */
  const addressOf = (place: string): string => new URL(place, address).href;
  const open = (place: string, options?: BrowserContextOptions) => visit(browser, addressOf(place), errors, options);
  return { open, serve, serveSite, addressOf, browser: () => browser };
}
