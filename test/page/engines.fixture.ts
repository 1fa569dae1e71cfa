/** Drives a tab in each of the three browser engines, with the few commands that their drivers share. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import type { Browser } from "playwright-core";
import { vi } from "vitest";
import { freePort } from "../../device/mqtt/free-port.fixture.ts";
import { browsers } from "../browser.fixture.ts";
import { lacks } from "../parts.fixture.ts";

/** The only tab of a new browser. */
export type Tab = {
  goTo(address: string): Promise<unknown>;
  /** Returns the value of an expression in the page. */
  evaluate<Value>(expression: string): Promise<Value>;
  /** These act as a user's mouse and keyboard do, so the page may use the clipboard. */
  clickAt(x: number, y: number): Promise<unknown>;
  type(text: string): Promise<unknown>;
  pressWithControl(letter: string): Promise<unknown>;
  /** Ends the browser. */
  close(): Promise<void>;
};

/** Chromium, Firefox and WebKit. With a `proxy`, such as `127.0.0.1:8080`, the browser sends all its requests there. */
export const engines = [
  ...browsers.map(({ launch, ...browser }) => ({
    ...browser,
    openTab: async (proxy?: string) => openTabIn(await launch(proxy ? { proxy: { server: proxy } } : {})),
  })),
  { name: "WebKit", isLacking: lacks("WebKitWebDriver", "Xvfb"), openTab: openWebKit },
];

async function openTabIn(browser: Browser): Promise<Tab> {
  const page = await browser.newPage();
  page.setDefaultTimeout(120_000);
  return {
    goTo: (address) => page.goto(address),
    evaluate: (expression) => page.evaluate(expression),
    clickAt: (x, y) => page.mouse.click(x, y),
    type: (text) => page.keyboard.type(text),
    pressWithControl: (letter) => page.keyboard.press(`Control+${letter}`),
    close: () => browser.close(),
  };
}

/** WebDriver's code for the Control key. */
const control = "\uE009";

/** Debian's WebKit needs a display, and supports only classic WebDriver, which Playwright does not. */
async function openWebKit(proxy?: string): Promise<Tab> {
  const port = await freePort();
  const screen = spawn("Xvfb", ["-displayfd", "1", "-nolisten", "tcp"], {
    stdio: ["ignore", "pipe", "ignore"],
    detached: true,
  });
  const [display] = await once(screen.stdout, "data");
  const env = { ...process.env, DISPLAY: `:${Number(display)}`, WEBKIT_DISABLE_COMPOSITING_MODE: "1" };
  const driver = spawn("WebKitWebDriver", [`--port=${port}`], { env, stdio: "ignore", detached: true });
  const close = async (): Promise<void> => {
    await endGroup(driver);
    await endGroup(screen);
  };
  try {
    const address = `http://127.0.0.1:${port}`;
    await vi.waitFor(() => command(`${address}/status`), 120_000);
    const capabilities = { alwaysMatch: proxy ? { proxy: { proxyType: "manual", httpProxy: proxy } } : {} };
    const { sessionId } = await command<{ sessionId: string }>(`${address}/session`, { capabilities });
    const session = `${address}/session/${sessionId}`;
    const perform = (type: "pointer" | "key", actions: readonly object[]) =>
      command(`${session}/actions`, { actions: [{ id: type, type, actions }] });
    const stroke = (value: string, ...meanwhile: readonly object[]) => [
      { type: "keyDown", value },
      ...meanwhile,
      { type: "keyUp", value },
    ];
    return {
      goTo: (url) => command(`${session}/url`, { url }),
      evaluate: (expression) => command(`${session}/execute/sync`, { script: `return (${expression});`, args: [] }),
      clickAt: (x, y) =>
        perform("pointer", [
          { type: "pointerMove", x, y },
          { type: "pointerDown", button: 0 },
          { type: "pointerUp", button: 0 },
        ]),
      type: (text) =>
        perform(
          "key",
          [...text].flatMap((character) => stroke(character)),
        ),
      pressWithControl: (letter) => perform("key", stroke(control, ...stroke(letter))),
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

async function command<Value>(address: string, body?: object): Promise<Value> {
  const response = await fetch(address, body && { method: "POST", body: JSON.stringify(body) });
  const text = await response.text();
  if (!response.ok) throw new Error(`WebKitWebDriver rejected ${address}: ${text}`);
  return JSON.parse(text).value;
}

/** The browser's processes are in the group of its driver. */
async function endGroup(leader: ChildProcess): Promise<void> {
  if (leader.pid === undefined || (leader.exitCode ?? leader.signalCode) !== null) return;
  process.kill(-leader.pid);
  await once(leader, "exit");
}
