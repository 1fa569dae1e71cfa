/**
 * A client that takes turns with others. While it has the lock, it reads a number, works for a while, and writes the
 * next one.
 *
 * The lock should make the read and the write atomic. So the history records each successful write as a successful
 * compare-and-swap: if another client wrote in between, the history is not linearizable.
 *
 * The client checks its session before it reads, but not again before it writes. A second check would make the damage
 * rarer, but not impossible: a process can be paused between any two lines.
 */

import type { CallOutcome } from "../../../../device/client/client.ts";
import { acquireLock, type Contender, releaseLock } from "../../../../device/client/coordination/lock.ts";
import { briefly, type Recipe } from "../../../../device/client/coordination/recipe.ts";
import type { Session } from "../../../../device/client/coordination/session.ts";
import { type Fence, keyValueCall } from "../../../../device/client/key-value-call.ts";
import { lockIsLost } from "../../../../device/machine/fence.ts";
import type { ApplicationContext } from "./context.ts";
import { applicationName, folderOf } from "./settings.ts";

/** Competes for the lock until the session ends, or the client stops. */
export function* holdInTurn(context: ApplicationContext, session: Session): Recipe<void> {
  const { settings, random, name, belief } = context;
  const contender: Contender = {
    session,
    folder: folderOf(settings, context.resource),
    prefix: `${session.id}-${random.between(0, 0x1_0000_0000).toString(16)}`,
    data: name,
    onWait: (isWaiting, path) => context.note({ type: isWaiting ? "waits" : "wakes", path }),
  };
  while (session.state !== "expired" && !context.isStopping()) {
    const fence = yield* acquireLock(contender);
    if (typeof fence === "string") return;
    belief.acquired(fence);
    yield* workWhileHeld(context, session, fence);
    belief.judged(session.state);
    belief.ended("releases");
    yield* releaseLock(contender);
  }
}

function* workWhileHeld(context: ApplicationContext, session: Session, fence: Fence): Recipe<void> {
  const { settings, nowUs, isHurried } = context;
  const untilUs = settings.kind === "election" ? Number.POSITIVE_INFINITY : nowUs() + settings.holdUs;
  while (nowUs() < untilUs && !context.isStopping()) {
    const { state } = session;
    if (state === "expired") return;
    if (state === "jeopardy") {
      yield briefly;
      continue;
    }
    const outcome = yield* workOnce(context, fence);
    if (outcome === "done") context.succeeded();
    // Give up the lock after an unknown outcome: a delayed write is then fenced off and cannot overwrite a newer one.
    if (outcome === "over" || (outcome === "done" && isHurried())) return;
  }
}

/** Increments the number. `over`: the client must give up the lock. */
function* workOnce(context: ApplicationContext, fence: Fence): Recipe<"done" | "again" | "over"> {
  const { operations, settings, workUs, resource } = context;
  const key = applicationName;
  const token = fence.czxid;
  operations.begin({ op: "read", key, token });
  const read = yield keyValueCall({ op: "read", key: resource });
  operations.end(read);
  if (read.type !== "ok") return "again";
  yield { kind: "pause", durationUs: workUs };

  const next = Number(read.result ?? 0) + 1;
  operations.begin({ op: "cas", key, value: [read.result, next], token });
  const written = yield keyValueCall({
    op: "write",
    key: resource,
    value: next,
    ...(settings.tokens ? { fence } : {}),
  });
  operations.end(written.type === "ok" ? { type: "ok", result: true } : written);
  if (isRefused(written)) context.note({ type: "refused" });
  return written.type === "ok" ? "done" : "over";
}

function isRefused(outcome: CallOutcome): boolean {
  return outcome.type === "fail" && outcome.error.startsWith(lockIsLost);
}
