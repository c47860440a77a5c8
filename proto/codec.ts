/**
 * Encodes plain objects as protobuf, and decodes them, driven by the schema's field tables.
 *
 * The same code handles all message types, so the managers' constant traffic keeps it JIT-compiled, even for a message
 * that a user sends once a day. In contrast, protobufjs generates functions for each type, which are slow until that
 * type has been used a few thousand times.
 */
import protobuf from 'protobufjs/minimal.js';
import { must } from '../lib/assert.js';
import { blanks } from './gen/blanks.js';
import { toWellFormed, type ValueCodec, type ProtoReader, type ProtoWriter } from './wire.js';

/** A field of a message. */
export interface FieldCodec {
  name: string;
  id: number;
  kind: ValueCodec;
  /** Maps have strings as keys. */
  rule: 'one' | 'list' | 'map';
  /** Whether decoders can distinguish an empty value from a missing one. */
  isOptional: boolean;
}

type PlainObject = Record<string, unknown>;

/** The protobuf wire type of values that are prefixed with their length. */
export const LENGTH_DELIMITED = 2;
const makeTag = (id: number, wire: number): number => (id << 3) | wire;
/** Numbers of the two fields in a map's entry. */
const MAP_KEY_ID = 1;
const MAP_VALUE_ID = 2;

export class MessageCodec implements ValueCodec {
  readonly wire = LENGTH_DELIMITED;
  readonly defaultValue = null;
  readonly #name: string;
  readonly #makeBlank: () => object;
  readonly #makeFields: () => readonly FieldCodec[];
  #cachedFields: readonly FieldCodec[] | undefined;
  readonly #byId: (FieldCodec | undefined)[] = [];

  /**
   * `makeFields` is called lazily: a CLI command needs only a few message types, and its startup time matters. `blanks`
   * has a function for each message type that creates a message with default values.
   */
  constructor(name: string, makeFields: () => readonly FieldCodec[]) {
    this.#name = name;
    this.#makeBlank = must(blanks[name], `message ${name}`);
    this.#makeFields = makeFields;
  }

  encode(input: object): Buffer {
    const writer = protobuf.Writer.create();
    this.#writeFields(writer, input);
    return writer.finish() as Buffer;
  }
  decode(bytes: Buffer): object {
    const reader = protobuf.Reader.create(bytes);
    return this.#readFields(reader, reader.len);
  }

  toWireValue(input: unknown): unknown {
    return input;
  }
  write(writer: ProtoWriter, input: unknown): void {
    writer.fork();
    this.#writeFields(writer, input);
    writer.ldelim();
  }
  read(reader: ProtoReader): object {
    return this.#readFields(reader, readValueEnd(reader));
  }
  normalize(input: unknown): object {
    const message = this.#makeBlank() as PlainObject;
    const source = expectObject(input, this.#name);
    for (const { name, kind, rule } of this.#fields) {
      const value = source[name];
      if (value === undefined || value === null) continue;
      if (rule === 'one') {
        const normalized = kind.normalize(value);
        if (normalized !== undefined) message[name] = normalized;
      } else if (rule === 'list') {
        message[name] = expectArray(value, name).map((item) => kind.normalize(item) ?? kind.defaultValue);
      } else {
        const entries = message[name] as PlainObject;
        for (const [key, item] of Object.entries(expectObject(value, name)))
          setEntry(entries, toWellFormed(key), kind.normalize(item) ?? kind.defaultValue);
      }
    }
    return message;
  }

  #writeFields(writer: ProtoWriter, input: unknown): void {
    const source = expectObject(input, this.#name);
    for (const field of this.#fields) {
      const value = source[field.name];
      if (value === undefined || value === null) continue;
      if (field.rule === 'one') writeOne(writer, field, value);
      else if (field.rule === 'list') writeList(writer, field, expectArray(value, field.name));
      else writeMap(writer, field, expectObject(value, field.name));
    }
  }
  #readFields(reader: ProtoReader, end: number): object {
    const message = this.#makeBlank() as PlainObject;
    /** Reading `#fields` first builds `#byId`, if that has not happened yet. */
    const fieldsById = this.#fields && this.#byId;
    while (reader.pos < end) {
      const tag = reader.uint32();
      const [field, wire] = [fieldsById[tag >>> 3], tag & 7];
      if (!field) reader.skipType(wire);
      else if (field.rule === 'one') message[field.name] = field.kind.read(reader);
      else if (field.rule === 'list') readList(reader, wire, field.kind, message[field.name] as unknown[]);
      else readEntry(reader, field.kind, message[field.name] as PlainObject);
    }
    return message;
  }

  get #fields(): readonly FieldCodec[] {
    if (this.#cachedFields) return this.#cachedFields;
    this.#cachedFields = this.#makeFields();
    for (const field of this.#cachedFields) this.#byId[field.id] = field;
    return this.#cachedFields;
  }
}

function writeOne(writer: ProtoWriter, { id, kind, isOptional }: FieldCodec, value: unknown): void {
  const wireValue = kind.toWireValue(value);
  // Decoders assume '', 0 or false for a missing field, so these values are not written.
  if (wireValue === undefined || (!wireValue && !isOptional)) return;
  kind.write(writer.uint32(makeTag(id, kind.wire)), wireValue);
}

function writeList(writer: ProtoWriter, { id, kind }: FieldCodec, values: readonly unknown[]): void {
  if (values.length === 0) return;
  const isPacked = kind.wire !== LENGTH_DELIMITED;
  if (isPacked) writer.uint32(makeTag(id, LENGTH_DELIMITED)).fork();
  for (const value of values)
    kind.write(isPacked ? writer : writer.uint32(makeTag(id, LENGTH_DELIMITED)), kind.toWireValue(value) ?? 0);
  if (isPacked) writer.ldelim();
}
function readList(reader: ProtoReader, wire: number, kind: ValueCodec, values: unknown[]): void {
  if (wire !== LENGTH_DELIMITED || kind.wire === LENGTH_DELIMITED) return void values.push(kind.read(reader));
  for (const end = readValueEnd(reader); reader.pos < end;) values.push(kind.read(reader));
}

function writeMap(writer: ProtoWriter, { id, kind }: FieldCodec, entries: PlainObject): void {
  for (const key of Object.keys(entries)) {
    writer.uint32(makeTag(id, LENGTH_DELIMITED)).fork();
    writer.uint32(makeTag(MAP_KEY_ID, LENGTH_DELIMITED)).string(toWellFormed(key));
    kind.write(writer.uint32(makeTag(MAP_VALUE_ID, kind.wire)), kind.toWireValue(entries[key]));
    writer.ldelim();
  }
}
function readEntry(reader: ProtoReader, kind: ValueCodec, entries: PlainObject): void {
  let key = '';
  let value = kind.defaultValue;
  for (const end = readValueEnd(reader); reader.pos < end;) {
    const tag = reader.uint32();
    if (tag >>> 3 === MAP_KEY_ID) key = reader.string();
    else if (tag >>> 3 === MAP_VALUE_ID) value = kind.read(reader);
    else reader.skipType(tag & 7);
  }
  setEntry(entries, key, value);
}

/** Sets a field. Users may choose the key "__proto__", which an assignment would not store. */
function setEntry(entries: PlainObject, key: string, value: unknown): void {
  if (key !== '__proto__') entries[key] = value;
  else Object.defineProperty(entries, key, { value, enumerable: true, configurable: true, writable: true });
}

/** Reads a length prefix, and returns the position at which the value ends. */
export function readValueEnd(reader: ProtoReader): number {
  const length = reader.uint32();
  return reader.pos + length;
}

function expectObject(value: unknown, name: string): PlainObject {
  if (typeof value === 'object' && value !== null) return value as PlainObject;
  throw new TypeError(`${name}: object expected`);
}
function expectArray(value: unknown, name: string): unknown[] {
  if (Array.isArray(value)) return value as unknown[];
  throw new TypeError(`${name}: array expected`);
}
