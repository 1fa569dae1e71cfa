/** Downloads Node on this machine, so that the boards need no Internet. */

import { hash } from "node:crypto";
import { messageOf } from "../../../../device/errors.ts";
import { printable } from "../../../../device/printable.ts";
import { BenchFailure } from "../../../base/bench.ts";
import { commandText } from "../../../base/command-text.ts";
import { patient } from "../../../base/patience.ts";
import { Progress } from "../members/progress.ts";
import { isNewEnough, type NodeArchive, nodeMajor } from "./node-archive.ts";
import { keepCached, readCached } from "./node-cache.ts";

/** How long the server may send nothing. */
const silenceMsMax = 30_000;
const reportEveryMs = 5_000;

/** What a download reports to, and its limit. */
export type Watch = {
  readonly log: (line: string) => void;
  /** The advice by which the user gives an archive instead. By default, that is the option `--node`. */
  readonly howToGive?: (path: string) => string;
  readonly silenceMs?: number;
};

/** The URL of the folder with the latest Node 26. node-gyp reads the same variable. */
export function nodeReleaseUrl(): string {
  const mirror = process.env["NODEJS_ORG_MIRROR"] || "https://nodejs.org/dist";
  return `${mirror.replace(/\/+$/, "")}/latest-v${nodeMajor}.x/`;
}

/**
 * Downloads the latest archive for a platform, such as `linux-arm64`, and verifies its checksum. An earlier download with that
 * checksum is used again.
 *
 * @throws {BenchFailure}
 */
export async function downloadNode(platform: string, releaseUrl: string, watch: Watch): Promise<NodeArchive> {
  const { log, howToGive = (path) => `add --node ${path}` } = watch;
  // Not every system can unpack xz.
  const ending = `-${platform}.tar.gz`;
  const cached = readCached(ending);
  try {
    const sums = String(await download(`${releaseUrl}SHASUMS256.txt`, watch));
    const entries = [...sums.matchAll(/^([0-9a-f]{64}) {2}(node-(v[\d.]+)-[\w.-]+)$/gm)];
    const [, sum, name = "", version] = entries.find(([line]) => line.endsWith(ending)) ?? [];
    if (version === undefined) throw new Error(`SHASUMS256.txt lists no archive for ${platform}`);
    if (!isNewEnough(version)) throw new Error(`it has only Node ${version}`);
    if (cached !== null && hash("sha256", cached.content) === sum)
      return { version, packing: "gz", content: cached.content };
    log(`Downloading ${name}`);
    const content = await download(`${releaseUrl}${name}`, watch);
    if (hash("sha256", content) !== sum) throw new Error(`${name} has a wrong checksum`);
    keepCached(name, ending, content, log);
    return { version, packing: "gz", content };
  } catch (error) {
    const reason = messageOf(error instanceof Error ? (error.cause ?? error) : error);
    const advice =
      cached === null
        ? `Get node-v${nodeMajor}.…${ending} yourself, and ${howToGive("FILE")}`
        : `To use an earlier download, ${howToGive(commandText([cached.path]))}`;
    throw new BenchFailure(printable(`Node cannot be downloaded from ${releaseUrl} (${reason}). ${advice}.`));
  }
}

async function download(url: string, { log, silenceMs = patient(silenceMsMax) }: Watch): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  const stop = new AbortController();
  const silence = setTimeout(() => stop.abort(new Error(`no data for ${silenceMs / 1_000} s`)), silenceMs);
  const progress = new Progress(log);
  const reports = setInterval(() => {
    const megabytes = chunks.reduce((sum, { length }) => sum + length, 0) / 1e6;
    progress.show(printable(`waiting for ${url}: ${megabytes.toFixed(1)} MB so far`));
  }, reportEveryMs);
  try {
    const response = await fetch(url, { signal: stop.signal });
    for await (const chunk of response.body ?? []) {
      chunks.push(chunk);
      silence.refresh();
    }
    if (!response.ok) throw new Error(`HTTP status ${response.status}`);
    return Buffer.concat(chunks);
  } finally {
    clearTimeout(silence);
    clearInterval(reports);
  }
}
