/** Gets the Node that boards run: from the file of `--node`, or else by a download. */

import { type NodeArchive, readNodeArchive } from "./node-archive.ts";
import { downloadNode, nodeReleaseUrl } from "./node-download.ts";

/** The file of `--node`: its absolute path, and its name as typed. */
export type NodeFile = { readonly path: string; readonly name: string };

/**
 * Returns the verified archive for a platform, such as `linux-arm64`. Without a file it downloads, so a dry run must not call it then.
 *
 * @throws {UserError} if the file is unfit
 * @throws {BenchFailure} if the download fails
 */
export function getBoardNode(
  platform: string,
  file: NodeFile | null,
  log: (line: string) => void,
): Promise<NodeArchive> {
  if (file !== null) return readNodeArchive(file.path, file.name, platform);
  return downloadNode(platform, nodeReleaseUrl(), { log });
}
