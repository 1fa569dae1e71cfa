// Starts Adrift's code: in a checkout, Node strips the types of the sources; the package has JavaScript.
import { existsSync } from "node:fs";
import { enableCompileCache, flushCompileCache } from "node:module";
import { fileURLToPath } from "node:url";

/**
 * Imports the first module of a process or thread.
 *
 * @param {URL} source the URL of the `.ts` file
 */
export async function importSource(source) {
  if (!existsSync(source)) return await import(source.href.replace(/\.ts$/, ".js"));
  cacheSources();
  const module = await import(source.href);
  // Node would write the cache at the exit, but most child processes are killed.
  flushCompileCache();
  return module;
}

/** Lets Node strip and compile each source only once. Node's default folder is shared with other users. */
export function cacheSources() {
  enableCompileCache(fileURLToPath(new URL("../../node_modules/.cache/adrift/sources", import.meta.url)));
}
