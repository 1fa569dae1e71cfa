/** Serves the page on this machine. */

import {
  type HttpResponse,
  type ListeningPlace,
  type LoopbackServer,
  serveOnLoopback,
} from "../../device/broker/loopback-server.ts";
import type { LiveFeed } from "./live/live-feed.ts";
import type { Site } from "./site.ts";

/** Everything comes from this server, and the page contains no inline scripts. */
const policy = [
  "default-src 'none'",
  "script-src 'self'",
  "worker-src 'self'",
  "style-src 'self'",
  "font-src 'self'",
  "img-src 'self' data:",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join("; ");

/**
 * The labs' worker evaluates learners' code, which the page's policy forbids. A worker gets the policy that its own
 * script is served with: this one allows `eval`, but no loading and no network access.
 */
const judgeName = "labs-judge.js";
const judgePolicy = "default-src 'none'; script-src 'unsafe-eval'";

const headers = {
  "content-security-policy": policy,
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  "cache-control": "no-store",
};

/**
 * Starts the server. Rejects if the port cannot be used.
 *
 * @param live The live bench that the page shows and controls; `null` without one.
 */
export function servePage(site: Site, place: ListeningPlace, live: LiveFeed | null = null): Promise<LoopbackServer> {
  const respond = (path: string): HttpResponse => {
    const answer = live?.respond(path) ?? null;
    if (answer !== null) return { ...answer, headers: { ...headers, ...answer.headers } };
    const name = path === "/" ? "index.html" : path.slice(1);
    const file = site.get(name);
    if (file === undefined) return { status: 404, headers, content: "There is no such file. The page is at /.\n" };
    const ownPolicy = name === judgeName ? { "content-security-policy": judgePolicy } : {};
    return { status: 200, headers: { ...headers, ...ownPolicy, "content-type": file.type }, content: file.content };
  };
  return serveOnLoopback(place, respond, live === null ? null : (order) => live.receive(order));
}
