/** The HTTP requests of a board's gateways. Paths come from clients, so nothing in a path may choose the server. */

import { get as getHttp, type IncomingMessage } from "node:http";
import { get as getHttps } from "node:https";
import { urlToHttpOptions } from "node:url";
import type { HttpGet, HttpResult } from "../../gateway/gateway.ts";
import { sharedLookup } from "../../mqtt/host-names.ts";

/** The limits of all requests of one board. */
export type HttpLimits = {
  /** For one `HttpGet`, from its call to its last byte. */
  readonly withinMs: number;
  readonly runningMax: number;
  /** Further requests fail at once. */
  readonly waitingMax: number;
};

const defaultLimits: HttpLimits = { withinMs: 10_000, runningMax: 16, waitingMax: 1_024 };

const redirectsMax = 5;

/** Most servers refuse a request line above 8 kB. */
const pathBytesMax = 2_048;

type Outcome = { readonly kind: "ok"; readonly body: Uint8Array } | { readonly kind: "missing" };

/** Runs requests within the limits. */
export class HttpWork {
  readonly #limits: HttpLimits;
  readonly #open = new Set<AbortController>();
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(limits: HttpLimits = defaultLimits) {
    this.#limits = limits;
  }

  /** Never rejects. */
  async get({ id, origin, path, bytesMax }: HttpGet): Promise<HttpResult> {
    const { withinMs } = this.#limits;
    const abort = new AbortController();
    const timer = setTimeout(() => abort.abort(), withinMs);
    this.#open.add(abort);
    try {
      const base = new URL(origin.replace(/\/*$/, "/"));
      const target = base.pathname + escaped(path);
      return { id, ...(await this.#inTurn(() => download(base, target, bytesMax, abort.signal))) };
    } catch (error) {
      const reason = abort.signal.aborted ? `the origin did not answer within ${withinMs} ms` : reasonOf(error);
      return { id, kind: "failed", reason };
    } finally {
      clearTimeout(timer);
      this.#open.delete(abort);
    }
  }

  /** Ends all requests. */
  close(): void {
    for (const abort of this.#open) abort.abort();
  }

  /** A waiting request gets its turn before its time ends, since all earlier ones end before that. */
  async #inTurn(run: () => Promise<Outcome>): Promise<Outcome> {
    const { runningMax, waitingMax } = this.#limits;
    if (this.#running < runningMax) this.#running += 1;
    else if (this.#waiting.length < waitingMax) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else throw new Error("too many requests wait for the origin");
    try {
      return await run();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running -= 1;
      else next();
    }
  }
}

/** Escapes all but letters, digits, `-._~` and `/`. */
function escaped(path: string): string {
  if (path.length > pathBytesMax) throw new Error(`a key for the origin may have at most ${pathBytesMax} bytes`);
  if (leavesItsFolder(path)) throw new Error('a key for the origin must not have "." or ".." between slashes');
  const hexOf = (character: string): string => character.charCodeAt(0).toString(16).toUpperCase().padStart(2, "0");
  return path.replace(/^\/|[^\w.~/-]/g, (character) => `%${hexOf(character)}`);
}

/** Servers resolve dots after they have decoded the path. Some also split at a backslash, or end a name at a semicolon. */
function leavesItsFolder(path: string): boolean {
  return /(^|[/\\])\.\.?($|[/\\;])/.test(path);
}

async function download(base: URL, firstPath: string, bytesMax: number, signal: AbortSignal): Promise<Outcome> {
  let path = firstPath;
  for (let redirects = 0; redirects <= redirectsMax; redirects += 1) {
    signal.throwIfAborted();
    const response = await request(base, path, signal);
    const { statusCode = 0, headers } = response;
    if (statusCode >= 200 && statusCode < 300) return { kind: "ok", body: await bodyOf(response, bytesMax) };
    response.destroy();
    if (statusCode === 404 || statusCode === 410) return { kind: "missing" };
    const isRedirect = [301, 302, 303, 307, 308].includes(statusCode);
    if (!isRedirect || headers.location === undefined) throw new Error(`the origin answered with status ${statusCode}`);
    path = redirected(base, path, headers.location);
  }
  throw new Error(`the origin redirected more than ${redirectsMax} times`);
}

/** The server is always that of `base`: the path is not parsed as a URL. */
function request(base: URL, path: string, signal: AbortSignal): Promise<IncomingMessage> {
  const get = base.protocol === "https:" ? getHttps : getHttp;
  return new Promise((resolve, reject) => {
    get({ ...urlToHttpOptions(base), path, signal, agent: false, lookup: sharedLookup }, resolve)
      .on("error", reject)
      .on("close", () => reject(new Error("the origin closed the connection")));
  });
}

function redirected(base: URL, path: string, location: string): string {
  const { origin, pathname, search } = new URL(location, base.origin + path);
  const decoded = pathname.replace(/%([\da-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  if (origin === base.origin && pathname.startsWith(base.pathname) && !leavesItsFolder(decoded))
    return pathname + search;
  throw new Error("the origin redirected to an address outside it");
}

async function bodyOf(response: IncomingMessage, bytesMax: number): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response) {
    bytes += chunk.length;
    if (bytes > bytesMax) throw new Error(`the origin's answer has more than ${bytesMax} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return "the request failed";
  const reason = "code" in error ? `the request to the origin failed (${error.code})` : error.message;
  return reason.replace(/[^ -~]/g, "?");
}
