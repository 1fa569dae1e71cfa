/** A learner's coordinator and shards, the accounts that the shards change, and what must hold for those. */

import type { Json } from "../../../../device/json.ts";
import type { Handlers, Node, Program } from "../../../../device/node/index.ts";
import { type BegunTurn, hostOf } from "../../../../sim/nodes/node-host.ts";
import type { Problem } from "../../check.ts";
import type { Rules } from "../../play/rules.ts";
import { copyFromLearner, functionOf, type Learner, LearnerMistake } from "../../script/learner.ts";
import { handlersFrom, learnersProgram, withHidden } from "../../script/learners-program.ts";
import { narratorOfTrace } from "../../search/run-story.ts";
import type { Narrate, RunRules, Setup } from "../../search/scenario.ts";
import { lined } from "../../trace/recording.ts";
import type { Account } from "../../types.ts";
import { savedLines } from "../21-one-decision/decision-rules.ts";

type AccountState = "untouched" | "locked" | "refused" | "committed" | "aborted";
type Saved = { readonly account?: AccountState; readonly own?: Json };

const deeds: Readonly<Record<AccountState, string>> = {
  untouched: "",
  locked: "locks its account",
  refused: "finds that its account refuses",
  committed: "commits",
  aborted: "aborts",
};

export const coordinatorId = "n1";
const transferRequest = { type: "new transfer" };
const accountRequest = { type: "show account" };
/** Longer timers end after this time, so that a run outlasts every timeout. */
const dayMs = 24 * 3_600_000;

/** The program of all nodes. `onChange` is called from within the learner's call of an account. */
function transferProgram(
  learner: Learner,
  refusing: readonly string[],
  onChange: (id: string, state: AccountState) => void,
): Program {
  return learnersProgram(learner, (node): Handlers => {
    let { account = "untouched", own = null }: Saved = Object(copyFromLearner(node.saved, "state"));
    const save: Node["save"] = (state) => {
      own = copyFromLearner(state, "state");
      node.save({ account, own });
    };
    const learnersNode: Node = Object.create(node, {
      saved: { get: () => Object(node.saved).own ?? null },
      save: { value: save },
      after: {
        value: (ms: number, then: () => void) => node.after(typeof ms === "function" ? ms : Math.min(ms, dayMs), then),
      },
    });
    const start = (name: string, given: unknown) =>
      functionOf<(node: Node, given: unknown) => unknown>(learner, name)(learnersNode, given);

    if (node.id === coordinatorId) {
      const handlers = handlersFrom(start("coordinator", node.ids.slice(1)), ["begin"]);
      const begin: Handlers[string] = (_body, request) => handlers["begin"]?.({}, request);
      return withHidden(handlers, transferRequest.type, begin);
    }

    function change(state: AccountState): void {
      account = state;
      save(own);
      onChange(node.id, state);
    }
    const calls: Account = {
      prepare() {
        if (account === "untouched") change(refusing.includes(node.id) ? "refused" : "locked");
        return account === "locked" || account === "committed";
      },
      commit() {
        if (account === "locked") change("committed");
        if (account === "untouched") throw new LearnerMistake("It calls commit() before prepare().");
        if (account !== "committed") throw new LearnerMistake(`It calls commit(), but its account has ${account}.`);
      },
      abort() {
        if (account === "committed") throw new LearnerMistake("It calls abort(), but its account has committed.");
        if (account === "untouched" || account === "locked") change("aborted");
      },
    };
    return withHidden(handlersFrom(start("shard", calls), []), accountRequest.type, () => ({ account }));
  });
}

/** The rules of a run that is played by hand. */
export function transferRules(learner: Learner, play: Setup): Rules {
  return { ...transferRunRules(learner, play, narratorOfTrace(learner), true), allowsRepeats: true };
}

/** The rules of any run. `given` lists the shards whose accounts refuse. */
export function transferRunRules(
  learner: Learner,
  { ids, given }: Setup,
  narrate: Narrate | undefined,
  hasFaults: boolean,
): RunRules {
  const refusing = Array.isArray(given) ? given : [];
  const accounts = new Map<string, AccountState>(ids.slice(1).map((id) => [id, "untouched"]));
  let split: string | null = null;
  let latest: BegunTurn | undefined;
  const program = transferProgram(learner, refusing, (id, state) => {
    split ??= splitOf(accounts.set(id, state));
    narrate?.({ text: `${id} ${deeds[state]} when ${causeOf(latest)}.`, place: learner.lineOf() });
  });
  return {
    start: hostOf(program),
    onTurn(turn) {
      latest = turn;
    },
    // The account is shown on the panel, and not as a part of what the learner has saved.
    savedOf: (saved) => Object(saved).own ?? null,
    panelOf(world, id) {
      const { account = "untouched", own = null }: Saved = Object(world.savedBy(id));
      if (id === coordinatorId) return { role: { text: "coordinator" }, ...savedLines(own) };
      return { role: { text: "shard" }, ...lined(account) };
    },
    requestsAt: (node, { calls }) =>
      node === coordinatorId && calls.length === 0 ? [{ label: "begin the transfer", body: transferRequest }] : [],
    judge: () => split,
    judgeEnd: () => unfinishedOf(accounts, !hasFaults && refusing.length === 0),
  };
}

function causeOf(turn: BegunTurn | undefined): string {
  if (turn === undefined || turn.isFirst) return "it starts";
  return turn.message === null ? "a timer ends" : `it receives "${turn.message.body.type}" from ${turn.message.src}`;
}

type Accounts = ReadonlyMap<string, AccountState>;

/** What no later step can repair, or `null`. */
function splitOf(accounts: Accounts): string | null {
  const [committed, failed] = [shardWith(accounts, "committed"), shardWith(accounts, "aborted", "refused")];
  if (committed === undefined || failed === undefined) return null;
  return `Only a part of the transfer has happened: ${committed} has committed, but ${failed} has ${accounts.get(failed)}.`;
}

/** What is wrong if the accounts stay as they are, or `null`. */
function unfinishedOf(accounts: Accounts, mustCommit: boolean): Problem | null {
  const locked = shardWith(accounts, "locked");
  if (locked !== undefined)
    return {
      problem: `${locked} stays locked forever, although all nodes run and new messages arrive.`,
      stuck: [locked],
    };
  const [committed, other] = [shardWith(accounts, "committed"), shardWith(accounts, "untouched", "aborted")];
  if (other === undefined) return null;
  if (committed !== undefined)
    return { problem: `${committed} has committed, but ${other} never does.`, stuck: [other] };
  return mustCommit ? `${other} does not commit, although no account refuses and nothing goes wrong.` : null;
}

function shardWith(accounts: Accounts, ...states: readonly AccountState[]): string | undefined {
  return [...accounts].find(([, state]) => states.includes(state))?.[0];
}
