/** Starts a home for experiments by hand, until Ctrl-C: `node test/guests/by-hand.ts [NAME...]`. Each name is a running Pi. */

import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { guestScripts } from "./guest.fixture.ts";
import { Home } from "./home.fixture.ts";
import { password } from "./images.fixture.ts";

const folder = mkdtempSync(join(tmpdir(), "home-"));
const home = new Home(folder);
const stopped = Promise.race([once(process, "SIGINT"), once(process, "SIGTERM")]);

async function start(names: readonly string[]): Promise<void> {
  await home.open();
  await Promise.all(names.map((hostname) => home.startOwned({ hostname, user: "pi", key: home.ownersKey() })));
  process.stdout.write(`Ready. All passwords are: ${password}\n`);
  process.stdout.write(`bash ${guestScripts}/guest.sh ${folder} laptop run runuser --pty --login ada\n`);
}

try {
  await Promise.race([start(process.argv.slice(2)), stopped]);
  await stopped;
} finally {
  await home.close();
  rmSync(folder, { recursive: true });
}
