/**
 * The topics of a cluster, all below `adrift/<cluster>/`.
 *
 * Topics contain the publisher's name, so that a broker can enforce that clients publish only under their own names.
 */

/** The field `v` of all payloads. */
export const wireVersion = 1;

/** The name of the client that may administer the cluster: change its members and transfer leadership. */
export const controllerName = "controller";

/** The valid names of boards, brokers and clusters. */
export const namePattern: RegExp = /^[a-z][a-z0-9-]{0,31}$/;

/** The valid names of clients. */
export const clientNamePattern: RegExp = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;

/** The topics of one cluster. */
export type Topics = {
  /** Messages from one board to another, on the inbox of `to`. */
  raft(to: string, from: string): string;
  /** All messages between boards. */
  readonly allRaft: string;
  /** All messages to a board. */
  raftInbox(to: string): string;
  /** Messages from the gateways of one board to those of another, on the inbox of `to`. */
  gateway(to: string, from: string): string;
  gatewayInbox(to: string): string;
  readonly allGateways: string;
  /** Messages of learners' nodes, on the inbox of `to`. On a rack, one side may be the controller, on the board's inbox. */
  node(to: string, from: string): string;
  nodeInbox(to: string): string;
  /** A client's requests to the leader. */
  request(client: string): string;
  readonly allRequests: string;
  /** A client's requests to one board, leader or not. */
  boardRequest(board: string, client: string): string;
  boardRequests(board: string): string;
  /** Replies to a client, on the broker that delivered the request. */
  reply(client: string): string;
  /** A board's status, retained. Its will reports it offline. */
  status(board: string): string;
  readonly allStatus: string;
  /** A board's events, for people and screens. */
  event(board: string): string;
  readonly allEvents: string;
  /** The time for a board, which an embedded broker publishes when the board subscribes. */
  time(board: string): string;
  /** The controller's requests to an embedded broker to withhold messages. */
  withhold(broker: string): string;
  /** The messages that an embedded broker withholds, retained. */
  withheld(broker: string): string;
};

/** Creates the topics of a cluster. */
export function topicsOf(cluster: string): Topics {
  const root = `adrift/${cluster}`;
  return {
    raft: (to, from) => `${root}/raft/${to}/${from}`,
    allRaft: `${root}/raft/+/+`,
    raftInbox: (to) => `${root}/raft/${to}/+`,
    gateway: (to, from) => `${root}/gateway/${to}/${from}`,
    gatewayInbox: (to) => `${root}/gateway/${to}/+`,
    allGateways: `${root}/gateway/+/+`,
    node: (to, from) => `${root}/node/${to}/${from}`,
    nodeInbox: (to) => `${root}/node/${to}/+`,
    request: (client) => `${root}/request/${client}`,
    allRequests: `${root}/request/+`,
    boardRequest: (board, client) => `${root}/board/${board}/request/${client}`,
    boardRequests: (board) => `${root}/board/${board}/request/+`,
    reply: (client) => `${root}/reply/${client}`,
    status: (board) => `${root}/board/${board}/status`,
    allStatus: `${root}/board/+/status`,
    event: (board) => `${root}/board/${board}/event`,
    allEvents: `${root}/board/+/event`,
    time: (board) => `${root}/board/${board}/time`,
    withhold: (broker) => `${root}/broker/${broker}/withhold`,
    withheld: (broker) => `${root}/broker/${broker}/withheld`,
  };
}

/** A parsed topic. */
export type Topic =
  | { readonly kind: "raft"; readonly to: string; readonly from: string }
  | { readonly kind: "gateway"; readonly to: string; readonly from: string }
  | { readonly kind: "node"; readonly to: string; readonly from: string }
  | { readonly kind: "request"; readonly client: string }
  | { readonly kind: "boardRequest"; readonly board: string; readonly client: string }
  | { readonly kind: "reply"; readonly client: string }
  | { readonly kind: "status" | "event" | "time"; readonly board: string };

/** Parses a topic; `null` if it is not one of this cluster. */
export function parseTopic(cluster: string, topic: string): Topic | null {
  const [root, name, kind, one, two, three, ...rest] = topic.split("/");
  if (root !== "adrift" || name !== cluster || rest.length > 0) return null;
  switch (kind) {
    case "raft":
    case "gateway":
    case "node":
      return three === undefined && isName(one) && isName(two) ? { kind, to: one, from: two } : null;
    case "request":
    case "reply":
      return two === undefined && isClientName(one) ? { kind, client: one } : null;
    case "board":
      if (!isName(one)) return null;
      if (two === "request") return isClientName(three) ? { kind: "boardRequest", board: one, client: three } : null;
      if (two !== "status" && two !== "event" && two !== "time") return null;
      return three === undefined ? { kind: two, board: one } : null;
    default:
      return null;
  }
}

function isName(text: string | undefined): text is string {
  return text !== undefined && namePattern.test(text);
}

function isClientName(text: string | undefined): text is string {
  return text !== undefined && clientNamePattern.test(text);
}
