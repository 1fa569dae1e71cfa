/** Determines how each cable of a bench can be cut, the cost, and what must stay reachable to heal it. */

import type { Bench, Cable, Cutter, CutterDriver, NodeName } from "../../../hardware/bench.ts";

/** How a cable is cut: by hardware at the cable, by a person, or by rules in software. */
export type Means = "physical" | "hand" | "soft";

/** How a cable can be cut. */
export type Cuttable = {
  readonly means: Means;
  readonly cutter: Cutter;
  /** Whether the cutter can block a single direction. */
  readonly cutsOneWay: boolean;
  /**
   * The node that the controller must reach to heal the cable; `null` if it needs none on the bench, or the cable
   * heals by itself.
   */
  readonly healedOver: NodeName | null;
};

/** A cable that cannot be cut. `why` completes a sentence that begins with the cable. */
export type NotCuttable = { readonly means: null; readonly why: string };

/** Determines how a cable of the bench can be cut. */
export function meansOf(bench: Bench, cable: Cable): Cuttable | NotCuttable {
  const cutter = bench.cutters.find(({ name }) => name === cable.cutter.name);
  if (cutter === undefined) return notCuttable(`names a cutter that the bench does not have, ${cable.cutter.name}`);
  const cuttable = (means: Means, more: Partial<Cuttable> = {}): Cuttable => ({
    means,
    cutter,
    cutsOneWay: false,
    healedOver: null,
    ...more,
  });
  switch (cutter.driver) {
    case "relay":
    case "usb-relay":
      return cuttable("physical");
    case "switch":
      return isProtected(cable, cutter)
        ? notCuttable(`is plugged into a protected port of ${cutter.switch}`)
        : cuttable("physical", { healedOver: cutter.switch });
    case "gpio":
      return cuttable("physical", { healedOver: machineAt(bench, cutter.host) });
    case "hand":
      return cuttable("hand");
    case "firewall":
      // Firewall rules expire by themselves, so the controller need not reach the board to heal the cable.
      return cable.ends.some(({ node }) => isBoard(bench, node))
        ? cuttable("soft", { cutsOneWay: true })
        : notCuttable("ends at no board, but the cutter firewall works on boards");
    case "virtual":
      return isRack(bench)
        ? notCuttable('has no cutter: "virtual" does not work on real boards')
        : cuttable("physical", { cutsOneWay: true });
    case "broker":
      // It separates the boards at the ends of the cable, and its rules expire by themselves too.
      return cuttable("soft", { cutsOneWay: true });
    default:
      return cutter satisfies never;
  }
}

/** The cutter that lets brokers block messages between boards, if the bench has one. */
export function brokerCutter(bench: Bench): Cutter | null {
  return bench.cutters.find(({ driver }) => driver === "broker") ?? null;
}

/** Whether the boards are real, which means that they have addresses. Then a cable without a named cutter has none. */
export function isRack(bench: Bench): boolean {
  return bench.boards.some(({ address }) => address !== null);
}

function notCuttable(why: string): NotCuttable {
  return { means: null, why };
}

function isProtected(cable: Cable, cutter: Extract<Cutter, { driver: "switch" }>): boolean {
  return cable.ends.some(({ node, port }) => node === cutter.switch && cutter.protectedPorts.includes(port));
}

function isBoard(bench: Bench, node: NodeName): boolean {
  return bench.boards.some(({ name }) => name === node);
}

/** The machine of the bench with this address; `null` if there is none. */
function machineAt(bench: Bench, host: string | null): NodeName | null {
  if (host === null) return null;
  const board = bench.boards.find(({ name, address }) => name === host || address === host);
  const broker = bench.brokers.find(({ name, address }) => name === host || address?.split(":")[0] === host);
  return board?.name ?? broker?.node ?? null;
}

/** Whether netns benches emulate cutters of this driver. */
export function isReplaced(driver: CutterDriver): boolean {
  switch (driver) {
    case "relay":
    case "usb-relay":
    case "gpio":
    case "switch":
    case "virtual":
      return true;
    case "firewall":
    case "broker":
    case "hand":
      return false;
    default:
      return driver satisfies never;
  }
}

/** The message for a cable of a rack without a cutter. */
export function missingCutterMessage({ name }: Pick<Cable, "name">): string {
  return `The cable ${name} has no cutter: add one, as in "cutter: hand" or "cutter: relays:1".`;
}
