/** Encodes single values as protobuf, and decodes them. */
import type protobuf from 'protobufjs/minimal.js';

export type ProtoReader = protobuf.Reader;
export type ProtoWriter = protobuf.Writer;

/** How values of one type are encoded and decoded. */
export interface ValueCodec {
  /** The protobuf wire type: 0 is a varint, 1 is eight bytes, and 2 is length-delimited. */
  wire: 0 | 1 | 2;
  /** Returns the value as it would be after encoding and decoding. Undefined for an unknown enum name. */
  normalize: (value: unknown) => unknown;
  /** Converts the value to what `write` accepts. Undefined for an unknown enum name. */
  toWireValue: (value: unknown) => unknown;
  write: (writer: ProtoWriter, wireValue: unknown) => void;
  read: (reader: ProtoReader) => unknown;
  /** What a decoder assumes for a missing field. */
  defaultValue: unknown;
}

function defineScalar<Value>(kind: {
  wire: ValueCodec['wire'];
  normalize: (value: unknown) => Value;
  write: (writer: ProtoWriter, value: Value) => void;
  read: (reader: ProtoReader) => Value;
  defaultValue: Value;
}): ValueCodec {
  return { ...kind, toWireValue: kind.normalize } as ValueCodec;
}

/**
 * Replaces lone surrogates, which UTF-8 cannot encode. Text that is compared with stored text needs the same change.
 */
export const toWellFormed = (text: string): string => (text as string & { toWellFormed: () => string }).toWellFormed();

const toInteger = (value: unknown): number => Math.trunc(Number(value)) || 0;
/**
 * If the package `long` is installed, protobufjs reads 64-bit numbers as `Long` objects. All our numbers stay below
 * 2^53.
 */
const toNumber = (value: unknown): number =>
  typeof value === 'number' ? value : (value as { toNumber: () => number }).toNumber();

const NO_BYTES = Buffer.alloc(0);

export const SCALARS: Readonly<Record<string, ValueCodec>> = {
  string: defineScalar({
    wire: 2,
    normalize: (value) => toWellFormed(String(value)),
    write: (writer, value) => writer.string(value),
    read: (reader) => reader.string(),
    defaultValue: '',
  }),
  bool: defineScalar({
    wire: 0,
    normalize: Boolean,
    write: (writer, value) => writer.bool(value),
    read: (reader) => reader.bool(),
    defaultValue: false,
  }),
  uint32: defineScalar({
    wire: 0,
    normalize: (value) => Number(value) >>> 0,
    write: (writer, value) => writer.uint32(value),
    read: (reader) => reader.uint32(),
    defaultValue: 0,
  }),
  int64: defineScalar({
    wire: 0,
    normalize: toInteger,
    write: (writer, value) => writer.int64(value),
    read: (reader) => toNumber(reader.int64()),
    defaultValue: 0,
  }),
  uint64: defineScalar({
    wire: 0,
    normalize: (value) => (toInteger(value) < 0 ? toInteger(value) + 2 ** 64 : toInteger(value)),
    write: (writer, value) => writer.uint64(value),
    read: (reader) => toNumber(reader.uint64()),
    defaultValue: 0,
  }),
  double: defineScalar({
    wire: 1,
    normalize: Number,
    write: (writer, value) => writer.double(value),
    read: (reader) => reader.double(),
    defaultValue: 0,
  }),
  bytes: defineScalar({
    wire: 2,
    normalize: (value) => toBuffer(value as string | Uint8Array),
    write: (writer, value) => writer.bytes(value),
    read: (reader) => reader.bytes() as Buffer,
    defaultValue: NO_BYTES,
  }),
};

/** Strings are base64, as in JSON. */
function toBuffer(value: string | Uint8Array): Buffer {
  if (typeof value === 'string') return Buffer.from(value, 'base64');
  return Buffer.isBuffer(value) ? value : Buffer.from(value);
}

/** An enumeration: names in objects, numbers on the wire. A number without a name in this version stays a number. */
export function createEnumCodec(values: Readonly<Record<string, number>>): ValueCodec {
  const names = new Map(Object.entries(values).map(([name, number]) => [number, name]));
  const numbers = new Map(Object.entries(values));
  const toName = (number: number): string | number => names.get(number) ?? number;
  return {
    wire: 0,
    normalize: (value) =>
      typeof value === 'number' ? toName(value) : numbers.has(value as string) ? value : undefined,
    toWireValue: (value) => (typeof value === 'number' ? value : numbers.get(value as string)),
    write: (writer, number) => writer.int32(number as number),
    read: (reader) => toName(reader.int32()),
    defaultValue: toName(0),
  };
}
