/** The script of the editor's language service. `readSite` leaves it out, because a checkout takes seconds to bundle it. */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { findBundle } from "../base/bundled.ts";
import { typeServiceFile } from "./editor/types/protocol.ts";
import type { Site } from "./site.ts";

/** Adds the script to a site: for an export, or when an editor first asks for it. */
export async function withTypeService(site: Site): Promise<Site> {
  const folder = await findBundle({
    script: "scripts/type-service.mjs",
    files: [typeServiceFile],
    sources: ["controller/course", "controller/page/editor/types", "device"],
    folder: "page",
  });
  const content = await readFile(join(folder, typeServiceFile));
  return new Map(site).set(typeServiceFile, { type: "text/javascript; charset=utf-8", content });
}
