/** The previous release on a home's laptop, with the Node that its racks have. */

import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { Release } from "../upgrades/release.fixture.ts";
import { lastRelease } from "../upgrades/stored.fixture.ts";
import type { Home } from "./home.fixture.ts";

const run = promisify(execFile);

/** The previous release's command on the laptop. */
export const previousAdrift = "node /opt/previous/package/bin/adrift.mjs";

/** An archive of Node 20.19 on the laptop. */
export const node20Archive = "/opt/previous/node-20.tar.gz";

/** Builds the previous release's package, and packs npm's copy of Node 20.19 as nodejs.org does. */
export async function buildPreviousRelease(): Promise<Release> {
  const release = await Release.build(lastRelease);
  const [source, name] = [`node-linux-${process.arch}`, `node-v20.19.0-linux-${process.arch}`];
  const script = `
    "$0" scripts/build.mjs package
    npm install --no-save --no-audit --prefer-offline --prefix node-20 ${source}@20.19.0
    mv node-20/node_modules/${source} ${name}
    tar -c --remove-files ${name} | gzip -1 >node-20.tar.gz
    chmod 755 .`;
  await run("sh", ["-ec", script, process.execPath], { cwd: release.folder });
  return release;
}

/** Makes `previousAdrift` and `node20Archive` available. */
export async function copyToLaptop({ folder }: Release, home: Home): Promise<void> {
  await run("cp", ["-al", folder, join(home.guest("laptop").root, "opt/previous")]);
}
