/**
 * The token is the first folder of an address, as in `/token-3f9a…/labs.html`. The page has only relative links, so they all
 * carry it. A cookie would also go to every other port of this machine.
 */

/** Splits a path into its token, if it has one, and the path below that. */
export function splitToken(path: string): { readonly token: string | null; readonly rest: string } {
  const [, token = null, rest = path] = /^\/token-(\w*)(\/.*|)$/s.exec(path) ?? [];
  return { token, rest: rest === "" ? "/" : rest };
}

/** The same address with another token, or with none. */
export function withToken(address: string, token: string | null): string {
  const url = new URL(address);
  url.pathname = `${token === null ? "" : `/token-${token}`}${splitToken(url.pathname).rest}`;
  return url.href;
}
