/** Lab 21: the nodes' program, what they may decide, and their rules for playing by hand. */

import type { Json } from "../../../../device/json.ts";
import { keyOf } from "../../../../device/node/exact-json.ts";
import type { Body, Message, Node, Program } from "../../../../device/node/index.ts";
import { hostOf } from "../../../../sim/nodes/node-host.ts";
import { listed } from "../../../base/words.ts";
import type { Offer, Rules } from "../../play/rules.ts";
import { unusedText } from "../../play/small-rules.ts";
import { functionOf, type Learner } from "../../script/learner.ts";
import { handlersFrom, learnersProgram } from "../../script/learners-program.ts";
import { substitutesOfNode } from "../../script/missing-globals.ts";
import { narratorOfTrace } from "../../search/run-story.ts";
import type { Narrate, RunRules } from "../../search/scenario.ts";
import { excerptOf, lined } from "../../trace/recording.ts";
import type { TracedMachine } from "../../trace/trace.ts";

/** The learner's node, which reports its decisions to `onDecision`. */
export function decisionProgram(learner: Learner, onDecision: (id: string, value: unknown) => void): Program {
  Object.assign(learner.substitutes, substitutesOfNode);
  return (node) => {
    const create = functionOf<(node: Node, decide: (value: unknown) => void) => unknown>(learner, "default");
    const handlers = create(node, (value) => onDecision(node.id, value));
    return handlersFrom(handlers, ["propose"]);
  };
}

/** The proposals and decisions of a run. They outlast restarts. */
export class Decisions {
  readonly proposed = new Set<unknown>();
  readonly byNode = new Map<string, unknown>();
  /** By node: the first messages of its attempts, since its last start and before that. */
  readonly #attempts = new Map<string, { readonly own: Body[]; readonly earlier: readonly Body[] }>();
  #reuse = "";

  /** Call before a node starts. */
  start(id: string): void {
    const { own = [], earlier = [] } = this.#attempts.get(id) ?? {};
    this.#attempts.set(id, { own: [], earlier: [...earlier, ...own] });
  }

  /** Notes what a node sends for a proposal. Returns a sentence if it began with the same message before a restart, or `null`. */
  attempt(id: string, [first]: readonly Message[]): string | null {
    const attempts = this.#attempts.get(id);
    if (first === undefined || attempts === undefined) return null;
    attempts.own.push(first.body);
    if (!attempts.earlier.some((body) => keyOf(body) === keyOf(first.body))) return null;
    this.#reuse = `${id} has sent ${labelOf(first.body)} both before and after its restart`;
    return `${id} sends ${labelOf(first.body)} again, as before its restart.`;
  }

  /** Notes a decision. Returns it in words, with what is wrong with it; `null` if it is nothing new. */
  add(id: string, value: unknown): { readonly text: string; readonly problem: string | null } | null {
    if (this.proposed.has(value) && this.byNode.get(id) === value) return null;
    const text = `${id} decides ${decisionText(value)}`;
    const other = [...this.byNode].find(([, decided]) => decided !== value);
    this.byNode.set(id, value);
    const cause = this.#reuse && `, and ${this.#reuse}`;
    const conflict =
      other === undefined ? null : `${text}, but ${other[0]} has decided ${decisionText(other[1])}${cause}.`;
    return {
      text: `${text}.`,
      problem: this.proposed.has(value) ? conflict : `${text}, which no client has proposed.`,
    };
  }
}

/** The rules of a run that is played by hand. */
export function decisionRules(learner: Learner): Rules {
  const { watch, ...rules } = decisionRunRules(learner, narratorOfTrace(learner));
  return {
    ...rules,
    requestsAt: () => ["A", "B"].map(offerOf),
    judge: watch,
    allowsRepeats: true,
    holdsOwnMessages: true,
  };
}

/** The rules of a random run. Its judge demands a decision at each running node that was asked since its last start. */
export function decisionRunRules(learner: Learner, narrate?: Narrate) {
  const asked = new Set<string>();
  const decisions = new Decisions();
  const roles = new Map<string, NonNullable<TracedMachine["role"]>>();
  let problem: string | null = null;
  let starts = 0;
  const program = decisionProgram(learner, (id, value) => {
    const decision = decisions.add(id, value);
    if (decision === null) return;
    problem ??= decision.problem;
    roles.set(id, { text: `decided ${decisionText(value)}`, look: problem === null ? "strong" : "wrong" });
    narrate?.({ text: decision.text, place: learner.lineOf() });
  });
  const startHost = hostOf(learnersProgram(learner, program));
  return {
    start(start) {
      decisions.start(start.id);
      asked.delete(start.id);
      if (!decisions.byNode.has(start.id)) roles.delete(start.id);
      // The same seeds as in `DecisionRun`.
      const host = startHost({ ...start, seed: starts++ });
      const turn: typeof host.turn = (input, done) => {
        if (input.message?.src === "client") {
          const { value } = input.message.body;
          decisions.proposed.add(value);
          asked.add(start.id);
          if (!decisions.byNode.has(start.id)) roles.set(start.id, { text: `wants ${excerptOf(value)}` });
        }
        host.turn(input, (outcome) => {
          const isAttempt = input.message?.src === "client" && "messages" in outcome;
          const reuse = isAttempt ? decisions.attempt(start.id, outcome.messages) : null;
          if (reuse !== null) narrate?.({ text: reuse, place: null });
          done(outcome);
        });
      };
      return { ...host, turn };
    },
    panelOf: (world, id) => ({ role: roles.get(id) ?? { text: "undecided" }, ...savedLines(world.savedBy(id)) }),
    labelOf,
    requestsAt: (_node, run) => [offerOf(unusedText(run, "value"))],
    watch: () => problem,
    judge({ dead }) {
      const stuck = [...asked].filter((id) => !dead.has(id) && !decisions.byNode.has(id));
      return stuck.length === 0
        ? null
        : { problem: `The network is calm, but there is no decision at ${listed(stuck)}.`, stuck };
    },
  } satisfies RunRules;
}

function offerOf(value: string): Offer {
  return { label: `propose ${value}`, client: "client", body: { type: "propose", value } };
}

/** The part of a panel that shows the first fields of a saved state. */
export function savedLines(saved: Json): Partial<TracedMachine> {
  const fields = Object.entries(typeof saved === "object" && !Array.isArray(saved) ? (saved ?? {}) : { saved });
  return lined(...fields.slice(0, 3).map(([name, value]) => `${name}: ${valuesOf(value)}`));
}

/** The notation of the course's story on Paxos: `promise 5: "A" in 3` reports that "A" was accepted in ballot 3. */
function labelOf({ type, ballot, ...fields }: Body): string {
  const content = valuesOf(fields);
  if (ballot === undefined) return `${type} ${content}`.trim();
  return `${type} ${valuesOf(ballot)}${content && `: ${content}`}`;
}

/** Leaves out the names of fields. A proposal reads `"A" in 3`. */
function valuesOf(given: unknown): string {
  if (typeof given !== "object" || given === null) return excerptOf(given);
  const parts = Object.values(given).map(valuesOf);
  const isProposal = "ballot" in given && "value" in given && parts.length === 2;
  return isProposal ? `${valuesOf(given.value)} in ${valuesOf(given.ballot)}` : parts.join(" ");
}

/** JSON would show a missing value as `null`. */
function decisionText(value: unknown): string {
  return value === undefined ? "undefined" : excerptOf(value);
}
