/** What the control panel needs of a bench, whether it is simulated, runs on this machine, or is a rack. */

import { type Signal, signalOf } from "../../../device/board/indicators/led-patterns.ts";
import type { BoardStatus } from "../../../device/transport/envelope.ts";
import type { Bench } from "../../../hardware/bench.ts";
import { BenchFailure, type ExperimentBench } from "../../base/bench.ts";
import type { Time } from "../time.ts";

/** A running bench. Methods reject with a sentence for the user. */
export type PanelBench = {
  readonly bench: Bench;
  read(): Promise<BenchReading>;
  /** Resolves when the cutter has confirmed the cut. */
  cut(cable: string): Promise<void>;
  heal(cable: string): Promise<void>;
  /** Loses this share of the messages from now on. */
  setLoss(lossPpm: number): Promise<void>;
  /** Ends the cuts and the loss that the panel has caused, and no others. */
  release(): Promise<void>;
};

/** The present state of a bench. */
export type BenchReading = {
  /** What each board's LED shows, in the order of the bench; `null` for a board that does not report. */
  readonly signals: readonly (Signal | null)[];
  /** The cables that a program has cut. */
  readonly cut: readonly string[];
  /** How many operations of clients have succeeded so far. */
  readonly answers: number;
};

/** The run that owns a bench's cables. It records the panel's faults like its own. */
export type PanelRun = Pick<PanelBench, "cut" | "heal"> & {
  /** `null` if the bench cannot lose messages. */
  readonly setLoss: PanelBench["setLoss"] | null;
  /** Whether a cut was requested. Observations lag behind it. */
  isCut(cable: string): boolean;
  countAnswers(): number;
};

type Observed = Pick<ExperimentBench, "bench" | "watch" | "observeCable" | "pulledByHand">;

/** Boards report every second. */
const silentAfterUs = 2_500_000;

/** The panel's view of a bench in this process. */
export function createPanelBench(observed: Observed, run: PanelRun, time: Time): PanelBench {
  const { bench, pulledByHand } = observed;
  const reports = new Map<string, { readonly role: BoardStatus["role"]; readonly atUs: number }>();
  observed.watch({ status: (board, { role }) => reports.set(board, { role, atUs: time.nowUs() }) });
  /** The cables that the panel has cut. One that was healed by other means is removed at the next reading. */
  const held = new Set<string>();
  let isLosing = false;

  function signalFor(board: string): Signal | null {
    const isOpen = (cable: string): boolean => run.isCut(cable) || observed.observeCable(cable) === "cut";
    if (cablesOfBoard(bench, board).every(isOpen)) return "cutOff";
    const report = reports.get(board);
    if (report === undefined || time.nowUs() - report.atUs > silentAfterUs) return null;
    return signalOf({ role: report.role, carrier: null, brokersReached: 1 });
  }

  async function setLoss(lossPpm: number): Promise<void> {
    if (run.setLoss === null) {
      throw new BenchFailure("Only a simulated bench can lose packets: on this one, TCP would repeat them.");
    }
    isLosing = lossPpm > 0;
    await run.setLoss(lossPpm);
  }

  return {
    bench,
    read() {
      for (const cable of held) if (!run.isCut(cable)) held.delete(cable);
      const cut = bench.cables.map(({ name }) => name).filter(run.isCut);
      const signals = bench.boards.map(({ name }) => signalFor(name));
      return Promise.resolve({ signals, cut, answers: run.countAnswers() });
    },
    async cut(cable) {
      // Otherwise, unplugging the panel could not heal it.
      if (pulledByHand.includes(cable)) throw new BenchFailure(`The cutter of ${cable} is "hand": pull the cable.`);
      if (run.isCut(cable)) return;
      held.add(cable);
      await run.cut(cable);
    },
    heal: run.heal,
    setLoss,
    async release() {
      const cables = [...held].filter(run.isCut);
      held.clear();
      await Promise.all([...cables.map(run.heal), isLosing ? setLoss(0) : null]);
    },
  };
}

/** The names of the cables that are plugged into a board. */
export function cablesOfBoard({ cables }: Bench, board: string): readonly string[] {
  return cables.filter(({ ends }) => ends.some(({ node }) => node === board)).map(({ name }) => name);
}
