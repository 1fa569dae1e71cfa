/** Messages between nodes, clients and services, and the errors of replies: the protocol of Maelstrom, unchanged. */

/** The content of a message. Its fields can be any JSON. */
export type Body = {
  readonly type?: string;
  /** The sender's number for this message, if it expects a reply. */
  readonly msg_id?: number;
  /** In a reply: the request's `msg_id`. */
  readonly in_reply_to?: number;
  // biome-ignore lint/suspicious/noExplicitAny: a learner's handler uses the fields of its own messages without casts.
  readonly [field: string]: any;
};

/** A message on its way. */
export type Message = { readonly src: string; readonly dest: string; readonly body: Body };

/** The errors that Maelstrom defines. Codes from 1000 on are free for programs. */
export const errorCodes = {
  timeout: 0,
  nodeNotFound: 1,
  notSupported: 10,
  temporarilyUnavailable: 11,
  malformedRequest: 12,
  crash: 13,
  abort: 14,
  keyDoesNotExist: 20,
  keyAlreadyExists: 21,
  preconditionFailed: 22,
  transactionConflict: 30,
} as const;

/** Whether an error means that the operation had no effect. After any other error, also an unlisted one, the outcome is unknown. */
export function isDefinite(code: number): boolean {
  return code !== errorCodes.timeout && code !== errorCodes.crash && Object.values<number>(errorCodes).includes(code);
}

/** Thrown by a handler to reply with an error. */
export class Refusal extends Error {
  /** One of `errorCodes`, or a program's own from 1000 on. */
  readonly code: number;

  constructor(code: number, text: string) {
    super(text);
    this.name = "Refusal";
    this.code = code;
  }

  /** The reply's body, also for `node.reply`. */
  get body(): Body {
    return { type: "error", code: this.code, text: this.message };
  }
}

/** Whether an error is a `Refusal`. Checks the name, since a bundled program has its own copy of the class. */
export function isRefusal(error: unknown): error is Refusal {
  return typeof error === "object" && error !== null && "name" in error && error.name === "Refusal";
}
