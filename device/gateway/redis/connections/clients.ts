/** The subcommands of `CLIENT`. The leader has the connections of all boards, so they cover the whole cache. */

import { parseInteger, syntaxError } from "../commands/index.ts";
import { type ErrorReply, error, isError, ok, type Reply, type Request, verbatim } from "../resp/index.ts";
import type { Connection } from "./connection.ts";
import type { Server, ServerCommands } from "./server.ts";

const nameBytesMax = 256;

/** The subcommands of `CLIENT`. */
export const clientCommands: ServerCommands = {
  "client|id": { arity: 2, run: ({ clientId }) => clientId },
  "client|getname": { arity: 2, run: ({ name }) => (name === "" ? null : name) },
  "client|setname": { arity: 3, run: setName },
  "client|setinfo": { arity: 4, run: setInfo },
  "client|info": { arity: 2, run: (connection, _, { nowUs }) => verbatim(lineOf(connection, nowUs)) },
  "client|list": { arity: -2, run: list },
  "client|kill": { arity: -3, run: kill },
};

/** Whether a text can stand in a line of `CLIENT LIST`. */
export function isName(text: string): boolean {
  return text.length <= nameBytesMax && /^[!-~]*$/.test(text);
}

/** The reply to a text that `isName` rejects. */
export function notAName(subject: string): ErrorReply {
  return error(`ERR ${subject} cannot contain spaces, newlines or special characters.`);
}

function setName(connection: Connection, [, , name = ""]: Request): Reply {
  if (!isName(name)) return notAName("Client names");
  connection.name = name;
  return ok;
}

function setInfo({ library }: Connection, [, , option = "", text = ""]: Request): Reply {
  const field = option.toLowerCase();
  if (field !== "lib-name" && field !== "lib-ver") return error(`ERR Unrecognized option '${option}'`);
  if (!isName(text)) return notAName(option);
  library[field === "lib-name" ? "name" : "version"] = text;
  return ok;
}

function list(_: Connection, request: Request, server: Server): Reply {
  const [, , filter = "", ...values] = request;
  if (request.length > 4 && filter.toLowerCase() !== "id") return syntaxError;
  const found = request.length === 2 ? [...server.connections.values()] : filtered(server, filter, values);
  return isError(found) ? found : verbatim(found.map((each) => lineOf(each, server.nowUs)).join(""));
}

/** Takes an address, or one filter. Never closes the connection that asks. */
function kill(connection: Connection, request: Request, server: Server): Reply {
  if (request.length > 4) return syntaxError;
  const [, , first = "", value] = request;
  const found = value === undefined ? filtered(server, "addr", [first]) : filtered(server, first, [value]);
  if (isError(found)) return found;
  const others = found.filter((each) => each !== connection);
  for (const each of others) server.drop(each, "killed");
  if (value !== undefined) return others.length;
  return others.length > 0 ? ok : error("ERR No such client");
}

function filtered({ connections }: Server, filter: string, values: Request): readonly Connection[] | ErrorReply {
  const [value] = values;
  const all = [...connections.values()];
  if (value === undefined) return syntaxError;
  switch (filter.toLowerCase()) {
    case "id": {
      const ids = new Set(values.map(parseInteger));
      return ids.has(null) ? error("ERR Invalid client ID") : all.filter(({ clientId }) => ids.has(clientId));
    }
    case "addr":
      return all.filter((each) => addressOf(each) === value);
    case "type": {
      const type = value.toLowerCase();
      if (!/^(?:normal|pubsub|master|replica|slave)$/.test(type)) return error(`ERR Unknown client type '${value}'`);
      return all.filter(({ subscriptionCount }) => type === (subscriptionCount > 0 ? "pubsub" : "normal"));
    }
    default:
      return syntaxError;
  }
}

function lineOf(connection: Connection, nowUs: number): string {
  const { clientId, name, caller, subscribed, transaction, library, replies, requests } = connection;
  const secondsSince = (atUs: number): number => Math.floor((nowUs - atUs) / 1_000_000);
  const flags = `${connection.subscriptionCount > 0 ? "P" : ""}${transaction === null ? "" : "x"}` || "N";
  // redis-py reads the fields that are always 0 here as numbers, and fails without them.
  return (
    `id=${clientId} addr=${addressOf(connection)} name=${name} age=${secondsSince(connection.connectedUs)} ` +
    `idle=${secondsSince(connection.activeUs)} flags=${flags} db=${caller.database} sub=${subscribed.channel.size} ` +
    `psub=${subscribed.pattern.size} multi=${transaction?.steps.length ?? -1} qbuf=${requests?.storedBytes ?? 0} ` +
    `qbuf-free=0 argv-mem=0 obl=0 oll=${replies.heldCount} omem=${replies.unsentBytes} ` +
    `tot-mem=${connection.storedBytes} user=default resp=${connection.version} lib-name=${library.name} ` +
    `lib-ver=${library.version}\n`
  );
}

function addressOf({ peer }: Connection): string {
  return `${peer.address}:${peer.port}`;
}
