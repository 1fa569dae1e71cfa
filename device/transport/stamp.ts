/** What a board states about its card with each status, and with each payload to another board: see decision 0048. */

import { type Founding, parseFounding } from "../founding.ts";
import type { MemberId } from "../raft/types.ts";
import type { Fields } from "./fields.ts";

/** The state of a board's card. */
export type Stamp = {
  readonly member: MemberId;
  /** A random number of this process. Unlike the boot number, it differs between copies of a card. */
  readonly life: number;
  readonly founding: Founding | null;
  /** The card's progress at the start of this process, and now. Each is 0 without a settled identity on the card. */
  readonly started: number;
  readonly saved: number;
  /** Present while the log is empty. */
  readonly isBlank?: true;
  /** Present while the log is empty, if the card stores the founders. */
  readonly isNewFounder?: true;
  /** Only with an inherited identity: the members that the sender has seen with it. */
  readonly witnessed?: readonly MemberId[];
};

/** Reads the field `stamp`, which earlier releases omit. */
export function readStamp(parent: Fields): { readonly stamp?: Stamp } {
  if (!parent.has("stamp")) return {};
  const fields = parent.object("stamp");
  const founding = parseFounding(fields.value("founding"));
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
  };
  return { stamp };
}
