/** Caveats about a run: a device that failed, faults that the bench supports only in part, a busy machine, and cuts without any effect. */

import { seconds } from "../../base/words.ts";
import type { UnderVoltage } from "../analysis/chronicle.ts";
import type { ConcludedRun } from "../analysis/conclude.ts";
import { limitations } from "../feasibility/problems.ts";

/** Whole sentences; none for most runs. */
export function caveats({ experiment, bench, run, unnoticed, chronicle, machine }: ConcludedRun): readonly string[] {
  const failure = chronicle.failure === null ? [] : [chronicle.failure.detail];
  const outages = chronicle.outages.flatMap(({ broker, atUs, toUs }) =>
    toUs === null
      ? []
      : [`The broker ${broker} did not answer for a time between ${seconds(atUs)} and ${seconds(toUs)}.`],
  );
  const areBeside = run.kind === "rack" ? run.clientsOnBoards === true : undefined;
  return [
    ...failure,
    ...outages,
    ...underVoltageCaveats(chronicle.underVoltages),
    ...limitations(experiment, run.kind, areBeside),
    ...gentlePowerCuts(),
    ...busyMachine(),
    ...ineffectiveCuts(),
  ];

  function gentlePowerCuts(): readonly string[] {
    const isAsked = experiment.faults.some(({ fault }) => fault.kind === "power-cut");
    if (!isAsked || run.kind !== "netns" || run.hasLoopDisks === true) return [];
    return [
      '"power-cut" only killed the processes, and what they had not flushed stayed. To lose it, a netns bench needs root and loop devices.',
    ];
  }

  function ineffectiveCuts(): readonly string[] {
    const sentences = unnoticed.flatMap(({ cables, hasLostCarrier }) =>
      cables.map((cable) =>
        hasLostCarrier
          ? `The cable ${cable} lost its carrier, but no board lost its leader. Check that no other link, such as Wi-Fi, bypasses it.`
          : `Nothing showed that the cable ${cable} was cut: no board lost its carrier or its leader. Check that the ` +
            "cable runs through its cutter, and that no other path bypasses it.",
      ),
    );
    return [...new Set(sentences)];
  }

  function busyMachine(): readonly string[] {
    const hasStalled = machine.lostUs > 0;
    // Delays of a few heartbeats can cause election timeouts by themselves.
    if (run.kind === "simulated" || (!hasStalled && run.lateUsMax <= 2_000 * bench.timing.heartbeatMs)) return [];
    const late = `This machine was too busy: actions were up to ${Math.round(run.lateUsMax / 1_000)} ms late.`;
    return [
      `${hasStalled ? machine.sentence : late} This alone may ` +
        "have caused elections and missed deadlines. Repeat the run with less load on the machine.",
    ];
  }
}

/** A sentence for each board. @param reports in the order of time */
export function underVoltageCaveats(reports: readonly UnderVoltage[]): readonly string[] {
  return Array.from(
    Map.groupBy(reports, ({ board }) => board),
    ([board, own]) => {
      const [first, last] = [own[0], own.at(-1)].map((report) => seconds(report?.atUs ?? 0));
      return (
        `${board} had under-voltage ${first === last ? `at ${first}` : `between ${first} and ${last}`}. Such a board slows down or ` +
        "crashes, which looks like a fault of the software. Give it a stronger power supply, and repeat the run."
      );
    },
  );
}
