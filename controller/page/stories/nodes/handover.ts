/** What a story's script passes on, so that the reader can take its run over. */

import type { Program } from "../../../../device/node/index.ts";
import type { Rules } from "../../../course/play/rules.ts";
import type { Play } from "../../../course/trace/play.ts";
import type { PastRecorder } from "./past.ts";
import type { Pictures } from "./pictures.ts";

/** The guarantee that is watched while the reader plays, and the rules of one such run. */
export type ByHand = { readonly guarantee: string; rules(): Pick<Rules, "requestsAt" | "judge"> };

/** What is needed to take a run over at a frame. */
export type Handover = {
  readonly settings: Pictures & { readonly program: Program; readonly byHand: ByHand };
  readonly play: Play;
  readonly past: PastRecorder;
  /** The messages on their way, by their ids in `play`. */
  readonly sent: ReadonlyMap<string, Drawn>;
};

/** How frames and the diagram know a message. */
export type Drawn = { readonly id: number; readonly sentMove: number };
