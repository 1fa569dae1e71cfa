/** A cable between its two plugs. */

import type { CableNow } from "./cable-state.ts";
import type { Point } from "./drawing.ts";
import type { Player } from "./player.ts";

export type Plug = { readonly x: number; readonly y: number; readonly isSwitch: boolean };

type CableLineProps = {
  readonly player: Player;
  readonly name: string;
  readonly plugs: readonly [Plug, Plug];
  readonly now: CableNow;
};

export function CableLine({ player, name, plugs, now }: CableLineProps) {
  const { acts, live, ui } = player;
  const { cut = [], plugIn = [] } = ui.planned.value ?? {};
  const isPlanned = cut.includes(name) || plugIn.includes(name);
  const action = actionOn(name, player);
  const whole = curveBetween(plugs);
  const centre = halvesOf(whole)[0][3];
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
      <CableShape plugs={plugs} {...now} />
      {isPlanned && !isOut(now.look) && <path class="gap" d={pathOf(whole)} pathLength={100} />}
      {isPlanned && <path class="plan" d={pathOf(whole)} pathLength={100} />}
      {now.words !== "" && (
        <text class="words" x={centre.x} y={Math.min(...plugs.map(({ y }) => y)) - 12}>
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

const leaseRadius = 11;
const leaseRim = 2 * Math.PI * leaseRadius;

type CableShapeProps = Pick<CableNow, "look" | "leaseLeft"> & { readonly plugs: readonly [Plug, Plug] };

/** Draws a cable in its current state. A ring around the first loose end counts down the cut's lease. */
export function CableShape({ plugs, look, leaseLeft }: CableShapeProps) {
  const whole = curveBetween(plugs);
  const halves = isOut(look) ? looseEnds(plugs) : halvesOf(whole);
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
type Curve = readonly [Point, Point, Point, Point];

export function pathOf(curve: Curve): string {
  const [start, ...others] = curve.map(({ x, y }) => `${x.toFixed(1)} ${y.toFixed(1)}`);
  return `M${start}C${others.join(" ")}`;
}

export function curveBetween([one, other]: readonly [Plug, Plug]): Curve {
  // A cable between two switches curves to the left, and one between two boards to the right.
  const bow = one.isSwitch ? -60 : other.isSwitch ? 0 : (other.y - one.y) / 2;
  const x = (one.x + other.x) / 2 + bow;
  return [one, { x, y: one.y }, { x, y: other.y }, other];
}

/** Both halves of a whole cable, by de Casteljau's algorithm. */
function halvesOf([a, b, c, d]: Curve): readonly [Curve, Curve] {
  const [ab, bc, cd] = [middle(a, b), middle(b, c), middle(c, d)];
  const [abc, bcd] = [middle(ab, bc), middle(bc, cd)];
  const centre = middle(abc, bcd);
  return [
    [a, ab, abc, centre],
    [d, cd, bcd, centre],
  ];
}

/** The length of a loose end, where there is room. */
const looseMax = 58;

function looseEnds([one, other]: readonly [Plug, Plug]): readonly [Curve, Curve] {
  const length = one.isSwitch === other.isSwitch ? looseMax : Math.min(looseMax, (other.x - one.x) * 0.4);
  return [hanging(one, one.isSwitch ? -length : length, 20), hanging(other, other.isSwitch ? -length : length, 12)];
}

function hanging(plug: Plug, dx: number, dy: number): Curve {
  const end = { x: plug.x + dx, y: plug.y + dy };
  return [plug, { x: plug.x + dx * 0.5, y: plug.y }, { x: plug.x + dx * 0.9, y: plug.y }, end];
}

function middle(one: Point, other: Point): Point {
  return { x: (one.x + other.x) / 2, y: (one.y + other.y) / 2 };
}
