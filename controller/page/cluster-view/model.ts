/**
 * What the cluster view shows at one moment, as plain data. The view knows no protocol: Raft, each service and a learner's node
 * describe themselves in these terms.
 */

export type ClusterData = {
  /** Boards keep this order, from left to right. With several switches, each stands near its own. */
  readonly machines: readonly Machine[];
  readonly cables: readonly Cable[];
  /** If two labels would cover each other, the earlier message keeps its label. */
  readonly messages: readonly Message[];
};

/** Things of one tone have one colour. Raft uses its terms. Tone 0, the default, has no colour. */
export type Tone = number;

/**
 * The number of a value among those that compete, from 1. It gives the value the colour of that tone and a symbol of its own, so
 * that "Tea" and "Soup" differ at a glance, also for colour-blind readers. It takes precedence over a tone. 0 is none.
 */
export type Variant = number;

/**
 * A machine and its panel. The panel has room for each part that is present, even an empty one, so a supplier that always gives the
 * same parts gets a picture that stands still. About 22 characters fit into a line; longer text shrinks.
 */
export type Machine = {
  /** Unique in the cluster view. */
  readonly name: string;
  /** Only a switch passes messages on. A device has no panel, only its title. */
  readonly kind: "board" | "client" | "switch" | "device";
  /** A part of a program, such as a thread, takes the place of its kind, but is drawn as a plain box. */
  readonly isSoftware?: boolean;
  /** The board on which a client runs. Its connection to that board carries messages, but is no cable. */
  readonly host?: string;
  /** Default: its name. */
  readonly title?: string;
  readonly tone?: Tone;
  /** `strong` fills the panel's head with its tone, as for a leader. `off` is dark. `failed` has a red frame, as after an exception. */
  readonly look?: "plain" | "strong" | "off" | "failed";
  /** A red tag on the upper edge, such as `liar`. */
  readonly badge?: string;
  /** Below the title, such as `leader`. */
  readonly role?: Pick<Line, "text" | "look">;
  readonly dial?: Dial;
  /** In large type, such as `x = 1`. */
  readonly value?: string;
  /** That of `value`. */
  readonly variant?: Variant;
  readonly lines?: readonly Line[];
  /** All panels show the same indexes: as many of the last as fit. */
  readonly log?: readonly Cell[];
};

/** A circle with a short text, such as a term. */
export type Dial = {
  readonly text: string;
  readonly look: "ring" | "filled" | "dashed";
  /** An arc around it, with a share from 0 to 1. Without words it is an estimate, and faint. */
  readonly timer?: { readonly share: number; readonly words: string };
};

export type Line = {
  readonly text: string;
  /** `wrong` is red: a belief that no longer holds, or a loss. */
  readonly look?: "plain" | "strong" | "wrong";
  readonly variant?: Variant;
  readonly tally?: Tally;
};

/** A row of marks after a line's text, of which `count` are filled. */
export type Tally = {
  readonly count: number;
  readonly of: number;
  /** A bar stands after this many marks, such as a majority. */
  readonly needed?: number;
  /** Who was counted. Only the tooltip names them, since a number in a mark would read as a value. */
  readonly names?: readonly string[];
};

/** An entry of a log. */
export type Cell = {
  readonly index: number;
  readonly text: string;
  readonly tone?: Tone;
  readonly variant?: Variant;
  /** `final` is solid, `open` is dashed, and `lost` is struck out. */
  readonly state: "final" | "open" | "lost";
};

export type Cable = {
  readonly name: string;
  readonly ends: readonly [string, string];
  /**
   * `thin`: a client's connection. `opening`: a cut was requested, but the cable is still connected. `pulled`: it is unplugged until
   * a person plugs it in. `unobserved`: its state is no longer reported.
   */
  readonly look: "whole" | "thin" | "cut" | "opening" | "pulled" | "unobserved";
  /** They stand near its first plug. */
  readonly words?: string;
  /** How much of a cut's lease is left, from 1 to 0. */
  readonly leaseLeft?: number | null;
  /** Whether the action that the user points at would cut it, or plug it in. */
  readonly isPlanned?: boolean;
};

/** A message follows the cables. Where no cables connect its ends, it takes a curve of its own. */
export type Message = {
  readonly from: string;
  readonly to: string;
  /** A machine that must pass it on. The detour is drawn only if the message is lost on it. */
  readonly via?: string;
  /** May be empty. */
  readonly label: string;
  /** A second line of the label. */
  readonly detail?: string;
  readonly tone?: Tone;
  readonly variant?: Variant;
  readonly isReply?: boolean;
  /** Routine traffic leaves no trail. */
  readonly isRoutine?: boolean;
  /** How much of its way it has covered, from 0 to 1. */
  readonly progress: number;
  /** The way of a lost message ends at a cut, or at a machine that is off. Otherwise it ends early, with these words. */
  readonly loss?: string;
};

/** Gives neighbouring numbers different variants, but never the first: that is the colour of a first leader. */
export function variantOfNumber(value: number): Variant {
  return Number.isInteger(value) ? 2 + ((Math.abs(value) + 5) % 6) : 0;
}

export function isOut({ look }: Pick<Cable, "look">): boolean {
  return look === "cut" || look === "pulled";
}
