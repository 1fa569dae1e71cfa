/** The run that the page opens with, embedded in it as JSON. */

import type { Bench } from "../../../hardware/model.ts";
import type { ActName } from "../../experiment/acts.ts";
import type { Experiment } from "../../experiment/model.ts";
import type { RunDescription } from "../worker/protocol.ts";
import type { FilmPart } from "./film.ts";

export type OpenedRun =
  /** A simulated run. The page replays a stored one, which must yield the same fingerprint; `null` for a new run. */
  | {
      readonly kind: "simulated";
      readonly run: RunDescription;
      readonly fingerprint: string | null;
      /** The page opens with its first screen, which links to the run. */
      readonly isOnlyOffered?: true;
    }
  /** A run of a real bench. It cannot be repeated, so the page gets its whole film. */
  | { readonly kind: "recorded"; readonly run: RunDescription; readonly film: FilmPart }
  /** A live bench. */
  | ({ readonly kind: "live" } & OpenedBench);

/** A live bench. The page fetches its film from the server, and sends the user's acts there. */
export type OpenedBench = {
  readonly bench: Bench;
  readonly experiment: Experiment;
  /** Names the bench in requests, since another one may follow it at the same address. */
  readonly feedId: string;
  /** Whether the server runs the simulator at the pace of its clock. */
  readonly isSimulated?: boolean;
  /** The cables that a person pulls. */
  readonly pulledByHand: readonly string[];
  /** Why the page cannot act at all, as a sentence; `null` if it can. */
  readonly refusal: string | null;
  /** The individual acts that the bench does not support. */
  readonly refusals: readonly Refusal[];
};

/** An act that the bench does not support. `why` is a sentence. */
export type Refusal = { readonly name: ActName; readonly target: string; readonly why: string };

/** The answer of the page's server to a request for the film. */
export type LivePart = {
  /** The part of the film that the page is missing. */
  readonly part: FilmPart;
  /** Whether there is more to fetch, so that the page should ask again at once. */
  readonly hasMore: boolean;
  /** The server has dropped everything before this time. If the page's film ends earlier, `part` starts a new one. */
  readonly fromUs: number;
  /** What a person should do now, such as pull a cable. */
  readonly request: PersonRequest | null;
  /** Why the latest act failed. */
  readonly notice: string | null;
  /** If the bench has ended, a message for the user. This is then the last part. */
  readonly ended: string | null;
};

/** A request to the person at the bench, in words, and the cable that it is about. */
export type PersonRequest = {
  readonly text: string;
  readonly task: { readonly cable: string; readonly to: "pull" | "plugIn" } | null;
};

/** The acts that no live bench supports, and why. */
export const simulatedActs: readonly ActName[] = ["writeAt", "readAt", "split", "handOver", "timeOut", "drop", "delay"];
export const onlySimulated = "Only a run that the page simulates can do this, not a live bench.";
