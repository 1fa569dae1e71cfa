/** The labs' answers as bundles, and a user who acts at random. */

import { readdirSync, readFileSync } from "node:fs";
import { createRandom } from "../../../device/random.ts";
import type { Check } from "../../course/check.ts";
import { applyPatch } from "../../course/patch.ts";
import { Playground } from "../../course/play/playground.ts";
import { type Bundle, loadLearner } from "../../course/script/learner.ts";
import { translate } from "../../course/script/translate.ts";
import type { Action, Choices, Play } from "../../course/trace/play.ts";
import type { Trace } from "../../course/trace/trace.ts";
import { readTabLabs } from "../lab-files.ts";

/** The labs that run in a browser. */
export const labs = readTabLabs().filter(({ needsTerminal }) => !needsTerminal);

/** A lab's model answer, or another one such as `wrong/votes-twice.patch`. */
export function answerOf(lab: number, file?: string): string {
  const answer = labs.find(({ number }) => number === lab)?.answer ?? "";
  if (file === undefined) return answer;
  const folder = readdirSync("docs/labs").find((name) => Number.parseInt(name, 10) === lab);
  const text = readFileSync(`docs/labs/${folder}/${file}`, "utf8");
  const base = /changes: ([^\s,]+)/.exec(text)?.[1];
  return file.endsWith(".patch") ? applyPatch(answerOf(lab, base), text) : text;
}

/** Throws at a syntax error. */
export function bundleOf(source: string): Bundle {
  const bundle = translate("own.ts", source);
  if ("problem" in bundle) throw new Error(bundle.problem);
  return bundle;
}

/** Takes random choices after `from`. Default: from the start of an ordinary run. A quiet step has up to `eventsMax` events. */
export function playAtRandom(
  { playing }: Check,
  bundle: Bundle,
  seed: number,
  actions: number,
  from?: Play,
  eventsMax = 1,
): Trace {
  if (playing === undefined) throw new RangeError("This check has no nodes.");
  const random = createRandom(seed);
  const play = from ?? { ...playing.usual, seed, moves: [] };
  const playground = new Playground(playing.rulesOf(loadLearner(bundle), play), play);
  // Each run has its own share of quiet steps, without which faults would prevent all progress.
  const quietShare = random.between(3, 9);
  for (let left = actions; left > 0; left -= 1) {
    const kinds = actionsByKind(playground.choices).filter(({ length }) => length > 0);
    if (!random.chance(quietShare, 10)) playground.take(random.pick(random.pick(kinds)));
    else for (let event = 0; event <= left % eventsMax; event += 1) playground.take({ kind: "next" });
  }
  return playground.end();
}

function actionsByKind({ nodes, messages, allowsRepeats }: Choices): readonly (readonly Action[])[] {
  const fates = ["deliver", "drop", "delay", allowsRepeats ? "repeat" : "deliver"] as const;
  return [
    [{ kind: "reconnect" }],
    nodes.map(({ node, cable }) => ({ kind: cable, node })),
    nodes.flatMap(({ node, power }) => (power === null ? [] : { kind: power, node })),
    nodes.flatMap(({ node, power }) => (power === "restart" ? { kind: power, node } : [])),
    nodes.flatMap(({ node, timerMs }) => (timerMs === null ? [] : { kind: "timer", node })),
    ...nodes.map(({ requests }) => requests.map(({ action }) => action)),
    ...fates.map((kind) => messages.map(({ id }) => ({ kind, message: id }))),
  ];
}
