import type { Json } from "../json.ts";
import type { ReadMode } from "../transport/protocol.ts";
import type { Call } from "./client.ts";

/** An operation on the machine `kv`, as in a history. */
export type KeyValueOperation =
  | { readonly op: "read"; readonly key: string }
  | ({ readonly op: "delete"; readonly key: string } & Fenced)
  | ({ readonly op: "write"; readonly key: string; readonly value: Json } & Fenced)
  | ({ readonly op: "cas"; readonly key: string; readonly value: readonly [expected: Json, next: Json] } & Fenced)
  | ({ readonly op: "append"; readonly key: string; readonly value: string } & Fenced)
  | ({ readonly op: "add"; readonly key: string; readonly value: number } & Fenced);

/** Options of an operation. With `fence`, it has no effect unless its client still has that lock. */
export type Fenced = { readonly fence?: Fence };

/**
 * The node with which a client holds a lock. `czxid`, the change that created it, is the fencing token: it is greater than
 * that of every earlier holder.
 */
export type Fence = { readonly path: string; readonly czxid: number };

/** Creates the call for an operation: a query for a read, otherwise a command. */
export function keyValueCall(operation: KeyValueOperation, readMode: ReadMode = "linearizable"): Call {
  return operation.op === "read"
    ? { kind: "query", machine: "kv", query: operation, mode: readMode }
    : { kind: "command", machine: "kv", command: operation };
}
