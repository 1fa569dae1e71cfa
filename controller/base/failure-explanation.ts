/** The explanation of a wrong answer, or of a failure that no client has noticed, in three sentences. */

/** A sentence and the moment that shows it; `null` if it has none. */
export type Sentence = { readonly atUs: number | null; readonly text: string };

/** What allowed a failure. */
export type Cause = Sentence & {
  readonly kind: "rule" | "setting" | "fault" | "unknown";
  /** The name of the mutant, the setting or the fault, and the board concerned; `null` if unknown. */
  readonly name: string | null;
  readonly board: string | null;
};

/** Plain JSON. */
export type FailureExplanation = {
  readonly kind: "wrong answer" | "broken invariant" | "no recovery";
  /** What a client received or, without a wrong answer, what a check has found. */
  readonly observed: Sentence;
  readonly impossible: Sentence;
  readonly cause: Cause;
};

/** The cause of a failure that cannot be traced. */
export function unknownCause(text: string, atUs: number | null = null): Cause {
  return { kind: "unknown", name: null, board: null, atUs, text };
}

/** The sentences in their order, each with a heading. */
export function sentencesOf(explanation: FailureExplanation): readonly (Sentence & { readonly heading: string })[] {
  const { kind, observed, impossible, cause } = explanation;
  const isAnswer = kind === "wrong answer";
  return [
    { heading: isAnswer ? "What the client was told" : "What happened", ...addressed(observed) },
    { heading: isAnswer ? "Why that is impossible" : "Why that must not happen", ...addressed(impossible) },
    { heading: cause.kind === "unknown" ? "What is known of the cause" : "What allowed it", ...cause },
  ];
}

/** The page's own client is named "you", and "you.2" while it has two requests open. */
function addressed({ atUs, text }: Sentence): Sentence {
  const named = text.replace(/(?<=^| )you\.\d+/g, "you");
  return { atUs, text: named.replaceAll("you's ", "your ").replace(/^you /, "You ") };
}
