/** Kafka's wire format, for boards and for simulated clients. The files `*-messages.ts` list all fields. */

export { FrameSplitter } from "../../frames.ts";
export { type Assignment, assignmentPayload, type Subscription, subscriptionPayload } from "./consumer-protocol.ts";
export { itemsMax, textBytesMax } from "./encoding.ts";
export { type ErrorCode, type ErrorName, errors } from "./errors.ts";
export { noTopicId, stringBytesMax } from "./fields.ts";
export {
  type DecodedRequest,
  decodeRequest,
  decodeResponse,
  type Exchange,
  encodeRequest,
  encodeResponse,
  type KafkaRequest,
  type RequestHeader,
} from "./messages.ts";
export {
  type ApiName,
  apiNames,
  apis,
  offeredVersions,
  type RequestBody,
  type RequestInput,
  type ResponseBody,
  type ResponseInput,
} from "./table.ts";
