/** Checks for a store whose clients hold a lock, but may stall until another client has acquired it. */

import type { Handlers, Message, Node, Request } from "../../../../device/node/index.ts";
import type { SmallCase, SmallRun, SurpriseKind } from "../../../../sim/nodes/surprises.ts";
import { count } from "../../../base/words.ts";
import type { Check, Problem } from "../../check.ts";
import type { Deed, Narrator } from "../../narration/surprise-story.ts";
import type { Offer, PlayedRun } from "../../play/rules.ts";
import { type LongCase, sizesUpTo } from "../../scenes/long-case.ts";
import { wrongResult } from "../../scenes/results.ts";
import { ScriptedRun } from "../../scenes/scripted-run.ts";
import { surpriseCheck } from "../../scenes/surprise-check.ts";
import { functionOf, type Learner, LearnerMistake, withFunctions } from "../../script/learner.ts";
import { learnersProgram } from "../../script/learners-program.ts";
import { lined } from "../../trace/recording.ts";
import type { Store } from "../../types.ts";

/** The clients, in the order in which they get the lock, and their tokens. */
const holders = ["Anna", "Ben", "Cleo"];
const usualTokens = [33, 34, 100];
/** These are out of order as texts, and do not fit into 32 bits. */
const unusualTokens = [9, 5_000_000_000, 10_000_000_000];
const unusualPayments = [
  [10, -10],
  [0, 2.5],
  [-7, 1],
];

/** A client that is silent this long loses the lock to the next one. */
const silenceMaxMs = 20_000;

/** The store's answer to a client. */
type Answer = {
  readonly type: "answer";
  readonly op: "read" | "write";
  readonly token: number;
  /** The balance that was read or written; `null` if the store refused. */
  readonly balance: number | null;
  /** The payment that a write adds. */
  readonly amount: number;
};

type FenceOptions = {
  readonly surprises: readonly SurpriseKind[];
  /** Whether the balance must contain every payment that the store has accepted. */
  readonly isSumChecked: boolean;
};

/** The check that the store accepts no write of an earlier holder after one of a later holder. */
export function fenceCheck({ surprises, isSumChecked }: FenceOptions): Check {
  const caseOf = (payments: readonly (readonly number[])[], tokens = usualTokens): SmallCase => ({
    ids: [...holders.slice(0, payments.length), "store"],
    clients: payments.map((amounts, turn) =>
      amounts.map((amount, place) => {
        const body = { type: "pay", token: tokens[turn], amount };
        return { node: holders[turn] ?? "", body, pauseMs: place === 0 ? turn * silenceMaxMs : 0 };
      }),
    ),
    surprises,
    restarting: ["store"],
    view: { type: "view" },
    isRoutine: isAnswer,
  });
  // The lab's question is about a late write. A late read fails too, but loses no payment.
  const lateWrite = { ...caseOf([[10], [5]]), isRoutine: ({ body }: Message) => body.type !== "write" };
  const restarts = surprises.includes("restarts");
  return surpriseCheck({
    program: (learner, isShown) =>
      learnersProgram(learner, (node) =>
        node.id === "store" ? startStore(learner, node, isShown) : startClient(node),
      ),
    cases: [
      { ...lateWrite, surprisesMax: isSumChecked ? 0 : 1 },
      { ...caseOf([[10, 20], [5]]), surprisesMax: 3 },
      { ...caseOf([[10], [5], [7]]), surprisesMax: 3 },
      { ...caseOf(unusualPayments, unusualTokens), surprisesMax: 2 },
      // The same write twice is no duplicate if a refund lies between.
      { ...caseOf([[5, -5, 5, -5, 1], [1]]), surprisesMax: 1 },
    ],
    longCases: [oldWrite(restarts, isSumChecked)],
    random: {
      runs: restarts ? { early: 600, late: 1_000 } : { early: 30, late: 300 },
      setups: [{ ids: [...holders, "store"], stepsMax: 30, requestsMax: 9 }],
      faults: restarts ? ["restart"] : [],
      restarting: ["store"],
      isPrompt: isAnswer,
      requestsAt: (node, run) => [10, -10, 0].flatMap((amount) => requestsAt(node, run, amount)),
    },
    judge: (run) => judge(run, isSumChecked),
    byHand: { requestsAt, isTooEarly, judge: (run) => judge(run, isSumChecked) },
    narrator,
    looks: {
      panelOf(world, id) {
        const { label = "", isBalance = false } = world.peek(id, { type: "view" })?.["deed"] ?? {};
        return lined(isBalance ? `balance ${label}` : label);
      },
    },
  });
}

/** A late answer only delays the request that follows it, and a lost one only ends the client's payments. */
function isAnswer({ src }: Message): boolean {
  return src === "store";
}

/** Anna's write arrives when a store with a bounded memory has forgotten that her token is old. */
function oldWrite(restarts: boolean, isSumChecked: boolean): LongCase {
  return {
    sizes: sizesUpTo(1_100),
    run(learner, later) {
      const program = learnersProgram(learner, (node) => startStore(learner, node, false));
      const run = new ScriptedRun(learner, program, ["store"]);
      const read = (client: string, token: number) => run.request("store", { type: "read", token }, client);
      const write = (client: string, token: number, balance: number) =>
        run.request("store", { type: "write", token, amount: 1, balance }, client);
      read("Anna", 1);
      for (let turn = 1; turn <= later; turn += 1) {
        const client = turn % 2 === 1 ? "Ben" : "Cleo";
        read(client, 1 + turn);
        write(client, 1 + turn, turn);
      }
      run.passYear();
      if (restarts) run.restart("store");
      write("Anna", 1, 1);
      return run.finding(
        (ended) => judge(ended, isSumChecked),
        [
          "Anna has the lock, with token 1. She reads the balance, and her write is late.",
          `Ben and Cleo get the lock in turn, ${count(later, "time")} in all, and add a payment each time.`,
          "A year passes.",
          ...(restarts ? ["store restarts, without what it had not saved."] : []),
          "Anna's write arrives.",
        ],
      );
    },
  };
}

/** A client pays with the token that it has, or first takes the lock. It waits for the end of each payment. */
function requestsAt(node: string, { calls }: PlayedRun, amount = 10): readonly Offer[] {
  const last = calls.findLast((call) => call.node === node);
  if (node === "store" || last?.answer === null) return [];
  const token = last?.body["token"] ?? Math.max(0, ...calls.map(({ body }) => body["token"])) + 1;
  const text = `${node} wants to add ${amount}, with token ${token}.`;
  return [{ label: `pay ${amount} with token ${token}`, text, body: { type: "pay", token, amount, msg_id: 1 } }];
}

function isTooEarly(node: string, _request: unknown, { calls }: PlayedRun): boolean {
  return node !== "store" && calls.some((call) => call.node === node && call.answer === null);
}

/** A client reads the balance, adds its payment, and writes the sum. It stops when the store refuses. */
function startClient(node: Node): Handlers {
  let token = 0;
  let payment: { readonly amount: number; readonly request: Request } | null = null;
  let isRefused = false;
  return {
    view: () =>
      payment === null ? {} : { deed: { label: `token ${token}`, text: `has the lock, with token ${token}` } },
    pay({ amount, token: given }, request) {
      if (isRefused) return {};
      token = given;
      payment = { amount, request };
      node.send("store", { type: "read", token });
      return;
    },
    answer({ op, balance }) {
      if (payment === null) return;
      const { amount, request } = payment;
      isRefused = balance === null;
      if (op === "write" || isRefused) node.reply(request, {});
      else node.send("store", { type: "write", token, amount, balance: balance + amount });
    },
  };
}

/** Wraps the learner's store in message handlers, and records what it does. */
function startStore(learner: Learner, node: Node, isShown: boolean): Handlers {
  const store = withFunctions(functionOf<(node: Node) => Store>(learner, "default")(node), ["read", "write"]);
  let deed: (Deed & { readonly number: number; readonly isBalance: boolean }) | null = null;
  let place: string | null = null;

  function note(label: string, text: string, { isBalance = false } = {}): void {
    deed = { label, text, isBalance, number: (deed?.number ?? 0) + 1 };
    place = isShown ? learner.lineOf() : null;
  }

  return {
    view: () => (deed === null ? {} : { deed, place }),
    read({ token }, { src }) {
      const balance = store.read(token);
      if (typeof balance !== "number" && balance !== false) {
        throw wrongResult("read", balance, "the balance, or `false` to refuse");
      }
      if (balance === false) note("refuses", `refuses ${src}'s read`);
      const read = balance === false ? null : balance;
      node.send(src, { type: "answer", op: "read", token, balance: read, amount: 0 } satisfies Answer);
    },
    write({ token, amount, balance }, { src }) {
      const isTaken = store.write(token, balance);
      if (typeof isTaken !== "boolean") {
        throw new LearnerMistake("`write` must return `true`, or `false` to refuse.");
      }
      if (isTaken) note(`${balance}`, `accepts the balance ${balance} from ${src}`, { isBalance: true });
      else note("refuses", `refuses ${src}'s write of ${balance}`);
      const answer: Answer = { type: "answer", op: "write", token, balance: isTaken ? balance : null, amount };
      node.send(src, answer);
    },
  };
}

/** Checks the store's answers in order, including those that were lost. */
function judge({ log }: SmallRun, isSumChecked: boolean): Problem | null {
  let balance = 0;
  let newestToken = 0;
  let lastWrite = { token: 0, client: "" };
  for (const event of log) {
    if (event.kind !== "message" || event.by !== "store") continue;
    const { dest: client, body } = event.message;
    const { op, token, amount, balance: next } = body as Answer;
    newestToken = Math.max(newestToken, token);
    if (next === null) {
      if (token < newestToken) continue;
      const promise = "the store never refuses the client that has the lock";
      return { promise, problem: `The store refused ${client}'s ${op}, although ${client} has the lock.` };
    }
    if (op === "read") {
      if (next === balance) continue;
      const promise = "a read returns the balance that the store has accepted last";
      return { promise, problem: `The store answered ${client} that the balance is ${next}, but it was ${balance}.` };
    }
    if (token < lastWrite.token) {
      return `The store accepted ${client}'s write, although ${lastWrite.client} has the lock now, and has already written.`;
    }
    if (isSumChecked && next !== balance + amount) {
      return `${client} paid ${amount}, but the balance went from ${balance} to ${next}: a payment is lost.`;
    }
    balance = next;
    lastWrite = { token, client };
  }
  return null;
}

const narrator: Narrator = { view: (_before, { deed }) => deed ?? null, topic: topicOf };

function topicOf({ src, body }: Message): string {
  if (body.type === "read") return `${src}'s read`;
  return body.type === "write" ? `${src}'s write of ${body["balance"]}` : "an answer";
}
