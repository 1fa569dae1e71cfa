/** The promises of broadcasts, judged by what clients saw: which messages each node delivered, and in which order. */

import type { Json } from "../../../device/json.ts";

/** The promises, from weak to strong. */
export const broadcastPromises = {
  link: "between two surviving nodes, each message arrives exactly once",
  "best-effort": "if the sender survives, all surviving nodes deliver",
  reliable: "if one surviving node delivers, all surviving nodes do",
  uniform: "if any node delivers, all surviving nodes do",
  fifo: "one sender's messages arrive in the order in which it sent them",
  causal: "no node gets an answer before its question",
  total: "any two nodes deliver any two messages in the same order",
} as const;

/** The name of a promise. */
export type BroadcastPromise = keyof typeof broadcastPromises;

/** From weak to strong. */
export const broadcastPromiseNames = Object.keys(broadcastPromises) as BroadcastPromise[];

/** What clients saw of a broadcast. */
export type Deliveries = {
  /** All messages that clients sent, in the order in which they sent them. */
  readonly sent: readonly SentMessage[];
  readonly nodes: readonly NodeDeliveries[];
};

/** A message that a client gave to its node. */
export type SentMessage = {
  readonly message: Json;
  readonly node: string;
  /** The messages that clients of the node had seen before: this one may be an answer to them. */
  readonly after: readonly Json[];
};

/** The messages that a node delivered, in order. */
export type NodeDeliveries = { readonly node: string; readonly survives: boolean; readonly messages: readonly Json[] };

/** What contradicts a promise. */
export type Contradiction = {
  /** In one sentence. */
  readonly problem: string;
  /** Present if the problem is that these nodes never deliver a message. */
  readonly stuck?: readonly string[];
};

/**
 * Returns the first contradiction to a promise, or `null`. Every promise includes that messages are not invented and not
 * delivered twice. The last three say something about order only.
 */
export function checkDeliveries(promise: BroadcastPromise, { sent, nodes }: Deliveries): Contradiction | null {
  const rows = nodes.map((node) => new Row(node));
  const messages = sent.map(({ message, node, after }) => ({ message: text(message), node, after: after.map(text) }));
  const known = new Set(messages.map(({ message }) => message));
  const defect = first(rows, (row) => row.defect(known));
  if (defect !== null) return defect;
  switch (promise) {
    case "link":
    case "best-effort": {
      const survivors = new Set(rows.filter(({ survives }) => survives).map(({ node }) => node));
      return first(messages, ({ message, node }) =>
        survivors.has(node) ? missing(message, rows, `${node} was asked to send ${message} and survived`) : null,
      );
    }
    case "reliable":
    case "uniform":
      return first(
        rows.filter(({ survives }) => survives || promise === "uniform"),
        ({ node, messages }) => first(messages, (each) => missing(each, rows, `${node} delivered ${each}`)),
      );
    case "fifo": {
      const latest = new Map<string, string>();
      return first(messages, ({ message, node }) => {
        const previous = latest.get(node);
        latest.set(node, message);
        return previous === undefined ? null : disorder([previous], message, rows, `${node} sent`);
      });
    }
    case "causal":
      return first(messages, ({ message, node, after }) => disorder(after, message, rows, `clients of ${node} saw`));
    case "total":
      return first(rows, (row, place) => first(rows.slice(place + 1), (other) => disagreement(row, other)));
    default:
      return promise satisfies never;
  }
}

/** A node's deliveries. Here and below, a message is its JSON text. */
class Row {
  readonly node: string;
  readonly survives: boolean;
  readonly messages: readonly string[];
  readonly #places: ReadonlyMap<string, number>;

  constructor({ node, survives, messages }: NodeDeliveries) {
    this.node = node;
    this.survives = survives;
    this.messages = messages.map(text);
    this.#places = new Map(this.messages.map((message, place) => [message, place]));
  }

  /** The place of a message, or `Infinity` if the node has not delivered it. */
  placeOf(message: string): number {
    return this.#places.get(message) ?? Number.POSITIVE_INFINITY;
  }

  /** A message that no client sent, or that was delivered twice. */
  defect(known: ReadonlySet<string>): Contradiction | null {
    return first(this.messages, (message, place) => {
      if (!known.has(message)) return { problem: `${this.node} delivered ${message}, which no client sent.` };
      return this.placeOf(message) === place ? null : { problem: `${this.node} delivered ${message} twice.` };
    });
  }
}

function missing(message: string, rows: readonly Row[], reason: string): Contradiction | null {
  const row = rows.find((each) => each.survives && each.placeOf(message) === Number.POSITIVE_INFINITY);
  return row === undefined ? null : { problem: `${reason}, but ${row.node} never delivered it.`, stuck: [row.node] };
}

/** Looks for a node that delivered `message` without one of the earlier messages, or before it. */
function disorder(
  earlier: readonly string[],
  message: string,
  rows: readonly Row[],
  who: string,
): Contradiction | null {
  return first(rows, (row) => {
    const place = row.placeOf(message);
    if (place === Number.POSITIVE_INFINITY) return null;
    const late = earlier.find((each) => row.placeOf(each) > place);
    if (late === undefined) return null;
    return { problem: `${who} ${late} before ${message}, but ${row.node} delivered ${message} first.` };
  });
}

function disagreement(one: Row, other: Row): Contradiction | null {
  const common = one.messages.filter((message) => other.placeOf(message) !== Number.POSITIVE_INFINITY);
  return first(common, (message, place) => {
    const next = common[place + 1];
    if (next === undefined || other.placeOf(message) < other.placeOf(next)) return null;
    return { problem: `${one.node} delivered ${message} before ${next}, and ${other.node} the other way round.` };
  });
}

/** The first result that is not `null`. */
function first<Item, Found>(items: readonly Item[], look: (item: Item, place: number) => Found | null): Found | null {
  for (const [place, item] of items.entries()) {
    const found = look(item, place);
    if (found !== null) return found;
  }
  return null;
}

function text(message: Json): string {
  return JSON.stringify(message);
}
