/**
 * Saves the verified archive of Node for the card image. `hardware/image/build/make.sh` runs this.
 *
 *   node save-node.ts OUT [ARCHIVE]
 */

import { writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { printable } from "../../../../device/printable.ts";
import { exitStatus, UserError } from "../../../base/shell.ts";
import { cardPlatform, readNodeArchive } from "./node-archive.ts";
import { downloadNode, nodeReleaseUrl } from "./node-download.ts";

const [out = "", file] = process.argv.slice(2);
const log = (line: string): void => void process.stderr.write(`${printable(line)}\n`);

try {
  const { content } =
    file === undefined
      ? await downloadNode(cardPlatform, nodeReleaseUrl(), {
          log,
          howToGive: (path) => `set ADRIFT_IMAGE_NODE=${path}`,
        })
      : await readNodeArchive(resolve(file), file, cardPlatform);
  writeFileSync(out, content);
} catch (error) {
  if (!(error instanceof UserError)) throw error;
  log(error.message);
  process.exitCode = exitStatus.failed;
}
