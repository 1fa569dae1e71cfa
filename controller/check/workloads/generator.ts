/** The exports that `adrift test --model` needs beside the model. */

import type { Random } from "../../../device/random.ts";
import type { Call } from "../own-model/model.ts";
import type { HttpRequest } from "./http-calls.ts";

/** A message for a node, or a request to an HTTP server. */
type Request = { readonly type: string } | HttpRequest;

/** Returns the next request, which is also the model's input. It must be JSON, and depend only on the arguments. */
export type Generate<Input extends Request, Output = unknown> = (
  random: Random,
  context: {
    /** The number of the request in its run, from 0. Use it for unique values. */
    readonly index: number;
    /** The number of the client, from 0. Each client always uses the same node. */
    readonly client: number;
    /** The calls that have ended so far. Their `process` is the number of their client. */
    readonly calls: readonly Call<Input, Output>[];
  },
) => Input;

/** Returns the requests that each node gets after all faults. They may be repeated, so they must change nothing. */
export type FinalReads<Input extends Request, Output = unknown> = (
  calls: readonly Call<Input, Output>[],
) => readonly Input[];

/** The nodes that get requests, as names or as a choice among the names of all. The others are backends, and need no `PORT`. */
export type NodesWithClients = readonly string[] | ((nodes: readonly string[]) => readonly string[]);

/** After each start of a node, its clients wait until this request gets a status from 200 to 299. */
export type ReadinessRequest = HttpRequest;

/** Whether a request may stay unanswered without any fault, as one for a lock that is never released. */
export type MayWait<Input extends Request> = (request: Input) => boolean;
