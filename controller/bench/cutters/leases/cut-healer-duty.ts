/** The cut healer's work: it waits until its controller ends or a lease expires, then heals the controller's cuts. */

import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { isAlive, type ProcessIdentity, parseIdentity } from "../../../../device/board/disk/process-identity.ts";
import { type LedgerRecord, readLedger, renewEveryMs } from "./ledger.ts";
import { cablePulledByHand, healEntry } from "./ledger-heal.ts";

/** How often the leases of a running controller are checked. */
const checkIntervalMs = 1_000;
/** How late the next renewal of an expired lease may be. */
const graceMs = 3_000;
/** How long a failed heal is retried. The next run or `adrift heal` finds the rest in the ledger. */
const healRetryMs = 300_000;
const pauseMsMin = 100;
const pauseMsMax = 5_000;

/**
 * Resolves when the controller has ended and all its cuts are healed, or after `healRetryMs`.
 *
 * @param identity the controller, as `parseIdentity` reads it
 */
export async function healAfterController(folder: string, identity: string): Promise<void> {
  const owner = parseIdentity(identity);
  if (owner === null) throw new Error(`"${identity}" is not a process identity.`);
  process.stdin.resume();
  process.stdin.on("error", () => undefined);
  const ended = once(process.stdin, "end");
  // The controller waits for this line: the modules imported above are loaded, so healing can start without that delay.
  process.stdout.on("error", () => undefined);
  process.stdout.write("ready\n");
  await Promise.race([ended, watchLeases(folder, owner)]);
  await healAllOf(folder, owner);
}

/** Resolves when a lease has expired and was not renewed. The controller hangs then, and is killed first. */
async function watchLeases(folder: string, owner: ProcessIdentity): Promise<void> {
  for (;;) {
    await sleep(checkIntervalMs);
    const expired = await findExpired(folder, owner);
    if (expired === undefined) continue;
    // After a laptop's sleep all leases have expired, and the controller renews them when its timer continues.
    await sleep(renewEveryMs(expired.entry.leaseMs) + graceMs);
    if ((await findExpired(folder, owner)) === undefined) continue;
    // A running controller holds the devices and could cut again what the cut healer heals.
    if (await isAlive(owner)) end(owner);
    return;
  }
}

async function findExpired(folder: string, owner: ProcessIdentity): Promise<LedgerRecord | undefined> {
  const nowMs = Date.now();
  return (await recordsOf(folder, owner)).find(({ untilMs }) => untilMs < nowMs);
}

function end({ pid }: ProcessIdentity): void {
  try {
    process.kill(pid, "SIGKILL");
    process.stderr.write(
      "\nAdrift did not respond until the leases of its cuts expired. The cut healer ended it and is healing the cuts. " +
        "The recorded part of the run is in runs/latest.\n",
    );
  } catch {
    // The process has already ended.
  }
}

/** Heals the controller's cuts, with retries. While the controller is still closing, it heals them itself. */
async function healAllOf(folder: string, owner: ProcessIdentity): Promise<void> {
  const untilMs = performance.now() + healRetryMs;
  for (let pauseMs = pauseMsMin; performance.now() < untilMs; pauseMs = Math.min(2 * pauseMs, pauseMsMax)) {
    const records = await recordsOf(folder, owner);
    if (records.length === 0) return;
    if (await isAlive(owner)) pauseMs = pauseMsMin / 2;
    else await Promise.all(byDevice(records).map((each) => healSequentially(folder, each)));
    await sleep(Math.min(pauseMs, untilMs - performance.now()));
  }
}

/** Groups records by device: devices are healed in parallel, the cuts of one device in sequence. */
function byDevice(records: readonly LedgerRecord[]): readonly (readonly LedgerRecord[])[] {
  return [...Map.groupBy(records, ({ entry }) => entry.devices.join()).values()];
}

async function healSequentially(folder: string, records: readonly LedgerRecord[]): Promise<void> {
  // The caller retries what fails here.
  for (const record of records) await healEntry(folder, record).catch(() => undefined);
}

/** The controller's cuts, except cables that a person pulled: the next run asks for those. */
async function recordsOf(folder: string, owner: ProcessIdentity): Promise<readonly LedgerRecord[]> {
  const files = await readLedger(folder);
  return files.flatMap((file) =>
    file.entry !== null && isSame(file.entry.owner, owner) && cablePulledByHand(file.entry) === null ? [file] : [],
  );
}

function isSame(one: ProcessIdentity, other: ProcessIdentity): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}
