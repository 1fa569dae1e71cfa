/** Checks of candidates that elect their leader through a coordination service. */

import type { Body, Handlers, Message, Node, Program } from "../../../../device/node/index.ts";
import type { Judge, SmallCase, SmallRun } from "../../../../sim/nodes/surprises.ts";
import { count, listed } from "../../../base/words.ts";
import type { Check, Problem } from "../../check.ts";
import type { Deed, Narrator } from "../../narration/surprise-story.ts";
import type { Offer, PlayedRun } from "../../play/rules.ts";
import { type LongCase, sizesUpTo } from "../../scenes/long-case.ts";
import { boardsOf } from "../../scenes/scene.ts";
import { ScriptedRun } from "../../scenes/scripted-run.ts";
import { surpriseCheck } from "../../scenes/surprise-check.ts";
import { functionOf, type Learner, LearnerMistake } from "../../script/learner.ts";
import { learnersProgram } from "../../script/learners-program.ts";
import { printed } from "../../script/printed.ts";
import type { RandomSetup, Setup } from "../../search/scenario.ts";
import { excerptOf, lined } from "../../trace/recording.ts";
import type { Looks } from "../../trace/world-recording.ts";
import type { Entries } from "../../types.ts";
import { type ServiceAnswer, serviceName, startService } from "./election-service.ts";

/** Between two deaths, the others have time to elect a new leader. */
const pauseMs = 10_000;

/** Only candidates that poll get this far in a small case. A search of all their requests would take hours. */
const eventsMax = 2_000;

/** Creates a check with candidates that die one after the other. */
export function electionCheck(judge: (run: SmallRun, isOver?: boolean) => Problem | null): Check {
  return surpriseCheck({
    program: programOf,
    cases: [
      // First the leader dies, then one that waits, then the next leader.
      { ...caseOf(5, ["n1", "n3", "n2"]), surprisesMax: 2 },
      // The candidates that wait die first.
      { ...caseOf(5, ["n4", "n3", "n2", "n1"]), surprisesMax: 1 },
    ],
    longCases: [lastSurvivor(judge, "from the back"), lastSurvivor(judge, "from the front")],
    random: {
      runs: { early: 30, late: 4_000 },
      setups: [
        setupOf(3),
        setupOf(4, 8),
        setupOf(5),
        setupOf(7),
        setupOf(3),
        setupOf(4),
        setupOf(5, 98),
        setupOf(7, 7),
      ],
      faults: [],
      isPrompt: isRoutine,
    },
    judge: (run) =>
      run.log.length > eventsMax ? "The candidates never stop sending requests while they wait." : judge(run),
    byHand: { requestsAt, judge },
    narrator,
    looks,
  });
}

/** All candidates but the last one die. One of the two orders wakes it up at almost each death, while n2 still waits for n1. */
function lastSurvivor(judge: Judge<Problem>, order: "from the back" | "from the front"): LongCase {
  return {
    sizes: sizesUpTo(120),
    run(learner, candidates) {
      const ids = boardsOf(candidates);
      const run = new ScriptedRun(learner, programOf(learner, false), [...ids, serviceName]);
      const deaths = order === "from the front" ? ids.slice(0, -1) : [...ids.slice(2, -1).reverse(), "n1", "n2"];
      for (const node of deaths) run.request(node, { type: "die" });
      return run.finding(judge, [
        `${count(candidates, "candidate")} start, from n1 to ${ids.at(-1)}.`,
        `All but ${ids.at(-1)} die, one after the other: first ${deaths[0]}, then ${deaths[1]}, and so on.`,
      ]);
    },
  };
}

function programOf(learner: Learner, isShown: boolean, firstNumber?: Setup["given"]): Program {
  const start: Program = (node) =>
    node.id === serviceName ? startService(node, Number(firstNumber ?? 0)) : startCandidate(learner, node, isShown);
  return learnersProgram(learner, start, isShown);
}

function caseOf(candidates: number, deaths: readonly string[]): SmallCase {
  return {
    ids: [...boardsOf(candidates), serviceName],
    clients: [deaths.map((node) => ({ node, body: { type: "die" }, pauseMs }))],
    surprises: ["late"],
    view: { type: "view" },
    isRoutine,
  };
}

/** @param given The first number of a sequential entry. A few candidates then reach a number with one more digit. */
function setupOf(candidates: number, given = 0): RandomSetup {
  return { ids: [...boardsOf(candidates), serviceName], given, stepsMax: 7 * candidates, requestsMax: candidates };
}

/** A late answer only delays the request that follows it. The other two messages are the lab's own. */
function isRoutine({ src, body }: Message): boolean {
  return src === serviceName || body.type === "leads" || body.type === "end";
}

/** One candidate survives. Requests can be late for any time, so a death does not wait for them. */
function requestsAt(node: string, { ids, calls }: PlayedRun): readonly Offer[] {
  const alive = ids.filter((id) => id !== serviceName && !calls.some((call) => call.node === id));
  const offer = { label: "die", text: `The computer of ${node} fails.`, body: { type: "die" } };
  return alive.length > 1 && alive.includes(node) ? [offer] : [];
}

/** Two candidates never lead at the same time, and one of the survivors leads in the end. */
export const judgeLeaders = ({ log, views }: SmallRun, isOver = true): Problem | null => {
  const alive = new Set([...views.keys()].filter((node) => node !== serviceName));
  let leader: string | null = null;
  for (const event of log) {
    if (event.kind !== "message") continue;
    const { by, message } = event;
    if (message.body.type === "leads") {
      if (leader !== null && leader !== by) return `${by} leads, although ${leader} already does.`;
      leader = by;
    } else if (message.body.type === "end") {
      alive.delete(by);
      if (leader === by) leader = null;
    }
  }
  if (!isOver || leader !== null) return null;
  const stuck = [...alive];
  return { problem: `In the end none of the surviving candidates leads: ${listed(stuck)}.`, stuck };
};

/** The death of a candidate wakes up at most one other. */
export const judgeWaking: Judge = ({ log }) => {
  const woken = new Map<string, Set<string>>();
  for (const event of log) {
    if (event.kind !== "message") continue;
    const { cause } = event.message.body as Partial<ServiceAnswer>;
    if (cause !== undefined) woken.set(cause, (woken.get(cause) ?? new Set()).add(event.message.dest));
  }
  for (const [dead, names] of woken) {
    if (names.size <= 1) continue;
    return `${dead} died, and the service woke up ${count(names.size, "candidate")}: ${listed([...names])}.`;
  }
  return null;
};

/** Passes the service to the learner's function, and records what the candidate does. */
function startCandidate(learner: Learner, node: Node, isShown: boolean): Handlers {
  const callbacks: ((answer: ServiceAnswer) => void)[] = [];
  let isDead = false;
  let deed: (Deed & { readonly number: number }) | null = null;
  let place: string | null = null;

  function note(label: string, text: string): void {
    deed = { label, text, number: (deed?.number ?? 0) + 1 };
    place = null;
  }

  function ask(body: Body, then: (answer: ServiceAnswer) => void): void {
    callbacks.push(then);
    node.send(serviceName, { ...body, call: callbacks.length - 1 });
  }

  const entries: Entries = {
    create(name, kind, then) {
      needFunction("create", then);
      needName("create", name);
      ask({ type: "create", name, ...kind }, (answer) => then(answer.name ?? name, answer.isNew === true));
    },
    list(then) {
      needFunction("list", then);
      ask({ type: "list" }, ({ names = [] }) => then([...names]));
    },
    watch(name, then) {
      needFunction("watch", then);
      needName("watch", name);
      ask({ type: "watch", name }, () => then());
    },
  };
  const lead = () => {
    note("leads", "leads");
    place = isShown ? learner.lineOf() : null;
    node.send(serviceName, { type: "leads" });
  };
  functionOf<(entries: Entries, lead: () => void) => void>(learner, "default")(entries, lead);

  return {
    view: () => (deed === null ? {} : { deed, place }),
    answer(body) {
      if (isDead) return;
      const answer = body as ServiceAnswer;
      if (answer.cause !== undefined) note("up", `wakes up, because ${answer.cause} has died`);
      callbacks[answer.call]?.(answer);
    },
    die() {
      isDead = true;
      note("dies", "dies, and the service removes its ephemeral entries");
      node.send(serviceName, { type: "end" });
      return {};
    },
  };
}

const looks: Looks = {
  panelOf(world, id) {
    if (id === serviceName) return lined(...(world.peek(id, { type: "entries" })?.["names"] ?? []).map(excerptOf));
    const label = world.peek(id, { type: "view" })?.["deed"]?.label;
    if (label === "dies") return { look: "off", ...lined() };
    return label === "leads" ? { look: "strong", ...lined("leads") } : lined("waits");
  },
  // Names each answer of the service after its content, and leaves out the number that connects it to its request.
  inOwnWords({ call: _call, msg_id: _id, in_reply_to: _to, ...body }) {
    if (body.type === "end") return { type: "session ends" };
    if (body.type !== "answer") return body;
    const created = body["isNew"] === true ? "created" : "exists";
    return { ...body, type: "names" in body ? "entries" : "isNew" in body ? created : "entry is gone" };
  },
};

function needFunction(name: string, then: unknown): void {
  if (typeof then === "function") return;
  throw new LearnerMistake(`The last argument of \`${name}\` must be a function. It is called with the answer.`);
}

function needName(name: string, given: unknown): void {
  if (typeof given === "string") return;
  throw new LearnerMistake(`\`${name}\` needs a name, such as "candidate-", but got ${printed([given])}.`);
}

const narrator: Narrator = {
  view: (_before, { deed }) => deed ?? null,
  topic: ({ body }: Message) => `the request "${body.type}"`,
};
