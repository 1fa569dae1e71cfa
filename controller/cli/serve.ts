/** Serves the page for a command, and prints its address. */

import { openBrowser } from "../base/browser.ts";
import { untilInterrupted } from "../base/interruption.ts";
import { portsFrom } from "../base/ports.ts";
import type { Shell } from "../base/shell.ts";
import { pageAddress } from "../page/access/token.ts";
import { servePage } from "../page/server.ts";
import type { LazySite } from "../page/site.ts";

/** Prints the address of the page, and opens it in a browser if that is wanted. */
export function announce({ out }: Shell, port: number, browser: boolean): void {
  const address = pageAddress(port);
  out.write(`The page is at ${address} until Ctrl-C.\n`);
  if (browser && out.isTerminal) openBrowser(address);
}

/** Serves the page, and prints its address. */
export async function serveUntilInterrupted(
  shell: Shell,
  site: LazySite,
  { port, browser }: { readonly port: number; readonly browser: boolean },
): Promise<void> {
  const interruption = shell.noteInterruption();
  const server = await servePage(site, await portsFrom(port)(), null, shell.folder);
  try {
    announce(shell, server.port, browser);
    await untilInterrupted(interruption);
  } finally {
    await server.close();
  }
}
