/** The table of handlers. */

import { type ApiName, errors, offeredVersions, type ResponseInput } from "../codec/index.ts";
import type { Handlers, OpenRequest } from "../connections/index.ts";
import type { Caller, Coordinator } from "../groups/index.ts";
import { lackedVersions } from "../lacks.ts";
import { alterConfigs, createPartitions, createTopics, deleteTopics, describeConfigs } from "./admin.ts";
import type { Context } from "./context.ts";
import type { Fetches } from "./fetch.ts";
import { metadata } from "./metadata.ts";
import { deleteRecords, listOffsets, offsetForLeaderEpoch } from "./offsets.ts";
import { initProducerId, produce } from "./produce.ts";
import { describeLogDirs, electLeaders } from "./replicas.ts";

/** Creates the handlers of one gateway. */
export function createHandlers(context: Context, fetches: Fetches, groups: Coordinator): Handlers {
  /** The connections whose clients have named their software. These show the messages of errors. */
  const modern = new WeakSet<object>();
  const apis = context.host.onLack === undefined ? offeredVersions : [...offeredVersions, ...lackedVersions];
  return {
    apiVersions({ body, connection, respond }) {
      if (body.softwareName !== "") modern.add(connection);
      respond({ error: errors.none, apis });
    },
    metadata: (request) => metadata(context, request),
    produce: (request) => produce(context, request),
    initProducerId: (request) => initProducerId(context, request),
    fetch: (request) => fetches.add(request),
    listOffsets: (request) => listOffsets(context, request),
    offsetForLeaderEpoch: (request) => offsetForLeaderEpoch(context, request),
    deleteRecords: (request) => deleteRecords(context, request),

    createTopics: (request) => createTopics(context, request),
    deleteTopics: (request) => deleteTopics(context, request),
    createPartitions: (request) => createPartitions(context, request),
    describeConfigs: (request) => describeConfigs(context, request),
    alterConfigs: (request) => alterConfigs(context, request, "configure"),
    incrementalAlterConfigs: (request) => alterConfigs(context, request, "amend"),
    describeLogDirs: (request) => describeLogDirs(context, request),
    electLeaders: (request) => electLeaders(context, request),

    findCoordinator(request) {
      const { body, connection, version } = request;
      // kafkajs hides every error of this request, so its transaction is refused at the next one, InitProducerId.
      const isDeferred = body.keyType === 1 && version < 3 && !modern.has(connection);
      groups.findCoordinator(isDeferred ? { ...body, keyType: 0 } : body, callerOf(request));
    },
    // Kafka answers so where that protocol is disabled, so clients stop and name the remedy.
    consumerGroupHeartbeat({ connection, respond }) {
      const message = "Adrift does not support group.protocol=consumer. Set group.protocol=classic.";
      context.host.warn("refused a Kafka client", { client: connection.peer.address, reason: message });
      respond({ error: errors.unsupportedVersion, message });
    },
    joinGroup: (request) => groups.joinGroup(request.body, callerOf(request), context.nowUs),
    syncGroup: (request) => groups.syncGroup(request.body, callerOf(request), context.nowUs),
    heartbeat: (request) => groups.heartbeat(request.body, callerOf(request), context.nowUs),
    leaveGroup: (request) => groups.leaveGroup(request.body, callerOf(request), context.nowUs),
    offsetCommit: (request) => groups.offsetCommit(request.body, callerOf(request), context.nowUs),
    offsetFetch: (request) => groups.offsetFetch(request.body, callerOf(request), context.nowUs),
    offsetDelete: (request) => groups.offsetDelete(request.body, callerOf(request), context.nowUs),
    describeGroups: (request) => groups.describeGroups(request.body, callerOf(request), context.nowUs),
    listGroups: (request) => groups.listGroups(request.body, callerOf(request), context.nowUs),
    deleteGroups: (request) => groups.deleteGroups(request.body, callerOf(request), context.nowUs),
  };
}

function callerOf<Name extends ApiName>(request: OpenRequest<Name>): Caller<ResponseInput<Name>> {
  const { connection, version, clientId, respond } = request;
  return { connection: connection.id, version, clientId: clientId ?? "", address: connection.peer.address, respond };
}
