/** A minimal model of the tree, to compare with the real one: plain copies, no indexes, no permissions. */

import type { Operation, OperationResult, Step, StepResult } from "./command.ts";
import type { NodeData } from "./node.ts";

/** A node of the model. `owner` is the session of an ephemeral node, otherwise 0. */
export type ModelNode = {
  readonly data: NodeData;
  readonly version: number;
  readonly owner: number;
  /** The names of all children that it ever had, in order. */
  readonly everChildren: readonly string[];
};

/** The state: nodes by path, and the open sessions. */
export type Model = { readonly nodes: Readonly<Record<string, ModelNode>>; readonly sessions: readonly number[] };

const permanent: ModelNode = { data: "", version: 0, owner: 0, everChildren: [] };

/** The empty tree. */
export const emptyModel: Model = {
  nodes: { "/": permanent, "/zookeeper": permanent, "/zookeeper/quota": permanent, "/zookeeper/config": permanent },
  sessions: [],
};

/** Executes a step. Returns the new state and the result. */
export function stepModel(model: Model, step: Step, zxid: number): readonly [Model, StepResult] {
  if (step.op === "open") return [{ ...model, sessions: [...model.sessions, zxid] }, { session: zxid }];
  const { session = 0 } = step;
  if (session !== 0 && !model.sessions.includes(session)) return [model, { error: -112 }];
  switch (step.op) {
    case "close":
      return [endSession(model, session), {}];
    case "multi": {
      let state = model;
      const results: OperationResult[] = [];
      for (const operation of step.operations) {
        const [next, result] = operate(state, operation, session);
        results.push(result);
        if (result.error !== undefined) {
          const others = step.operations.slice(results.length).map(() => ({ error: -2 }) as const);
          return [model, { operations: [...results.slice(0, -1).map(() => ({})), result, ...others] }];
        }
        state = next;
      }
      return [state, { operations: results }];
    }
    case "move":
    case "identify":
    case "setLockDelay":
      throw new Error(`The model does not know ${step.op}.`);
    default:
      return operate(model, step, session);
  }
}

function endSession({ nodes, sessions }: Model, session: number): Model {
  const left = Object.entries(nodes).filter(([, { owner }]) => owner !== session);
  return { nodes: Object.fromEntries(left), sessions: sessions.filter((other) => other !== session) };
}

function operate(model: Model, operation: Operation, session: number): readonly [Model, OperationResult] {
  const { nodes } = model;
  const { path } = operation;
  const node = nodes[path];
  const put = (changes: Readonly<Record<string, ModelNode>>): Model => ({ ...model, nodes: { ...nodes, ...changes } });
  if (operation.op === "create") {
    const parentPath = path.slice(0, path.lastIndexOf("/")) || "/";
    const parent = nodes[parentPath];
    if (parent === undefined) return [model, { error: -101 }];
    const number = operation.sequential ? `${parent.everChildren.length}`.padStart(10, "0") : "";
    const name = path + number;
    if (nodes[name] !== undefined) return [model, { error: -110 }];
    if (parent.owner !== 0) return [model, { error: -108 }];
    const owner = operation.kind === "ephemeral" ? session : 0;
    const created = { data: operation.data, version: 0, owner, everChildren: [] };
    return [
      put({ [parentPath]: { ...parent, everChildren: [...parent.everChildren, name] }, [name]: created }),
      { path: name },
    ];
  }
  if (node === undefined) return [model, { error: -101 }];
  if (operation.op !== "setAcl" && operation.version !== -1 && operation.version !== node.version) {
    return [model, { error: -103 }];
  }
  if (operation.op === "setData") {
    return [put({ [path]: { ...node, data: operation.data, version: node.version + 1 } }), {}];
  }
  if (operation.op !== "delete") return [model, {}];
  if (Object.keys(nodes).some((other) => other.startsWith(`${path}/`))) return [model, { error: -111 }];
  const { [path]: _, ...others } = nodes;
  return [{ ...model, nodes: others }, {}];
}
