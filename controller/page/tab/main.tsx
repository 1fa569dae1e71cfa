/** Starts the page. */

import { effect, untracked } from "@preact/signals-core";
import { render } from "preact";
import { font } from "../diagram/sheet.ts";
import { type Address, formatAddress, usualAddress as usual, viewOf } from "./address.ts";
import { App } from "./app.tsx";
import { type FoundRun, type OpenRun, readEmbedded, readOpened } from "./embedded.ts";
import { Engine, type WorkerScript } from "./engine.ts";
import { withExtras } from "./extras.ts";
import { findRun } from "./found-run.ts";
import { shownAddress } from "./frame/copy-link.tsx";
import { pressKey } from "./frame/keys.ts";
import { requireBrowser, requireServer } from "./frame/require-browser.ts";
import { Player } from "./player.ts";
import { reducedMotion } from "./reduced-motion.ts";
import { followAddress } from "./start/follow-address.ts";
import { keepNamesUnbroken } from "./unbroken-text.ts";

const root = document.getElementById("page") ?? document.body;
requireBrowser(root);
requireServer(root);
keepNamesUnbroken();
const embedded = readEmbedded();
const engine = new Engine(
  startWorker,
  (reason) => {
    player.failure.value = reason;
  },
  (callback) => requestAnimationFrame(() => requestAnimationFrame(callback)),
);
const player = new Player(engine);

// Load the font early: otherwise the first paint needs a fallback font, which a cold browser is slow to find.
void document.fonts.load(font(16, 420));

const renewAfterMs = 400;
const glideMs = 400;

/** Starts the simulator's worker from its file or, in a single-file page, from the embedded `whole-worker.js`. */
function startWorker(script: WorkerScript): Worker {
  const text = document.getElementById("worker")?.textContent;
  if (text == null) return new Worker(script);
  return new Worker(URL.createObjectURL(new Blob([text], { type: "text/javascript" })));
}

/** Opens the view of an address. */
function open(address: Address, offered = embedded): void {
  if (address.spanUs !== null) player.showSpan(address.spanUs);
  player.showView(viewOf(address));
  player.ui.logFocus.value = address.logFocus ?? {};
  const { atUs, beside } = address;
  show(findRun(address, offered), atUs, beside && findRun(beside, offered));
}

/** Shows a run, at the moment that explains it best if `atUs` is `null`, and another one beside it. */
function show({ run, film }: FoundRun, atUs: number | null, beside: FoundRun | null): void {
  player.open(run, atUs, film);
  player.compare(beside?.run ?? null, beside?.film);
}

effect(() => {
  // Subscribe to `revision`: the film is mutated in place as it grows.
  void player.revision.value;
  const { run, film } = player.branch.value ?? {};
  const hasPanel = film !== undefined && film.services.length > 0;
  const hasFailed = (film?.summary.contradiction ?? film?.summary.failure) != null;
  const isNeeded = hasPanel || hasFailed || run?.recordedOn === "program" || player.beside.value !== null;
  const isAskedFor = player.ui.shownDialog.value !== null || player.ui.selected.value !== null;
  if (isNeeded || ["logs", "both"].includes(player.ui.view.value) || isAskedFor) void withExtras(player);
});

// Browsers rate-limit URL changes, so update the URL only a moment after a pause or an act.
let renewal = 0;
effect(() => {
  clearTimeout(renewal);
  // Inside a report, leave the URL alone: it belongs to the report.
  if (!location.protocol.startsWith("http") || player.ui.screen.value !== null) return;
  const acts = player.branch.value?.run.acts;
  if (acts === undefined || player.live !== null || (player.isPlaying.value && acts.length === 0)) return;
  const read = (): Address => shownAddress(player, embedded);
  const address = formatAddress(player.isPlaying.value ? untracked(read) : read());
  // The back button changes the address before its event arrives. That address must not be overwritten.
  const { hash } = location;
  renewal = setTimeout(() => location.hash === hash && history.replaceState(null, "", address), renewAfterMs);
});

const opened = readOpened();
const opensWithRun = opened !== null && !(opened.kind === "simulated" && opened.isOnlyOffered === true);
if (opened?.kind === "live") void withExtras(player, ({ followBench }) => followBench(player, opened));
else followAddress({ player, embedded, opensWithRun, open, show });
addEventListener("keydown", (event) => {
  const { target, key } = event;
  if (!(target instanceof Element) || event.ctrlKey || event.metaKey || event.altKey) return;
  // Only the projector's key applies without a run. The space bar and the arrows scroll there.
  if (player.ui.screen.value !== null && key !== "p") return;
  if ((key === "Enter" || key === " ") && target.matches("button, summary")) return;
  if (target.matches("input, select") || player.ui.shownDialog.value !== null || !pressKey(event, player)) return;
  event.preventDefault();
});
// A click leaves the focus where it is, so that the space bar still plays and pauses.
addEventListener("mousedown", (event) => {
  if (event.target instanceof Element && event.target.closest("button, [role=button]") !== null) event.preventDefault();
});
const noteMotion = (): void => {
  player.glideMs = reducedMotion.matches ? 0 : glideMs;
};
reducedMotion.addEventListener("change", noteMotion);
noteMotion();
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => {
  player.ui.theme.value += 1;
});

// Set the class before drawing, since the canvas reads its colours from the style sheet.
effect(() => {
  document.documentElement.classList.toggle("projected", player.ui.isProjected.value);
  player.ui.theme.value = player.ui.theme.peek() + 1;
});

let lastMs = performance.now();
function onFrame(nowMs: number): void {
  // Cap the step, so that the run resumes where it was after the tab was suspended.
  player.tick(Math.min(100, nowMs - lastMs));
  lastMs = nowMs;
  requestAnimationFrame(onFrame);
}
requestAnimationFrame(onFrame);
const onOpen: OpenRun = (choice) => {
  // The user may have edited the current experiment.
  const edited = player.run === null ? [] : [player.run.experiment];
  const conditions = player.run === null ? {} : { [player.run.experiment.name]: player.run.conditions };
  const offered = { ...embedded, experiments: [...edited, ...embedded.experiments], conditions };
  const atUs = player.ui.view.value === "bench" ? 0 : usual.atUs;
  open(
    { ...shownAddress(player, embedded), stored: null, acts: [], atUs, beside: null, logFocus: {}, ...choice },
    offered,
  );
  player.isPlaying.value = true;
};
draw();

/** Renders the page, and re-renders it in the next frame whenever a signal that it reads changes. */
function draw(): void {
  // A cold browser is slow to deliver its first frame, so render the first picture without waiting for it.
  const later = player.branch.peek() === null ? queueMicrotask : requestAnimationFrame;
  let isDrawn = false;
  effect(() => {
    if (isDrawn) later(draw);
    else render(<App player={player} embedded={embedded} onOpen={onOpen} />, root);
    isDrawn = true;
  });
}
