/** Converts between frames and messages with their headers, for boards and for clients. */

import { viewOf } from "../../../bytes.ts";
import { itemsMax, MessageReader, MessageWriter } from "./encoding.ts";
import { errors } from "./errors.ts";
import { nullableString } from "./fields.ts";
import {
  type ApiName,
  apiNames,
  apis,
  offeredVersions,
  type RequestBody,
  type RequestInput,
  type ResponseBody,
  type ResponseInput,
} from "./table.ts";

/** What a response must have in common with its request. */
export type Exchange<Name extends ApiName = ApiName> = {
  readonly name: Name;
  readonly version: number;
  readonly correlationId: number;
};

/** The header of a request. */
export type RequestHeader<Name extends ApiName = ApiName> = Exchange<Name> & { readonly clientId: string | null };

/** A decoded request. Without an argument, the union of all requests, discriminated by `name`. */
export type KafkaRequest<Name extends ApiName = ApiName> = {
  readonly [Each in Name]: RequestHeader<Each> & { readonly body: RequestBody<Each> };
}[Name];

/** What a client's frame contains. */
export type DecodedRequest =
  | { readonly kind: "request"; readonly request: KafkaRequest; readonly items: number }
  /** ApiVersions in an unknown version. The client retries with a lower one after it receives `response`. */
  | { readonly kind: "tooNew"; readonly response: Uint8Array }
  /** The connection must be closed. `reason` is one line for the log, without any text of the client. */
  | {
      readonly kind: "refused";
      readonly reason: string;
      /** Set if the request may be well formed, but is of a key or version that boards lack. */
      readonly lacked?: { readonly key: number; readonly version: number };
    };

const namesByKey = new Map(apiNames.map((name) => [apis[name].key, name]));

/** Decodes a frame without its length. Never throws. Like Kafka, it ignores bytes after the last field. */
export function decodeRequest(frame: Uint8Array): DecodedRequest {
  const reader = new MessageReader(frame);
  const key = reader.int16();
  const version = reader.int16();
  const correlationId = reader.int32();
  if (reader.isMalformed) return { kind: "refused", reason: "The request is shorter than a header" };
  const name = namesByKey.get(key);
  if (name === undefined)
    return { kind: "refused", reason: `Requests with the key ${key} are not supported`, lacked: { key, version } };
  const { first, last } = apis[name];
  if (version >= first && version <= last) {
    const request = readRequest(reader, { name, version, correlationId });
    if (!reader.isMalformed) return { kind: "request", request, items: reader.items };
    const problem = reader.items > itemsMax ? `lists more than ${itemsMax} items` : "is malformed or too large";
    return { kind: "refused", reason: `The request ${name} of version ${version} ${problem}` };
  }
  if (name === "apiVersions") {
    const body = { error: errors.unsupportedVersion, apis: offeredVersions };
    return { kind: "tooNew", response: encodeResponse({ name, version: 0, correlationId }, body) };
  }
  const reason = `The request ${name} has version ${version}; use ${first} to ${last}`;
  return { kind: "refused", reason, lacked: { key, version } };
}

/** Encodes the response to a request, as a frame with its length. */
export function encodeResponse<Name extends ApiName>(
  to: Exchange<Name>,
  body: ResponseInput<NoInfer<Name>>,
): Uint8Array {
  return framed((writer) => {
    writer.int32(to.correlationId);
    selectVersion(writer, to);
    if (hasTagsInResponseHeader(to)) writer.noTags();
    apis[to.name].response.coding.write(writer, body);
  });
}

/** Encodes a request, as a frame with its length. */
export function encodeRequest<Name extends ApiName>(
  header: RequestHeader<Name>,
  body: RequestInput<NoInfer<Name>>,
): Uint8Array {
  return framed((writer) => {
    writer.int16(apis[header.name].key);
    writer.int16(header.version);
    writer.int32(header.correlationId);
    nullableString.coding.write(writer, header.clientId);
    selectVersion(writer, header);
    writer.noTags();
    apis[header.name].request.coding.write(writer, body);
  });
}

/** Decodes a frame without its length; `null` if it is malformed or answers another request. Never throws. */
export function decodeResponse<Name extends ApiName>(to: Exchange<Name>, frame: Uint8Array): ResponseBody<Name> | null {
  const reader = new MessageReader(frame);
  if (reader.int32() !== to.correlationId) return null;
  reader.liftLimits();
  selectVersion(reader, to);
  if (hasTagsInResponseHeader(to)) reader.skipTags();
  const body = apis[to.name].response.coding.read(reader);
  return reader.isMalformed ? null : body;
}

function readRequest<Name extends ApiName>(reader: MessageReader, exchange: Exchange<Name>): KafkaRequest<Name> {
  // The client id has the classic encoding in every version.
  const clientId = nullableString.coding.read(reader);
  selectVersion(reader, exchange);
  reader.skipTags();
  const { name, version, correlationId } = exchange;
  return { name, version, correlationId, clientId, body: apis[name].request.coding.read(reader) };
}

function selectVersion(coder: MessageReader | MessageWriter, { name, version }: Exchange): void {
  coder.version = version;
  coder.isFlexible = version >= apis[name].flexibleFrom;
}

/** A client must be able to read the error of ApiVersions before it knows which versions the server has. */
function hasTagsInResponseHeader({ name }: Exchange): boolean {
  return name !== "apiVersions";
}

function framed(write: (writer: MessageWriter) => void): Uint8Array {
  const writer = new MessageWriter();
  writer.int32(0);
  write(writer);
  const frame = writer.finish();
  viewOf(frame).setInt32(0, frame.length - 4);
  return frame;
}
