/**
 * Brings an outdated `bench.yaml` up to date with the boards, as after a checkout of an older revision. An adoption writes that
 * file's boards, addresses and ports to the named machines, so it would otherwise cut off members and clients.
 */

import type { BoardConfiguration } from "../../../../../device/board/configuration/configuration.ts";
import { rackCommand } from "../../../../base/advice.ts";
import { isInAgreement } from "../../../cluster/agreement.ts";
import { boardOnDisk } from "../machines/installation.ts";
import type { Machine } from "../machines/machine.ts";
import { type BenchText, withAddress, withBoard, withProtocol } from "./bench-edits.ts";
import { membersOf, type Observed } from "./observed.ts";
import { addressIn, brokersIn, protocolsIn } from "./recovered-bench.ts";

/** One edit, and its explanation. */
type Amendment = { readonly note: string; readonly edit: (file: BenchText) => BenchText };

type Configurations = readonly BoardConfiguration[];

/** Returns the same object if the file lacks nothing. @throws {UserError} if the result is not a valid bench */
export function withAmendedBench<M extends Machine>(observed: Observed<M>): Observed<M> {
  const { file } = observed;
  const known = currentSettings(observed);
  const all = [
    ...missingMembers(observed, known),
    ...staleAddresses(observed, known),
    ...missingPorts(observed, known),
  ];
  if (all.length === 0) return observed;
  const { text, bench } = all.reduce<BenchText>((edited, { edit }) => edit(edited), { ...file, bench: observed.bench });
  return { ...observed, bench, file: { ...file, text, amendments: all.map(({ note }) => note) } };
}

/** The settings of the boards that follow a leader. Without any, those of all machines with data of this cluster's name. */
function currentSettings({ machines, bench, cluster }: Observed): Configurations {
  const following = [...cluster.residents].filter(([board]) => isInAgreement(board, cluster.statuses));
  const all = following.length > 0 ? following.map(([, each]) => each) : [...cluster.residents.values(), ...machines];
  return all.flatMap(({ data, settings }) =>
    data === "used" && settings?.configuration.cluster === bench.cluster ? [settings.configuration] : [],
  );
}

function missingMembers(observed: Observed, known: Configurations): readonly Amendment[] {
  const { file, bench, cluster } = observed;
  // Without a leader, any listed board may be a member.
  const listed =
    cluster.survey === null ? known.flatMap(({ boards }) => boards.map(({ name }) => name)) : membersOf(observed).all;
  const missing = [...new Set(listed)].filter((name) => bench.boards.every((board) => board.name !== name));
  return missing.flatMap((name) => {
    const source = known.find(({ boards }) => boards.some((board) => board.name === name));
    const inbox = source?.boards.find((board) => board.name === name)?.inbox;
    if (source === undefined || inbox === undefined) return [];
    const brokers = brokersIn(source, known);
    const address = addressIn(source, name, brokers);
    if (address === null) return [];
    const brokerAddress = brokers.find(({ board }) => board === name)?.address;
    return {
      note: `${file.name} lacks the member ${name}, which is added to it again. To drop it, use "${rackCommand("members", "remove", name)}".`,
      edit: (edited) => withBoard(edited, { name, address, inbox, brokerAddress }),
    };
  });
}

/** The boards that are neither named nor found at their addresses, and that all others list at another one. */
function staleAddresses({ file, bench, machines, cluster }: Observed, known: Configurations): readonly Amendment[] {
  const named = machines.map(boardOnDisk);
  const unseen = bench.boards.filter(({ name }) => !named.includes(name) && !cluster.residents.has(name));
  return unseen.flatMap(({ name, address: written }) => {
    const others = known.filter(({ board }) => board !== name);
    const [address, second] = new Set(others.flatMap((each) => addressIn(each, name, brokersIn(each, known)) ?? []));
    const runsBroker = bench.brokers.some((broker) => broker.node === name && broker.address === null);
    if (!runsBroker || address === undefined || second !== undefined || address === written) return [];
    return {
      note: `${file.name} has ${name} at ${written}, where it does not answer. It gets ${address} again, which the boards use. To move ${name}, name it.`,
      edit: (edited) => withAddress(edited, name, address),
    };
  });
}

/** As with `deploy`, only an explicit `false` closes a port. */
function missingPorts({ file, bench }: Observed, known: Configurations): readonly Amendment[] {
  const missing = [...new Map(known.flatMap(protocolsIn))].filter(([name]) => bench.protocols?.[name] === undefined);
  return missing.map(([name, choice]) => ({
    note: `${file.name} lacks the protocol ${name}, which is added to it again. To close its port, set "${name}: false" there.`,
    edit: (edited) => withProtocol(edited, name, choice),
  }));
}
