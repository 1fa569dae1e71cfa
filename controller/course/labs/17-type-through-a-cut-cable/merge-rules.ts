/** Lab 17: nodes that each hold a copy of the learner's data type, and send it on request. */

import type { Body, Program } from "../../../../device/node/index.ts";
import { hostOf } from "../../../../sim/nodes/node-host.ts";
import { sendOffers } from "../../play/exchanges.ts";
import type { Offer, PlayedRun, Rules } from "../../play/rules.ts";
import { orStop, Stop } from "../../scenes/caller.ts";
import { yearMs } from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import type { Learner } from "../../script/learner.ts";
import type { Narrate, Setup } from "../../search/scenario.ts";
import type { Play } from "../../trace/play.ts";
import { lined } from "../../trace/recording.ts";
import * as copies from "./merge-run.ts";

/** The `given` of a run in which each letter is typed beside the latest one that its node shows, and copies arrive at once. */
export const crowded = "crowded";
/** Well below the 20 letters in a row that the task allows there, since random numbers can run out by bad luck. */
const crowdedLettersMax = 12;

/** The rules of one run. Unless it is crowded, `given` is the number of all nodes, of which only `ids` act. */
export function mergeRules(learner: Learner, name: copies.TypeName, { ids, given }: Setup, narrate?: Narrate): Rules {
  const { journal } = learner;
  const pairs = new Map<string, copies.Pair>();
  const shownAt = (id: string) => pairs.get(id)?.value ?? "";
  const sendings: copies.Sent[] = [];
  let problem: string | null = null;
  const [nodes, offersOf] = given === crowded ? [ids.length, crowdedOffers] : [Number(given), editOffers];
  if (nodes !== ids.length) narrate?.({ text: `There are ${nodes} nodes. The others do nothing.`, place: null });

  const program: Program = (node) => {
    const pair = copies.createPair(learner, name, node.id, nodes);
    pairs.set(node.id, pair);
    problem ??= copies.problemOfNew(name, pair);

    function take(step: copies.Step, sender?: copies.Sent): void {
      const before = pair.value;
      copies.apply(pair, step, sender);
      narrate?.({ text: `${node.id} shows ${copies.textOf(pair.value)}.`, place: null });
      problem ??= copies.problemOf(pair, before, sender, step);
    }

    /** The check does not make this call, so neither its prints nor its failure belong to the run. */
    function showState(): void {
      const state = journal.muted(() => orStop(pair.copy.state));
      if (!(state instanceof Stop)) node.save(state);
    }

    showState();
    return {
      edit({ action }) {
        const step: copies.Step = [node.id, ...(action as copies.Action)];
        if (copies.isPossible(step, pair.value)) take(step);
        else journal.recording?.tell("This edit is not possible this time.");
        node.save(pair.copy.state());
      },
      wait({ years }) {
        pair.copy.advance(years * yearMs);
        showState();
      },
      send({ to }) {
        const sent = copies.sentBy(pair);
        node.send(to, { type: "copy", id: sendings.push(sent), state: sent.state });
      },
      copy({ id }, { src }) {
        if (given === crowded) narrate?.({ text: `${node.id} receives the copy of ${src} at once.`, place: null });
        take([node.id, "merge", src], sendings[id - 1]);
        showState();
      },
    };
  };
  return {
    start: hostOf(program),
    client: "person",
    panelOf: (_world, id) => lined(`shows ${copies.textOf(shownAt(id))}`),
    labelOf,
    inOwnWords: ({ id: _id, years: _years, ...body }) => body,
    requestsAt: (node, run) => [...sendOffers(node, ids), ...offersOf(name, node, shownAt(node), run)],
    judge: () => problem,
    allows: () => false,
    allowsRepeats: true,
  };
}

/** An ordinary run: two nodes edit at the same time, and then all receive their copies. */
export function usualMerge(name: copies.TypeName): Omit<Play, "seed"> {
  const { actionsAt } = copies.types[name];
  const edits = ["n1", "n2"].flatMap((node, at) => actionsAt("", at).map((action): copies.Step => [node, ...action]));
  const merges = copies.exchanges(boardsOf(3)).filter(([, , from]) => from !== "n3");
  return copies.playOfSteps(3, [...edits, ...merges.map((step): copies.Step => [...step, edits.length - 1])]);
}

/** The model of a text cannot tell equal letters apart. So each edit has a new letter, and none follows a repeated one. */
function editOffers(name: copies.TypeName, node: string, shown: copies.Value, { calls }: PlayedRun): Offer[] {
  const typed = calls.flatMap(({ body }) => body["action"]?.[2] ?? []);
  const unused = [...copies.alphabet].findIndex((letter) => !typed.includes(letter));
  if (unused < 0 || new Set(typed).size < typed.length) return [];
  const { actionsAt, describe } = copies.types[name];
  return actionsAt(shown, unused).map((action) => {
    const body = copies.editRequest(action);
    return { label: labelOf(body), text: `${describe([node, ...action])}.`, body };
  });
}

function crowdedOffers(name: copies.TypeName, node: string, shown: copies.Value, run: PlayedRun): Offer[] {
  const typed = run.calls.flatMap(({ body }) => body["action"]?.[2] ?? []);
  if (typed.length >= crowdedLettersMax) return [];
  const latest = String(shown).indexOf(typed.findLast((letter) => String(shown).includes(letter)) ?? "");
  return editOffers(name, node, shown, run).filter(({ body }) => {
    const [method, position] = body["action"];
    return method === "insert" && (position === latest || position === latest + 1);
  });
}

function labelOf({ type, to, action }: Body): string {
  if (type === "wait") return "a year passes";
  if (type !== "edit") return type === "send" ? `send to ${to}` : "copy";
  const [method, position, letter] = action;
  if (typeof position !== "number") return action.join(" ");
  return method === "insert" ? `insert ${letter} at ${position}` : `remove at ${position}`;
}
