/** Finds links that flap, in the records of a board's flight recorder. */

import { isObject } from "../../../../device/json.ts";
import type { BoardTime, FlightRecord } from "../../../../device/transport/envelope.ts";
import { type Finding, warning } from "./finding.ts";

/** A link that drops by itself returns after 2 to 3 s of negotiation. A pull or a cut adds its own length to that. */
const dropUsMax = 4_500_000;
/** A board's link negotiates again when its settings are applied at the start. */
const startUs = 30_000_000;
const hourUs = 3_600_000_000;

/** Counts the short losses of the carrier in the last hour, since the board's program started. */
export function countDrops(records: readonly FlightRecord[], now: BoardTime): number {
  const fromUs = Math.max(startUs, now.monotonicUs - hourUs);
  const downSinceUs = new Map<unknown, number>();
  let drops = 0;
  for (const { boot, monotonicUs, happening } of records) {
    if (boot !== now.boot || monotonicUs < fromUs || !isObject(happening)) continue;
    const { kind, interface: name, up } = happening;
    if (kind !== "carrier") continue;
    if (up === false) downSinceUs.set(name, monotonicUs);
    else if (monotonicUs - (downSinceUs.get(name) ?? Number.NEGATIVE_INFINITY) <= dropUsMax) drops += 1;
  }
  return drops;
}

/** Judges a board's link. One drop may be a plug that was touched. */
export function judgeLink(board: string, drops: number): readonly Finding[] {
  if (drops < 2) return [];
  const what = `its link flaps: it was down for a few seconds ${drops} times in the last hour`;
  const cure =
    'Unless these were cuts: switch energy-efficient Ethernet (EEE, "green Ethernet") off at its port of the switch, and on ' +
    "the board (over SSH, as root: ethtool --set-eee eth0 eee off). Then try another cable.";
  return [warning(board, what, cure)];
}
