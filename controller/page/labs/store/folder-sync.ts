/** Keeps the browser's records equal to `my-labs`. Changes are stored in the browser first, so they outlast the server. */

import { signal } from "@preact/signals-core";
import { messageOf } from "../../../../device/errors.ts";
import { includes, onDisk, type Version, versionsAfter, withVersion } from "../../../course/work/versions.ts";
import { type Kept, keep, keptIds, readKept, revision } from "../../tab/progress.ts";
import { codeWriter } from "./code-writer.ts";
import { type FolderWork, isLab, type StepWork } from "./step-work.ts";

const sendAfterMs = 200;
const pollEveryMs = 1_500;
const timeoutMs = 10_000;
/** The tab in which the learner types sends the changes. Others wait this long, in case it is closed. */
const typingMs = 3_000;
/** A request can outlive its page only up to 64 KiB, and a character takes at most three bytes. */
const keepaliveLengthMax = 20_000;

/** The path of `my-labs`; `null` if the work stays in the browser. */
export const folderPath = signal<string | null>(null);
/** Why the latest exchange failed; `null` after one that succeeded. */
export const folderProblem = signal<string | null>(null);
/** The ids of the labs whose files the latest exchange could not read. Their records may be outdated. */
export const unreadableLabs = signal<readonly string[]>([]);

/**
 * Exchanges work now, after each change, and when the learner comes or goes. Resolves after the first exchange.
 *
 * @param isPolling Whether a visible page also follows the folder by itself.
 */
export async function shareWithFolder(isPolling: boolean): Promise<void> {
  let dueMs = 0;
  let isBusy = false;
  const run = async (): Promise<void> => {
    if (isBusy || folderPath.value === null) return;
    isBusy = true;
    dueMs = Number.POSITIVE_INFINITY;
    const problem = await exchange().catch(messageOf);
    folderProblem.value = folderPath.value === null ? null : problem;
    if ((isPolling && !document.hidden) || hasUnsent()) dueMs = Math.min(dueMs, performance.now() + pollEveryMs);
    isBusy = false;
  };
  revision.subscribe(() => {
    dueMs = 0;
  });
  addEventListener("focus", run);
  addEventListener("visibilitychange", () => (!document.hidden || hasUnsent()) && run());
  setInterval(() => performance.now() >= dueMs && run(), sendAfterMs);
  folderPath.value = "my-labs";
  await run();
}

/** Whether the browser has work that the folder lacks. */
export function hasUnsent(): boolean {
  return keptIds().map(readKept).some(isUnsent);
}

/** A lab's versions in the browser and, if it can be reached, in the folder. Newest first. */
export async function readVersions(id: string): Promise<readonly Version[]> {
  const inFolder = folderPath.value === null ? [] : await post<Version[]>("versions", { id }).catch(() => []);
  return (readKept(id).versions ?? []).reduce(withVersion, inFolder).toSorted((one, other) => other.atMs - one.atMs);
}

/** Sends all changes, then reads the folder. Returns the first problem. */
async function exchange(): Promise<string | null> {
  const refusals = new Map<string, string>();
  for (const id of keptIds()) await send(id).catch((error: unknown) => refusals.set(id, messageOf(error)));
  const revisionAsked = revision.value;
  const { path, steps, problems } = await post<FolderWork>("read", {});
  folderPath.value = path;
  const unreadable = keptIds().filter((id) => isLab(id) && !(id in steps));
  if (!isSame(unreadable, unreadableLabs.value)) unreadableLabs.value = unreadable;
  const ids = [...new Set([...Object.keys(steps), ...keptIds().filter((id) => !isLab(id))])];
  // After a change in any tab, the response may be older than the records.
  if (revision.value === revisionAsked) {
    for (const id of ids) {
      const [kept, shared = {}] = [readKept(id), steps[id]];
      if (!isUnsent(kept) && !isSameWork(kept, shared)) adopt(id, kept, shared);
    }
  }
  return problems[0] ?? ids.flatMap((id) => refusals.get(id) ?? [])[0] ?? null;
}

async function send(id: string): Promise<void> {
  const sent = readKept(id);
  const isTypedElsewhere =
    sent.author !== codeWriter.author && Math.abs(Date.now() - (sent.workedAtMs ?? 0)) < typingMs;
  if (!isUnsent(sent) || (sent.source !== sent.shared?.source && isTypedElsewhere)) return;
  const versions = sent.versions?.filter(({ isSettled }) => !isSettled);
  const progress = isSame(sent.progress, sent.shared?.progress) ? undefined : sent.progress;
  const shared = await post<StepWork>("write", { ...sent, id, versions, progress });
  adopt(id, sent, shared);
  const isRefused = ![shared.source, sent.shared?.source].includes(sent.source);
  if (isRefused && readKept(id).source === shared.source && !includes(shared.serials, sent))
    keep(id, { hasConflict: true });
}

/** Takes over the folder's work, except for what the learner has changed since `sent` was read. */
function adopt(id: string, sent: Kept, shared: StepWork): void {
  const now = readKept(id);
  const isReplaced = shared.source !== sent.source;
  // If both sides have new code, the next exchange finds the conflict.
  if (!isSame(now.shared, sent.shared) || (isReplaced && now.source !== sent.source)) return;
  const code = isReplaced ? { source: shared.source, author: onDisk, serials: shared.serials ?? now.serials } : now;
  const newer = now.versions?.filter((version) => !sent.versions?.some((each) => isSame(each, version))) ?? [];
  const versions = versionsAfter(now.versions ?? [], now, { ...code, reason: "edit", atMs: Date.now() });
  keep(id, {
    ...code,
    prediction: now.prediction === sent.prediction ? shared.prediction : now.prediction,
    progress: isSame(now.progress, sent.progress) ? shared.progress : now.progress,
    versions: versions.map((version) => (newer.includes(version) ? version : { ...version, isSettled: true })),
    shared,
  });
  // The file wins over this tab's edit, unless its code is another tab's.
  codeWriter.restore();
}

function isUnsent(kept: Kept): boolean {
  return !isSameWork(kept, kept.shared ?? {}) || (kept.versions ?? []).some(({ isSettled }) => !isSettled);
}

function isSameWork(one: StepWork, other: StepWork): boolean {
  return one.source === other.source && one.prediction === other.prediction && isSame(one.progress, other.progress);
}

function isSame(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

async function post<Answer>(action: "read" | "write" | "versions", content: object): Promise<Answer> {
  const body = JSON.stringify(content);
  const response = await fetch(`work/${action}`, {
    method: "POST",
    body,
    // Under the page's own policy, some browsers send `Origin: null`.
    referrerPolicy: "same-origin",
    keepalive: action === "write" && body.length < keepaliveLengthMax,
    signal: AbortSignal.timeout(timeoutMs),
  }).catch(() => null);
  if (response === null)
    throw new Error("Adrift does not answer. Start it again, in the same folder and on the same port.");
  // The page has come through a proxy.
  if (response.status === 403) folderPath.value = null;
  if (!response.ok) throw new Error(await response.text());
  return await response.json();
}
