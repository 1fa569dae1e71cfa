/** The state of the page that does not belong to a run. */

import { signal } from "@preact/signals-core";
import type { ScreenName } from "../links.ts";
import type { WrongAddress } from "./frame/notice.tsx";
import type { SidePlan } from "./sandbox/sides.ts";

/** The dialogs of the page. */
export type DialogName = "compare" | "legend" | "rules" | "seeds" | "search" | "editor";

/** The cluster view by itself, or what is shown beside it. */
export const views = ["bench", "messages", "logs", "both"] as const;
export type View = (typeof views)[number];

/** What the view of logs emphasises. `{}` shows everything alike. */
export type LogFocus = {
  /** These boards stand out, and the others fade. */
  readonly boards?: readonly string[];
  /** These columns are marked, and stay visible however long the logs are. */
  readonly indexes?: readonly number[];
  /** Leaves out the leader's match and next index. */
  readonly hidesProgress?: boolean;
};

/** What the user has selected or opened, and how the page looks. */
export class UiState {
  /** What is shown instead of a run. */
  readonly screen = signal<ScreenName | WrongAddress | null>(null);
  /** The address of the run that waits behind the screen; `null` before the first run. */
  runHash: string | null = null;
  /** The name of the selected board. */
  readonly selected = signal<string | null>(null);
  /** Increases when the colours change. */
  readonly theme = signal(0);
  /** The effect of the cut under the pointer, or why something does not work. */
  readonly hint = signal<string | null>(null);
  /** The cuts that the user could make next. */
  readonly planned = signal<SidePlan | null>(null);
  /** Whether the page is enlarged for a projector. */
  readonly isProjected = signal(false);
  readonly view = signal<View>("messages");
  readonly logFocus = signal<LogFocus>({});
  readonly shownDialog = signal<DialogName | null>(null);

  /** Opens a dialog; `null` closes it. */
  dialog(name: DialogName | null): void {
    this.shownDialog.value = name;
  }

  /** Previews a plan; `null` ends the preview. */
  showPlan(plan: SidePlan | null): void {
    this.planned.value = plan;
    this.hint.value = plan?.text ?? null;
  }
}
