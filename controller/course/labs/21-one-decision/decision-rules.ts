/** Lab 21: the nodes' program, what they may decide, and their rules for playing by hand. */

import type { Json } from "../../../../device/json.ts";
import { keyOf } from "../../../../device/node/exact-json.ts";
import type { Body, Node, Program } from "../../../../device/node/index.ts";
import { type Host, type HostStart, hostOf, observer, type StartNode } from "../../../../sim/nodes/node-host.ts";
import { listed } from "../../../base/words.ts";
import type { Offer, PlayedRun, Rules } from "../../play/rules.ts";
import { unusedText } from "../../play/small-rules.ts";
import { functionOf, type Learner } from "../../script/learner.ts";
import { handlersFrom, learnersProgram } from "../../script/learners-program.ts";
import { substitutesOfNode } from "../../script/missing-globals.ts";
import type { Step } from "../../search/free-run.ts";
import { narratorOfTrace } from "../../search/run-story.ts";
import type { Narrate, RunRules } from "../../search/scenario.ts";
import { excerptOf, lined } from "../../trace/recording.ts";
import type { TracedMachine } from "../../trace/trace.ts";

/** A decision must be the very text that was proposed. */
export const oddValues = ["constructor", "0", "007", "null", "a:b, c", ` Seat "Ä|1", ${"and so on ".repeat(30)}`];
const hostileValues = [..."ABCDEFGHY", "", ...oddValues];

/** The learner's node, which reports its decisions to `onDecision`. */
export function decisionProgram(learner: Learner, onDecision: (id: string, value: unknown) => void): Program {
  Object.assign(learner.substitutes, substitutesOfNode);
  return (node) => {
    const create = functionOf<(node: Node, decide: (value: unknown) => void) => unknown>(learner, "default");
    const handlers = create(node, (value) => onDecision(node.id, value));
    return handlersFrom(handlers, ["propose"]);
  };
}

/** A node since its last start, which is also its view. `wanted` is the latest value that a client has proposed there. */
type Decider = { wanted: string | null; hasDecided: boolean };

/** Starts the nodes of a run, and follows their proposals and decisions, which outlast restarts. */
class Decisions {
  /** What is wrong with the first wrong decision. */
  problem: string | null = null;
  readonly #learner: Learner;
  readonly #narrate: Narrate | undefined;
  readonly #startHost: StartNode;
  readonly #deciders = new Map<string, Decider>();
  readonly #proposed = new Set<unknown>();
  readonly #byNode = new Map<string, { readonly value: unknown; readonly isWrong: boolean }>();
  /** By node: the first message that it has sent for each proposal and each timer. */
  readonly #attempts = new Map<string, Set<string>>();
  #reuse = "";
  #starts = 0;

  constructor(learner: Learner, narrate: Narrate | undefined) {
    this.#learner = learner;
    this.#narrate = narrate;
    const program = decisionProgram(learner, (id, value) => this.#add(id, value));
    this.#startHost = hostOf(learnersProgram(learner, program));
  }

  /** The seed depends only on the number of starts, so that a run is the same when it is taken over. */
  start(start: HostStart): Host {
    const { id, saved } = start;
    const host = this.#startHost({ ...start, seed: this.#starts++ });
    const [earlier, isRestart] = [new Set(this.#attempts.get(id)), this.#deciders.has(id)];
    const attempts = new Set(earlier);
    this.#attempts.set(id, attempts);
    const decider: Decider = { wanted: null, hasDecided: false };
    this.#deciders.set(id, decider);
    let startMs: number | undefined;
    const turn: Host["turn"] = ({ atMs, message }, done) => {
      if (message?.src === observer)
        return done({ messages: [{ src: id, dest: observer, body: { ...decider } }], wakeMs: null });
      if (isRestart && startMs === undefined)
        this.#narrate?.({ text: `${id} had saved ${excerptOf(saved)}.`, place: null });
      startMs ??= atMs;
      const isProposal = message?.src === "client";
      if (isProposal) decider.wanted = message.body["value"];
      if (isProposal) this.#proposed.add(decider.wanted);
      // In this lab, both clocks of a node begin at 0 with each start.
      const nowMs = atMs - startMs;
      host.turn({ atMs: nowMs, clockMs: nowMs, message }, (outcome) => {
        if ("error" in outcome) return done(outcome);
        const { messages, wakeMs } = outcome;
        const first = isProposal || message === null ? messages[0]?.body : undefined;
        if (first) attempts.add(keyOf(first));
        if (first && isProposal && earlier.has(keyOf(first))) this.#noteReuse(id, first);
        done({ ...outcome, wakeMs: wakeMs === null ? null : wakeMs - nowMs + atMs });
      });
    };
    return { ...host, turn };
  }

  /** Whether a node was asked since its last start, and has never decided. */
  isWaiting(id: string): boolean {
    return this.#deciders.get(id)?.wanted != null && !this.#byNode.has(id);
  }

  roleOf(id: string): NonNullable<TracedMachine["role"]> {
    const decision = this.#byNode.get(id);
    if (decision)
      return { text: `decided ${decisionText(decision.value)}`, look: decision.isWrong ? "wrong" : "strong" };
    return { text: this.isWaiting(id) ? `wants ${excerptOf(this.#deciders.get(id)?.wanted)}` : "undecided" };
  }

  #noteReuse(id: string, first: Body): void {
    this.#reuse = `, and ${id} has sent ${labelOf(first)} both before and after its restart`;
    this.#narrate?.({ text: `${id} sends ${labelOf(first)} again, as before its restart.`, place: null });
  }

  #add(id: string, value: unknown): void {
    const decider = this.#deciders.get(id);
    if (decider !== undefined) decider.hasDecided = true;
    const isProposed = this.#proposed.has(value);
    if (this.problem !== null || (isProposed && this.#byNode.get(id)?.value === value)) return;
    const text = `${id} decides ${decisionText(value)}`;
    const [other, decision] = [...this.#byNode].find(([, each]) => each.value !== value) ?? [];
    if (!isProposed) this.problem = `${text}, which no client has proposed.`;
    else if (decision)
      this.problem = `${text}, but ${other} has decided ${decisionText(decision.value)}${this.#reuse}.`;
    this.#byNode.set(id, { value, isWrong: this.problem !== null });
    this.#narrate?.({ text: `${text}.`, place: this.#learner.lineOf() });
  }
}

/** The rules of a run that is played by hand. */
export function decisionRules(learner: Learner): Rules {
  const rules = decisionRunRules(learner, narratorOfTrace(learner));
  return { ...rules, requestsAt: (node) => offersOf(node, ["A", "B"]), allowsRepeats: true, holdsOwnMessages: true };
}

/** The rules of a check's run. In the end, each running node must have a decision if it was asked since its last start. */
export function decisionRunRules(learner: Learner, narrate?: Narrate): RunRules {
  const decisions = new Decisions(learner, narrate);
  return {
    start: (start) => decisions.start(start),
    panelOf: (world, id) => ({ role: decisions.roleOf(id), ...savedLines(world.savedBy(id)) }),
    labelOf,
    view: { type: "view" },
    hasDuels: true,
    requestsAt(node, run) {
      const unused = unusedText(run, "value");
      return offersOf(node, [unused, unused, unused, ""]);
    },
    judge: () => decisions.problem,
    judgeEnd({ views, dead }, isIdle) {
      const stuck = [...views.keys()].filter((id) => !dead.has(id) && decisions.isWaiting(id));
      const reason = isIdle ? "no message is on its way, and no timer runs" : "the nodes keep trying in vain";
      const problem = `The network is calm, but there is no decision at ${listed(stuck)}: ${reason}.`;
      return stuck.length === 0 ? null : { problem, stuck, isStorm: !isIdle };
    },
  };
}

/** What clients can propose in a hostile run: a new value, or one of those that `proposal` chooses. */
export function hostileOffers(node: string, run: PlayedRun): readonly Offer[] {
  return offersOf(node, [unusedText(run, "value"), ...hostileValues]);
}

/** The step of a hostile run in which a client proposes this value. Default: a new one. */
export function proposal(node: string, value?: string): Step {
  return { kind: "request", node, offer: value === undefined ? 0 : 1 + hostileValues.indexOf(value) };
}

function offersOf(node: string, values: readonly string[]): readonly Offer[] {
  return values.map((value) => {
    const text = `A client proposes ${excerptOf(value)} at ${node}.`;
    return { label: `propose ${value}`, text, client: "client", body: { type: "propose", value } };
  });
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
