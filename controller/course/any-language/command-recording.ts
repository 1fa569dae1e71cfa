/** Records a run of a Raft in any language for the page. */

import { isObject, type Json } from "../../../device/json.ts";
import { parseExact } from "../../../device/node/exact-json.ts";
import type { Body } from "../../../device/node/message.ts";
import type { BegunTurn } from "../../../sim/nodes/node-host.ts";
import type { NodeWorld } from "../../../sim/nodes/nodes.ts";
import type { StageCase } from "../../tester/plan/stage-schedule.ts";
import type { Transcript } from "../../tester/programs/process/transcript.ts";
import { startRecorded } from "../../tester/programs/recorded-program.ts";
import type { ReportedRun } from "../../tester/report/figures.ts";
import { RunDriver } from "../../tester/run/driver.ts";
import { recordRun } from "../../tester/run/execute.ts";
import { stageSettings } from "../../tester/stages/in-process.ts";
import type { LabFailure } from "../grade.ts";
import { raftLooks, violationIn } from "../labs/19-your-own-raft/raft-rules.ts";
import type { Draft } from "../trace/recording.ts";
import type { Trace, TracedMachine, TracedTurn } from "../trace/trace.ts";
import { WorldRecording } from "../trace/world-recording.ts";
import { printsOf } from "./command-diagnosis.ts";
import { type CommandHistory, historyOf } from "./command-steps.ts";

const stoppedPanel = { look: "failed", role: { text: "stopped", look: "wrong" } } as const;

/** A recording that gets its prints and its error from the transcript of the processes. */
export class CommandRecording extends WorldRecording {
  /** The step of each turn, in the order of the transcript. */
  readonly #turns: (Draft | undefined)[] = [];
  readonly #isHidden: (turn: number) => boolean;

  /** @param isHidden Selects turns that get no step, by their place in the run. */
  constructor(ids: readonly string[], isRealTime: boolean, isHidden: (turn: number) => boolean = () => false) {
    // A process saves its state as a string.
    super({
      ids,
      isRealTime,
      ...raftLooks(ids),
      savedOf: (saved) => (typeof saved === "string" ? (parseExact(saved) as Json) : saved),
      sendingOf: ({ body }) => ({ body: withOpenedCall(body), place: null }),
    });
    this.#isHidden = isHidden;
  }

  override onTurn(world: NodeWorld, turn: BegunTurn): void {
    if (this.#isHidden(this.#turns.length)) {
      this.#turns.push(undefined);
      return;
    }
    super.onTurn(world, turn);
    if (!this.hasStopped) this.#turns.push(...this.steps.slice(-1));
  }

  /** The trace up to the failure. It cannot be taken over. */
  endWith(failure: LabFailure, { steps, stop }: CommandHistory): Trace {
    this.catchUp();
    for (const step of steps) {
      const draft = this.#turns[step.number - 1];
      if (draft !== undefined && step.printed.length > 0) Object.assign(draft, printsOf([step], 0));
    }
    if (stop !== null) this.#stopAt(stop.number, failure);
    // The bench ends all programs after the run.
    const last = this.steps.at(-1);
    if (last?.panels.every(({ kind, look }) => kind === "client" || look === "off"))
      this.steps.splice(this.steps.findLastIndex(({ turn, atUs }) => turn !== undefined || atUs !== last.atUs) + 1);
    const { play: _play, ...trace } = this.end(failure.problem, failure.place);
    return trace;
  }

  #stopAt(number: number, failure: LabFailure): void {
    const step = this.#turns[number - 1];
    if (step?.turn === undefined || !this.steps.includes(step)) return;
    this.steps.splice(this.steps.indexOf(step) + 1);
    this.hasStopped = true;
    step.turn = { ...step.turn, error: errorOf(failure) };
    this.amend(step.turn.node, stoppedPanel, step);
    // These lack the traceback, which the error replaces.
    step.prints = failure.prints.filter(({ stepNumber }) => stepNumber === number);
  }
}

/** The trace of a run in virtual time, without its processes. */
export async function traceOfRecorded(
  failure: LabFailure,
  stageCase: StageCase,
  { result, judged }: Pick<ReportedRun, "result" | "judged">,
  transcript: Transcript,
): Promise<Trace> {
  const history = historyOf(transcript, result);
  // A program that cannot tell when its next timer ends has many turns without any effect.
  const isIdle = (turn: number): boolean => {
    const [step, { outcome } = {}] = [history.steps[turn], transcript.turns[turn]];
    const isSilent = step?.timer != null && step !== history.stop && step.sent.length + step.printed.length === 0;
    return isSilent && outcome !== undefined && "messages" in outcome && outcome.save === undefined;
  };
  const witness = new CommandRecording(result.nodes, false, isIdle);
  witness.violation = violationIn({ ...judged, result });
  const settings = { ...stageSettings(stageCase, false), lacksWallClock: true, witness };
  const watcher = { onProgress: () => undefined, isInterrupted: () => false };
  await recordRun(new RunDriver(settings, startRecorded(transcript.turns), watcher, null));
  return { ...witness.endWith(failure, history), processes: "virtual time" };
}

/** The trace of a first node that did not get through its start. */
export function traceOfStart(failure: LabFailure): Trace {
  const { problem, prints, place = null } = failure;
  const turn: TracedTurn = { node: "n0", input: "start", sent: [], saved: [], error: errorOf(failure) };
  const panels: readonly TracedMachine[] = [{ name: turn.node, kind: "board", ...stoppedPanel }];
  const step = { text: "n0 starts.", place, isMoment: true, panels, sides: [], messages: [], prints, atUs: 0, turn };
  return { steps: [step], frames: [], problem, processes: "virtual time" };
}

/** Shows the fields of the arguments or the reply of a call in Go as those of its message. */
function withOpenedCall(body: Body): Body {
  const { type, args, reply, msg_id: _, in_reply_to: __, ...others } = body;
  const content: unknown = args ?? reply;
  if (type === undefined || !isObject(content) || Object.keys(others).length > 0) return body;
  return { ...content, type };
}

function errorOf({ problem, facts, place = null }: LabFailure): NonNullable<TracedTurn["error"]> {
  return { text: facts?.thrown ?? problem, place, verb: "failed" };
}
