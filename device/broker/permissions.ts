/**
 * Permissions on a broker with keys, where clients are identified by their certificates. The embedded broker checks
 * every publication and subscription against this table, and Mosquitto's access rules are generated from it.
 */

import { clientNamePattern, controllerName } from "../transport/topics.ts";

/** The role of a name in a cluster. It determines which rules apply. */
export type Role = "board" | "controller" | "client";

/** A role's permission to publish or subscribe to some topics. */
export type Rule = {
  readonly role: Role;
  readonly may: "publish" | "subscribe";
  /** Below `adrift/<cluster>/`. `<self>` is the client's own name; `+` and `#` are MQTT's wildcards. */
  readonly topics: string;
};

/** All permissions. Boards and the controller also have those of a client. */
export const rules: readonly Rule[] = [
  { role: "client", may: "publish", topics: "request/<self>" },
  { role: "client", may: "publish", topics: "board/+/request/<self>" },
  { role: "client", may: "subscribe", topics: "reply/<self>" },
  { role: "client", may: "subscribe", topics: "board/+/status" },
  { role: "client", may: "subscribe", topics: "board/+/event" },

  { role: "board", may: "publish", topics: "raft/+/<self>" },
  { role: "board", may: "publish", topics: "gateway/+/<self>" },
  { role: "board", may: "publish", topics: "node/+/<self>" },
  { role: "board", may: "publish", topics: "board/<self>/status" },
  { role: "board", may: "publish", topics: "board/<self>/event" },
  { role: "board", may: "publish", topics: "reply/+" },
  { role: "board", may: "subscribe", topics: "raft/<self>/+" },
  { role: "board", may: "subscribe", topics: "gateway/<self>/+" },
  { role: "board", may: "subscribe", topics: "node/<self>/+" },
  { role: "board", may: "subscribe", topics: "request/+" },
  { role: "board", may: "subscribe", topics: "board/<self>/request/+" },
  { role: "board", may: "subscribe", topics: "board/<self>/time" },

  { role: "controller", may: "publish", topics: "broker/+/withhold" },
  { role: "controller", may: "publish", topics: "node/+/<self>" },
  { role: "controller", may: "subscribe", topics: "#" },
];

/** Only a board's status may be retained, since brokers send retained messages to all later subscribers. */
const retainedTopics = "board/+/status";

/** The name in a client's certificate, and the cluster in which its permissions apply. */
export type Principal = { readonly cluster: string; readonly boards: readonly string[]; readonly name: string };

/** The role of a name. Every name that is neither the controller's nor a board's is a client. */
export function roleOf({ boards, name }: Principal): Role {
  if (name === controllerName) return "controller";
  return boards.includes(name) ? "board" : "client";
}

/** Whether a client may publish to a topic, by itself or as its will. */
export function mayPublish(principal: Principal, topic: string, retained: boolean): boolean {
  return isPermitted(principal, "publish", topic) && (!retained || isRetainable(principal.cluster, topic));
}

/** Whether a client may subscribe to every topic that a filter matches. */
export function maySubscribe(principal: Principal, filter: string): boolean {
  return isPermitted(principal, "subscribe", filter);
}

/** Whether messages on a topic may be retained. */
function isRetainable(cluster: string, topic: string): boolean {
  return covers(`adrift/${cluster}/${retainedTopics}`, topic);
}

/** A rule's complete topic filter, with `self` (a name or a placeholder) in the place of `<self>`. */
export function topicsFor(rule: Rule, cluster: string, self: string): string {
  return `adrift/${cluster}/${rule.topics.replace("<self>", self)}`;
}

/** Whether a name may be inserted into a rule. A name with `+` or `#` would match other names. */
function isPrincipalName(name: string): boolean {
  return clientNamePattern.test(name);
}

function isPermitted(principal: Principal, may: Rule["may"], topics: string): boolean {
  if (!isPrincipalName(principal.name)) return false;
  const role = roleOf(principal);
  return rules.some(
    (rule) =>
      rule.may === may &&
      (rule.role === "client" || rule.role === role) &&
      covers(topicsFor(rule, principal.cluster, principal.name), topics),
  );
}

/** Whether the filter `outer` matches every topic that `inner` matches. `inner` is a topic or a filter. */
function covers(outer: string, inner: string): boolean {
  const outerLevels = outer.split("/");
  const innerLevels = inner.split("/");
  for (const [index, level] of outerLevels.entries()) {
    if (level === "#") return true;
    const innerLevel = innerLevels[index];
    if (innerLevel === undefined || innerLevel === "#") return false;
    if (level !== "+" && level !== innerLevel) return false;
  }
  return outerLevels.length === innerLevels.length;
}
