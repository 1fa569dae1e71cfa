/** Creates and connects the parts of a running replica. */

import type { MachineHost } from "../machine/host.ts";
import { sessionsIn } from "../machine/interest.ts";
import { type MemberId, Raft, simpleConfiguration } from "../raft/index.ts";
import type { BootRecord, Recovered, Storage } from "../storage/index.ts";
import { boardOf } from "../transport/message-codec.ts";
import { CommitNotices } from "./commit-notices.ts";
import { Compaction } from "./compaction.ts";
import { DirectoryGuard } from "./data-directory/directory-guard.ts";
import type { Doubts } from "./data-directory/doubts.ts";
import type { Witness } from "./data-directory/witness.ts";
import { Forwarding, isForwarded } from "./forwarding.ts";
import { Handover } from "./handover.ts";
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
  readonly boot: BootRecord;
  readonly guard: DirectoryGuard;
  readonly requests: Requests;
  readonly quota: Quota;
  readonly compaction: Compaction;
  readonly outgoingSnapshots: OutgoingSnapshots;
  readonly joining: Joining;
  readonly upkeep: Upkeep;
  readonly commitNotices: CommitNotices;
  readonly forwarding: Forwarding;
  readonly handover: Handover;
  /** The highest commit index in a message of this boot. */
  announcedCommit: number;
};

/** What exists when storage has just opened. */
export type Opened = {
  readonly machines: MachineHost;
  readonly reportedQuotas: ReadonlyMap<BoardId, number>;
  readonly storage: Storage;
  readonly witness: Witness;
  readonly doubts: Doubts;
  readonly boot: BootRecord;
  readonly recovered: Recovered;
};

/** Creates all parts from the recovered state. */
export function assemble(settings: ReplicaSettings, opened: Opened): Running {
  const { machines, reportedQuotas, storage, boot, recovered } = opened;
  const { board, boards, options, random, clock, rules, wire } = settings;
  const raft = new Raft({
    id: boot.member,
    initial: simpleConfiguration(initialMembersOf(settings, opened)),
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
    rules: settings.upkeepRules,
    onActive: (session, silentUs) => settings.observer.sessionActive?.(session, silentUs),
  });
  const guard = new DirectoryGuard(raft, opened, settings);
  const quota = new Quota(raft, machines, options, reportedQuotas);
  const forwarding = new Forwarding(raft, settings);
  const handover = new Handover(raft, machines, settings);
  const commitNotices = new CommitNotices(raft, clock);
  const requests = new Requests({
    raft,
    handover,
    machines,
    quota,
    guard,
    reply: (via, reply) => {
      if (isForwarded(via)) commitNotices.replied(via);
      forwarding.reply(via, reply);
    },
    onProposed: (request, via, index) => {
      commitNotices.proposed(request, via, index);
      if (isForwarded(via) && request.type === "command") upkeep.recordSessions(request.machine, sessionsIn(request));
    },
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
  return {
    settings,
    raft,
    storage,
    boot,
    guard,
    requests,
    quota,
    compaction,
    outgoingSnapshots,
    joining,
    upkeep,
    commitNotices,
    forwarding,
    handover,
    announcedCommit: 0,
  };
}

/** A data directory of an earlier release lacks the initial members. But only they have no incarnation, so it can complete a shortened list. */
function initialMembersOf(
  { founders, memberRules }: ReplicaSettings,
  { boot, storage, witness }: Opened,
): readonly MemberId[] {
  const witnessed = storage.founding === null ? [] : [...witness.sightingsIn(storage.founding.id).keys()];
  return memberRules.foundersOf(boot.founders, [
    ...founders,
    ...witnessed.filter((member) => boardOf(member) === member),
  ]);
}
