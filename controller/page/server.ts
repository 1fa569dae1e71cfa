/** Serves the page on this machine. */

import type { IncomingMessage } from "node:http";
import { isDirect } from "../../device/broker/loopback.ts";
import {
  bodyLengthMax,
  type HttpOrder,
  type HttpResponse,
  type ListeningPlace,
  type LoopbackServer,
  onlyReading,
  serveOnLoopback,
} from "../../device/broker/loopback-server.ts";
import { terminalRunFile } from "../course/terminal/terminal-run.ts";
import { typeServiceFile } from "./editor/types/protocol.ts";
import type { LiveFeed } from "./live/live-feed.ts";
import { readOnce } from "./read-once.ts";
import type { LazySite } from "./site.ts";
import { withTypeService } from "./type-service-file.ts";
import type { WorkRoute } from "./work-route.ts";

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
 * script is served with: this one allows `eval` and scripts from its own memory, but no network access.
 */
const judgeName = "labs-judge.js";
const judgePolicy = "default-src 'none'; script-src 'unsafe-eval' blob:; worker-src 'none'";

const headers = {
  "content-security-policy": policy,
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
  "cache-control": "no-store",
};

const workPaths = ["/work/read", "/work/write", "/work/versions"];
/** More than a browser's storage holds. */
const workLengthMax = 8_000_000;
const refused: HttpResponse = { status: 403, content: "Only Adrift's own page on this machine may use my-labs.\n" };

/**
 * Starts the server. Rejects if the port cannot be used.
 *
 * @param live The live bench that the page shows and controls; `null` without one.
 * @param folder Where `my-labs` is; `null` leaves all work in the browser.
 */
export function servePage(
  site: LazySite,
  place: ListeningPlace,
  live: LiveFeed | null = null,
  folder: string | null = null,
): Promise<LoopbackServer> {
  const readTypeService = readOnce(() => withTypeService(new Map()));
  const respond = async (path: string, request: IncomingMessage): Promise<HttpResponse> => {
    const answer = live?.respond(path) ?? null;
    if (answer !== null) return { ...answer, headers: { ...headers, ...answer.headers } };
    const name = path === "/" ? "index.html" : path.slice(1);
    if (name === terminalRunFile && !isDirect(request)) return refused;
    const source: LazySite = name === typeServiceFile ? await readTypeService() : site;
    const file = await source.get(name);
    if (file === undefined) return { status: 404, headers, content: "There is no such file. The page is at /.\n" };
    const ownPolicy = name === judgeName ? { "content-security-policy": judgePolicy } : {};
    // The view of a live bench shows no progress, and reading the labs would delay the bench's traffic.
    const showsProgress = name.endsWith(".html") && (live === null || name !== "index.html");
    const isSharing = folder !== null && showsProgress && isDirect(request);
    const content = isSharing ? withSharing(name, String(file.content)) : file.content;
    return { status: 200, headers: { ...headers, ...ownPolicy, "content-type": file.type }, content };
  };
  let workRoute: Promise<WorkRoute> | undefined;
  const receive = async (order: HttpOrder, request: IncomingMessage): Promise<HttpResponse> => {
    if (!workPaths.includes(order.path)) return live?.receive(order) ?? onlyReading;
    if (folder === null || !isFromOwnPage(request)) return refused;
    // Imported lazily: the lab checks are slow to load.
    workRoute ??= import("./work-route.ts").then(({ createWorkRoute }) => createWorkRoute(folder));
    const answer = (await workRoute)(order);
    return { ...answer, headers: { ...headers, ...answer.headers } };
  };
  const lengthMaxOf = (request: IncomingMessage) =>
    request.url === "/work/write" && isFromOwnPage(request) ? workLengthMax : bodyLengthMax;
  return serveOnLoopback(place, respond, receive, lengthMaxOf);
}

/** Browsers send `Origin` with every POST, and no page can forge it. A page on another port of this machine is foreign. */
function isFromOwnPage(request: IncomingMessage): boolean {
  const { origin, host, "sec-fetch-site": site = "same-origin" } = request.headers;
  return isDirect(request) && origin === `http://${host}` && site === "same-origin";
}

/** Makes a page use `my-labs`. The script of the labs contains the code for that, and other pages load it. */
function withSharing(name: string, html: string): string {
  const element =
    name === "labs.html" ? '<meta name="my-labs" content="shared">' : '<script defer src="work.js"></script>';
  return html.replace("<title>", `${element}\n<title>`);
}
