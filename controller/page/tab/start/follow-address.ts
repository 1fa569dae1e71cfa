/** Follows the page's address: to the first screen, the gallery, a story, an exercise, or a run. */

import { effect } from "@preact/signals-core";
import { links, type ScreenName } from "../../links.ts";
import { type Address, formatAddress, parseAddress, usualAddress } from "../address.ts";
import type { Embedded, FoundRun } from "../embedded.ts";
import { withExtras } from "../extras.ts";
import { hasRunOf, lacksExperiment } from "../found-run.ts";
import type { Player } from "../player.ts";
import { sandboxSeed } from "../sandbox/split.ts";
import { openStory } from "../stories/loader.tsx";
import { checkAddress } from "./address-mistakes.ts";

export type Navigation = {
  readonly player: Player;
  readonly embedded: Embedded;
  /** Whether the page without an address shows its contained run instead of the first screen. */
  readonly opensWithRun: boolean;
  open(address: Address, offered?: Embedded): void;
  show(found: FoundRun, atUs: number | null, beside: FoundRun | null): void;
};

/** Shows what the address names, now and after each change. */
export function followAddress(navigation: Navigation): void {
  const { ui } = navigation.player;
  visit(location.hash, navigation);
  addEventListener("hashchange", ({ oldURL }) => {
    if (ui.screen.value === null) ui.runHash = new URL(oldURL).hash || links.kept;
    visit(location.hash, navigation);
  });
  // In a report's frame, a link would be resolved against the report's address, and load the report into the frame.
  addEventListener("click", (event) => {
    const href = event.target instanceof Element ? event.target.closest("a")?.getAttribute("href") : null;
    if (location.protocol !== "about:" || event.defaultPrevented || !href?.startsWith("#")) return;
    event.preventDefault();
    location.hash = href;
  });
}

function visit(hash: string, navigation: Navigation): void {
  const { player, embedded, opensWithRun, open, show } = navigation;
  const { ui } = player;
  const [contained, beside = null] = embedded.contained;
  const address = parseAddress(hash, usualAddress);
  // The address may be from another command that served this page before.
  const isReplaced = hash === "" || (opensWithRun && !hasRunOf(address, embedded));
  const wanted = !isReplaced ? hash : opensWithRun ? links.kept : links.start;
  const isReturn = ui.screen.value !== null && wanted === ui.runHash;
  ui.screen.value = /^#(story|try)\//.test(wanted) ? "story" : (screens[wanted] ?? null);
  if (ui.screen.value !== null) {
    player.isPlaying.value = false;
    ui.dialog(null);
    ui.showPlan(null);
    if (ui.screen.value === "story") openStory(wanted);
    if (wanted === links.gallery) void withExtras(player);
    return;
  }
  if (wanted === links.play) player.isPlaying.value = true;
  // The run is still there, with its branches and edits.
  if (isReturn) return;
  if (wanted === links.play) open({ ...usualAddress, ...sandbox });
  else if (wanted === links.election) showElection(navigation);
  else if (wanted !== links.kept) openChecked(wanted, address, navigation);
  else if (contained === undefined) ui.screen.value = { mistakes: ["This page was opened without a stored run."] };
  else {
    player.showView(beside === null ? "bench" : "messages");
    show(contained, null, beside);
  }
}

/** Opens the run of an address, or names the address's mistakes. */
function openChecked(hash: string, address: Address, { player, embedded, open }: Navigation): void {
  const openAmong = (offered: Embedded): void => {
    const { mistakes, repaired } = checkAddress(hash, offered);
    const title = `Open ${repaired.stored ?? `${repaired.experiment} on ${repaired.bench}`} instead`;
    if (mistakes.length === 0) open(address, offered);
    else {
      player.isPlaying.value = false;
      player.ui.screen.value = { mistakes, instead: { href: formatAddress(repaired), title } };
    }
  };
  if ([address, address.beside].some((each) => each !== null && lacksExperiment(each, embedded))) {
    void withExtras(player, (extras) => location.hash === hash && openAmong(extras.withExposingExperiments(embedded)));
  } else openAmong(embedded);
}

const screens: { readonly [Hash in string]?: ScreenName } = {
  [links.start]: "start",
  [links.chapters]: "start",
  [links.gallery]: "gallery",
};
/** A bench that can split in any way, before its first election. */
const sandbox = {
  bench: "boards-5",
  experiment: "quiet",
  seed: sandboxSeed,
  atUs: 0,
  spanUs: 3_200_000,
  view: "bench",
} as const;

/** Opens a run whose leader is cut off, and explains its election when the film has arrived. */
function showElection({ player, open }: Navigation): void {
  open(parseAddress("#five-boards/cut-leader?seed=1&at=6&for=3.2", usualAddress));
  const { run } = player;
  const stop = effect(() => {
    if (player.branch.value?.run !== run) return;
    stop();
    void withExtras(player, ({ explainLast }) => player.run === run && explainLast(player, true));
  });
}
