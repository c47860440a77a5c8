/** Encodes single values as protobuf, and decodes them. */
import type protobuf from 'protobufjs/minimal.js';

export type Reader = protobuf.Reader;
export type Writer = protobuf.Writer;

/** How values of one type are encoded and decoded. */
export interface Kind {
  /** The protobuf wire type: 0 is a varint, 1 is eight bytes, and 2 is length-delimited. */
  wire: 0 | 1 | 2;
  /** Returns the value as it would be after encoding and decoding. Undefined for an unknown enum name. */
  seen: (value: unknown) => unknown;
  /** Converts the value to what `write` accepts. Undefined for an unknown enum name. */
  said: (value: unknown) => unknown;
  write: (writer: Writer, said: unknown) => void;
  read: (reader: Reader) => unknown;
  /** What a reader assumes for a missing field. */
  blank: unknown;
}

function scalar<Value>(kind: {
  wire: Kind['wire'];
  seen: (value: unknown) => Value;
  write: (writer: Writer, value: Value) => void;
  read: (reader: Reader) => Value;
  blank: Value;
}): Kind {
  return { ...kind, said: kind.seen } as Kind;
}

/**
 * Replaces lone surrogates, which UTF-8 cannot encode. Text that is compared with stored text needs the same change.
 */
export const wellFormed = (text: string): string => (text as string & { toWellFormed: () => string }).toWellFormed();

const whole = (value: unknown): number => Math.trunc(Number(value)) || 0;
/**
 * If the package `long` is installed, protobufjs reads 64-bit numbers as `Long` objects. All our numbers stay below
 * 2^53.
 */
const toNumber = (value: unknown): number =>
  typeof value === 'number' ? value : (value as { toNumber: () => number }).toNumber();

const NO_BYTES = Buffer.alloc(0);

export const SCALARS: Readonly<Record<string, Kind>> = {
  string: scalar({
    wire: 2,
    seen: (value) => wellFormed(String(value)),
    write: (writer, value) => writer.string(value),
    read: (reader) => reader.string(),
    blank: '',
  }),
  bool: scalar({
    wire: 0,
    seen: Boolean,
    write: (writer, value) => writer.bool(value),
    read: (reader) => reader.bool(),
    blank: false,
  }),
  uint32: scalar({
    wire: 0,
    seen: (value) => Number(value) >>> 0,
    write: (writer, value) => writer.uint32(value),
    read: (reader) => reader.uint32(),
    blank: 0,
  }),
  int64: scalar({
    wire: 0,
    seen: whole,
    write: (writer, value) => writer.int64(value),
    read: (reader) => toNumber(reader.int64()),
    blank: 0,
  }),
  uint64: scalar({
    wire: 0,
    seen: (value) => (whole(value) < 0 ? whole(value) + 2 ** 64 : whole(value)),
    write: (writer, value) => writer.uint64(value),
    read: (reader) => toNumber(reader.uint64()),
    blank: 0,
  }),
  double: scalar({
    wire: 1,
    seen: Number,
    write: (writer, value) => writer.double(value),
    read: (reader) => reader.double(),
    blank: 0,
  }),
  bytes: scalar({
    wire: 2,
    seen: (value) => bufferOf(value as string | Uint8Array),
    write: (writer, value) => writer.bytes(value),
    read: (reader) => reader.bytes() as Buffer,
    blank: NO_BYTES,
  }),
};

/** Strings are base64, as in JSON. */
function bufferOf(value: string | Uint8Array): Buffer {
  if (typeof value === 'string') return Buffer.from(value, 'base64');
  return Buffer.isBuffer(value) ? value : Buffer.from(value);
}

/** An enumeration: names in objects, numbers on the wire. A number without a name in this version stays a number. */
export function enumeration(values: Readonly<Record<string, number>>): Kind {
  const words = new Map(Object.entries(values).map(([word, number]) => [number, word]));
  const numbers = new Map(Object.entries(values));
  const wordOf = (number: number): string | number => words.get(number) ?? number;
  return {
    wire: 0,
    seen: (value) => (typeof value === 'number' ? wordOf(value) : numbers.has(value as string) ? value : undefined),
    said: (value) => (typeof value === 'number' ? value : numbers.get(value as string)),
    write: (writer, number) => writer.int32(number as number),
    read: (reader) => wordOf(reader.int32()),
    blank: wordOf(0),
  };
}
