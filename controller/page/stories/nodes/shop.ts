/** Two web servers and one row of a database, for the story of linearizability. */

import { asNode } from "../../../../device/algorithms/register/register.ts";
import { savedValue } from "../../../../device/algorithms/register/single-copy.ts";
import type { Body } from "../../../../device/node/index.ts";
import { judgeOrder } from "../../../course/labs/16-no-leader/register-cases.ts";
import type { Bar } from "../../cluster-view/bar-chart.ts";
import type { Variant } from "../../cluster-view/model.ts";
import { type Frame, type ScriptedCall, travelShare } from "./frames.ts";
import type { NodeStep } from "./node-story.ts";
import { Script } from "./script.ts";

const key = "stock";

export class Shop extends Script {
  constructor(algorithm: Parameters<typeof asNode>[0], ids: readonly string[] = ["database"]) {
    super({
      ids,
      program: asNode(algorithm),
      clients: { A: ["database"], B: ids },
      panelOf(id, world) {
        const stock = savedValue({ saved: world.savedBy(id) }, key);
        return { value: `${key} ${stock}`, variant: variantOf(stock) };
      },
      labelOf,
    });
    this.write("setup", 0);
    this.settle();
    this.takeClip();
  }

  write(client: string, value: number): void {
    this.request(client, "database", { type: "write", key, value });
  }

  /** The request and its answer overtake all other messages. */
  read(client: string, node = "database"): void {
    this.request(client, node, { type: "read", key });
    this.deliver({ from: client });
    this.deliver({ to: client });
  }

  hasRead(client: string, value: number): boolean {
    return this.answerTo(client)?.["value"] === value;
  }

  /** The checker's verdict on all calls so far. */
  get isLinearizable(): boolean {
    const calls = this.calls.map(({ request, answer, fromMove, toMove }) => {
      return { body: request, answer, sentUs: fromMove, answeredUs: toMove };
    });
    return judgeOrder({ calls }) === null;
  }
}

function labelOf({ type = "", value }: Body) {
  if (type === "read") return "read";
  if (type === "write_ok") return "ok";
  const isReply = type === "read_ok";
  return { label: `${isReply ? key : type} ${value}`, variant: variantOf(value), isReply };
}

function variantOf(stock: unknown): Variant {
  return stock === 0 ? 2 : 3;
}

/** Adds bars to the steps of one shop. A call's dot is the arrival of its request at the database. */
export function withBars([...steps]: Iterable<NodeStep>): readonly NodeStep[] {
  const frames = steps.flatMap(({ clip }) => clip);
  const start = (frames[0]?.move ?? 0) - 1;
  const calls = frames.at(-1)?.calls.filter(({ client }) => client !== "setup") ?? [];
  const end = (frames.at(-1)?.move ?? 0) + 1 - start;
  const changes = frames
    .map(({ move, machines }, at) => ({ from: at === 0 ? 0 : move - start, text: machines[0]?.value ?? "" }))
    .filter(({ text }, at, all) => text !== all[at - 1]?.text);

  function barOf({ client, request, answer, fromMove, toMove }: ScriptedCall, now: number): Bar {
    const last = Math.min(now, toMove ?? now);
    const arrival = frames
      .filter(({ move }) => fromMove <= move && move <= last)
      .find(({ messages }) =>
        messages.some(({ from, to, progress }) => from === client && to === "database" && progress === 1),
      );
    const label = `${client} ${request.type}s ${request["value"] ?? (last === toMove ? answer?.["value"] : "…")}`;
    return { label, from: fromMove - travelShare - start, to: last - start, moment: arrival && arrival.move - start };
  }

  function drawn(frame: Frame): Frame {
    const bars = calls.map((call) => (call.fromMove <= frame.move ? barOf(call, frame.move) : null));
    const values = changes.filter(({ from }) => from <= frame.move - start);
    const machines = frame.machines.map((each) =>
      each.kind === "client" ? { ...each, title: `server ${each.name}` } : each,
    );
    return { ...frame, machines, barChart: { bars, end, row: { name: "The database's row", values } } };
  }

  return steps.map(({ clip: [first, ...rest], ...words }) => ({ ...words, clip: [drawn(first), ...rest.map(drawn)] }));
}
