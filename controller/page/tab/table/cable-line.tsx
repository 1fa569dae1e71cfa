/** A cable between its two plugs. */

import type { Player } from "../player.ts";
import { along, type Point } from "../strip/drawing.ts";
import type { CableNow } from "./cable-state.ts";

/** `isTrunk`: it is in the edge that faces the neighbouring switch. */
export type Plug = { readonly x: number; readonly y: number; readonly isSwitch: boolean; readonly isTrunk?: true };

type CableLineProps = {
  readonly player: Player;
  readonly name: string;
  readonly curve: Curve;
  readonly now: CableNow;
};

export function CableLine({ player, name, curve: whole, now }: CableLineProps) {
  const { acts, live, ui } = player;
  const { cut = [], plugIn = [] } = ui.planned.value ?? {};
  const isPlanned = cut.includes(name) || plugIn.includes(name);
  const action = actionOn(name, player);
  const centre = endsOf(whole, 0.5)[0][3];
  return (
    <g
      class={`cable ${now.look} ${isPlanned ? "planned" : ""}`}
      role="button"
      tabindex={0}
      aria-label={action}
      aria-disabled={live !== null && live.refusalOf("cut", name) !== null}
      onClick={() => acts.toggleCable(name)}
      onPointerEnter={() => acts.pointAt(name)}
      onPointerLeave={() => acts.pointAt(null)}
      onFocus={() => acts.pointAt(name)}
      onBlur={() => acts.pointAt(null)}
    >
      <title>{action}</title>
      <path class="target" d={pathOf(whole)} />
      <CableShape curve={whole} {...now} />
      {isPlanned && !isOut(now.look) && <path class="gap" d={pathOf(whole)} pathLength={100} />}
      {isPlanned && <path class="plan" d={pathOf(whole)} pathLength={100} />}
      {now.words !== "" && (
        <text class="words" x={centre.x} y={Math.min(...whole.map(({ y }) => y)) - 12}>
          {now.words}
        </text>
      )}
    </g>
  );
}

/** What a click on a cable does. */
function actionOn(cable: string, { acts, live }: Player): string {
  if (live?.request.value?.task?.cable === cable) return `Leave cable ${cable} as it is`;
  return `${acts.cutCables.value.has(cable) ? "Plug in" : "Cut"} cable ${cable}`;
}

/** How much of a cut cable remains at each plug. The ends keep to its course, so that they lie on no neighbour. */
export const loosePart = 0.22;
const leaseRadius = 11;
const leaseRim = 2 * Math.PI * leaseRadius;

type CableShapeProps = Pick<CableNow, "look" | "leaseLeft"> & { readonly curve: Curve };

/** Draws a cable in its current state. A ring around the first loose end counts down the cut's lease. */
export function CableShape({ curve: whole, look, leaseLeft }: CableShapeProps) {
  const halves = endsOf(whole, isOut(look) ? loosePart : 0.5);
  const { x, y } = halves[0][3];
  return (
    <>
      {halves.map((half, at) => (
        <Half key={at} curve={half} />
      ))}
      {look === "opening" && <path class="gap" d={pathOf(whole)} pathLength={100} />}
      {look === "opening" && <path class="asked" d={pathOf(whole)} pathLength={100} />}
      {leaseLeft !== null && (
        <circle
          class="lease"
          cx={x}
          cy={y}
          r={leaseRadius}
          stroke-dasharray={`${leaseRim * leaseLeft} ${leaseRim}`}
          transform={`rotate(-90 ${x} ${y})`}
        />
      )}
    </>
  );
}

function isOut(look: CableNow["look"]): boolean {
  return look === "cut" || look === "pulled";
}

/** One half of the cable, starting at its plug. CSS animates changes to its path in browsers that support it. */
function Half({ curve }: { readonly curve: Curve }) {
  const d = pathOf(curve);
  const [, , , end] = curve;
  return (
    <>
      <path class="line" d={d} style={{ d: `path("${d}")` }} />
      <circle class="end" r={5} style={{ transform: `translate(${end.x}px, ${end.y}px)` }} />
    </>
  );
}

/** A cubic Bézier curve. */
export type Curve = readonly [Point, Point, Point, Point];

export function pathOf(curve: Curve): string {
  const [start, ...others] = curve.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`);
  return `M${start}C${others.join(" ")}`;
}

export function curveBetween([one, other]: readonly [Plug, Plug]): Curve {
  if (one.isTrunk) return [one, along(one, other, 1 / 3), along(one, other, 2 / 3), other];
  // Any other cable between two switches curves to the left, and one between two boards to the right.
  const bow = one.isSwitch ? -60 : other.isSwitch ? 0 : (other.y - one.y) / 2;
  const x = (one.x + other.x) / 2 + bow;
  return [one, { x, y: one.y }, { x, y: other.y }, other];
}

/** The first and the last part of a curve, each from its plug. */
export function endsOf([a, b, c, d]: Curve, part: number): readonly [Curve, Curve] {
  return [startOf([a, b, c, d], part), startOf([d, c, b, a], part)];
}

/** The first part of a curve, by De Casteljau's algorithm. */
export function startOf([a, b, c, d]: Curve, part: number): Curve {
  const [ab, bc, cd] = [along(a, b, part), along(b, c, part), along(c, d, part)];
  const abc = along(ab, bc, part);
  return [a, ab, abc, along(abc, along(bc, cd, part), part)];
}
