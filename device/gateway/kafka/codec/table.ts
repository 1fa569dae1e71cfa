/** The table of all messages, and their types. */

import * as admin from "./admin-messages.ts";
import type { Versions } from "./api.ts";
import * as data from "./data-messages.ts";
import type { Field } from "./fields.ts";
import * as groups from "./group-messages.ts";

const table = { ...data, ...groups, ...admin };

/** The name of a request and its response, such as `"joinGroup"`. */
export type ApiName = keyof typeof table;

/** A decoded request. A field that its version lacks has its default. */
export type RequestBody<Name extends ApiName> = (typeof table)[Name]["request"]["coding"]["absent"];

/** A decoded response. */
export type ResponseBody<Name extends ApiName> = (typeof table)[Name]["response"]["coding"]["absent"];

/** A request to encode. Fields with a default may be omitted. */
export type RequestInput<Name extends ApiName> = Parameters<(typeof table)[Name]["request"]["coding"]["write"]>[1];

/** A response to encode. Fields with a default may be omitted. */
export type ResponseInput<Name extends ApiName> = Parameters<(typeof table)[Name]["response"]["coding"]["write"]>[1];

/** All requests with their responses, by name. */
export const apis: {
  readonly [Name in ApiName]: Versions & {
    readonly request: Field<RequestBody<Name>, RequestInput<Name>>;
    readonly response: Field<ResponseBody<Name>, ResponseInput<Name>>;
  };
} = table;

/** The names of all requests, in the order of their keys. */
export const apiNames: readonly ApiName[] = (Object.keys(apis) as ApiName[]).sort((a, b) => apis[a].key - apis[b].key);

/** The versions of all requests, as a response to ApiVersions lists them. */
export const offeredVersions: ResponseBody<"apiVersions">["apis"] = apiNames.map((name) => {
  const { key, first, last } = apis[name];
  return { key, first, last };
});
