/** Finds out whether a switch takes the power (PoE) from a port that it closes. Then a cut is a crash. Only a real cut shows it. */

import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../../device/errors.ts";
import type { Bench, Cable } from "../../../../hardware/bench.ts";
import { benchCommand } from "../../../base/advice.ts";
import { listed } from "../../../base/words.ts";
import type { CutterContext } from "../../cutters/cutter-context.ts";
import { callDevice, openMsMax } from "../../cutters/deadline.ts";
import { rackHosts } from "../../cutters/hosts/command-host.ts";
import { openCutters } from "../../cutters/leases/cutters.ts";
import { unattended } from "../../cutters/person.ts";
import { openManagement, outletAt, type SwitchCutterSettings } from "../../cutters/switch/switch.ts";
import type { Check } from "./examine.ts";
import { type Finding, ok, unchecked, warning, wrong } from "./finding.ts";

type Rack = Pick<CutterContext, "bench" | "folder">;

/** A switch may need seconds to report that an outlet has stopped delivering. */
const trialCutMs = 5_000;

/** Reports whether a trial cut is needed. Changes nothing. */
export async function checkPowerAtPorts(cutter: SwitchCutterSettings, rack: Rack): Promise<readonly Finding[]> {
  const { device, cables } = await poweredCables(cutter, rack);
  if (cables.length === 0) return [];
  const what = `it powers ${listed(cables.map(({ name }) => name))} over ports that it closes for a cut`;
  const cure = `"${benchCommand("doctor", "--try-cut")}" finds out: it cuts one of these cables for ${trialCutMs / 1_000} s.`;
  return device.includes("Cisco IOS")
    ? [warning(cutter.switch, `${what}, and switches with Cisco IOS are reported to switch the power off then`, cure)]
    : [unchecked(cutter.switch, `${what}, and some switches switch the power off then`, cure)];
}

/** One trial cut on each switch that powers a board. The devices must not be locked by this process. */
export function trialCuts(rack: Rack & { readonly ledgerFolder: string }, cutMs = trialCutMs): readonly Check[] {
  return rack.bench.cutters.flatMap((cutter): readonly Check[] => {
    if (cutter.driver !== "switch") return [];
    const run = async (): Promise<readonly Finding[]> => {
      const { cables, isReported } = await poweredCables(cutter, rack);
      const cure = "If it powers the boards, watch their LEDs during a cut.";
      if (!isReported) return [unchecked(cutter.switch, "it reports no PoE outlet, so no cut was tried", cure)];
      const cable = cables.find((each) => endsAtBoard(each, rack.bench)) ?? cables[0];
      if (cable === undefined) return [ok(cutter.switch, "it reports no power on the cables that it cuts")];
      return await tryCut(cutter, cable, rack, cutMs);
    };
    return [{ group: "switches", where: cutter.switch, run }];
  });
}

/** The cut is a lease as in a run, so it is healed even if this process is killed. */
async function tryCut(
  cutter: SwitchCutterSettings,
  cable: Cable,
  { bench: whole, folder, ledgerFolder }: Rack & { readonly ledgerFolder: string },
  cutMs: number,
): Promise<readonly Finding[]> {
  // Opening the cutters heals all cables and outlets of a bench, so this one has only the cable and its board.
  const boards = whole.boards.filter(({ name }) => cable.ends.some(({ node }) => node === name));
  const bench = { ...whole, boards, cables: [cable], cutters: [cutter] };
  const context = { bench, folder, hostOf: rackHosts(bench, folder).hostOf, ...unattended };
  const cutters = await openCutters({ bench, context, ledgerFolder });
  let finding = ok(cutter.switch, `${cable.name} kept its power during a cut`);
  try {
    await cutters.cut(cable.name, "both");
    await sleep(cutMs);
    await cutters.heal(cable.name);
  } catch (error) {
    finding = wrong(cutter.switch, messageOf(error), null);
  }
  const { leftovers } = await cutters.close();
  return [finding, ...leftovers.map((sentence) => wrong(cutter.switch, sentence, null))];
}

/** The whole cables of a cutter over which its switch delivers power. */
async function poweredCables(cutter: SwitchCutterSettings, { bench, folder }: Rack) {
  const managed = await openManagement(cutter, folder);
  const own = bench.cables.filter((cable) => cable.cutter.name === cutter.name);
  const reading = callDevice(managed.name, openMsMax, (signal) =>
    managed.connect(signal, async (session) => {
      const { device, labels } = await session.identify();
      const cables: Cable[] = [];
      let isReported = false;
      for (const cable of own) {
        const label = cable.ends.find(({ node }) => node === cutter.switch)?.port ?? "";
        const port = labels.includes(label) ? await session.find(label) : null;
        if (port === null || !port.isOpen) continue;
        const feeds = await session.feeds(port, outletAt(cable, cutter, bench));
        isReported ||= feeds.size > 0;
        if ([...feeds.values()].includes(true)) cables.push(cable);
      }
      return { device, cables, isReported };
    }),
  );
  return await reading.finally(() => managed.close());
}

function endsAtBoard({ ends }: Cable, { boards }: Bench): boolean {
  return ends.some(({ node }) => boards.some(({ name }) => name === node));
}
