/** The coordination service of lab 10: the tree that the boards store in their log, with a message interface. */

import { type NodeChange, type Step, type StepResult, Tree } from "../../../../device/machine/tree/index.ts";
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

type Watch = { readonly path: string; readonly client: string; readonly call: number };

const folder = "/election";

/** Any text is a name, also one that the tree would reject or take for a path. */
const pathOf = (name: string) => `${folder}/_${encodeURIComponent(name)}`;
const nameOf = (child: string) => decodeURIComponent(child.slice(1));

/** Starts the service. A client's session begins with its first request, and ends with the message `end`. */
export function startService(node: Node): Handlers {
  const tree = new Tree();
  const sessions = new Map<string, number>();
  const ended = new Set<string>();
  let watches: readonly Watch[] = [];
  let index = 0;

  function apply(step: Step): { readonly result: StepResult; readonly changes: readonly NodeChange[] } {
    index += 1;
    tree.apply({ steps: [step] }, { index, timeMs: 0, client: serviceName });
    return tree.latest.steps[0] ?? { result: {}, changes: [] };
  }

  function sessionOf(client: string): number {
    const known = sessions.get(client);
    if (known !== undefined) return known;
    const { result } = apply({ op: "open", timeoutMs: 10_000, password: "", identities: [] });
    const session = "session" in result ? result.session : 0;
    sessions.set(client, session);
    return session;
  }

  /** Requests of a client whose session has ended have no effect, as in ZooKeeper. */
  function whileOpen(handle: (body: Body, client: string) => Omit<ServiceAnswer, "type" | "call"> | null) {
    return (body: Body, { src }: { readonly src: string }): void => {
      if (ended.has(src)) return;
      const answer = handle(body, src);
      if (answer !== null) node.send(src, { type: "answer", call: body["call"], ...answer });
    };
  }

  apply({ op: "create", path: folder, data: null });
  const entries = () => ({ names: [...tree.nodes.childrenOf(folder)].map(nameOf).sort() });
  return {
    create: whileOpen(({ name, ephemeral, sequential }, client) => {
      const { result } = apply({
        op: "create",
        path: pathOf(name),
        data: null,
        session: sessionOf(client),
        ...(ephemeral === true && { kind: "ephemeral" }),
        ...(sequential === true && { sequential: true }),
      });
      const path = "path" in result ? result.path : undefined;
      return { name: path === undefined ? name : nameOf(path.slice(folder.length + 1)), isNew: path !== undefined };
    }),
    list: whileOpen(entries),
    watch: whileOpen(({ name, call }, client) => {
      const path = pathOf(name);
      if (tree.nodes.get(path) === undefined) return {};
      watches = [...watches, { path, client, call }];
      return null;
    }),
    end(_body, { src }) {
      ended.add(src);
      watches = watches.filter(({ client }) => client !== src);
      const { changes } = apply({ op: "close", session: sessionOf(src) });
      const isOver = ({ path }: Watch) => changes.some((change) => change.path === path);
      for (const { client, call } of watches.filter(isOver)) node.send(client, { type: "answer", call, cause: src });
      watches = watches.filter((watch) => !isOver(watch));
    },
    leads() {},
    entries,
  };
}
