/** The environment of a command: its streams, working folder and interruption. */

/** Passed to every command, so that tests can replace the terminal. */
export type Shell = {
  /** Results. */
  readonly out: Stream;
  /** Progress and errors. */
  readonly err: Stream;
  readonly input: AsyncIterable<Uint8Array>;
  /** The working folder: relative paths start here, and `runs/` is stored here. */
  readonly folder: string;
  /** The command line, for messages and `run.json`. */
  readonly commandLine: string;
  /**
   * Handles Ctrl-C from the first call on. The first Ctrl-C only requests an end, so that the command can finish cleanly; the
   * second ends the process. SIGTERM and SIGHUP count as the first. All calls return the same object.
   */
  noteInterruption(): Interruption;
};

/** Whether Ctrl-C was pressed since the first `noteInterruption`. */
export type Interruption = { readonly isRequested: boolean };

/** An output stream of a command. */
export type Stream = {
  /** Escapes control characters other than line breaks, tabs and those of `terminal.ts`. */
  write(text: string): void;
  /** Whether it is a terminal, where a line can be redrawn. */
  readonly isTerminal: boolean;
  readonly isColoured: boolean;
  /** The reader closed the pipe, so further output is lost. */
  readonly isClosed: boolean;
  /** The terminal's width, or a default. */
  readonly columns: number;
};

/** The exit status of a command. */
export const exitStatus = {
  /** Valid, or done. */
  done: 0,
  /** Invalid, or failed. */
  failed: 1,
  /** No answer: the checker reached a limit, or the run was interrupted. */
  unknown: 2,
  /** Wrong arguments, or wrong files. */
  usage: 64,
  /** An internal error. */
  fault: 70,
} as const;

/** An exit status of `adrift`. */
export type ExitStatus = (typeof exitStatus)[keyof typeof exitStatus];

/** An error that the user can resolve. The message names the problem, its place, and what to do. */
export class UserError extends Error {
  /** The exit status: `usage` for wrong arguments or files, `failed` for a bench or device that failed, `unknown` without a verdict. */
  readonly kind: "usage" | "failed" | "unknown" = "usage";
}

/** A failure of Adrift's own parts. It shows nothing about the program, so the exit status must not be that of an invalid one. */
export class NoVerdict extends UserError {
  override readonly kind = "unknown";
}
