/**
 * The coordinator of all consumer groups, active while its board is Raft's leader. It keeps sessions and running rebalances
 * in memory, and stores generations and offsets in the machine `groups`. A deposed coordinator may still have writes in
 * flight, so a new one first claims the groups with a command. The claim's log index is its epoch, which fences all
 * predecessors.
 *
 * No request runs on the groups before this board has applied its own claim, and with it all that earlier coordinators
 * wrote. Until then, requests wait. The coordinator continues with the stored generations, so a failover needs no rebalance.
 * When its epoch ends, the waiting requests are refused, and clients look for the coordinator again.
 *
 * For example, the group `billing` is stable in generation 4 under pi-1, whose epoch is 100. pi-2 becomes Raft's leader, and
 * its claim gets index 250. A member's heartbeat for generation 4 waits at pi-2 for that claim, and then succeeds. A write
 * of pi-1 that reaches the log after the claim still has epoch 100, and the machine rejects it.
 */

import { groupLimits, isName } from "../../../machine/groups/index.ts";
import { type ApiName, type ErrorCode, errors, type RequestBody, type ResponseInput } from "../codec/index.ts";
import { deleteGroups, describeGroups, listGroups, noDescription } from "./administration.ts";
import { Epoch } from "./epoch.ts";
import { type Caller, type Context, type CoordinatorHost, machineOf } from "./host.ts";
import { type CoordinatorLimits, coordinatorLimits } from "./limits.ts";
import type { Identity } from "./member-sessions.ts";
import { commitOffsets, commitResponse, deleteOffsets, fetchOffsets, fetchRefusal } from "./offsets.ts";
import { joinRefusal, leaveResponse, syncRefusal } from "./refusals.ts";
import { type CoordinatorRules, coordinatorRules } from "./rules.ts";
import { type Done, requestBytesOf } from "./writer.ts";

/** Replacements for experiments, tests and mutants. */
export type CoordinatorOptions = { readonly limits?: Partial<CoordinatorLimits>; readonly rules?: CoordinatorRules };

type From<Name extends ApiName> = Caller<ResponseInput<Name>>;

/** A request that needs the groups. Exactly one of its functions is called, unless its connection closes first. */
type Task = {
  readonly connection: number;
  /** The member that sent it, if it must be one. */
  readonly sender?: Identity & { readonly groupId: string };
  /** Whether it may add to the log, or wait for it. */
  readonly needsWriter: boolean;
  readonly refuse: (error: ErrorCode) => void;
  readonly run: (epoch: Epoch, nowUs: number) => void;
};

/** The time between an epoch that has failed and the next claim, unless a request comes first. */
const pauseUs = 1_000_000;

/** One board's coordinator, during one boot. */
export class Coordinator {
  readonly #context: Context;
  /** `null` unless the board leads and the groups are in use. */
  #epoch: Epoch | null = null;
  #claimUs = 0;
  /** The requests that wait for the claim, and their size. Clients do not expect COORDINATOR_LOAD_IN_PROGRESS everywhere. */
  #waiting: Task[] = [];
  #waitingBytes = 0;
  /** The open connections that have sent a JoinGroup or a SyncGroup. */
  readonly #parking = new Set<number>();

  constructor(host: CoordinatorHost, { limits, rules = coordinatorRules }: CoordinatorOptions = {}) {
    this.#context = { host, rules, limits: { ...coordinatorLimits, ...limits } };
  }

  findCoordinator({ keyType, keys }: RequestBody<"findCoordinator">, caller: From<"findCoordinator">): void {
    const found = this.#find(keyType, caller.connection);
    caller.respond({ ...found, coordinators: keys.map((key) => ({ ...found, key })) });
  }

  joinGroup(request: RequestBody<"joinGroup">, caller: From<"joinGroup">, nowUs: number): void {
    const refuse = (error: ErrorCode): void => caller.respond(joinRefusal(error, request.memberId));
    const error = whyNoJoin(request, this.#context.limits);
    if (error !== errors.none) {
      refuse(error);
      return;
    }
    this.#parking.add(caller.connection);
    this.#serve(request, nowUs, {
      connection: caller.connection,
      sender: request,
      needsWriter: true,
      refuse,
      run: (epoch, atUs) => {
        const group = epoch.open(request.groupId, atUs);
        if (group === null) refuse(errors.policyViolation);
        else epoch.change(group, () => group.join(request, caller, atUs));
      },
    });
  }

  syncGroup(request: RequestBody<"syncGroup">, caller: From<"syncGroup">, nowUs: number): void {
    const refuse = (error: ErrorCode): void => caller.respond(syncRefusal(error));
    this.#parking.add(caller.connection);
    this.#serve(request, nowUs, {
      connection: caller.connection,
      sender: request,
      needsWriter: true,
      refuse,
      run: (epoch, atUs) => {
        const group = epoch.groups.get(request.groupId);
        if (group === undefined) refuse(errors.unknownMemberId);
        else epoch.change(group, () => group.sync(request, caller, atUs));
      },
    });
  }

  heartbeat(request: RequestBody<"heartbeat">, { connection, respond }: From<"heartbeat">, nowUs: number): void {
    this.#serve(request, nowUs, {
      connection,
      sender: request,
      needsWriter: false,
      refuse: (error) => respond({ error }),
      run: ({ groups }, atUs) => {
        respond({ error: groups.get(request.groupId)?.heartbeat(request, atUs) ?? errors.unknownMemberId });
      },
    });
  }

  leaveGroup(request: RequestBody<"leaveGroup">, caller: From<"leaveGroup">, nowUs: number): void {
    const { connection, version, respond } = caller;
    if (request.members.length > groupLimits.membersMax) {
      respond({ error: errors.invalidRequest, members: [] });
      return;
    }
    this.#serve(request, nowUs, {
      connection,
      needsWriter: false,
      refuse: (error) => respond({ error, members: [] }),
      run: (epoch, atUs) => {
        const group = epoch.groups.get(request.groupId);
        const leave = (memberId: string, instanceId: string | null): ErrorCode =>
          group?.leave({ memberId, instanceId }, atUs) ?? errors.unknownMemberId;
        const answer = (): void => respond(leaveResponse(request, version, leave));
        if (group === undefined) answer();
        else epoch.change(group, answer);
      },
    });
  }

  offsetCommit(request: RequestBody<"offsetCommit">, caller: From<"offsetCommit">, nowUs: number): void {
    this.#serve(request, nowUs, {
      connection: caller.connection,
      sender: request,
      needsWriter: true,
      refuse: (error) => caller.respond(commitResponse(request.topics, error)),
      run: (epoch, atUs) => commitOffsets(epoch, request, caller, atUs),
    });
  }

  offsetFetch(request: RequestBody<"offsetFetch">, caller: From<"offsetFetch">, nowUs: number): void {
    this.#serve(request, nowUs, {
      connection: caller.connection,
      needsWriter: true,
      refuse: (error) => caller.respond(fetchRefusal(request, caller.version, error)),
      run: (epoch) => fetchOffsets(epoch, request, caller),
    });
  }

  offsetDelete(request: RequestBody<"offsetDelete">, caller: From<"offsetDelete">, nowUs: number): void {
    this.#serve(request, nowUs, {
      connection: caller.connection,
      needsWriter: true,
      refuse: (error) => caller.respond({ error, topics: [] }),
      run: (epoch) => deleteOffsets(epoch, request, caller),
    });
  }

  describeGroups(request: RequestBody<"describeGroups">, caller: From<"describeGroups">, nowUs: number): void {
    this.#serve(request, nowUs, {
      connection: caller.connection,
      needsWriter: false,
      refuse: (error) => caller.respond({ groups: request.groupIds.map((id) => noDescription(id, error)) }),
      run: (epoch) => caller.respond(describeGroups(epoch, request.groupIds)),
    });
  }

  /** Clients ask every board and join the lists, so a follower has an empty one. Without a leader, all would be empty. */
  listGroups(request: RequestBody<"listGroups">, { connection, respond }: From<"listGroups">, nowUs: number): void {
    const isFollower = (): boolean => this.#context.host.standing() === "follower";
    this.#serve(request, nowUs, {
      connection,
      needsWriter: false,
      refuse: () => respond({ error: isFollower() ? errors.none : errors.coordinatorNotAvailable, groups: [] }),
      run: (epoch) => respond(listGroups(epoch, request.states)),
    });
  }

  deleteGroups(request: RequestBody<"deleteGroups">, caller: From<"deleteGroups">, nowUs: number): void {
    this.#serve(request, nowUs, {
      connection: caller.connection,
      needsWriter: true,
      refuse: (error) => caller.respond({ groups: request.groupIds.map((groupId) => ({ groupId, error })) }),
      run: (epoch) => deleteGroups(epoch, request.groupIds, caller),
    });
  }

  /** Drops the requests of a connection that have not been accepted for the log. */
  disconnected(connection: number, nowUs: number): void {
    this.#waiting = this.#waiting.filter((task) => task.connection !== connection);
    const epoch = this.#epoch;
    if (!this.#parking.delete(connection) || epoch === null) return;
    for (const group of epoch.groups.values()) epoch.change(group, () => group.disconnected(connection, nowUs));
  }

  /** When `wake` must next be called, and then `flush`. */
  nextWakeUs(): number {
    return this.#epoch?.nextWakeUs() ?? (this.#mustClaim() ? this.#claimUs : Number.POSITIVE_INFINITY);
  }

  /** Ends sessions and rebalances whose time has come. */
  wake(nowUs: number): void {
    this.#review(nowUs);
    this.#epoch?.wake(nowUs);
  }

  /** Follows the board's role, passes on the log's results, and submits the next call. */
  flush(nowUs: number): void {
    this.#review(nowUs);
    if (this.#epoch === null && nowUs >= this.#claimUs && this.#mustClaim()) this.#epoch = new Epoch(this.#context);
    const epoch = this.#epoch;
    if (epoch === null) return;
    do epoch.writer.deliver(nowUs);
    while (epoch.writer.hasResult && this.#context.host.hasTime());
    if (epoch.isLoaded) for (const task of this.#takeWaiting()) run(task, epoch, nowUs);
    epoch.writer.send(nowUs);
  }

  /** Sessions must expire even if no client ever sends another request. */
  #mustClaim(): boolean {
    const { host } = this.#context;
    return machineOf(host).groups.size > 0 && host.standing() === "leader";
  }

  #review(nowUs: number): void {
    const epoch = this.#epoch;
    if (epoch === null || (this.#context.host.standing() === "leader" && !epoch.writer.hasEnded)) return;
    this.#epoch = null;
    this.#claimUs = nowUs + pauseUs;
    epoch.close(nowUs);
    for (const { refuse } of this.#takeWaiting()) refuse(errors.notCoordinator);
  }

  #serve(request: object, nowUs: number, task: Task): void {
    const { host, limits } = this.#context;
    this.#review(nowUs);
    const isFull = this.#waiting.length >= limits.waitingMax || this.#waitingBytes >= limits.waitingBytesMax;
    if (host.standing() !== "leader" || isFull) {
      task.refuse(errors.notCoordinator);
      return;
    }
    this.#epoch ??= new Epoch(this.#context);
    if (this.#epoch.isLoaded) {
      run(task, this.#epoch, nowUs);
    } else {
      this.#waiting.push(task);
      this.#waitingBytes += requestBytesOf(request);
    }
  }

  #takeWaiting(): readonly Task[] {
    this.#waitingBytes = 0;
    return this.#waiting.splice(0);
  }

  #find(keyType: number, connection: number): Omit<ResponseInput<"findCoordinator">, "coordinators"> {
    const { host } = this.#context;
    const refusal = (error: ErrorCode, message: string) => ({ error, message, nodeId: -1, host: "", port: -1 });
    // Producers retry most other errors until their timeout, and never show the message.
    if (keyType === 1) return refusal(errors.transactionalIdAuthorizationFailed, noTransactions);
    if (keyType !== 0) return refusal(errors.invalidRequest, `There are no coordinators of the type ${keyType}.`);
    const leader = host.leader(connection);
    if (leader === null) return refusal(errors.coordinatorNotAvailable, "This board has no leader at the moment.");
    return { error: errors.none, nodeId: leader.id, host: leader.host, port: leader.port };
  }
}

const noTransactions = "Adrift does not support transactions. Remove transactional.id from the producer's settings.";

function run(task: Task, epoch: Epoch, nowUs: number): void {
  const { sender, needsWriter, refuse } = task;
  const isFenced = sender && epoch.groups.get(sender.groupId)?.sessions.whyUnknown(sender) === errors.fencedInstanceId;
  if ((needsWriter || isFenced) && epoch.writer.isFull) {
    refuse(errors.notCoordinator);
  } else if (isFenced) {
    // This error stops a client for good, and a deposed coordinator would take the newest process for an old one.
    const confirmed: Done = (result) => refuse(result === "ok" ? errors.fencedInstanceId : errors.notCoordinator);
    epoch.writer.add(null, confirmed, requestBytesOf(sender));
  } else {
    task.run(epoch, nowUs);
  }
}

function whyNoJoin(request: RequestBody<"joinGroup">, limits: CoordinatorLimits): ErrorCode {
  const { groupId, instanceId, sessionTimeoutMs, protocolType, protocols } = request;
  if (groupId === "" || !isName(groupId)) return errors.invalidGroupId;
  if (sessionTimeoutMs < limits.sessionTimeoutMsMin || sessionTimeoutMs > limits.sessionTimeoutMsMax)
    return errors.invalidSessionTimeout;
  if (protocolType === "" || protocols.length === 0) return errors.inconsistentGroupProtocol;
  const names = [instanceId ?? "", protocolType, ...protocols.map(({ name }) => name)];
  if (protocols.length > groupLimits.protocolsMax || !names.every(isName)) return errors.invalidRequest;
  const bytes = protocols.reduce((sum, { metadata }) => sum + metadata.length, 0);
  return bytes > limits.subscriptionsBytesMax ? errors.messageTooLarge : errors.none;
}
