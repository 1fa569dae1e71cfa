/** `SUBSCRIBE`, `PUBLISH` and their relatives. */

import { Glob } from "../commands/index.ts";
import { error, isError, push, type Reply, type Request } from "../resp/index.ts";
import type { Connection } from "./connection.ts";
import { limits, listedBytes, sizeOf } from "./limits.ts";
import type { Server, ServerCommand, ServerCommands } from "./server.ts";
import type { SubscriptionKind } from "./subscriptions.ts";

const tooMany = error(`ERR a connection is limited to ${limits.subscriptions} subscriptions`);
const tooLong = error(`ERR the name of a channel or pattern is limited to ${limits.channelBytes} bytes`);

/** The commands of notifications. */
export const notificationCommands: ServerCommands = {
  subscribe: subscribing("channel", "subscribe"),
  psubscribe: subscribing("pattern", "psubscribe"),
  unsubscribe: unsubscribing("channel", "unsubscribe"),
  punsubscribe: unsubscribing("pattern", "punsubscribe"),
  publish: { arity: 3, isUnlimited: true, run: publish },
  "pubsub|channels": { arity: -2, run: channels },
  "pubsub|numpat": { arity: 2, run: (_, _request, { subscriptions }) => subscriptions.subscribers.pattern.size },
  "pubsub|numsub": {
    arity: -2,
    run: (_, request, { subscriptions }) =>
      request.slice(2).flatMap((name) => [name, subscriptions.subscribers.channel.get(name)?.size ?? 0]),
  },
};

/** The subscriptions are counted now. The backend decides when they get the message. */
function publish(connection: Connection, request: Request, server: Server): Reply {
  const [, channel = "", text = ""] = request;
  if (channel.length > limits.channelBytes) return tooLong;
  const audience = server.subscriptions.matching(channel);
  if (audience.length === 0) return 0;
  const bytes = sizeOf(request) + listedBytes * audience.length;
  connection.publishedBytes += bytes;
  const discard = (): void => {
    connection.publishedBytes -= bytes;
    server.touch(connection);
  };
  const deliver = (): void => {
    discard();
    for (const subscription of audience) server.subscriptions.send(subscription, channel, text);
  };
  connection.caller.publish({ bytes, deliver, discard });
  return audience.length;
}

function subscribing(kind: SubscriptionKind, word: string): ServerCommand {
  const run = (connection: Connection, request: Request, server: Server): Reply | undefined => {
    const names = request.slice(1);
    const refusal = refusalOf(connection, kind, names, server);
    if (refusal !== null) return refusal;
    for (const name of names) {
      server.subscriptions.add(connection, kind, name);
      connection.reply(push([word, name, connection.subscriptionCount]));
    }
    return undefined;
  };
  return { arity: -2, isForSubscribers: true, isUnlimited: true, inTransaction: "refused", run };
}

function unsubscribing(kind: SubscriptionKind, word: string): ServerCommand {
  const run = (connection: Connection, request: Request, { subscriptions }: Server): Reply | undefined => {
    const names = request.length > 1 ? request.slice(1) : [...connection.subscribed[kind]];
    if (names.length === 0) return push([word, null, connection.subscriptionCount]);
    if (names.length > limits.subscriptions) return tooMany;
    for (const name of names) {
      subscriptions.remove(connection, kind, name);
      connection.reply(push([word, name, connection.subscriptionCount]));
    }
    return undefined;
  };
  return { arity: -1, isForSubscribers: true, isUnlimited: true, inTransaction: "refused", run };
}

function refusalOf(connection: Connection, kind: SubscriptionKind, names: Request, server: Server): Reply | null {
  if (names.length > limits.subscriptions) return tooMany;
  if (names.some((name) => name.length > limits.channelBytes)) return tooLong;
  const added = [...new Set(names)].filter((name) => !connection.subscribed[kind].has(name));
  if (connection.subscriptionCount + added.length > limits.subscriptions) return tooMany;
  if (kind === "channel") return null;
  const { patternBytes, subscribers } = server.subscriptions;
  if (patternBytes + sizeOf(added.filter((name) => !subscribers.pattern.has(name))) <= limits.patternBytes) return null;
  return error(`ERR the patterns of all subscribers are limited to ${limits.patternBytes} bytes`);
}

function channels(_: Connection, request: Request, { subscriptions }: Server): Reply {
  const [, word, pattern = "*"] = request;
  if (request.length > 3) {
    return error(`ERR unknown subcommand or wrong number of arguments for '${word}'. Try PUBSUB HELP.`);
  }
  const glob = Glob.compile(pattern);
  if (isError(glob)) return glob;
  const steps = glob.filter([...subscriptions.subscribers.channel.keys()]);
  for (let count = 0; count < limits.searchSteps; count += 1) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
  return error("ERR there are too many channels to search with this pattern; use a shorter one, or none");
}
