/** What a board states about its data directory with each status, and with each payload to another board: see decision 0048. */

import { type ClusterIdentity, identityPattern, parseIdentity } from "../cluster-identity.ts";
import type { LogIndex, MemberId, Term } from "../raft/types.ts";
import type { Fields } from "./fields.ts";

/** The state of a board's data directory. */
export type Stamp = {
  readonly member: MemberId;
  /** A random number of this process. Unlike the boot number, it differs between copies of a data directory. */
  readonly life: number;
  readonly founding: ClusterIdentity | null;
  /** The data directory's progress at the start of this process, and now. Each is 0 without a settled identity in the directory. */
  readonly started: number;
  readonly saved: number;
  /** Present while the log is empty. */
  readonly isBlank?: true;
  /** Present while the log is empty, if the data directory stores the initial members. */
  readonly isNewFounder?: true;
  /** Only with an inherited identity: the members that the sender has seen with it. */
  readonly witnessed?: readonly MemberId[];
  /** The boards that an operator has removed, as of a committed entry. Omitted if there are none. */
  readonly removed?: EntryId & { readonly boards: readonly string[] };
  /** Present while a quorum of the sender's restored cluster runs. `alone`: it has one voter, which has had no client since its start. */
  readonly claim?: (typeof claims)[number];
  /** The id of a cluster that is `alone`, and must stop because the sender's is healthy. */
  readonly stray?: string;
  /** The cluster that has replaced the sender's. A board of 0.7.0 names any restored board that it sees, without `isFinal`. */
  readonly successor?: Successor & { readonly isFinal?: true };
};

const claims = ["quorum", "alone"] as const;

/** Identifies an entry of one cluster's log. */
export type EntryId = { readonly index: LogIndex; readonly term: Term };

/** A board of the cluster that serves in place of another. */
export type Successor = { readonly board: string; readonly founding: ClusterIdentity };

/** How long a stamp counts as current. Boards publish one each second, so this outlasts the restart of a process. */
export const stampValidUs = 10_000_000;

/** Reads the field `stamp`, if there is one. */
export function readStamp(parent: Fields): { readonly stamp?: Stamp } {
  if (!parent.has("stamp")) return {};
  const fields = parent.object("stamp");
  const founding = parseIdentity(fields.value("founding"));
  if (founding === null && !fields.isNull("founding")) fields.fail("founding", "the identity of a cluster, or null");
  const stamp: Stamp = {
    member: fields.member("member"),
    life: fields.whole("life"),
    founding,
    started: fields.whole("started"),
    saved: fields.whole("saved"),
    ...(fields.has("isBlank") && fields.boolean("isBlank") && { isBlank: true }),
    ...(fields.has("isNewFounder") && fields.boolean("isNewFounder") && { isNewFounder: true }),
    ...(fields.has("witnessed") && { witnessed: fields.members("witnessed") }),
    ...(fields.has("removed") && { removed: readRemoved(fields.object("removed")) }),
    ...(fields.has("claim") && { claim: fields.oneOf("claim", claims) }),
    ...(fields.has("stray") && { stray: fields.matching("stray", identityPattern, "the id of a cluster") }),
    ...(fields.has("successor") && { successor: readSuccessor(fields.object("successor")) }),
  };
  return { stamp };
}

function readRemoved(fields: Fields): Required<Stamp>["removed"] {
  return { boards: fields.members("boards"), index: fields.whole("index"), term: fields.whole("term") };
}

function readSuccessor(fields: Fields): Required<Stamp>["successor"] {
  const founding = parseIdentity(fields.value("founding"));
  if (founding === null) fields.fail("founding", "the identity of a cluster");
  const isFinal = fields.has("isFinal") && fields.boolean("isFinal");
  return { board: fields.name("board"), founding: founding ?? { id: "" }, ...(isFinal && { isFinal }) };
}
