/** The payloads of groups of the protocol type `consumer`: a member's `metadata`, and its `assignment`. */

import { MessageReader, MessageWriter } from "./encoding.ts";
import {
  array,
  type Field,
  type InputOf,
  int32,
  nullableBytes,
  nullableString,
  string,
  struct,
  structs,
  type ValueOf,
} from "./fields.ts";

const newestVersion = 3;

const partitionsByTopic = structs({ name: string, partitions: array(int32) });

const subscription = {
  topics: array(string),
  userData: nullableBytes.or(null),
  owned: partitionsByTopic.from(1).or([]),
  generation: int32.from(2).or(-1),
  rack: nullableString.from(3).or(null),
};

const assignment = { topics: partitionsByTopic, userData: nullableBytes.or(null) };

/** The topics that a member wants to read, and the partitions that it has now. */
export type Subscription = ValueOf<typeof subscription>;

/** The partitions that a member must read. */
export type Assignment = ValueOf<typeof assignment>;

/** Converts a payload, which begins with its version (0 to 3). */
export type Payload<Value, Input> = {
  encode(version: number, value: Input): Uint8Array;
  /** `null` if the bytes are malformed. Of a newer version, it reads the fields that version 3 has. Never throws. */
  decode(bytes: Uint8Array): Value | null;
};

/** A member's `metadata` in JoinGroup. */
export const subscriptionPayload: Payload<Subscription, InputOf<typeof subscription>> = payload(struct(subscription));

/** A member's `assignment` in SyncGroup. */
export const assignmentPayload: Payload<Assignment, InputOf<typeof assignment>> = payload(struct(assignment));

function payload<Value, Input>({ coding }: Field<Value, Input>): Payload<Value, Input> {
  const read = (bytes: Uint8Array, versionMax: number): Value | null => {
    const reader = new MessageReader(bytes);
    reader.version = Math.min(reader.int16(), versionMax);
    const value = coding.read(reader);
    return reader.isMalformed || reader.version < 0 ? null : value;
  };
  return {
    encode(version, value) {
      const writer = new MessageWriter();
      writer.int16(version);
      writer.version = version;
      coding.write(writer, value);
      return writer.finish();
    },
    decode(bytes) {
      // `@platformatic/kafka` declares version 1, but writes only the fields of version 0.
      return read(bytes, newestVersion) ?? read(bytes, 0);
    },
  };
}
