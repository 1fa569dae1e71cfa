/** The part of the page that is loaded when it is first needed, so that the first cut does not wait for it. */

import * as signals from "@preact/signals-core";
import * as preact from "preact";
import * as hooks from "preact/hooks";
import { messageOf } from "../../../device/errors.ts";
import type { Branch } from "./branch.ts";
import type { drawExplanation } from "./cause/draw.ts";
import type { explain } from "./cause/explanation.ts";
import type { explainLast } from "./cause/last.ts";
import type { pickEvent } from "./cause/pick.ts";
import type { followBench } from "./follow-bench.ts";
import { loadScript, loadStyle } from "./load-script.ts";
import type { LogViewProps } from "./log-view/view.tsx";
import type { Player } from "./player.ts";
import type { PageProps } from "./props.ts";
import type { withExposingExperiments } from "./rules/failing-runs.ts";
import type { breachOf } from "./rules/rule-run.ts";
import type { planSide } from "./sandbox/sides.ts";
import type { PanelProps } from "./services/service-panel.ts";
import type { serviceAt } from "./services/shown-service.ts";
import type { ScreenProps } from "./start/screen.tsx";
import type { drawMessageTexts } from "./timeline/message-texts.ts";

/** What the script offers. */
export type Extras = {
  readonly Dialogs: preact.FunctionComponent<PageProps>;
  readonly Gallery: preact.FunctionComponent<ScreenProps>;
  readonly pickEvent: typeof pickEvent;
  readonly explain: typeof explain;
  readonly explainLast: typeof explainLast;
  readonly withExposingExperiments: typeof withExposingExperiments;
  readonly breachOf: typeof breachOf;
  readonly planSide: typeof planSide;
  readonly followBench: typeof followBench;
  readonly drawExplanation: typeof drawExplanation;
  readonly drawMessageTexts: typeof drawMessageTexts;
  readonly WrongAnswer: preact.FunctionComponent<Omit<PageProps, "onOpen">>;
  readonly Comparison: preact.FunctionComponent<ComparisonProps>;
  readonly LogView: preact.FunctionComponent<LogViewProps>;
  readonly serviceAt: typeof serviceAt;
  readonly ServicePanels: preact.FunctionComponent<PanelProps>;
};

/** Two runs, the upper one first. */
export type ComparisonProps = Pick<PageProps, "player" | "embedded"> & { readonly runs: readonly [Branch, Branch] };

declare const adriftExtras: Extras;

/** `null` until the script is loaded. */
export const extras = signals.signal<Extras | null>(null);

/** The download that is under way or has succeeded. */
let loading: Promise<unknown> | null = null;

/** Calls a function with the extras, which are loaded if need be. Reports a failure on the page, and opens no dialog then. */
export async function withExtras(player: Player, use?: (loaded: Extras) => void): Promise<void> {
  try {
    // In a single-file page, the extras script comes after this one.
    if (document.readyState === "loading") await new Promise((resolve) => addEventListener("load", resolve));
    if (!("adriftExtras" in globalThis)) loading ??= Promise.all([loadScript("extras.js"), loadStyle("extras.css")]);
    await loading;
    extras.value = adriftExtras;
    use?.(adriftExtras);
  } catch (error) {
    loading = null;
    player.ui.dialog(null);
    player.ui.hint.value = messageOf(error);
  }
}

// Share these packages with the extras (see `scripts/page.mjs`). With its own copies, it would miss signal changes.
Object.assign(globalThis, {
  adriftPackages: { preact, "preact/hooks": hooks, "@preact/signals-core": signals },
});
