/** Creates and connects the parts of a running replica. */

import type { MachineHost } from "../machine/host.ts";
import { Raft, simpleConfiguration } from "../raft/index.ts";
import type { BootRecord, Recovered, Storage } from "../storage/index.ts";
import { Cards } from "./cards/cards.ts";
import type { Witness } from "./cards/witness.ts";
import { CommitNotices } from "./commit-notices.ts";
import { Compaction } from "./compaction.ts";
import { Forwarding } from "./forwarding.ts";
import type { BoardId } from "./identity.ts";
import { Joining } from "./joining.ts";
import { OutgoingSnapshots } from "./outgoing-snapshots.ts";
import { Quota } from "./quota.ts";
import { Requests } from "./requests.ts";
import type { ReplicaSettings } from "./settings.ts";
import { Upkeep } from "./upkeep.ts";

/** The parts of a replica that exist once storage is open. */
export type Running = {
  readonly settings: ReplicaSettings;
  readonly raft: Raft;
  readonly storage: Storage;
  readonly cards: Cards;
  readonly requests: Requests;
  readonly quota: Quota;
  readonly compaction: Compaction;
  readonly outgoingSnapshots: OutgoingSnapshots;
  readonly joining: Joining;
  readonly upkeep: Upkeep;
  readonly commitNotices: CommitNotices;
  readonly forwarding: Forwarding;
  /** The highest commit index in a message of this boot. */
  announcedCommit: number;
};

/** What exists when storage has just opened. */
export type Opened = {
  readonly machines: MachineHost;
  readonly reportedQuotas: ReadonlyMap<BoardId, number>;
  readonly storage: Storage;
  readonly witness: Witness;
  readonly boot: BootRecord;
  readonly recovered: Recovered;
};

/** Creates all parts from the recovered state. */
export function assemble(
  settings: ReplicaSettings,
  { machines, reportedQuotas, storage, witness, boot, recovered }: Opened,
): Running {
  const { board, boards, founders, options, random, clock, rules, wire } = settings;
  const raft = new Raft({
    id: boot.member,
    initial: simpleConfiguration(founders),
    hardState: recovered.hardState,
    log: { snapshot: recovered.snapshot, entries: recovered.entries },
    options: options.raft,
    random,
    now: clock.monotonicUs(),
    rules,
  });
  const upkeep = new Upkeep({
    raft,
    machines,
    clock,
    wire,
    rules: settings.upkeepRules,
    onActive: (session, silentUs) => settings.observer.sessionActive?.(session, silentUs),
  });
  const cards = new Cards(raft, storage, witness, settings);
  const quota = new Quota(raft, machines, options, reportedQuotas);
  const forwarding = new Forwarding(raft, settings);
  const requests = new Requests({
    raft,
    machines,
    quota,
    cards,
    wire,
    reply: (via, reply) => forwarding.reply(via, reply),
    recordActivity: (query) => upkeep.recordActivity(query),
    wallMs: () => clock.wallMs(),
    pending: { requestsMax: options.pendingRequestsMax, bytesMax: options.raft.uncommittedBytesMax },
  });
  const compaction = new Compaction(raft, machines, storage, options);
  const partsInFlight = options.raft.snapshotPartsInFlightMax;
  const outgoingSnapshots = new OutgoingSnapshots(raft, machines, options.snapshotPartBytes, partsInFlight);
  const joining = new Joining(
    {
      raft,
      others: boards.filter((other) => other !== board),
      send: (other, request) => wire.send(other, request),
      everyUs: options.raft.electionTimeoutMinUs,
    },
    clock.monotonicUs(),
  );
  const commitNotices = new CommitNotices(raft);
  return {
    settings,
    raft,
    storage,
    cards,
    requests,
    quota,
    compaction,
    outgoingSnapshots,
    joining,
    upkeep,
    commitNotices,
    forwarding,
    announcedCommit: 0,
  };
}
