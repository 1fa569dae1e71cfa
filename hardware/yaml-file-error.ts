/** The error for an invalid YAML file. It imports no package, so that a program can catch it without loading the parser. */

/** A problem in a file. Lines and columns count from 1. */
export type Problem = {
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly message: string;
};

/** All problems in a file, in the order of its lines. The message has one line for each. */
export class YamlFileError extends Error {
  override readonly name = "YamlFileError";
  readonly problems: readonly Problem[];

  constructor(problems: readonly Problem[]) {
    super(
      problems
        .map(({ file, line, column, message }) => `${file}:${line}:${column}: ${message}`.replaceAll("\n", "\\u000a"))
        .join("\n"),
    );
    this.problems = problems;
  }
}
