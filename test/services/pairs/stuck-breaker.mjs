/**
 * Gateways reach the primary through a circuit breaker, which opens after three failures, and allows one trial after a second.
 * Bug: a failed trial schedules no further one. After a longer partition or crash, the breaker stays open until a restart.
 */

import { ask, isPrimary, isRepaired, openStore, primary, serve } from "../kit.mjs";

/** "closed", "open", "half open" while it waits for a request to try, or "trying". */
let state = "closed";
/** Failures in a row. Reset by each success. */
let failures = 0;

function enter(next) {
  console.log(`the breaker is ${next}`);
  state = next;
}

function open() {
  enter("open");
  setTimeout(enter, 1_000, "half open");
}

async function askThroughBreaker(request) {
  if (state === "open" || state === "trying") return { status: 503 };
  const isTrial = state === "half open";
  if (isTrial) enter("trying");
  try {
    const response = await ask(primary, request, 400);
    failures = 0;
    if (isTrial) enter("closed");
    return response;
  } catch (error) {
    failures++;
    if (state === "closed" && failures >= 3) open();
    else if (isRepaired && isTrial) open();
    throw error;
  }
}

serve(isPrimary ? openStore().handle : askThroughBreaker);
