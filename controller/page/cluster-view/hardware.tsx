/** The bodies of the machines: a circuit board, a laptop, a switch, any other device, and a box for software. */

import { inTerm } from "../tab/theme.ts";
import type { Port } from "./cabling.ts";
import { type Box, grown, rectOf, transformOf } from "./geometry.ts";
import { turnedSize } from "./places.ts";
import type { PlacedMachine } from "./seating.ts";

type HardwareProps = {
  readonly machine: PlacedMachine;
  readonly ports: readonly Port[];
  readonly isUpright: boolean;
  readonly isMarked: boolean;
};

const pinStep = 7.5;

/** A machine without its panel, which lies on top of it. */
export function Hardware({ machine, ports, isUpright, isMarked }: HardwareProps) {
  const kind = machine.isSoftware ? "software" : machine.kind;
  const { name, title = name, tone = 0, look = "plain", x, y } = machine;
  const socket = kind === "switch" ? { x: -8, y: -8, width: 8, height: 16 } : { x: -13, y: -11, width: 17, height: 22 };
  return (
    <g {...inTerm(tone, `hardware of-${kind} ${look}`)}>
      {(isMarked || look === "failed") && <rect class="halo" {...rectOf(grown(machine, 3))} rx={13} />}
      {kind === "client" ? (
        <Laptop {...machine} />
      ) : (
        <rect class="shell" {...rectOf(machine)} rx={kind === "board" ? 10 : 7} />
      )}
      {kind === "board" && <BoardParts machine={machine} isUpright={isUpright} />}
      {kind !== "device" &&
        ports.map((port) => <rect class="socket" {...socket} rx={2} transform={transformOf(port)} />)}
      {(kind === "switch" || kind === "device") && (
        <text dy="0.35em" transform={transformOf({ x, y, degrees: isUpright && kind === "switch" ? 90 : 0 })}>
          {look === "off" ? `× ${title}` : title}
        </text>
      )}
    </g>
  );
}

function Laptop({ x, y, width, height }: Box) {
  return (
    <>
      <rect class="shell" {...rectOf({ x, y, width, height })} rx={8} />
      <rect class="shell" {...rectOf({ x, y: y + height / 2 - 3, width: width + 8, height: 6 })} rx={3} />
    </>
  );
}

/** Pins, mounting holes and the power LED, turned so that the pins lie opposite the sockets. */
function BoardParts({ machine, isUpright }: Pick<HardwareProps, "machine" | "isUpright">) {
  const { width, height } = turnedSize(machine, isUpright);
  const [right, bottom] = [width / 2 - 10, height / 2 - 8.5];
  const pins = pinStep * Math.min(20, Math.floor((width - 40) / pinStep)) - 3.5;
  const degrees = (isUpright ? -90 : 0) + (machine.facing < 0 ? 180 : 0);
  return (
    <g transform={transformOf({ ...machine, degrees })}>
      <path class="pins" d={`M${-pins / 2} ${-bottom}h${pins}`} />
      {[-right, right].flatMap((cx) => [-bottom, bottom].map((cy) => <circle class="hole" cx={cx} cy={cy} r={3.2} />))}
      <circle class="led" cx={(isUpright ? 11 : 17) - right} cy={bottom} r={3} />
    </g>
  );
}
