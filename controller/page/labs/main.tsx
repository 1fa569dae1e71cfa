/** The entry point of the labs page. The URL selects a lab: `labs.html#14-tell-everybody`. */

import { effect, signal } from "@preact/signals-core";
import { render } from "preact";
import { messageOf } from "../../../device/errors.ts";
import type { CourseStep } from "../../course/syllabus/course.ts";
import { requireBrowser, requireServer } from "../tab/frame/require-browser.ts";
import { loadScript } from "../tab/load-script.ts";
import { coursePath } from "../tab/page-course.ts";
import { finishStep } from "../tab/progress.ts";
import { stepToGoOn } from "../tab/step/place.ts";
import { keepNamesUnbroken } from "../tab/unbroken-text.ts";
import { App, type AppProps } from "./app.tsx";
import { Attempt } from "./attempt.ts";
import { startRechecking } from "./recheck.ts";
import { openStore } from "./store/open-store.ts";
import type { TabLab } from "./tab-lab.ts";
import { fetchRun, openRun } from "./terminal/open-run.ts";
import type { LabTools } from "./tools.ts";

declare const adriftLabTools: LabTools;

const root = document.getElementById("page") ?? document.body;
requireBrowser(root);
requireServer(root);
const shown = signal<AppProps>({ labs: [], attempt: null, fault: null });

/** Loaded while the learner reads the list. */
const toolsLoaded = loadScript("labs-tools.js");
/** Ends the checks that run while the list is shown. */
let stopRechecking: (() => void) | null = null;

keepNamesUnbroken();
reportErrorsOf(start);
addEventListener("hashchange", () => reportErrorsOf(open));
draw();

/** Shows an error on the page. */
function reportErrorsOf(work: () => Promise<void>): void {
  work().catch((error: unknown) => {
    shown.value = { ...shown.value, fault: messageOf(error) };
  });
}

async function start(): Promise<void> {
  const [response] = await Promise.all([fetch("labs.json"), openStore()]);
  shown.value = { ...shown.value, labs: (await response.json()) as readonly TabLab[] };
  await open();
}

/** Opens the step named in the URL, or the list. `#19/code` skips the lab's question, and `#19/run` is the terminal's run. */
async function open(): Promise<void> {
  const given = location.hash;
  const [, hash = given, view] = /^(#\d+)\/(code|run)$/.exec(given) ?? [];
  const step = coursePath.find(({ address, lab }) => address === `labs.html${hash}` || lab?.name === hash.slice(1));
  const lab = shown.value.labs.find(
    ({ name, number, needsTerminal }) => !needsTerminal && [`lab ${name}`, `watch ${number}`].includes(step?.id ?? ""),
  );
  if (lab !== undefined) await toolsLoaded;
  const run = lab !== undefined && view === "run" ? await fetchRun(lab) : undefined;
  if (given !== location.hash) return;
  shown.value.terminalRun?.player.close();
  shown.value.attempt?.close();
  stopRechecking?.();
  stopRechecking = null;
  const terminalRun = lab && run && openRun(lab, run, adriftLabTools);
  const attempt = lab === undefined || view === "run" ? null : new Attempt(lab, adriftLabTools);
  if (view === "code") attempt?.begin();
  if (attempt !== null && step?.kind === "watch") watchQuestion(attempt, step.id);
  const place = hash === "#manual" ? "docs/README.md" : /^#manual\/(.+)/.exec(hash)?.[1];
  const shownStep = place === undefined ? step : stepBeforeManual();
  const unknown = shownStep === undefined && !["", "#all"].includes(given) ? given : undefined;
  shown.value = { ...shown.value, step: shownStep, unknown, place, attempt, terminalRun };
  await toolsLoaded;
  if (shown.value.step === undefined) stopRechecking ??= startRechecking(shown.value.labs, adriftLabTools);
}

function stepBeforeManual(): CourseStep | undefined {
  const from = new URLSearchParams(location.search).get("from");
  return shown.value.step ?? coursePath.find(({ id }) => id === from) ?? stepToGoOn(coursePath) ?? coursePath[0];
}

/** Shows only a lab's question. The code belongs to the next step. */
function watchQuestion(attempt: Attempt, id: string): void {
  if (attempt.isCoding.value) attempt.showExample();
  attempt.example.subscribe((example) => example !== null && finishStep(id));
}

/** Renders the page, and re-renders it whenever a signal that it reads changes. */
function draw(): void {
  let isDrawn = false;
  effect(() => {
    if (isDrawn) requestAnimationFrame(draw);
    else render(<App {...shown.value} />, root);
    isDrawn = true;
  });
}
