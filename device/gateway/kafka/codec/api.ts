/** One row of the table of messages, and the fields that many rows share. */

import { type Field, type Fields, type InputOf, int16, int32, nullableString, struct, type ValueOf } from "./fields.ts";

/** The number of a request, and its versions that the table describes. */
export type Versions = {
  readonly key: number;
  readonly first: number;
  readonly last: number;
  /** The first version with the flexible encoding. It may be above `last`. */
  readonly flexibleFrom: number;
};

/** A request and its response. */
export type Api<Request extends Fields, Response extends Fields> = Versions & {
  readonly request: Field<ValueOf<Request>, InputOf<Request>>;
  readonly response: Field<ValueOf<Response>, InputOf<Response>>;
};

/** Defines a request and its response. */
export function api<Request extends Fields, Response extends Fields>(
  versions: Versions,
  request: Request,
  response: Response,
): Api<Request, Response> {
  return { ...versions, request: struct(request), response: struct(response) };
}

/** One of `errors`, or 0. */
export const error = int16;

/** Explains an error to the client's user. */
export const message = nullableString.or(null);

/** How long a client must pause because of a quota. Boards have no such quotas. */
export const throttleMs = int32.or(0);

/** The leader epoch of a partition; -1 if unknown. */
export const leaderEpoch = int32.or(-1);

/**
 * What a client may do with a resource, as one bit for each operation. Boards have no ACLs, so these are all that Kafka
 * defines for it. kafka-python 2.3 throws at Kafka's number for "not stated".
 */
export const allOperations = { cluster: int32.or(0x1fa0), topic: int32.or(0xdf8), group: int32.or(0x148) };
