/** Judges the ports of managed switches: a spanning tree that delays heals, and speeds too high for relays. */

import { type Bench, type Cable, isOpenedByRelays, relaySpeedMbpsMax } from "../../../../hardware/bench.ts";
import { type Finding, ok, unchecked, warning, wrong } from "./finding.ts";

/** A port as the switch reports it. */
export type PortState = {
  /** `null` without a link or a report. */
  readonly speedMbps: number | null;
  readonly spanningTree: SpanningTree;
};

/**
 * The state of the spanning tree at a port. `edge`: no switch is behind it, so it forwards immediately. `down`: the port has no
 * link or is disabled. `unknown`: the switch does not report it.
 */
export type SpanningTree = "off" | "edge" | "waits" | "blocks" | "down" | "unknown";

/** Judges the ports that cables of the bench use. */
export function judgeSwitch(name: string, ports: ReadonlyMap<string, PortState>, bench: Bench): readonly Finding[] {
  const cables = bench.cables.flatMap((cable) =>
    cable.ends.flatMap(({ node, port }) => (node === name ? [{ cable, port }] : [])),
  );
  const known = cables.flatMap(({ port }) => ports.get(port) ?? []);
  const hasNoTree = known.length > 0 && known.every(({ spanningTree }) => spanningTree === "unknown");
  const findings = cables.flatMap(({ cable, port }) => {
    const state = ports.get(port);
    const where = `${name}, port ${port}`;
    if (state === undefined) {
      const cure = `Name the port in the bench's file as the switch does: ${[...ports.keys()].join(", ")}.`;
      return [
        wrong(where, `the switch has no such port, which the bench's file gives to the cable ${cable.name}`, cure),
      ];
    }
    return [
      ...speedFindings(where, cable, state, bench),
      ...(hasNoTree ? [] : treeFindings(where, cable, state, bench)),
    ];
  });
  if (hasNoTree) findings.push(treeUnknown(name));
  if (findings.length > 0) return findings;
  return [ok(name, "its ports forward immediately")];
}

function speedFindings(where: string, cable: Cable, { speedMbps }: PortState, bench: Bench): readonly Finding[] {
  if (!isOpenedByRelays(bench, cable)) return [];
  if (speedMbps === null) return [unchecked(where, "its cable has relays, and its speed is unknown", relayAdvice)];
  if (speedMbps <= relaySpeedMbpsMax) return [];
  const what = `it runs at ${speedMbps} Mb/s, and the relays in the cable ${cable.name} open only two of its four pairs`;
  return [wrong(where, what, relayAdvice)];
}

/** The advice for a cable that is too fast for its relays. */
export const relayAdvice =
  'Limit one side to 100 Mb/s: at the switch, or on the board with "ethtool -s eth0 advertise 0x008".';

/** Between two switches a spanning tree is useful, so these ports are not judged. */
function treeFindings(where: string, cable: Cable, { spanningTree }: PortState, bench: Bench): readonly Finding[] {
  if (cable.ends.every(({ node }) => bench.switches.some(({ name }) => name === node))) return [];
  switch (spanningTree) {
    case "waits": {
      const what = `its spanning tree delays ${cable.name} by up to 30 s after each heal`;
      return [warning(where, what, "Make it an edge port (portfast), or disable the spanning tree there.")];
    }
    case "blocks": {
      const what = `its spanning tree blocks it, so ${cable.name} carries nothing`;
      return [wrong(where, what, "Is there a loop? Remove the second link to the same machine.")];
    }
    case "off":
    case "edge":
      return [];
    case "down":
      return [unchecked(where, "it has no link, so its spanning tree cannot be read", "Connect it, and check again.")];
    case "unknown":
      return [unchecked(where, "the switch does not report its spanning tree", "Make sure that it is an edge port.")];
    default:
      return spanningTree satisfies never;
  }
}

function treeUnknown(name: string): Finding {
  return unchecked(
    name,
    "it does not report the spanning tree of its ports (no BRIDGE-MIB)",
    "Check its settings: boards' ports should be edge ports (portfast), or each heal takes up to 30 s longer.",
  );
}
