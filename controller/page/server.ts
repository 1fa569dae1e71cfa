/** Serves the page on this machine, to the user who has its token. */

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
import { lockedPage, lockedText } from "./access/locked-page.ts";
import { isOwnToken } from "./access/token.ts";
import { splitToken } from "./access/token-path.ts";
import { readPageBundle, type SiteFile } from "./bundles.ts";
import { typeServiceFile } from "./editor/types/protocol.ts";
import { htmlFile } from "./html.ts";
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

/** The locked page needs these even if the site is only a report. */
const accessFiles = ["access.js", "access-style.css"];
const accessElement = '<script defer src="access.js"></script>';

const workPaths = ["/work/read", "/work/write", "/work/versions"];
/** More than a browser's storage holds. */
const workLengthMax = 8_000_000;
const refused: HttpResponse = { status: 403, content: "Only Adrift's own page on this machine may use my-labs.\n" };

/**
 * Starts the server, whose address is `pageAddress` of its port. Rejects if the port cannot be used.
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
  const fileOf = async (name: string): Promise<SiteFile | undefined> => {
    if (name === typeServiceFile) return (await readTypeService()).get(name);
    return accessFiles.includes(name) ? (await readPageBundle()).get(name) : site.get(name);
  };
  const respond = async (path: string, request: IncomingMessage): Promise<HttpResponse> => {
    const { token, rest } = splitToken(path);
    const name = rest === "/" ? "index.html" : rest.slice(1);
    if (!isOwnToken(token)) {
      // A tab from before a restart still needs its scripts.
      const file = isPrivate(name) ? undefined : await fileOf(name);
      return file === undefined ? locked(htmlFile(lockedPage)) : served(name, file);
    }
    if (!path.endsWith(rest)) return { status: 307, headers: { location: `${path}/` }, content: "" };
    const answer = live?.respond(rest) ?? null;
    if (answer !== null) return { ...answer, headers: { ...headers, ...answer.headers } };
    if (name === terminalRunFile && !isDirect(request)) return refused;
    const file = await fileOf(name);
    if (file === undefined) return { status: 404, headers, content: "There is no such file. The page is at /.\n" };
    if (!name.endsWith(".html")) return served(name, file);
    // The view of a live bench shows no progress, and reading the labs would delay the bench's traffic.
    const isSharing = folder !== null && (live === null || name !== "index.html") && isDirect(request);
    const elements = [accessElement, ...(isSharing ? [sharingElement(name)] : []), "<title>"];
    return served(name, htmlFile(String(file.content).replace("<title>", elements.join("\n"))));
  };
  let workRoute: Promise<WorkRoute> | undefined;
  const receive = async (given: HttpOrder, request: IncomingMessage): Promise<HttpResponse> => {
    const { token, rest } = splitToken(given.path);
    if (!isOwnToken(token)) return locked({ type: "text/plain; charset=utf-8", content: lockedText });
    const order = { ...given, path: rest };
    if (!workPaths.includes(order.path)) return live?.receive(order) ?? onlyReading;
    if (folder === null || !isFromOwnPage(request)) return refused;
    // Imported lazily: the lab checks are slow to load.
    workRoute ??= import("./work-route.ts").then(({ createWorkRoute }) => createWorkRoute(folder));
    const answer = (await workRoute)(order);
    return { ...answer, headers: { ...headers, ...answer.headers } };
  };
  const lengthMaxOf = (request: IncomingMessage) =>
    request.url?.endsWith("/work/write") && isFromOwnPage(request) ? workLengthMax : bodyLengthMax;
  return serveOnLoopback(place, respond, receive, lengthMaxOf);
}

/** Documents may contain a stored run or a bench. All other files of a site are the same for every user. */
function isPrivate(name: string): boolean {
  return name.endsWith(".html") || name === terminalRunFile;
}

function served(name: string, { type, content }: SiteFile): HttpResponse {
  const ownPolicy = name === judgeName ? { "content-security-policy": judgePolicy } : {};
  return { status: 200, headers: { ...headers, ...ownPolicy, "content-type": type }, content };
}

function locked({ type, content }: SiteFile): HttpResponse {
  return { status: 401, headers: { ...headers, "www-authenticate": "Token", "content-type": type }, content };
}

/** Browsers send `Origin` with every POST, and no page can forge it. A page on another port of this machine is foreign. */
function isFromOwnPage(request: IncomingMessage): boolean {
  const { origin, host, "sec-fetch-site": site = "same-origin" } = request.headers;
  return isDirect(request) && origin === `http://${host}` && site === "same-origin";
}

/** Makes a page use `my-labs`. The script of the labs contains the code for that, and other pages load it. */
function sharingElement(name: string): string {
  return name === "labs.html" ? '<meta name="my-labs" content="shared">' : '<script defer src="work.js"></script>';
}
