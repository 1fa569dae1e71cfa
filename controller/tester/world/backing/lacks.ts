/** The reason for `unknown` if a program needs more than the boards of `--with` provide. */

import { listed } from "../../../base/words.ts";

/** @param lacks As from `GatewayHost.onLack`. */
export function lackSentence(lacks: readonly string[]): string {
  return (
    `The program uses ${listed(lacks)}, which the services of --with lack. Test it with a server of your own and --outside ` +
    "(docs/reference/backing-services.md)."
  );
}
