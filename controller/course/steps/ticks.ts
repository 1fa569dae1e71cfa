/**
 * Which instructions of a lab hold, and which one is next.
 *
 * A check that passes ticks all its instructions, whatever their step checks would find: an answer of an unforeseen design
 * is never held back. From the failing check on, the step checks decide.
 */

import type { RaftProperty } from "../../check/raft/violation.ts";
import type { Facts } from "../check.ts";
import type { LabFailure } from "../grade.ts";
import { type Finding, flawed } from "./finding.ts";
import type { Instruction } from "./instruction.ts";
import { isChanged } from "./listing.ts";

/** How one version of the code stands. */
export type Ticks = {
  readonly failure: LabFailure | null;
  /** By instruction. */
  readonly holding: readonly boolean[];
  /** The first instruction that does not hold. If all of the failing check hold, or of the lab, it is their last one. */
  readonly current: number;
  /** Why `current` does not hold; `null` if no step check has found a reason. */
  readonly finding: Finding | null;
  /** Whether the failing run is the one that the "Look for" of `current` describes. */
  readonly isRunDescribed: boolean;
  /** Whether, moreover, the model's code fails in this way before that step, and no safety rule is broken. */
  readonly isOnlyUnwritten: boolean;
};

/** What unfinished code lacks without doing harm. Every other property is a safety rule. */
const harmlessLacks: readonly RaftProperty[] = [
  "a leader is elected",
  "a leader stays",
  "clients are answered",
  "all nodes catch up",
  "a follower catches up in few round trips",
  "the saved state stays small",
];

/** The ticks of code with this first failure, or with none. */
export function ticksOf(instructions: readonly Instruction[], failure: LabFailure | null): Ticks {
  const findingOf = ({ tick }: Instruction) => (tick === undefined ? undefined : failure?.findings?.[tick]);
  const failing = instructions.filter(({ check }) => check === failure?.check);
  const passedCount = failing[0] === undefined ? instructions.length : instructions.indexOf(failing[0]);
  const holds = (instruction: Instruction) => {
    if (instructions.indexOf(instruction) < passedCount) return true;
    // The only instruction of a check asks for all that the check does.
    return findingOf(instruction) === null && !(failing.length === 1 && failing[0] === instruction);
  };
  /** The instructions of the same check that need new code, and not only a look at the old. */
  const writtenBeside = ({ check }: Instruction) =>
    instructions.filter((each) => each.check === check && needsCode(each));

  /** Whether later steps hold. Then this one is written too, and the code has a bug. */
  const isBeyond = (instruction: Instruction) =>
    writtenBeside(instruction).some(
      (each) => instructions.indexOf(each) > instructions.indexOf(instruction) && holds(each),
    );
  const problem = failure?.problem ?? "";
  const describesRun = ({ lookIf }: Instruction) => lookIf !== undefined && new RegExp(lookIf).test(problem);
  /** A bug upsets the short runs of many steps. So a later stage is blamed only if it is half written, or fits the run. */
  const mayBeCause = (instruction: Instruction) => {
    const [first] = writtenBeside(instruction);
    return first === undefined ? describesRun(instruction) : holds(first) && !isBeyond(instruction);
  };

  const open = instructions.find((each) => !holds(each));
  const isDue = open !== undefined && (failing.includes(open) || mayBeCause(open));
  const step = isDue ? open : (failing.at(-1) ?? instructions.at(-1));
  if (step === undefined) throw new RangeError("The lab has no instructions.");

  const current = instructions.indexOf(step);
  // The step checks see only reports too, so their own words may be false.
  const unreported = failure?.facts?.unreported;
  const finding =
    unreported === undefined ? (findingOf(step) ?? null) : flawed(`a change of ${unreported} is not reported`);
  const isRunDescribed = finding?.kind === "missing" && !isBeyond(step) && describesRun(step);
  const isOnlyUnwritten = isRunDescribed && needsCode(step) && isHarmless(failure?.facts ?? {});
  return { failure, holding: instructions.map(holds), current, finding, isRunDescribed, isOnlyUnwritten };
}

function needsCode({ code }: Instruction): boolean {
  return code.some(isChanged);
}

/** Whether a problem is a missing handler or a lack of progress. An unknown one is not. */
function isHarmless({ isMissingHandler, stuck, property }: Facts): boolean {
  return isMissingHandler === true || stuck !== undefined || harmlessLacks.some((lack) => lack === property);
}
