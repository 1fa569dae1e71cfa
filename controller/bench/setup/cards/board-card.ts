/** A board's own part of its card: configuration and keys. */

import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { isIP, isIPv4 } from "node:net";
import { join } from "node:path";
import type { BoardConfiguration } from "../../../../device/board/configuration/configuration.ts";
import { formatBoardConfiguration } from "../../../../device/board/configuration/format-configuration.ts";
import { KeysError, keyFiles, readKeys } from "../../../../device/mqtt/read-keys.ts";
import {
  type Bench,
  type Board,
  isOpenedByRelays,
  type NodeName,
  relaySpeedMbpsMax,
} from "../../../../hardware/bench.ts";
import { initCommand } from "../../../base/advice.ts";
import { UserError } from "../../../base/shell.ts";
import { type BrokerAddress, defaultSecurePort, rackAccess, splitAddress } from "../../cluster/access.ts";
import { servedProtocols } from "../../protocol-ports.ts";
import { settingsOf } from "./bench-settings.ts";
import type { CardFile } from "./boot-partition.ts";

/** The board that a card is for. */
export type BoardCard = {
  readonly board: string;
  /** Its fixed IPv4 address; `null` with DHCP. */
  readonly address: string | null;
  /** Whether its serial line shows its events instead of a login. */
  readonly hasConsole: boolean;
  /** Whether its link is limited to 100 Mb/s, because a relay cuts its cable. */
  readonly isSlow: boolean;
  readonly configuration: string;
  readonly keys: readonly CardFile[];
};

const keysOnBoard = "/etc/adrift/keys";

/**
 * Collects a board's configuration and keys from the bench's folder.
 *
 * @param founders the initial members
 * @param folder the folder of the bench's file, in which `adrift init` has made `keys/`
 * @param changes settings that differ from those of a rack's boards
 * @throws {UserError} if something is missing, or would fail on the booted board
 */
export function boardCard(
  bench: Bench,
  folder: string,
  name: string,
  founders: readonly NodeName[],
  changes: Partial<BoardConfiguration> = {},
): BoardCard {
  const board = bench.boards.find((each) => each.name === name);
  if (board === undefined) throw new UserError(`${bench.name} has no board ${name}.`);
  const brokers = rackAccess(bench, folder).brokers;
  checkCertificates(bench, folder, brokers);
  return {
    board: name,
    address: board.address !== null && isIPv4(board.address) ? board.address : null,
    hasConsole: board.console !== null,
    isSlow: bench.cables.some(
      (cable) =>
        cable.speedMbps <= relaySpeedMbpsMax &&
        cable.ends.some(({ node }) => node === name) &&
        isOpenedByRelays(bench, cable),
    ),
    configuration: formatBoardConfiguration({ ...configurationOf(bench, board, brokers, founders), ...changes }),
    keys: keysOf(join(folder, "keys"), name),
  };
}

/** The `board.yaml` of a rack's board. @throws {UserError} if two of its ports collide */
export function configurationOf(
  bench: Bench,
  { name, console }: Board,
  brokers: readonly BrokerAddress[],
  founders: readonly NodeName[],
): BoardConfiguration {
  const own = bench.brokers.find(({ node }) => node === name);
  const ownUrl = brokers.find((broker) => broker.name === own?.name)?.url;
  const port = ownUrl === undefined ? defaultSecurePort : Number(new URL(ownUrl).port);
  checkPorts(bench, name, own === undefined ? null : port);
  const { raft, ports, ...settings } = settingsOf(bench);
  return {
    board: name,
    cluster: bench.cluster,
    data: "/var/lib/adrift",
    boards: bench.boards.map((each) => ({ name: each.name, inbox: each.inbox })),
    founders,
    brokers,
    serves: own === undefined ? null : { broker: own.name, host: "0.0.0.0", port, webSocketPort: null },
    ...settings,
    raft: {
      leaseReads: false,
      clockDriftPpmMax: null,
      snapshotAfterEntries: null,
      trailingEntries: null,
      ...raft,
    },
    rejoinAfterDamage: false,
    keys: keyFiles(keysOnBoard, name),
    metricsPort: null,
    ...ports,
    logLevel: "info",
    leds: [{ name: "ACT", shows: null }],
    console: console === null ? null : "/dev/serial0",
    interfaces: [],
  };
}

/** A board does not start if two of its servers have the same port. */
function checkPorts(bench: Bench, board: string, brokerPort: number | null): void {
  const users = new Map(brokerPort === null ? [] : [[brokerPort, "its broker"]]);
  for (const { name, title, port } of servedProtocols(bench)) {
    const other = users.get(port);
    if (other !== undefined) {
      throw new UserError(
        `${board} needs port ${port} for ${other} and for ${title}. Set another "port" for ${name} under "protocols" in bench.yaml.`,
      );
    }
    users.set(port, title);
  }
}

/** Only this board's keys: a lost card must not reveal others. */
function keysOf(folder: string, name: string): readonly CardFile[] {
  const files = Object.values(keyFiles(folder, name));
  try {
    readKeys(folder, name, initCommand(folder));
  } catch (error) {
    if (!(error instanceof KeysError)) throw error;
    throw new UserError(error.message);
  }
  return files.map((file) => ({
    path: `adrift/keys/${file.slice(folder.length + 1)}`,
    content: readFileSync(file),
  }));
}

/** Checks the brokers' certificates: no board connects to an address that is not in the certificate. */
function checkCertificates(bench: Bench, folder: string, brokers: readonly BrokerAddress[]): void {
  for (const { name, url } of brokers) {
    const node = bench.brokers.find((broker) => broker.name === name)?.node ?? name;
    const file = keyFiles(join(folder, "keys"), node).certificate;
    let certificate: X509Certificate;
    try {
      certificate = new X509Certificate(readFileSync(file));
    } catch {
      throw new UserError(
        `${file} is missing or not a certificate. Delete ${file} if it exists, and run "${initCommand()}".`,
      );
    }
    const { host } = splitAddress(new URL(url).host);
    const holds = isIP(host) === 0 ? certificate.checkHost(host) : certificate.checkIP(host);
    if (holds !== undefined) continue;
    throw new UserError(
      `The certificate of ${node} is not valid for ${host}, the address of the broker ${name} in bench.yaml, so no board would ` +
        `connect. Run "${initCommand()}" to make a new one.`,
    );
  }
}
