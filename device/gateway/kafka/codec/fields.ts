/** The types of fields in Kafka's messages. Each reads and writes its values, and gives them their TypeScript type. */

import { decodeUtf8, encodeUtf8 } from "../../../utf8.ts";
import type { MessageReader, MessageWriter } from "./encoding.ts";

/** The longest string in any version, in bytes. A longer one is malformed when read, and is cut when written. */
export const stringBytesMax = 32_767;

/** The topic id of a request that names its topic, and of an unknown topic. */
export const noTopicId = "0".repeat(32);

type Coding<Value, Input> = {
  /** The value in versions without this field. */
  readonly absent: Value;
  read(reader: MessageReader): Value;
  write(writer: MessageWriter, value: Input): void;
};

/** A field that is read as a `Value` and written from an `Input`, in which optional fields may be missing. */
export class Field<Value, Input = Value, IsOptional extends boolean = false> {
  readonly coding: Coding<Value, Input>;
  readonly isOptional: IsOptional;
  readonly first: number;
  readonly last: number;

  constructor(coding: Coding<Value, Input>, isOptional: IsOptional, first = 0, last = Number.POSITIVE_INFINITY) {
    this.coding = coding;
    this.isOptional = isOptional;
    this.first = first;
    this.last = last;
  }

  /** The field exists from this version on. */
  from(version: number): Field<Value, Input, IsOptional> {
    return new Field(this.coding, this.isOptional, version, this.last);
  }

  /** The field exists up to and including this version. */
  until(version: number): Field<Value, Input, IsOptional> {
    return new Field(this.coding, this.isOptional, this.first, version);
  }

  /** The field has this value if a writer omits it, and in versions without it. */
  or(absent: Value): Field<Value, Input, true> {
    return new Field({ ...this.coding, absent }, true, this.first, this.last);
  }
}

/** The fields of a structure, in their order on the wire. */
export type Fields = Readonly<Record<string, Field<unknown, unknown, boolean>>>;

/** A decoded structure. It has all fields in every version. */
export type ValueOf<Of extends Fields> = { readonly [Name in keyof Of]: Of[Name]["coding"]["absent"] };

/** A structure to encode. Fields that its version lacks are ignored. */
export type InputOf<Of extends Fields> = {
  readonly [Name in keyof Of as Of[Name]["isOptional"] extends true ? never : Name]: Written<Of[Name]>;
} & { readonly [Name in keyof Of as Of[Name]["isOptional"] extends true ? Name : never]?: Written<Of[Name]> };

type Written<Of extends Fields[string]> = Parameters<Of["coding"]["write"]>[1];

/** One byte, signed like all integers here. */
export const int8 = integer("int8");
/** Two bytes. */
export const int16 = integer("int16");
/** Four bytes. */
export const int32 = integer("int32");
/** Eight bytes. Values beyond 2^53 are rounded, so check one with `Number.isSafeInteger` before storing it. */
export const int64 = integer("int64");

/** One byte; anything but 0 is true. */
export const boolean = field<boolean>({
  absent: false,
  read: (reader) => reader.int8() !== 0,
  write: (writer, value) => writer.int8(value ? 1 : 0),
});

const hexOfByte = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));

/** Sixteen bytes, as 32 lower-case hexadecimal digits. */
export const uuid = field<string>({
  absent: noTopicId,
  read(reader) {
    let digits = "";
    for (let count = 0; count < 16; count += 1) digits += hexOfByte[reader.int8() & 0xff];
    return digits;
  },
  write(writer, value) {
    for (let at = 0; at < 32; at += 8) writer.int32(Number.parseInt(value.slice(at, at + 8), 16));
  },
});

/** Text in UTF-8, or `null`. Invalid bytes are replaced. */
export const nullableString = field<string | null>({
  absent: null,
  read(reader) {
    const length = reader.length("int16");
    if (length === -1) return null;
    if (length > stringBytesMax) reader.fail();
    reader.expectText(length);
    return decodeUtf8(reader.bytes(length));
  },
  write(writer, value) {
    writer.sized("int16", value === null ? null : shortened(encodeUtf8(value)));
  },
});

/** Text in UTF-8. */
export const string = notNull(nullableString, "");

/** Bytes or `null`. They are read as a view into the frame. */
export const nullableBytes = field<Uint8Array | null>({
  absent: null,
  read(reader) {
    const length = reader.length("int32");
    return length === -1 ? null : reader.bytes(length);
  },
  write: (writer, value) => writer.sized("int32", value),
});

/** Bytes. They are read as a view into the frame. */
export const bytes = notNull(nullableBytes, new Uint8Array(0));

/** Record batches, read as one view into the frame, and written from one piece or several. `null` reads as none. */
export const batches = field<Uint8Array, Uint8Array | readonly Uint8Array[]>({
  absent: bytes.coding.absent,
  read: (reader) => nullableBytes.coding.read(reader) ?? bytes.coding.absent,
  write(writer, value) {
    const pieces = value instanceof Uint8Array ? [value] : value;
    const length = pieces.reduce((sum, piece) => sum + piece.length, 0);
    writer.length("int32", length);
    for (const piece of pieces) writer.bytes(piece);
  },
});

/** A list or `null`. */
export function nullableArray<Value, Input>(
  item: Field<Value, Input>,
): Field<readonly Value[] | null, readonly Input[] | null> {
  return field<readonly Value[] | null, readonly Input[] | null>({
    absent: null,
    read(reader) {
      const count = reader.length("int32");
      if (count === -1) return null;
      reader.expectItems(count);
      const items: Value[] = [];
      while (items.length < count && !reader.isMalformed) items.push(item.coding.read(reader));
      return items;
    },
    write(writer, items) {
      writer.length("int32", items?.length ?? -1);
      for (const each of items ?? []) item.coding.write(writer, each);
    },
  });
}

/** A list. */
export function array<Value, Input>(item: Field<Value, Input>): Field<readonly Value[], readonly Input[]> {
  return notNull(nullableArray(item), []);
}

/** A list of structures. */
export function structs<Of extends Fields>(fields: Of): Field<readonly ValueOf<Of>[], readonly InputOf<Of>[]> {
  return array(struct(fields));
}

/** A structure. In flexible versions it ends with tagged fields, which are skipped when read and never written. */
export function struct<Of extends Fields>(fields: Of): Field<ValueOf<Of>, InputOf<Of>> {
  const entries = Object.entries(fields);
  const build = (valueFor: (each: Fields[string]) => unknown): ValueOf<Of> => {
    const value: Record<string, unknown> = {};
    for (const [name, each] of entries) value[name] = valueFor(each);
    return value as ValueOf<Of>;
  };
  return field<ValueOf<Of>, InputOf<Of>>({
    absent: build(({ coding }) => coding.absent),
    read(reader) {
      const value = build((each) => (existsIn(each, reader.version) ? each.coding.read(reader) : each.coding.absent));
      reader.skipTags();
      return value;
    },
    write(writer, value: Readonly<Record<string, unknown>>) {
      for (const [name, each] of entries) {
        if (!existsIn(each, writer.version)) continue;
        each.coding.write(writer, value[name] === undefined ? each.coding.absent : value[name]);
      }
      writer.noTags();
    },
  });
}

function existsIn({ first, last }: Fields[string], version: number): boolean {
  return first <= version && version <= last;
}

function field<Value, Input = Value>(coding: Coding<Value, Input>): Field<Value, Input> {
  return new Field(coding, false);
}

function integer(size: "int8" | "int16" | "int32" | "int64"): Field<number> {
  return field<number>({ absent: 0, read: (reader) => reader[size](), write: (writer, value) => writer[size](value) });
}

function notNull<Value, Input>({ coding }: Field<Value | null, Input | null>, absent: Value): Field<Value, Input> {
  return field<Value, Input>({
    absent,
    read(reader) {
      const value = coding.read(reader);
      if (value === null) reader.fail();
      return value ?? absent;
    },
    write: coding.write,
  });
}

/** Cuts text between two characters. An error message that quotes a client's longest string would not fit. */
function shortened(text: Uint8Array): Uint8Array {
  if (text.length <= stringBytesMax) return text;
  let end = stringBytesMax;
  while (((text[end] ?? 0) & 0xc0) === 0x80) end -= 1;
  return text.subarray(0, end);
}
