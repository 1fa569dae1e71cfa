/**
 * The management of a switch, as on a real managed switch: net-snmp's snmpd in the namespace of its bridge. Each run has its own
 * random password.
 */

import { randomBytes } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { SwitchManagement } from "../../../hardware/bench.ts";
import { BenchFailure } from "../../base/bench.ts";
import type { CleanupProcess } from "../../base/child/cleanup-process.ts";
import { LogFile } from "../local/log-file.ts";
import { type ProcessChange, SupervisedProcess } from "../local/supervised-process.ts";
import { realTime, waitUntil } from "../time.ts";

/** The settings of the agent. */
export type SnmpAgentSettings = {
  /** The switch. */
  readonly name: string;
  readonly namespace: string;
  readonly address: string;
  /** The agent's private folder. */
  readonly folder: string;
  /** Further lines of its configuration. */
  readonly extensions: readonly string[];
  readonly cleanup: CleanupProcess;
  readonly onChange: (change: ProcessChange) => void;
};

const port = 161;
const userName = "adrift";
const startUsMax = 10_000_000;

/** Starts and stops the agent of one switch. */
export class SnmpAgent {
  readonly management: SwitchManagement;
  readonly name: string;
  readonly #process: SupervisedProcess;
  readonly #log: LogFile;

  constructor({ name, namespace, address, folder, extensions, cleanup, onChange }: SnmpAgentSettings) {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const passwordFile = join(folder, "password");
    const [authentication, privacy] = [randomBytes(16).toString("hex"), randomBytes(16).toString("hex")];
    writeFileSync(passwordFile, `${authentication}\n${privacy}\n`, { mode: 0o600 });
    const configuration = [
      `agentAddress udp:${address}:${port}`,
      `sysName ${name}`,
      `sysDescr Adrift's switch ${name}: a Linux bridge`,
      `createUser ${userName} SHA-256 "${authentication}" AES "${privacy}"`,
      // The standard MIB-2 objects, of which the state of a port can be written.
      `rwuser ${userName} priv .1.3.6.1.2.1`,
      ...extensions,
    ];
    writeFileSync(join(folder, "snmpd.conf"), `${configuration.join("\n")}\n`, { mode: 0o600 });
    this.management = { protocol: "snmp-v3", address, user: userName, passwordFile };
    this.name = name;
    this.#log = new LogFile(join(folder, "snmpd.log"));
    // snmpd stores its keys and the number of its starts, which SNMPv3 requires.
    const environment = ["env", "-C", folder, `SNMP_PERSISTENT_DIR=${join(folder, "state")}`, "MIBS="];
    // The path is relative, because snmpd would split an absolute one at each comma.
    const daemon = ["snmpd", "-f", "-Lo", "-C", "-c", "./snmpd.conf", "-p", join(folder, "snmpd.pid")];
    const command = ["ip", "netns", "exec", namespace, ...environment, ...daemon];
    this.#process = new SupervisedProcess({ command, log: this.#log, cleanup, onChange });
  }

  /** Starts snmpd. Resolves when it listens. @throws {BenchFailure} after a timeout */
  async start(): Promise<void> {
    await this.#process.start();
    if (await waitUntil(() => this.#listens(), startUsMax, realTime)) return;
    throw new BenchFailure(`The management of ${this.name} (snmpd) does not start: ${this.#log.lastErrors.join(" ")}`);
  }

  kill(): Promise<void> {
    return this.#process.kill();
  }

  /** Whether a socket in the namespace of snmpd has the SNMP port. */
  #listens(): boolean {
    const { pid } = this.#process;
    if (pid === null) return false;
    try {
      const sockets = readFileSync(`/proc/${pid}/net/udp`, "latin1");
      return sockets.includes(`:${port.toString(16).toUpperCase().padStart(4, "0")} `);
    } catch {
      return false;
    }
  }
}
