/** The entry point of the script that passes the token between tabs, so that bookmarks and older tabs keep working. */

import { splitToken, withToken } from "../../access/token-path.ts";
import { withStorage } from "./browser-storage.ts";

/** `localStorage` belongs to one port, so no other server can read it while this one runs. */
const key = "adrift-token";
const isLocked = document.getElementById("locked") !== null;

addEventListener("storage", (event) => event.key === key && useStoredToken());
if (isLocked) useStoredToken();
else withStorage((storage) => storage.setItem(key, splitToken(location.pathname).token ?? ""), undefined);

function useStoredToken(): void {
  const token = withStorage((storage) => storage.getItem(key), null);
  if (token === null || token === splitToken(location.pathname).token) return;
  const address = withToken(location.href, token);
  if (isLocked) location.replace(address);
  // An open page needs no reload: its requests are relative to its address.
  else history.replaceState(null, "", address);
}
