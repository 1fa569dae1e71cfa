/** Reads the speed and the spanning tree of a managed switch's ports. */

import type { SwitchManagement } from "../../../../hardware/bench.ts";
import { callDevice, openMsMax } from "../../cutters/deadline.ts";
import { prepareRouterOs } from "../../cutters/switch/routeros.ts";
import { prepareSnmpAgent, type SnmpSession, type SnmpValue } from "../../cutters/switch/snmp.ts";
import { readLabels } from "../../cutters/switch/switch-snmp.ts";
import { readMikrotikPorts } from "./mikrotik-probe.ts";
import type { PortState, SpanningTree } from "./switches.ts";

/** IF-MIB (RFC 2863). */
const ifHighSpeed = "1.3.6.1.2.1.31.1.1.1.15";
const ifSpeed = "1.3.6.1.2.1.2.2.1.5";
/** BRIDGE-MIB (RFC 4188): the interface of each bridge port, and the spanning tree. */
const dot1dBasePortIfIndex = "1.3.6.1.2.1.17.1.4.1.2";
const dot1dStpProtocolSpecification = "1.3.6.1.2.1.17.2.1.0";
const dot1dStpPortState = "1.3.6.1.2.1.17.2.15.1.3";
const dot1dStpPortEnable = "1.3.6.1.2.1.17.2.15.1.4";
/** RSTP-MIB (RFC 4318). */
const dot1dStpPortOperEdgePort = "1.3.6.1.2.1.17.2.19.1.3";

/** The ports by their labels. @throws {CutterFailure} if the switch does not answer or rejects us */
export async function probeSwitch(
  management: SwitchManagement,
  folder: string,
): Promise<ReadonlyMap<string, PortState>> {
  if (management.protocol === "mikrotik") {
    const { name, requests, close } = await prepareRouterOs(management, folder);
    return await callDevice(name, openMsMax, (signal) => readMikrotikPorts(requests(signal))).finally(close);
  }
  const agent = await prepareSnmpAgent(management, folder);
  return await callDevice(agent.name, openMsMax, (signal) => {
    return agent.withSession(signal, (session) => readPorts(session, agent.name));
  });
}

async function readPorts(agent: SnmpSession, name: string): Promise<ReadonlyMap<string, PortState>> {
  const { rows: labels } = await readLabels(agent, name);
  const highSpeeds = await agent.column(ifHighSpeed);
  const speeds = await agent.column(ifSpeed);
  const trees = await readTrees(agent);
  return new Map(
    [...labels].map(([ifIndex, label]) => [
      String(label),
      {
        speedMbps: speedOf(highSpeeds.get(ifIndex), speeds.get(ifIndex)),
        spanningTree: trees.get(ifIndex) ?? "unknown",
      },
    ]),
  );
}

/** The state of the spanning tree, by `ifIndex`. */
async function readTrees(agent: SnmpSession): Promise<ReadonlyMap<string, SpanningTree>> {
  const interfaces = await agent.column(dot1dBasePortIfIndex);
  if (interfaces.size === 0) return new Map();
  const [protocol = null] = await agent.get(dot1dStpProtocolSpecification);
  const states = await agent.column(dot1dStpPortState);
  const enabled = await agent.column(dot1dStpPortEnable);
  const edges = await agent.column(dot1dStpPortOperEdgePort);
  function treeAt(port: string): SpanningTree {
    const state = states.get(port) ?? null;
    if (state === null) return "unknown";
    if (Number(protocol) === protocolUnknown || Number(enabled.get(port)) === enabledNo) return "off";
    if (Number(edges.get(port)) === truthYes) return "edge";
    // A port without a link is reported as disabled.
    if (Number(state) === stateDisabled) return "down";
    return Number(state) === stateBlocking ? "blocks" : "waits";
  }
  return new Map([...interfaces].map(([port, ifIndex]) => [String(ifIndex), treeAt(port)]));
}

/** Values of `dot1dStpPortState`, `dot1dStpPortEnable`, `TruthValue` and `dot1dStpProtocolSpecification`. */
const stateDisabled = 1;
const stateBlocking = 2;
const enabledNo = 2;
const truthYes = 1;
const protocolUnknown = 1;

function speedOf(highMbps: SnmpValue | undefined, bitsPerSecond: SnmpValue | undefined): number | null {
  const mbps = Number(highMbps ?? 0) || Math.round(Number(bitsPerSecond ?? 0) / 1_000_000);
  return mbps > 0 ? mbps : null;
}
