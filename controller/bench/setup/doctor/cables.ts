/** Checks the cables in the bench's file. */

import { type Bench, isOpenedByRelays, relaySpeedMbpsMax } from "../../../../hardware/bench.ts";
import { count } from "../../../base/words.ts";
import { meansOf } from "../../../experiment/planner/means.ts";
import { type Finding, ok, warning, wrong } from "./finding.ts";
import { relayAdvice } from "./switches.ts";

/** Checks that each cable can be opened by its cutter. */
export function checkCables(bench: Bench): readonly Finding[] {
  const findings = [...tooFast(bench), ...outOfReach(bench)];
  return findings.length > 0 ? findings : [ok(count(bench.cables.length, "cable"), "as their cutters need them")];
}

/** Relays open the two pairs of 100BASE-TX. A faster link uses four, and may become slower instead of going down. */
function tooFast(bench: Bench): readonly Finding[] {
  return bench.cables
    .filter((cable) => cable.speedMbps > relaySpeedMbpsMax && isOpenedByRelays(bench, cable))
    .map(({ name, speedMbps, cutter }) => {
      const what = `the bench's file says ${speedMbps} Mb/s, and the relays of ${cutter.name} open two of the four pairs`;
      return wrong(name, what, `${relayAdvice} Then write speedMbps: 100.`);
    });
}

/** A firewall can only cut at boards. The other cutters report such mistakes themselves. */
function outOfReach(bench: Bench): readonly Finding[] {
  return bench.cables.flatMap((cable) => {
    const isByFirewall = bench.cutters.some(({ name, driver }) => name === cable.cutter.name && driver === "firewall");
    const means = meansOf(bench, cable);
    if (!isByFirewall || means.means !== null) return [];
    return [warning(cable.name, `it ${means.why}`, "Give this cable another cutter.")];
  });
}
