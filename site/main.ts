/** `npm run docs:build` builds the site in `site/dist`, and `npm run docs` also shows it. */

import { posix } from "node:path";
import { Command } from "commander";
import { openBrowser } from "../controller/base/browser.ts";
import { portsFrom } from "../controller/base/ports.ts";
import { buildSite } from "./build.ts";
import { root } from "./documents.ts";
import { serveSite } from "./serve.ts";

const { base, show } = new Command("npm run docs:build --")
  .option("--base <path>", "the site's path on its server, such as /adrift/", (path) => posix.join("/", path, "/"), "/")
  .option("--show", "serve the site on this machine until Ctrl-C")
  .parse()
  .opts<{ base: string; show?: true }>();

const folder = `${root}site/dist`;
await buildSite(folder, base);
console.log(`The site is in site/dist. Any web server can serve that folder at ${base}`);
if (show) {
  const { port } = await serveSite(folder, base, await portsFrom(4173)());
  const address = `http://127.0.0.1:${port}${base}`;
  console.log(`It is at ${address} until Ctrl-C.`);
  if (process.stdout.isTTY) openBrowser(address);
}
