/** The cluster view: the one picture of the present. It fills the room that its parent gives it. */

import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { useSize } from "../tab/size.ts";
import { inTerm } from "../tab/theme.ts";
import { CableShape } from "./cable.tsx";
import { targetWidthsOf } from "./cabling.ts";
import { around, type Box, overlap, pathOf, rectOf } from "./geometry.ts";
import { Hardware } from "./hardware.tsx";
import { type Note, placeLabels } from "./labels.ts";
import type { Cable, ClusterData, Machine } from "./model.ts";
import { MachinePanel } from "./panel.tsx";
import { Parcels } from "./parcels.tsx";
import { frameOf, type Places, place } from "./places.ts";
import { groupsOf } from "./wiring.ts";

/** Makes a cable or a panel a button. */
export type Action = {
  /** For screen readers. By default, a panel is named by the words on it. */
  readonly label?: string;
  readonly isDisabled?: boolean;
  /** Whether the user is asked to click it, so that it draws attention. */
  readonly isAsked?: boolean;
  readonly run: () => void;
  /** Called when the pointer or the focus arrives or leaves. */
  readonly onPoint?: (isPointing: boolean) => void;
};

export type ClusterViewProps = {
  readonly data: ClusterData;
  /** The names of the machines that matter. */
  readonly marked?: readonly string[];
  readonly cableAction?: (cable: Cable) => Action | null;
  readonly panelAction?: (machine: Machine) => Action | null;
  /** Shown beside a machine's panel, such as its menu. */
  readonly popup?: { readonly at: string; readonly content: ComponentChildren } | null;
};

export function ClusterView(props: ClusterViewProps) {
  const [element, size] = useSize<HTMLDivElement>();
  const lastClick = useRef<PointerEvent>(null);
  // A menu that closes uncovers a cable, at which the user has not pointed.
  const ignoreRestingPointer = (event: PointerEvent): void => {
    const { clientX, clientY } = lastClick.current ?? {};
    if (event.clientX === clientX && event.clientY === clientY) event.stopPropagation();
  };
  return (
    <div
      class="cluster-view"
      ref={element}
      role="group"
      aria-label="Cluster view"
      onPointerUp={(event) => (lastClick.current = event)}
      onPointerEnterCapture={ignoreRestingPointer}
    >
      {size.width > 0 && size.height > 0 && <Placed {...props} places={place(props.data, size)} />}
    </div>
  );
}

function Placed({
  data,
  places,
  marked = [],
  cableAction,
  panelAction,
  popup,
}: ClusterViewProps & { readonly places: Places }) {
  const { width, height, scale, isUpright, machines, cables, ports } = places;
  const { notes, parcels } = placeLabels(places, data.messages);
  const homes = homesOf(places);
  const drawn = cables.filter(({ ends }) => !homes.some(({ names }) => ends.every((end) => names.includes(end))));
  const targetWidths = targetWidthsOf(drawn);
  const px = (units: number): string => `${(units * scale).toFixed(1)}px`;
  const hasPanel = ({ kind }: Machine): boolean => kind === "board" || kind === "client";
  const styleOf = (box: Box) => {
    const { x, y } = rectOf(box);
    return { left: px(x + width / 2), top: px(y + height / 2), width: px(box.width), height: px(box.height) };
  };
  return (
    <div style={{ "--unit": `${scale}px` }}>
      <svg viewBox={`${-width / 2} ${-height / 2} ${width} ${height}`} role="group" aria-label="Cables and messages">
        {[...regionsOf(places), ...homes].map((box) => (
          <rect class="region" {...rectOf(box)} rx={13} />
        ))}
        {drawn.map((cable, at) => {
          const action = cable.look === "thin" ? null : cableAction?.(cable);
          return (
            <g key={cable.name} class={`cable ${cable.look}`} data-cable={cable.name} {...buttonOf(action)}>
              {action?.label && <title>{action.label}</title>}
              <path class="target" d={pathOf(cable.curve)} stroke-width={targetWidths[at]} />
              <CableShape {...cable} />
            </g>
          );
        })}
        <Parcels parcels={parcels} />
        {notes.map((note) => (
          <CableWords {...note} action={cableAction?.(note.cable) ?? null} />
        ))}
        {machines.map((machine) => (
          <Hardware
            key={machine.name}
            machine={machine}
            ports={ports.filter((port) => port.machine === machine.name)}
            isUpright={isUpright}
            isMarked={marked.includes(machine.name)}
          />
        ))}
      </svg>
      {machines.filter(hasPanel).flatMap((machine) => {
        const { name, kind, tone = 0, look = "plain", badge, x, y } = machine;
        const frame = frameOf(machine, isUpright);
        const padding = `${px(frame.height / 2)} ${px(frame.width / 2)}`;
        const logs = machines.flatMap((each) => (each.kind === kind && each.log ? [each.log] : []));
        const classes = `panel of-${kind} ${look} ${marked.includes(name) ? "marked" : ""}`;
        const action = panelAction?.(machine);
        return [
          <div
            key={name}
            data-machine={name}
            {...inTerm(tone, classes, { ...styleOf(machine), padding })}
            {...(!action?.label && buttonOf(action))}
          >
            <MachinePanel machine={machine} width={machine.width - frame.width} logs={logs} />
            {badge && <b class="panel-badge">{badge}</b>}
            {/* A label on the panel itself would hide its words from screen readers. */}
            {action?.label && <div class="panel-button" {...buttonOf(action)} />}
          </div>,
          popup?.at === name && (
            <div class={`popup ${x > 0 ? "leftwards" : ""} ${y > 0 ? "upwards" : ""}`} style={styleOf(machine)}>
              <div>{popup.content}</div>
            </div>
          ),
        ];
      })}
    </div>
  );
}

/** Words that ask for a click take that click too. The keyboard has the cable itself. */
function CableWords({ x, y, cable, action }: Note & { readonly action: Action | null }) {
  const pointer = action?.isAsked ? { onClick: action.run, cursor: "pointer" } : { "pointer-events": "none" };
  return (
    <text class={`cable-words ${cable.look}`} x={x} y={y} dy="0.35em" {...pointer}>
      {cable.words}
    </text>
  );
}

/** A patch below each group of a split, unless the groups are interleaved. A single board has its loose plug instead. */
function regionsOf(places: Places): readonly Box[] {
  const groups = groupsOf(places).filter(({ size }) => size > 1);
  const boxes = groups.map((group) =>
    around(
      places.machines.filter(({ name }) => group.has(name)),
      4,
    ),
  );
  const isClear = boxes.every((one) => boxes.every((other) => one === other || !overlap(one, other)));
  return boxes.length > 1 && isClear ? boxes : [];
}

/** A patch below each board and the clients that run on it, if they stand together. It replaces the lines between them. */
function homesOf({ machines }: Places) {
  return machines.flatMap((board) => {
    const members = machines.filter((each) => each === board || each.host === board.name);
    const box = around(members, 4);
    const isClear = members.length > 1 && machines.every((each) => members.includes(each) || !overlap(box, each));
    return isClear ? [{ ...box, names: members.map(({ name }) => name) }] : [];
  });
}

function buttonOf(action: Action | null | undefined) {
  if (action == null) return {};
  const { label, isDisabled, isAsked, run, onPoint } = action;
  return {
    role: "button",
    tabindex: 0,
    "aria-label": label,
    "aria-disabled": isDisabled,
    "data-asked": isAsked,
    onClick: run,
    onKeyDown(event: KeyboardEvent) {
      if (event.key !== "Enter" && event.key !== " ") return;
      // The page has its own use for these keys.
      event.stopPropagation();
      event.preventDefault();
      if (!event.repeat) run();
    },
    onPointerEnter: () => onPoint?.(true),
    onPointerLeave: () => onPoint?.(false),
    onFocus: () => onPoint?.(true),
    onBlur: () => onPoint?.(false),
  } as const;
}
