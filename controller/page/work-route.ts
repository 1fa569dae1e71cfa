/** Answers the page's requests for `my-labs`. The server has checked where they come from. */

import type { HttpOrder, HttpResponse } from "../../device/broker/loopback-server.ts";
import { messageOf } from "../../device/errors.ts";
import { parseJson } from "../../device/json.ts";
import { changeSchema, LabsFolder } from "./labs-folder.ts";

export type WorkRoute = (order: HttpOrder) => HttpResponse;

/** @param parent The folder that has `my-labs`, or gets it with the first change. */
export function createWorkRoute(parent: string): WorkRoute {
  const folder = new LabsFolder(parent);
  return ({ path, body }) => {
    try {
      if (path === "/work/read") return json(folder.read());
      const { data, error } = changeSchema.safeParse(parseJson(body));
      if (error !== undefined) return { status: 400, content: error.issues[0]?.message ?? error.message };
      return json(path === "/work/write" ? folder.write(data) : folder.versions(data.id));
    } catch (error) {
      return { status: 409, content: messageOf(error) };
    }
  };
}

function json(value: object): HttpResponse {
  return { status: 200, headers: { "content-type": "application/json" }, content: JSON.stringify(value) };
}
