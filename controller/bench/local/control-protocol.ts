/**
 * The requests of other processes of the same user to a local bench or an open rack. The socket is in a folder that only this user can
 * open. Each request and each reply is a line of JSON.
 */

import * as z from "zod/mini";
import { parseJson } from "../../../device/json.ts";
import type { Cabling } from "./cabling.ts";
import type { ProcessMachines } from "./machines.ts";

const names = z.array(z.string()).check(z.maxLength(1_000));
const leaseMs = z.int().check(z.gte(1), z.lte(86_400_000));

const request = z.discriminatedUnion("do", [
  /** Cuts cables, or all cables of a machine or switch; only data from one end if `from` names it. */
  z.strictObject({ do: z.literal("cut"), names, from: z.nullable(z.string()), leaseMs }),
  /** Heals cables, or all without names. */
  z.strictObject({ do: z.literal("heal"), names }),
  z.strictObject({ do: z.literal("partition"), groups: z.array(names), leaseMs }),
  z.strictObject({ do: z.literal("state") }),
]);

/** A request. */
export type ControlRequest = z.output<typeof request>;

/** The reply to a request. `error` is for the user. `isFailure`: the request was valid, but a cutter has failed. */
export type ControlReply = AcceptedReply | { readonly ok: false; readonly error: string; readonly isFailure?: true };

/** The reply to a request that has taken effect. */
export type AcceptedReply = { readonly ok: true; readonly result: ControlResult; readonly state: BenchState };

/** The cut cables, and the state of each board's process. */
export type BenchState = Pick<Cabling, "cuts"> & Pick<ProcessMachines, "boards">;

/** The effect of a request. */
export type ControlResult = {
  /** The cables that the request cut or healed. */
  readonly cables: readonly string[];
  /** The groups of boards that the cables now connect. */
  readonly groups: readonly (readonly string[])[];
  /** Boards that a partition isolated from the rest of their group: see `planPartition`. */
  readonly alone: readonly string[];
};

/** The limit for the length of a line. */
export const lineBytesMax = 1024 * 1024;

/** Parses a request; `null` if it is invalid. */
export function parseRequest(line: string): ControlRequest | null {
  return request.safeParse(parseJson(line)).data ?? null;
}
