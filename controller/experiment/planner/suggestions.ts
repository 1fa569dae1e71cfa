/**
 * Suggests changes of the bench that make a wish possible. Each one is verified by planning it on the changed bench.
 */

import { type Bench, type Board, type Cable, type NodeName, reachability } from "../../../hardware/bench.ts";
import { adrift } from "../../base/invocation.ts";
import { listed } from "../../base/words.ts";
import { groupsOf, type Separation, type Wish } from "./demand.ts";
import { brokerCutter, meansOf } from "./means.ts";
import { solve } from "./solve.ts";

/** A change as text, and the changed bench. */
type Change = { readonly text: string; readonly bench: Bench };

/** The suggestions as whole sentences, smallest change first. */
export function suggest(wish: Wish, bench: Bench): readonly string[] {
  const layouts =
    wish.kind === "cut" ? [controllerEverywhere] : [controllerEverywhere, brokerPerSwitch, brokerPerBoard];
  const found = [...withCutters(wish, { text: "", bench })];
  for (const change of layouts) {
    const changed = change(bench);
    if (changed === null || !keepsConnections(changed.bench, bench)) continue;
    if (isPossible(wish, changed.bench)) found.push(changed);
    else if (found.length === 0) found.push(...withCutters(wish, changed));
  }
  if (wish.kind !== "cut") {
    // Do not suggest new wiring if the present one is sufficient.
    const rewired = found.length === 0 ? switchPerGroup(wish, bench) : null;
    if (rewired !== null && isPossible(wish, rewired.bench)) found.push(rewired);
    const withholding = withBroker(bench);
    if (withholding !== null && isPossible(wish, withholding.bench)) found.push(withholding);
  }
  return [...new Set(found.map(({ text }) => text))];
}

function isPossible(wish: Wish, bench: Bench): boolean {
  const solution = solve(wish, bench);
  return solution !== null && solution !== "unknown";
}

function keepsConnections(bench: Bench, before: Bench): boolean {
  const [now, then] = [reachability(bench), reachability(before)];
  return before.boards.every(({ name }) => then.receiversOf(name).every((receiver) => now.receives(receiver, name)));
}

/** Adds cutters to as few cables without one as necessary. */
function withCutters(wish: Wish, { text, bench }: Change): readonly Change[] {
  const unable = bench.cables.filter((cable) => meansOf(bench, cable).means === null).map(({ name }) => name);
  const solution = solve(wish, withHands(bench, unable));
  if (solution === null || solution === "unknown") return [];
  const names = unable.filter((name) => solution.cables.includes(name));
  const changed = withHands(bench, names);
  if (names.length === 0 || !isPossible(wish, changed)) return [];
  const [cables, them] = names.length === 1 ? ["cable", "it"] : ["cables", "them"];
  const sentence = `Give the ${cables} ${listed(names)} a cutter that can open ${them}; "cutter: hand" asks a person to pull ${them}.`;
  return [{ text: text === "" ? sentence : `${text} ${sentence}`, bench: changed }];
}

function withHands(bench: Bench, cables: readonly string[]): Bench {
  const hand = bench.cutters.find(({ driver }) => driver === "hand") ?? { name: "hand", driver: "hand" as const };
  return {
    ...bench,
    cutters: bench.cutters.includes(hand) ? bench.cutters : [...bench.cutters, hand],
    cables: bench.cables.map((cable) =>
      cables.includes(cable.name) ? { ...cable, cutter: { name: hand.name, channel: null } } : cable,
    ),
  };
}

/** Only useful if switch ports are closed over cables that are themselves cut. */
function controllerEverywhere(bench: Bench): Change | null {
  const plugged = bench.controller.switches;
  const missing = bench.cutters.flatMap((cutter) =>
    cutter.driver === "switch" && !plugged.includes(cutter.switch) ? [cutter.switch] : [],
  );
  if (missing.length === 0) return null;
  const text = `Connect the controller's laptop to ${listed(missing)} too, and add this under "controller", so that it can always open the ports again.`;
  return { text, bench: { ...bench, controller: { switches: [...plugged, ...missing] } } };
}

function brokerPerSwitch(bench: Bench): Change | null {
  if (bench.switches.length < 2) return null;
  const sides = bench.switches.map(({ name }) => ({ name, broker: `broker-on-${name}` }));
  const switchOf = (board: NodeName) =>
    bench.cables
      .filter(({ ends }) => ends.some(({ node }) => node === board))
      .flatMap(({ ends }) => ends.map(({ node }) => node))
      .find((node) => sides.some(({ name }) => name === node));
  const used = sides.filter(({ name }) => bench.boards.some((board) => switchOf(board.name) === name));
  return {
    text: `Add a broker at each of ${listed(used.map(({ name }) => name))}, and make it the inbox of the boards on the same switch.`,
    bench: {
      ...bench,
      boards: bench.boards.map((board) => {
        const side = used.find(({ name }) => name === switchOf(board.name));
        return side === undefined ? board : { ...board, inbox: side.broker };
      }),
      brokers: [...bench.brokers, ...used.map(({ broker }) => ({ name: broker, node: broker, address: null }))],
      cables: [...bench.cables, ...used.map(({ name, broker }) => newCable(broker, broker, name))],
    },
  };
}

function brokerPerBoard(bench: Bench): Change | null {
  const hasOwn = ({ name, inbox }: Board) => bench.brokers.some((each) => each.name === inbox && each.node === name);
  if (bench.boards.every(hasOwn)) return null;
  const own = bench.boards.map(({ name }) => ({ name: `broker-on-${name}`, node: name, address: null }));
  return {
    text: "Run a broker on every board, and make it the board's inbox.",
    bench: {
      ...bench,
      boards: bench.boards.map((board) => ({ ...board, inbox: `broker-on-${board.name}` })),
      brokers: [...bench.brokers, ...own],
    },
  };
}

/** Adds a switch and a broker for each group of several boards, connected to the others by one cable. */
function switchPerGroup(wish: Separation, bench: Bench): Change | null {
  const [first] = bench.switches;
  if (wish.kind === "one-way" || first === undefined) return null;
  const groups = groupsOf(wish, bench).toSorted((a, b) => b.length - a.length);
  const moved = groups.slice(1).filter((group) => group.length > 1);
  if (moved.length === 0) return null;
  const texts = moved.map((group, number) => {
    const to = number === 0 ? first.name : "it too";
    return `Connect ${listed(group)} to a switch of their own with a broker as their inbox, and connect it to ${to} by one cable with a cutter.`;
  });
  return { text: texts.join(" "), bench: moved.reduce((changed, group) => move(group, first.name, changed), bench) };
}

function move(group: readonly NodeName[], first: NodeName, bench: Bench): Bench {
  const name = `switch-of-${group[0] ?? ""}`;
  const broker = `broker-of-${group[0] ?? ""}`;
  const stays = bench.cables.filter(({ ends }) => !ends.some(({ node }) => group.includes(node)));
  return withHands(
    {
      ...bench,
      boards: bench.boards.map((board) => (group.includes(board.name) ? { ...board, inbox: broker } : board)),
      brokers: [...bench.brokers, { name: broker, node: broker, address: null }],
      switches: [...bench.switches, { name, ports: [] }],
      cables: [
        ...stays,
        ...[...group, broker].map((node) => newCable(node, node, name)),
        newCable(`trunk-${name}`, first, name),
      ],
      controller: { switches: [...bench.controller.switches, name] },
    },
    [`trunk-${name}`],
  );
}

function withBroker(bench: Bench): Change | null {
  if (brokerCutter(bench) !== null) return null;
  const text =
    'Add the cutter broker ("cutters: [{ name: broker, driver: broker }]") and run Adrift\'s own broker ' +
    `("${adrift} broker"), which can withhold messages between boards.`;
  return { text, bench: { ...bench, cutters: [...bench.cutters, { name: "broker", driver: "broker" }] } };
}

function newCable(name: string, from: NodeName, to: NodeName): Cable {
  const ends: Cable["ends"] = [
    { node: from, port: "eth0" },
    { node: to, port: name },
  ];
  return { name, ends, cutter: { name: "virtual", channel: null }, speedMbps: 100 };
}
