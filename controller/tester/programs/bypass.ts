/** The ways in which a program can escape faults. */

/** A way in which a program can escape some kinds of faults. `verdict/fault-reach.ts` has the kinds, and explains each way. */
export type BypassWay = {
  readonly way:
    | "connections"
    | "sockets"
    | "carried sockets"
    | "direct connections"
    | "other server"
    | "unfollowed files"
    | "outside files"
    | "shared file system"
    | "files"
    | "signals";
  readonly file?: string;
  /** The host and the port of a server. */
  readonly address?: string;
  /** Why the bench lacks what it would need. */
  readonly reason?: string;
};

/** Such a way, and the node at which it was seen. */
export type Bypass = BypassWay & { readonly node: string };
