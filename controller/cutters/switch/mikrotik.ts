/**
 * Manages the ports of a MikroTik switch with the REST API of RouterOS (7.1 and later), always over HTTPS.
 *
 * Most of these switches have a self-signed certificate. Then the second line of the password file must contain its SHA-256
 * fingerprint, and only this certificate is accepted. Without that line the certificate must be signed by an authority that
 * Node.js trusts (see NODE_EXTRA_CA_CERTS). The password is sent only after this check.
 */

import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Agent, type RequestOptions, request } from "node:https";
import { isIP } from "node:net";
import { json } from "node:stream/consumers";
import { type ConnectionOptions, connect } from "node:tls";
import { errorCode, messageOf } from "../../../device/errors.ts";
import type { SwitchManagement } from "../../../hardware/bench.ts";
import { CutterFailure } from "../cutter.ts";
import type { ManagedSwitch, SwitchPort, SwitchSession } from "./managed-switch.ts";
import { hostAndPort, ipAddressOf } from "./snmp.ts";
import { readSecrets } from "./switch-password.ts";

/** An item of the REST API. RouterOS encodes all values as strings, including numbers and booleans. */
type Item = Readonly<Partial<Record<string, string>>>;
/** Sends a request, and resolves with the items in its response. */
type Rest = (method: "GET" | "PATCH", path: string, body?: Item) => Promise<readonly Item[]>;

/** Sends nothing to the switch yet. @throws {CutterFailure} if the host name or the secrets are invalid */
export async function openMikrotik(management: SwitchManagement, folder: string): Promise<ManagedSwitch> {
  const { file, first: password, second } = await readSecrets(management, folder);
  const fingerprint = second?.replaceAll(/[:\s]/g, "").toUpperCase() ?? null;
  if (fingerprint !== null && !/^[0-9A-F]{64}$/.test(fingerprint)) {
    throw new CutterFailure(
      `The second line of ${file} is not a SHA-256 fingerprint: 64 hexadecimal digits, with or without colons.`,
    );
  }
  const name = `The switch at ${management.address}`;
  const { host, port } = hostAndPort(management.address, 443);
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
    const [response] = (await once(call, "response")) as [IncomingMessage];
    const { statusCode: status = 0 } = response;
    if (status === 401)
      throw new CutterFailure(`${name} rejects the user or the password in the first line of ${file}.`);
    const answer = [await json(response)].flat() as readonly Item[];
    if (status < 400) return answer;
    throw new CutterFailure(
      `${name} rejected a request (${status}): ${answer[0]?.["detail"] ?? "no reason given"}. ` +
        "Does its user have the rights read, write and rest-api, and is it RouterOS 7.1 or later?",
    );
  }

  /** Connects to the switch, and passes the connection on once it has shown the expected certificate. */
  const connectPinned: Agent["createConnection"] = (options, done) => {
    const socket = connect({ ...(options as ConnectionOptions), rejectUnauthorized: false });
    const fail = (error: Error): void => done?.(error, socket);
    socket.once("error", fail);
    socket.once("secureConnect", () => {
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
        : `${name} does not answer over HTTPS (${reason}). Is it on and reachable, and is its service www-ssl enabled?`,
    );
  }

  return {
    name,
    async connect(signal, use) {
      const agent = new Agent({ keepAlive: true });
      if (fingerprint !== null) agent.createConnection = connectPinned;
      const rest: Rest = (method, path, body) => send({ agent, signal, method, path: `/rest/${path}` }, body);
      try {
        return await use(sessionOver(rest, name, ipAddress));
      } catch (error) {
        throw signal.aborted ? signal.reason : explain(error);
      } finally {
        agent.destroy();
      }
    },
  };
}

function sessionOver(rest: Rest, name: string, ipAddress: string): SwitchSession {
  async function managementLabel(): Promise<string | null> {
    const addresses = await rest("GET", isIP(ipAddress) === 6 ? "ipv6/address" : "ip/address");
    const own = addresses.find(({ address }) => address?.split("/")[0] === ipAddress);
    return own?.["actual-interface"] ?? own?.["interface"] ?? null;
  }

  return {
    async find(label): Promise<SwitchPort> {
      const items = await rest("GET", "interface/ethernet");
      const item = items.find((each) => each["name"] === label);
      if (item?.[".id"] !== undefined) {
        return { label, id: item[".id"], isOpen: item["disabled"] === "false", hasLink: item["running"] === "true" };
      }
      throw new CutterFailure(
        `${name} has no port ${label}. Its ports: ${items.map((each) => each["name"]).join(", ")}.`,
      );
    },
    async setOpen({ id }, open) {
      await rest("PATCH", `interface/ethernet/${encodeURIComponent(id)}`, { disabled: String(!open) });
    },
    isManagedOver: async ({ label }) => (await managementLabel()) === label,
    async identify() {
      const [resource] = await rest("GET", "system/resource");
      const ports = await rest("GET", "interface/ethernet");
      return {
        device: `${resource?.["board-name"] ?? "a switch"} at ${ipAddress}: RouterOS ${resource?.["version"] ?? "of unknown version"}`,
        labels: ports.map((each) => each["name"] ?? ""),
        managementLabel: await managementLabel(),
      };
    },
  };
}
