/** Transactions as clients observed them, and the anomalies that they can show. */

/** A step of a transaction: a read and what it returned, a write of a register, or an append to a list. */
export type Step = readonly [kind: "r" | "w" | "append", key: unknown, value: unknown];

/** What the keys hold. Each value is written, and each element appended, once for a key. */
export type Data = "lists" | "registers";

/** One transaction. Times may have any unit; equal times are concurrent. */
export type Transaction = {
  /** The steps of the answer if the outcome is `ok`, otherwise those of the request. */
  readonly steps: readonly Step[];
  readonly outcome: "ok" | "fail" | "info";
  readonly process: string;
  readonly invokedAt: number;
  /** Infinite unless the outcome is `ok`. */
  readonly completedAt: number;
};

/** Something that a consistency model forbids. */
export type Anomaly = {
  /** Elle's name, such as `G1c`. */
  readonly name: string;
  /** The few transactions that show it. */
  readonly transactions: readonly Transaction[];
  /** Whole sentences, given the names of these transactions. */
  readonly explain: (nameOf: (transaction: Transaction) => string) => string;
  /** The value concerned, if there is one. */
  readonly about?: unknown;
};
