/** A cable with its plugs. */

import type { PlacedCable } from "./cabling.ts";
import { ahead, type Box, type Pose, pathOf, poseOf, reversed } from "./geometry.ts";
import { isOut } from "./model.ts";

type Shape = Omit<PlacedCable, "name" | "ends">;

/** A ring around a plug that is out counts down the cut's lease. CSS animates the path in browsers that support it. */
export function CableShape(cable: Shape) {
  const { curve, loose, look, leaseLeft, isPlanned } = cable;
  const d = pathOf(isOut(cable) ? loose : curve);
  const whole = { d: pathOf(curve), pathLength: 100 };
  return (
    <>
      <path class="glow" d={d} />
      <path class="line" d={d} style={{ d: `path("${d}")` }} />
      {(look === "opening" || (isPlanned && !isOut(cable))) && <path class="gap" {...whole} />}
      {look === "opening" && <path class="asked" {...whole} />}
      {isPlanned && <path class="plan" {...whole} />}
      {plugsOf(cable).map(({ x, y, degrees }, at) => (
        <g
          class={at === 0 ? "plug first" : "plug"}
          style={{ transform: `translate(${x}px, ${y}px) rotate(${degrees}deg)` }}
        >
          <rect class="contacts" x={-13} y={-5} width={9} height={10} rx={1} />
          <rect x={-7} y={-7.5} width={14} height={15} rx={3} />
          {at === 0 && leaseLeft != null && (
            <circle class="lease" r={16} pathLength={1} stroke-dasharray={`${leaseLeft} 1`} />
          )}
        </g>
      ))}
    </>
  );
}

/** The room that the plugs of a cable take. */
export function plugBoxesOf(cable: Shape): readonly Box[] {
  const side = isOut(cable) ? 28 : 16;
  return plugsOf(cable).map(({ x, y }) => ({ x, y, width: side, height: side }));
}

function plugsOf(cable: Shape): readonly Pose[] {
  const curve = isOut(cable) ? cable.loose : cable.curve;
  return [curve, reversed(curve)].slice(0, cable.plugs).map(([end, next]) => ahead(poseOf(end, next), -5));
}
