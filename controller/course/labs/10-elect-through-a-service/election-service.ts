/** The coordination service of lab 10: one folder of entries, which behave as in ZooKeeper. */

import type { Body, Handlers, Node } from "../../../../device/node/index.ts";

/** The node that runs the service. */
export const serviceName = "service";

/** What the service answers. `call` is the number that the candidate gave its request. */
export type ServiceAnswer = {
  readonly type: "answer";
  readonly call: number;
  /** The entry that was asked for, and whether this request has created it. */
  readonly name?: string;
  readonly isNew?: boolean;
  readonly names?: readonly string[];
  /** For a watch notification: the candidate whose death triggered it. */
  readonly cause?: string;
};

type Watch = { readonly name: string; readonly client: string; readonly call: number };

/** Starts the service. A client's session ends with the message `end`. */
export function startService(node: Node, firstNumber: number): Handlers {
  /** By entry: the client with whose session it ends; `null` unless it is ephemeral. */
  const owners = new Map<string, string | null>();
  const ended = new Set<string>();
  let watches: readonly Watch[] = [];
  /** Rises with each entry that is created, so that no sequential name is used twice. */
  let nextNumber = firstNumber;

  /** Requests of a client whose session has ended have no effect. */
  function whileOpen(handle: (body: Body, client: string) => Omit<ServiceAnswer, "type" | "call"> | null) {
    return (body: Body, { src }: { readonly src: string }): void => {
      if (ended.has(src)) return;
      const answer = handle(body, src);
      if (answer !== null) node.send(src, { type: "answer", call: body["call"], ...answer });
    };
  }

  const entries = () => ({ names: [...owners.keys()].sort() });
  return {
    create: whileOpen(({ name: prefix, ephemeral, sequential }, client) => {
      const name = sequential === true ? prefix + String(nextNumber).padStart(10, "0") : prefix;
      if (owners.has(name)) return { name: prefix, isNew: false };
      owners.set(name, ephemeral === true ? client : null);
      nextNumber += 1;
      return { name, isNew: true };
    }),
    list: whileOpen(entries),
    watch: whileOpen(({ name, call }, client) => {
      if (!owners.has(name)) return {};
      watches = [...watches, { name, client, call }];
      return null;
    }),
    end(_body, { src }) {
      ended.add(src);
      for (const [name, owner] of owners) if (owner === src) owners.delete(name);
      const others = watches.filter(({ client }) => client !== src);
      for (const { name, client, call } of others)
        if (!owners.has(name)) node.send(client, { type: "answer", call, cause: src });
      watches = others.filter(({ name }) => owners.has(name));
    },
    leads() {},
    entries,
  };
}
