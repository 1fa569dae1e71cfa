/** One request of Kafka's protocol over a real socket. */

import type { Socket } from "node:net";
import {
  type ApiName,
  decodeResponse,
  encodeRequest,
  FrameSplitter,
  type RequestInput,
  type ResponseBody,
} from "../../gateway/kafka/codec/index.ts";

/** Sends a request, and closes the socket after its response. */
export async function callOver<Name extends ApiName>(
  socket: Socket,
  name: Name,
  version: number,
  body: RequestInput<Name>,
): Promise<ResponseBody<Name>> {
  const header = { name, version, correlationId: 1, clientId: "test" };
  const splitter = new FrameSplitter(16_000_000);
  socket.write(encodeRequest(header, body));
  for await (const bytes of socket) {
    const [frame] = splitter.add(bytes);
    const response = frame === undefined ? null : decodeResponse(header, frame);
    if (response !== null) return response;
  }
  throw new Error(`The request ${name} has no response.`);
}
