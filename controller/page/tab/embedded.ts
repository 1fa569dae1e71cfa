/** The JSON embedded in the page: the built-in benches and experiments, and the run that it opens with. */

import type { Bench, Replication } from "../../../hardware/model.ts";
import type { Experiment } from "../../experiment/model.ts";
import type { Conditions } from "../../experiment/session.ts";
import type { FilmPart } from "../film/film.ts";
import type { OpenedRun } from "../film/opened.ts";
import type { RunDescription } from "../worker/protocol.ts";

/** A run to show. `film` is `null` if the tab simulates it. */
export type FoundRun = { readonly run: RunDescription; readonly film: FilmPart | null };

export type Embedded = {
  readonly benches: readonly Bench[];
  readonly experiments: readonly Experiment[];
  /** Those of the stories, which an address may name too. */
  readonly unlisted?: Pick<Embedded, "benches" | "experiments">;
  /** By the name of an experiment from a campaign: the conditions under which it runs. */
  readonly conditions?: { readonly [Name in string]?: Conditions | undefined };
  /** The rules that can be broken, and what follows from that. */
  readonly mutants: readonly { readonly name: string; readonly consequence: string; readonly service?: string }[];
  /** The stored runs that the page contains: none, one, or two to compare. */
  readonly contained: readonly FoundRun[];
};

/** Opens another run. Omitted parts stay as they are. */
export type OpenRun = (choice: {
  readonly bench?: string;
  readonly experiment?: string;
  readonly seed?: number;
  readonly mutant?: string | null;
  readonly electionMs?: number;
  readonly replication?: Replication | null;
  readonly paper?: boolean;
}) => void;

/** Reads what the page offers. Benches and experiments of contained runs come first, since an address may name them. */
export function readEmbedded(): Embedded {
  const embedded = readOffered();
  const opened = [readOpened(), readJson("beside") as OpenedRun | null];
  const contained = opened.flatMap((each) => (each === null || each.kind === "live" ? [] : [{ film: null, ...each }]));
  const runs = contained.map(({ run }) => run);
  return {
    ...embedded,
    benches: unique([...runs.map(({ bench }) => bench), ...embedded.benches]),
    experiments: unique([...runs.map(({ experiment }) => experiment), ...embedded.experiments]),
    contained,
  };
}

/** Reads what every page offers. */
export function readOffered(): Omit<Embedded, "contained"> {
  return readJson("ready") as Omit<Embedded, "contained">;
}

/** Removes duplicates by name, keeping the first. */
function unique<Named extends { readonly name: string }>(all: readonly Named[]): readonly Named[] {
  return all.filter(({ name }, at) => all.findIndex((other) => other.name === name) === at);
}

/** Reads the run with which the page opens; `null` if it contains none. */
export function readOpened(): OpenedRun | null {
  return readJson("opened") as OpenedRun | null;
}

function readJson(id: string): unknown {
  return JSON.parse(document.getElementById(id)?.textContent ?? "null");
}
