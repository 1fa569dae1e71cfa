/** The releases of Adrift, built from the history of this checkout with the packages of their own lock files. */

import { execFile, spawnSync } from "node:child_process";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { build } from "esbuild";
import type { RackOrigin } from "../../controller/bench/setup/deploy/rack-of-processes.fixture.ts";
import type { BoardConfiguration } from "../../device/board/configuration/configuration.ts";
import type { connect } from "../../device/mqtt/client.ts";
import { isSince, type ReleaseName, releases } from "./stored.fixture.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const run = promisify(execFile);

/** How many entries below its snapshot a board keeps. */
export const trailingEntries = 10;

/** What the tests use of a release's modules. */
type Library = { readonly connect: typeof connect; formatBoardConfiguration(configuration: object): string };

/** Whether tests must be skipped because this is no clone with the whole history. In CI no test is skipped. */
export function lacksHistory(): boolean {
  if (process.env["CI"] !== undefined) return false;
  const lacks = releases.some((name) => spawnSync("git", ["cat-file", "-e", name], { cwd: root }).status !== 0);
  if (lacks) process.stderr.write("Tests that need the history of Git are skipped.\n");
  return lacks;
}

/** One release in a temporary folder. Its boards take a snapshot every 100 entries, and erase a damaged disk. */
export class Release implements RackOrigin {
  readonly name: ReleaseName;
  readonly folder: string;
  readonly library: Library;

  static async build(name: ReleaseName): Promise<Release> {
    const folder = mkdtempSync(join(tmpdir(), `adrift-${name}-`));
    await run("sh", ["-c", 'git archive "$0" | tar -x -C "$1"', name, folder], { cwd: root });
    await run("npm", ["ci", "--prefer-offline", "--ignore-scripts", "--no-audit"], { cwd: folder });
    await run(process.execPath, ["bundle.mjs"], { cwd: folder });
    // The latest release can have today's program, and `adrift deploy` skips a board that already runs it.
    appendFileSync(join(folder, "dist/board.mjs"), `// release ${name}\n`);
    const configuration = name === "22ce4df" ? "device/board" : "device/board/configuration";
    const contents = `export * from "./device/mqtt/client.ts"; export * from "./${configuration}/format-configuration.ts";`;
    const outfile = join(folder, "dist/library.mjs");
    await build({
      stdin: { contents, resolveDir: folder },
      bundle: true,
      packages: "external",
      platform: "node",
      format: "esm",
      outfile,
    });
    return new Release(name, folder, await import(pathToFileURL(outfile).href));
  }

  private constructor(name: ReleaseName, folder: string, library: Library) {
    this.name = name;
    this.folder = folder;
    this.library = library;
  }

  get program(): string {
    return join(this.folder, "dist/board.mjs");
  }

  get lua(): string | null {
    return isSince(this.name, "82f5a524") ? join(this.folder, "dist/lua.mjs") : null;
  }

  /** Runs the release's command. Rejects unless it ends with the status 0. */
  async adrift(cwd: string, words: readonly string[]): Promise<void> {
    await run(process.execPath, [join(this.folder, "bin/adrift.mjs"), ...words], { cwd });
  }

  writeKeys(folder: string, clients: readonly string[]): Promise<void> {
    return this.adrift(folder, ["init", "--client", ...clients]);
  }

  formatConfiguration({ zookeeper, raft, ...common }: BoardConfiguration): string {
    return this.library.formatBoardConfiguration({
      ...common,
      ...(this.name === "22ce4df" ? {} : { zookeeper }),
      // A busy machine must not cause elections. A board that stops hands over, so no test waits for these timeouts.
      timing: { heartbeatMs: 100, electionMinMs: 2_000, electionMaxMs: 3_000 },
      raft: { ...raft, snapshotAfterEntries: 100, trailingEntries },
      rejoinAfterDamage: true,
    });
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
