/** Caveats about a run: a device that failed, faults that the bench supports only in part, a busy machine, and cuts without any effect. */

import type { ConcludedRun } from "../analysis/conclude.ts";
import { limitations } from "../experiment/feasibility/problems.ts";
import { seconds } from "../words.ts";

/** Whole sentences; none for most runs. */
export function caveats({ experiment, bench, run, cuts, chronicle }: ConcludedRun): readonly string[] {
  const failure = chronicle.failure === null ? [] : [chronicle.failure.detail];
  const outages = chronicle.outages.flatMap(({ broker, atUs, toUs }) =>
    toUs === null
      ? []
      : [`The broker ${broker} did not answer for a time between ${seconds(atUs)} and ${seconds(toUs)}.`],
  );
  return [...failure, ...outages, ...limitations(experiment, run.kind), ...busyMachine(), ...ineffectiveCuts()];

  /**
   * Detects cuts without an effect. A relay may switch while the cable bypasses it, which is the most likely wiring
   * mistake.
   */
  function ineffectiveCuts(): readonly string[] {
    if (run.kind === "simulated" || chronicle.failure !== null) return [];
    const names = cuts.flatMap(({ cables, carrierLost, noticedUs, commandedUs }) => {
      const span = chronicle.faults.find(
        (each) =>
          (each.commandedUs ?? each.fromUs) === commandedUs && cables.every((name) => each.targets.includes(name)),
      );
      const lastedUs = (span?.toUs ?? commandedUs) - commandedUs;
      const isLong = lastedUs > 3_000 * bench.timing.electionMaxMs;
      return isLong && carrierLost === null && noticedUs === null ? cables.filter(hasReported) : [];
    });
    return [...new Set(names)].map(
      (cable) =>
        `Nothing showed that the cable ${cable} was cut: no board lost its carrier or its leader. Check that the ` +
        "cable runs through its cutter, and that no other path bypasses it.",
    );
  }

  /** Whether a board at the cable delivered its records. A board still cut off at the end of the run could not. */
  function hasReported(name: string): boolean {
    const ends = bench.cables.find((cable) => cable.name === name)?.ends ?? [];
    const boards = ends.map(({ node }) => node).filter((node) => bench.boards.some((board) => board.name === node));
    return boards.length === 0 || boards.some((node) => chronicle.boardEvents.some(({ board }) => board === node));
  }

  function busyMachine(): readonly string[] {
    // Delays of a few heartbeats can cause election timeouts by themselves.
    if (run.kind === "simulated" || run.lateUsMax <= 2_000 * bench.timing.heartbeatMs) return [];
    return [
      `This machine was too busy: actions were up to ${Math.round(run.lateUsMax / 1_000)} ms late. This alone may ` +
        "have caused elections and missed deadlines. Repeat the run with less load on the machine.",
    ];
  }
}
