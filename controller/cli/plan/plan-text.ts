/** Formats a plan for the terminal. */

import type { Bench } from "../../../hardware/bench.ts";
import type { Paint } from "../../base/paint.ts";
import { count, listed } from "../../base/words.ts";
import type { Impossible, Plan, PlanStep, PossiblePlan, Wish } from "../../experiment/planner/plan.ts";
import { wrapped } from "../../experiment/report/text.ts";

/** The terminal's width, and the function that colours text. */
export type TextOptions = { readonly columns: number; readonly paint: Paint };

/** The wish, the cuts, and which boards can communicate afterwards; or why it is impossible. */
export function planText(wish: Wish, bench: Bench, planned: Plan, options: TextOptions): string {
  const { columns, paint } = options;
  const title = wrapped(`${wishWords(wish)}, on ${bench.name}`, columns).map((line) => paint("bold", line));
  const body =
    planned.kind === "possible" ? possibleText(planned, options) : ["", ...impossibleLines(planned, "", options)];
  return `${[...title, ...body].join("\n")}\n`;
}

/** The wish in a few words. */
function wishWords(wish: Wish): string {
  switch (wish.kind) {
    case "split":
      return `Split ${wish.groups.map((group) => group.join(", ")).join(" | ")}`;
    case "isolate":
      return `Isolate ${listed(wish.boards)}`;
    case "one-way":
      return `Lose messages from ${listed(wish.from)} to ${listed(wish.to)}`;
    case "cut":
      return `Cut ${listed(wish.cables)}`;
    default:
      return wish satisfies never;
  }
}

/** Steps as rows of a table: the cutter with its channel, then the cable that it opens. */
export function stepLines(
  steps: readonly PlanStep[],
  indent: string,
  { columns, paint }: TextOptions,
): readonly string[] {
  const width = Math.max(...steps.map((step) => cutterWords(step).length));
  return steps.flatMap((step) =>
    wrapped(step.opens, columns - indent.length - width - 2).map((part, at) => {
      const label = (at === 0 ? cutterWords(step) : "").padEnd(width);
      return `${indent}${paint("cyan", label)}  ${part}`;
    }),
  );
}

/** Why it is impossible, and what would allow it. */
export function impossibleLines(
  { why, suggestions }: Impossible,
  indent: string,
  options: TextOptions,
): readonly string[] {
  const { columns, paint } = options;
  const lines = [`${indent}${paint("red", "This bench cannot do it.")}`];
  for (const sentence of why) lines.push(...listItem(sentence, indent, columns));
  if (suggestions.length > 0) lines.push("", `${indent}${paint("bold", "What would allow it:")}`);
  for (const sentence of suggestions) lines.push(...listItem(sentence, indent, columns));
  return lines;
}

function possibleText(planned: PossiblePlan, options: TextOptions): readonly string[] {
  const { columns, paint } = options;
  const lines: string[] = [];
  const heading = (text: string) => lines.push("", paint("bold", text));
  if (planned.steps.length > 0) {
    heading(count(planned.steps.length, "step"));
    lines.push(...stepLines(planned.steps, "  ", options));
  }
  heading("Boards that can communicate afterwards");
  lines.push(...connectionLines(planned.connections, columns));
  heading("The controller and all clients");
  lines.push(...wrapped(`reaches ${listed(planned.controller.reaches) || "nothing"}`, columns - 2).map(indented));
  if (planned.controller.loses.length > 0) {
    lines.push(...wrapped(`does not reach ${listed(planned.controller.loses)}`, columns - 2).map(indented));
  }
  if (planned.notes.length > 0) lines.push("");
  for (const note of planned.notes) lines.push(...wrapped(note, columns));
  return lines;
}

function cutterWords({ cutter, channel }: PlanStep): string {
  switch (cutter.driver) {
    case "switch":
      return `${cutter.name}, port ${channel}`;
    case "hand":
      return "a person pulls";
    case "relay":
    case "usb-relay":
    case "gpio":
    case "firewall":
    case "broker":
    case "virtual":
      return channel === null ? cutter.name : `${cutter.name}:${channel}`;
    default:
      return cutter.driver satisfies never;
  }
}

/** Groups, if all boards of a group can communicate with each other and no others; otherwise a row for each board. */
function connectionLines(connections: PossiblePlan["connections"], columns: number): readonly string[] {
  const groups = groupsOf(connections);
  if (groups !== null) return wrapped(groups.map((group) => group.join(", ")).join(" | "), columns - 2).map(indented);
  const names = connections.map(({ receiver }) => receiver);
  const width = Math.max(...names.map((name) => name.length));
  return connections.flatMap(({ receiver, senders }) => {
    const missed = names.filter((name) => name !== receiver && !senders.includes(name));
    const all = missed.length === 0 ? "all boards" : `all boards except ${listed(missed)}`;
    const words = senders.length === 0 ? "no board" : missed.length < senders.length ? all : listed(senders);
    return wrapped(words, columns - width - 17).map((part, at) =>
      indented(
        at === 0 ? `${receiver.padEnd(width)} receives from ${part}` : `${"".padEnd(width)}               ${part}`,
      ),
    );
  });
}

function groupsOf(connections: PossiblePlan["connections"]): readonly (readonly string[])[] | null {
  const order = connections.map(({ receiver }) => receiver);
  const groups = new Map<string, readonly string[]>();
  for (const { receiver, senders } of connections) {
    const group = order.filter((name) => name === receiver || senders.includes(name));
    groups.set(group.join(), group);
  }
  const all = [...groups.values()];
  return all.flat().length === order.length ? all : null;
}

function listItem(sentence: string, indent: string, columns: number): readonly string[] {
  return wrapped(sentence, columns - indent.length - 4).map(
    (part, at) => `${indent}${at === 0 ? "  - " : "    "}${part}`,
  );
}

function indented(line: string): string {
  return `  ${line}`;
}
