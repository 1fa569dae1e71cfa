import type { Tally } from "../../device/raft/index.ts";

/** A line of a run's story: one sentence or a few. */
export type StoryLine = {
  readonly atUs: number;
  /** The topic, which determines the colour. */
  readonly kind: "fault" | "heal" | "elected" | "board" | "clients" | "wrong";
  readonly text: string;
  /** The votes of an election, if they were recorded. */
  readonly votes?: readonly Tally[];
};

/** `3 of 5 votes`, or in a joint configuration `2 of 3 votes of the new voters and 1 of 5 of the old`. */
export function votesText(votes: readonly Tally[]): string {
  const [current, outgoing] = votes.map(({ granted, voters }) => `${granted} of ${voters}`);
  return `${current} votes${outgoing === undefined ? "" : ` of the new voters and ${outgoing} of the old`}`;
}
