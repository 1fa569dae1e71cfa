/** Draws the messages that travel. */

import { inTerm } from "../tab/theme.ts";
import { rectOf, transformOf } from "./geometry.ts";
import { lineHeight, type Parcel } from "./labels.ts";
import { symbolWidth, VariantSymbol } from "./variant.tsx";

/** A message colours the cable behind it. Its tip is an arrow, or a cross where it is lost. */
export function Parcels({ parcels }: { readonly parcels: readonly Parcel[] }) {
  return (
    <g class="parcels">
      {parcels.map(
        (parcel) =>
          !parcel.isRoutine && (
            <polyline {...lookOf(parcel)} points={parcel.trail.map(({ x, y }) => `${x},${y}`).join(" ")} />
          ),
      )}
      {parcels.map((parcel) => (
        // biome-ignore lint/a11y/noInteractiveElementToNoninteractiveRole: an SVG path is not interactive.
        <path
          {...lookOf(parcel)}
          role="img"
          aria-label={nameOf(parcel)}
          transform={transformOf(parcel.tip)}
          d={parcel.isStopped ? "M-6-6 6 6M6-6-6 6" : "M0 0-12 7V-7Z"}
        />
      ))}
      {parcels.map((parcel) => (
        <Label {...parcel} />
      ))}
    </g>
  );
}

function Label(parcel: Parcel) {
  const { box, lines, variant } = parcel;
  if (box === undefined) return null;
  return (
    <g {...lookOf(parcel)}>
      <rect {...rectOf(box)} rx={11} />
      <VariantSymbol variant={variant} x={box.x - box.width / 2 + 8} y={box.y - 5} />
      {lines.map((line, at) => (
        <text x={box.x + symbolWidth(variant) / 2} y={box.y + 12.5 + lineHeight * (at - lines.length / 2)}>
          {line}
        </text>
      ))}
    </g>
  );
}

function lookOf({ variant, tone = 0, isStopped, isReply }: Parcel) {
  return inTerm(variant || tone, isStopped ? "stopped" : isReply ? "reply" : "");
}

function nameOf({ from, to, lines, isStopped }: Parcel): string {
  return `${from} to ${to}: ${lines.join(" ")}${isStopped ? ", which does not arrive" : ""}`;
}
