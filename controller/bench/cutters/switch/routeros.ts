/**
 * A client of the REST API of RouterOS (7.1 and later), always over HTTPS. It keeps one connection: a TLS handshake is much work
 * for a switch's processor, and RouterOS runs the requests of a user one at a time anyway.
 *
 * Most of these switches have a self-signed certificate. Then the second line of the password file must contain its SHA-256
 * fingerprint, and only this certificate is accepted. Without that line the certificate must be signed by an authority that
 * Node.js trusts (see NODE_EXTRA_CA_CERTS). The password is sent only after this check.
 */

import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Agent, type RequestOptions, request } from "node:https";
import { isIP } from "node:net";
import { text } from "node:stream/consumers";
import { type ConnectionOptions, connect } from "node:tls";
import { errorCode, messageOf } from "../../../../device/errors.ts";
import { localNetworkAdvice } from "../../../../device/mqtt/system-advice.ts";
import type { SwitchManagement } from "../../../../hardware/bench.ts";
import { patient } from "../../../base/patience.ts";
import { splitAddress } from "../../cluster/access.ts";
import { CutterFailure } from "../cutter.ts";
import { openMsMax, untilAborted } from "../deadline.ts";
import { ipAddressOf } from "./snmp.ts";
import { readSecrets } from "./switch-password.ts";

/** An item of the REST API. RouterOS encodes all values as strings, including numbers and booleans. */
export type Item = Readonly<Partial<Record<string, string>>>;
/** Sends a request, and resolves with the items in its response. */
export type Rest = (method: "GET" | "PATCH" | "POST", path: string, body?: Item) => Promise<readonly Item[]>;

/** A switch at a known address. */
export type RouterOs = {
  /** Begins a message: `The switch at 192.168.7.2`. */
  readonly name: string;
  readonly ipAddress: string;
  /** Requests that end when the signal is aborted. They reject with a `CutterFailure`. */
  requests(signal: AbortSignal): Rest;
  /** Ends the connection. An idle one does not keep the process alive. */
  close(): void;
};

/** RouterOS has refused a request for another reason than the user's rights, for example because it has no such menu. */
export class RequestRefused extends CutterFailure {}

const enableRest = 'Enable it: "/ip/service/webserver/set rest-secure=yes".';

/** Sends nothing to the switch yet. @throws {CutterFailure} if the host name or the secrets are invalid */
export async function prepareRouterOs(management: SwitchManagement, folder: string): Promise<RouterOs> {
  const { file, first: password, second } = await readSecrets(management, folder);
  const fingerprint = second?.replaceAll(/[:\s]/g, "").toUpperCase() ?? null;
  if (fingerprint !== null && !/^[0-9A-F]{64}$/.test(fingerprint)) {
    throw new CutterFailure(
      `The second line of ${file} is not a SHA-256 fingerprint: 64 hexadecimal digits, with or without colons.`,
    );
  }
  const name = `The switch at ${management.address}`;
  const { host, port = 443 } = splitAddress(management.address);
  const ipAddress = await ipAddressOf(host);
  const common = {
    host: ipAddress,
    port,
    ...(isIP(host) === 0 ? { servername: host } : {}),
    auth: `${management.user ?? ""}:${password}`,
    headers: { "content-type": "application/json" },
  };

  async function send(options: RequestOptions, body?: Item): Promise<readonly Item[]> {
    const call = request({ ...common, ...options });
    call.end(body === undefined ? undefined : JSON.stringify(body));
    let response: IncomingMessage;
    try {
      [response] = (await once(call, "response")) as [IncomingMessage];
    } catch (error) {
      // The switch may close an idle connection at any time. All requests can be repeated safely.
      if (call.reusedSocket && /^(ECONNRESET|EPIPE)$/.test(errorCode(error))) return await send(options, body);
      throw error;
    }
    const { statusCode: status = 0 } = response;
    const content = await text(response);
    if (status === 401) {
      throw new CutterFailure(
        `${name} rejects the user or the password in the first line of ${file}, or the user's group lacks the policy rest-api.`,
      );
    }
    if (status === 403) throw new CutterFailure(`${name} has its REST API switched off. ${enableRest}`);
    const items = itemsIn(content);
    if (status < 400) return items;
    throw refusal(name, options.method === "PATCH", `${status}: ${items[0]?.["detail"] ?? "no reason given"}`);
  }

  /** Connects to the switch, and passes the connection on once it has shown the expected certificate. */
  const connectPinned: Agent["createConnection"] = (options, done) => {
    const socket = connect({ ...(options as ConnectionOptions), rejectUnauthorized: false });
    const fail = (error: Error): void => done?.(error, socket);
    socket.once("error", fail);
    const timer = setTimeout(
      () => socket.destroy(new Error("the TLS handshake timed out")),
      patient(openMsMax),
    ).unref();
    socket.once("secureConnect", () => {
      clearTimeout(timer);
      const shown = socket.getPeerCertificate().fingerprint256;
      if (shown.replaceAll(":", "") === fingerprint) return done?.(null, socket.off("error", fail));
      socket.destroy();
      fail(
        new CutterFailure(
          `${name} has another certificate than the one in the second line of ${file}: ${shown}. If its certificate was ` +
            "renewed, write the new fingerprint there. Otherwise another machine may be answering in its place.",
        ),
      );
    });
    return null;
  };

  function explain(error: unknown): CutterFailure {
    if (error instanceof CutterFailure) return error;
    const reason = messageOf(error);
    if (error instanceof SyntaxError) {
      return new CutterFailure(`${name} sent a response that is not JSON (${reason}). Is it RouterOS 7.1 or later?`);
    }
    const isUntrusted = /CERT|SIGNATURE|ISSUER|ALTNAME/.test(errorCode(error));
    return new CutterFailure(
      isUntrusted
        ? `${name} has a certificate that is not trusted (${reason}). If it is self-signed, write its SHA-256 fingerprint, as ` +
            `displayed by the switch, in the second line of ${file}.`
        : `${name} does not answer over HTTPS (${reason}). Is it on and reachable, and is its service www-ssl enabled, with a certificate?${localNetworkAdvice(reason)}`,
    );
  }

  const agent = new Agent({ keepAlive: true });
  if (fingerprint !== null) agent.createConnection = connectPinned;
  let latest: Promise<unknown> = Promise.resolve();
  return {
    name,
    ipAddress,
    requests: (signal) => (method, path, body) => {
      const sent = latest.then(() => {
        signal.throwIfAborted();
        return untilAborted(send({ agent, signal, method, path: `/rest/${path}` }, body), signal);
      });
      latest = sent.catch(() => undefined);
      return untilAborted(sent, signal).catch((error: unknown) => {
        throw signal.aborted ? signal.reason : explain(error);
      });
    },
    close: () => agent.destroy(),
  };
}

/** A response is one item or a list of items. @throws {SyntaxError} */
function itemsIn(content: string): readonly Item[] {
  const items: unknown[] = [JSON.parse(content)].flat();
  if (items.every((item) => typeof item === "object" && item !== null)) return items as readonly Item[];
  throw new SyntaxError("it contains no objects");
}

function refusal(name: string, isChange: boolean, reason: string): CutterFailure {
  // RouterOS answers a PATCH of a user who may not write as if the item did not exist.
  const isForbidden = /not enough permissions|missing or invalid resource identifier/.test(reason);
  const lacks = /not allowed \(9\)/.test(reason) ? "api" : isForbidden ? (isChange ? "write" : "read") : null;
  if (lacks === null) return new RequestRefused(`${name} rejected a request (${reason}). Is it RouterOS 7.1 or later?`);
  return new CutterFailure(
    `${name} gives its user no ${lacks} access (${reason}). The user's group needs "policy=read,write,api,rest-api". ` +
      "A change of the group can take ten minutes to apply.",
  );
}
