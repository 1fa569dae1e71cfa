/** The words that start Adrift on the user's machine, for hints. */

/** `cli/main.ts` stores the words in the environment, which child processes inherit. A browser has none. */
const environment: Readonly<Record<string, string | undefined>> | undefined = Reflect.get(globalThis, "process")?.env;

/** The command as the user called it, such as `adrift`, `npx adrift` or `node bin/adrift.mjs`. */
export const adrift = environment === undefined ? "adrift" : (environment["ADRIFT_INVOCATION"] ?? "npx adrift");

/** Adapts the commands in a fixed text, such as a stored command line. */
export function asCalled(text: string): string {
  return text.replaceAll(/^adrift\b|\bnpx adrift\b/g, () => adrift);
}

/**
 * Makes a command safe to run as root, in another folder or on another machine. Where Adrift is not installed, plain npx would fetch
 * the unrelated package `adrift`.
 */
export function withoutFetching(command: string): string {
  return command.replace(/^npx adrift(?= |$)/, "npx --no-install adrift");
}

/** Like `adrift`, for hints with `sudo` or about another folder, and for files that users pass on. */
export const adriftElsewhere = withoutFetching(adrift);
