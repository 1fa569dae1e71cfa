/** Builds the site: the documents, the sources to which they link, and the page with its labs. */

import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { build } from "vitepress";
import { readSite } from "../controller/page/site.ts";
import { withTypeService } from "../controller/page/type-service-file.ts";
import { root, sourceAt } from "./documents.ts";
import { sourcePages } from "./source-pages.ts";
import { writeReference } from "./typedoc/reference.ts";

/** Replaces the content of a folder. Rejects if a link is dead. @param base the site's path on its server, such as `/adrift/` */
export async function buildSite(folder: string, base: string): Promise<void> {
  const write = (address: string, content: string | Uint8Array): void => {
    mkdirSync(dirname(join(folder, address)), { recursive: true });
    writeFileSync(join(folder, address), content);
  };
  rmSync(folder, { recursive: true, force: true });
  await writeReference();
  await build(`${root}site`, { base, outDir: folder });
  for (const [address, html] of sourcePages(linkedSources(folder), base)) write(address, html);
  for (const [name, { content }] of await withTypeService(await readSite(null))) {
    // With this link, the page's course leads back to the guides.
    const linked =
      name.endsWith(".html") && String(content).replace("<title>", '<link rel="help" href="../docs/">\n<title>');
    write(`page/${name}`, linked || content);
  }
}

function linkedSources(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".html"))
    .flatMap((name) => [...readFileSync(join(folder, name), "utf8").matchAll(/href="[./]+source\/([^"#]+)\.html/g)])
    .map(([, name = ""]) => sourceAt(name));
}
