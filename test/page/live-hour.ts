/** Measures the page of a live bench after a lesson: the memory of the tab and of its server, and how soon a click shows. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import type { Browser, Page } from "playwright-core";
import type { BenchWatcher, ExperimentBench } from "../../controller/base/bench.ts";
import { builtInBench } from "../../controller/base/built-in.ts";
import { pageAddress } from "../../controller/page/access/token.ts";
import { serveLivePage } from "../../controller/page/live/live-page.ts";
import { LiveRecorder } from "../../controller/page/live/live-recorder.ts";
import { readFreeExperiment } from "../../controller/page/site.ts";
import { parseBench } from "../../hardware/bench.ts";
import { Heaps } from "./heaps.ts";
import type { Measured } from "./hour.ts";

const bench = parseBench(builtInBench("five-boards")?.text ?? "", "five-boards.yaml");
const [leader = "", ...followers] = bench.boards.map(({ name }) => name);
const fault = { kind: "cut", target: { kind: "named", names: ["pi-2"] } } as const;
const heartbeatUs = 50_000;
const minuteUs = 60_000_000;
const clicks = 9;

/** Feeds a recorder the events of `minutes`, with a cut each minute, and then uses its page while the bench goes on. */
export async function measureLiveBench(browser: Browser, minutes: number): Promise<readonly Measured[]> {
  const before = usedMegabytes();
  const lesson = new Lesson();
  while (lesson.nowUs < minutes * minuteUs) lesson.passHeartbeat();
  const server = usedMegabytes() - before;
  const opened = { bench, experiment: readFreeExperiment(), pulledByHand: [], refusal: null, refusals: [] };
  const served = await serveLivePage({ source: lesson, person: null, opened, place: 0 });
  // `waitForFunction` evaluates text, which the page forbids.
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, bypassCSP: true });
  page.setDefaultTimeout(0);
  const present = setInterval(() => lesson.passHeartbeat(), heartbeatUs / 1_000);
  try {
    const heaps = await Heaps.of(page);
    const empty = await heaps.megabytes();
    await page.goto(pageAddress(served.port));
    await page.waitForFunction(`document.querySelector("[role=slider]")?.ariaValueNow >= ${60 * minutes}`);
    const tab = (await heaps.megabytes()) - empty;
    const tookMs: number[] = [];
    for (let click = 0; click < clicks; click += 1) tookMs.push(await clickMs(page));
    tookMs.sort((one, other) => one - other);
    const [median, slowest] = [tookMs[(clicks - 1) / 2], tookMs.at(-1)];
    return [
      { what: `live, ${minutes} minutes: the server`, measured: `${server.toFixed(0)} MB`, budget: "100 MB" },
      { what: "live: the tab", measured: `${tab.toFixed(0)} MB`, budget: "100 MB" },
      {
        what: "live: from a click to the cable",
        measured: `${median?.toFixed(0)} ms, slowest ${slowest?.toFixed(0)} ms`,
        budget: "50 ms",
      },
    ];
  } finally {
    clearInterval(present);
    await page.close();
    await served.close("The lesson is over.");
  }
}

/** A bench whose leader stays, with one client. Time passes by heartbeats. */
class Lesson {
  readonly recorder: LiveRecorder;
  readonly notice = null;
  nowUs = 0;
  #watcher: Partial<BenchWatcher> = {};
  #round = 0;
  #sum = 0;
  #histories = 1;

  constructor() {
    const watched = {
      kind: "local",
      bench,
      deaths: [],
      pulledByHand: [],
      observeCable: () => null,
      watch: (watcher: Partial<BenchWatcher>) => {
        this.#watcher = watcher;
      },
    } as unknown as ExperimentBench;
    const time = { nowUs: () => this.nowUs, wallUs: () => this.nowUs, sleep: () => Promise.resolve() };
    this.recorder = new LiveRecorder(readFreeExperiment(), watched, time);
  }

  act({ name, target }: { readonly name: string; readonly target: string }): void {
    const action =
      name === "cut"
        ? ({ kind: "cut", cable: target, direction: "both" } as const)
        : ({ kind: "heal", cable: target } as const);
    this.recorder.request(action);
    this.recorder.addAction(action);
  }

  passHeartbeat(): void {
    this.nowUs += heartbeatUs;
    this.#round += 1;
    const round = this.#round;
    for (const name of followers) {
      this.#watcher.message?.({
        type: "heartbeat",
        from: leader,
        to: name,
        term: 1,
        commit: round,
        match: round,
        round,
      });
      this.#watcher.message?.({ type: "heartbeatReply", from: name, to: leader, term: 1, round });
    }
    if (round % 20 === 0) this.#report();
    if (round % 3 === 0) this.#add();
    if (round % 600 === 0) this.#cutOrHeal(round % 1_200 === 0);
  }

  #report(): void {
    for (const name of [leader, ...followers]) {
      const role = name === leader ? "leader" : "follower";
      const status = { member: name, role, term: 1, leader, lastIndex: this.#round };
      this.#watcher.status?.(name, status as unknown as Parameters<BenchWatcher["status"]>[1]);
    }
  }

  /** Seven operations a second. */
  #add(): void {
    this.#sum += 1;
    const operation = {
      process: "c1",
      op: "add",
      key: `number.${this.#histories}`,
      value: 1,
    } as const;
    this.recorder.addOperation({ ...operation, type: "invoke" });
    this.nowUs += 1_000;
    this.recorder.addOperation({ ...operation, type: "ok", result: this.#sum });
  }

  #cutOrHeal(isWhole: boolean): void {
    this.act({ name: isWhole ? "heal" : "cut", target: "pi-2" });
    const step = isWhole ? "end" : "begin";
    this.recorder.addEvent({ kind: "step", step, fault, targets: ["pi-2"], isWhole });
    if (!isWhole) return;
    this.recorder.beginHistory();
    this.#histories += 1;
    this.#sum = 0;
  }
}

/** Cuts or heals a cable, and returns how long its picture took to change. */
function clickMs(page: Page): Promise<number> {
  return page.evaluate<number>(`new Promise((resolve) => {
    const cable = document.querySelector(".cable");
    const before = cable.getAttribute("class");
    const observer = new MutationObserver(() => {
      if (cable.getAttribute("class") === before) return;
      observer.disconnect();
      resolve(performance.now() - fromMs);
    });
    observer.observe(cable, { attributes: true });
    const fromMs = performance.now();
    cable.dispatchEvent(new MouseEvent("click", { bubbles: true }));
  })`);
}

/** The memory that this process uses, in typed arrays too. */
function usedMegabytes(): number {
  setFlagsFromString("--expose-gc");
  runInNewContext("gc")();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return (heapUsed + arrayBuffers) / 1_000_000;
}
