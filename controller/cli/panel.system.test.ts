import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { parseBench } from "../../hardware/bench.ts";
import { lacksBrowser, launchBrowser, visit } from "../../test/browser.fixture.ts";
import { temporaryFolder } from "../../test/folders.fixture.ts";
import { lacks } from "../../test/parts.fixture.ts";
import { startAdrift } from "../base/adrift-process.fixture.ts";
import { simavrParts } from "../bench/cutters/relay/avr-board.fixture.ts";
import { fetchFirmata } from "../bench/cutters/relay/firmata.fixture.ts";
import { relayHex } from "../bench/cutters/relay/relay-firmware.fixture.ts";
import { startLocalBench } from "../bench/local/local-bench.ts";
import { plugInPanel } from "../bench/panel/panel.fixture.ts";

const firmata = fetchFirmata();
const hex = firmata ?? "";
const ready = "is ready.";

let folder = "";
beforeEach(() => {
  folder = temporaryFolder();
});

/** Starts a command in the folder. It ends with the test. */
function start(...args: readonly string[]) {
  const { child, ended, output } = startAdrift(args, { cwd: folder, env: { XDG_STATE_HOME: folder } });
  const status = ended.then((result) => result.status);
  const end = (signal: NodeJS.Signals = "SIGINT") => {
    child.kill(signal);
    return status;
  };
  onTestFinished(async () => void (await end()));
  const count = (text: string): number => output().split(text).length - 1;
  return {
    status,
    end,
    count,
    output,
    printed: (text: string) => () => output().includes(text),
    until: (text: string, times = 1) => expect.poll(() => count(text) >= times || output()).toBe(true),
  };
}

describe.skipIf((firmata === null && !process.env["CI"]) || lacks(...simavrParts))("adrift panel", () => {
  test.skipIf(lacksBrowser)(
    "given a simulated bench, when the leader's button is pressed, then another LED lights, and the page shows the cut",
    async () => {
      const uno = await plugInPanel(hex);
      const panel = start("panel", uno.chip.path);
      await panel.until(ready);
      const browser = await launchBrowser();
      onTestFinished(() => browser.close());
      const errors: string[] = [];
      const page = await visit(browser, /http:\S+/.exec(panel.output())?.[0] ?? "", errors);
      const leader = await uno.awaitLeader();
      await expect.poll(uno.degrees).toBeGreaterThan(30);

      await uno.press(leader, panel.printed(`${leader} is cut off.`));
      await uno.awaitLeader(leader);
      await page.getByRole("button", { name: `Plug in cable ${leader}` }).waitFor();
      await uno.press(leader, panel.printed(`${leader} is connected again.`));

      uno.chip.command("turn 1100");
      // The headline soon moves on to the next event. The story keeps them all.
      await page.getByRole("heading", { level: 1 }).getByRole("button").click();
      await page.getByRole("listitem").getByText("20 % of the messages are lost").waitFor();
      uno.chip.command("turn 5000");
      await panel.until("90 % of the packets are lost.");
      await expect.poll(uno.degrees).toBeLessThan(2);
      uno.chip.command("turn 0");
      await expect.poll(uno.degrees).toBeGreaterThan(30);

      expect({ errors, cuts: panel.count("is cut off") }).toEqual({ errors: [], cuts: 1 });
      await page.close();
      expect(await panel.end()).toBe(0);
    },
  );

  test("given adrift up, when the panel is unplugged, reset or killed, then its cut heals, and it resumes", async () => {
    const up = start("up", "--bench", "three-boards");
    await up.until("Ctrl-C");
    const uno = await plugInPanel(hex);
    const panel = start("panel", uno.chip.path);
    await panel.until(ready);
    const leader = await uno.awaitLeader();
    await expect.poll(uno.degrees).toBeGreaterThan(30);
    const cuts = async () => {
      const status = start("heal", "broker", "--json");
      await status.status;
      return JSON.parse(status.output()).cuts.map(({ cable }: { readonly cable: string }) => cable);
    };

    await uno.press(leader, panel.printed(`${leader} is cut off.`));
    await uno.awaitLeader(leader);
    expect(await cuts()).toEqual([leader]);
    await uno.chip.troubles.unplugged.begin();
    await panel.until("Its cuts have ended.");
    expect(await cuts()).toEqual([]);

    await uno.chip.troubles.unplugged.end();
    await panel.until(ready, 2);
    uno.chip.command("reset");
    await panel.until(ready, 3);
    await uno.press(leader, () => panel.count("is cut off") === 2);
    await panel.end("SIGKILL");
    await expect.poll(cuts).toEqual([]);
  });

  test("given a panel on a rack, when an experiment starts, then it gets the cutters, and records the panel's cut", async () => {
    const boards = await startLocalBench({
      bench: parseBench("boards: 3", "table.yaml"),
      folder: null,
      forwarders: true,
    });
    onTestFinished(async () => void (await boards.close()));
    const address = boards.brokers[0]?.url.replace("mqtt://", "");
    const uno = await plugInPanel(hex);
    const rack = `boards: 3\nbrokers: [{ name: broker, address: "${address}" }]\ncutter: broker\n`;
    writeFileSync(join(folder, "table.yaml"), `${rack}panel: { serialPort: "${uno.chip.path}", knob: none }`);
    writeFileSync(join(folder, "quiet.yaml"), "duration: 60s\nworkload: { clients: 2 }\nexpect: [linearizable]");
    const panel = start("panel", "--bench", "rack:table.yaml");
    await panel.until(ready);
    const first = await uno.awaitLeader();
    await uno.press(first, panel.printed(`${first} is cut off.`));
    await uno.awaitLeader(first);

    const run = start("run", "quiet.yaml", "--bench", "rack:table.yaml");
    await panel.until(ready, 2);
    await expect.poll(uno.degrees).toBeGreaterThan(30);
    const leader = await uno.awaitLeader();
    await uno.press(leader, () => panel.count("is cut off") === 2);
    await uno.awaitLeader(leader);
    await run.end();

    expect(run.output()).toMatch(new RegExp(`button of the panel cuts cable ${leader}`));
    const events = readFileSync(join(folder, "runs/latest/events.jsonl"), "utf8");
    expect(events).toContain(`"cable":"${leader}","up":true,"byPanel":true`);
    await panel.until(ready, 3);
    expect(await panel.end()).toBe(0);
  });

  test("given a board without Firmata, then the command says how to upload it", async () => {
    const { chip } = await plugInPanel(relayHex);
    const panel = start("panel", chip.path);
    expect(await panel.status).toBe(1);
    expect(panel.output()).toContain("does not answer at 57600 baud. Trying 115200.");
    expect(panel.output()).toContain(`${chip.path}: The board does not answer as Firmata does. In the Arduino IDE`);
  });

  test("given a pin that the board lacks, then the error names it", async () => {
    const { chip } = await plugInPanel(hex);
    writeFileSync(join(folder, "bench.yaml"), "boards: 3\npanel: { leds: [8, 9, 30] }");
    const panel = start("panel", chip.path);
    expect(await panel.status).toBe(1);
    expect(panel.output()).toContain("This board has no pin 30 for the panel's leds.");
  });
});
