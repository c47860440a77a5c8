/**
 * Encodes plain objects as protobuf, and decodes them, driven by the schema's field tables.
 *
 * One loop serves all message types. The managers' own traffic keeps it JIT-compiled, even for a message that a user
 * sends once a day. The functions that protobufjs generates for each type are slow until that type has been used a few
 * thousand times.
 */
import protobuf from 'protobufjs/minimal.js';
import { must } from '../lib/assert.js';
import { blanks } from './gen/blanks.js';
import { wellFormed, type Kind, type Reader, type Writer } from './wire.js';

/** A field of a message. */
export interface Row {
  name: string;
  id: number;
  kind: Kind;
  /** Maps have strings as keys. */
  rule: 'one' | 'list' | 'map';
  /** Whether readers can distinguish an empty value from a missing one. */
  isOptional: boolean;
}

type Plain = Record<string, unknown>;

/** The protobuf wire type of values that are prefixed with their length. */
export const SIZED = 2;
const tagOf = (id: number, wire: number): number => (id << 3) | wire;
/** Numbers of the two fields in a map's entry. */
const KEY = 1;
const VALUE = 2;

export class MessageKind implements Kind {
  readonly wire = SIZED;
  readonly blank = null;
  readonly #name: string;
  readonly #makeBlank: () => object;
  readonly #makeRows: () => readonly Row[];
  #rows: readonly Row[] | undefined;
  readonly #byId: (Row | undefined)[] = [];

  /** `makeFields` is called lazily: a CLI command needs only a few message types, and its startup time matters. */
  constructor(name: string, makeRows: () => readonly Row[]) {
    this.#name = name;
    this.#makeBlank = must(blanks[name], `message ${name}`);
    this.#makeRows = makeRows;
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

  said(input: unknown): unknown {
    return input;
  }
  write(writer: Writer, input: unknown): void {
    writer.fork();
    this.#writeFields(writer, input);
    writer.ldelim();
  }
  read(reader: Reader): object {
    return this.#readFields(reader, endOf(reader));
  }
  seen(input: unknown): object {
    const message = this.#makeBlank() as Plain;
    const given = plain(input, this.#name);
    for (const { name, kind, rule } of this.#table) {
      const value = given[name];
      if (value === undefined || value === null) continue;
      if (rule === 'one') {
        const seen = kind.seen(value);
        if (seen !== undefined) message[name] = seen;
      } else if (rule === 'list') {
        message[name] = list(value, name).map((each) => kind.seen(each) ?? kind.blank);
      } else {
        const entries = message[name] as Plain;
        for (const [key, each] of Object.entries(plain(value, name)))
          put(entries, wellFormed(key), kind.seen(each) ?? kind.blank);
      }
    }
    return message;
  }

  #writeFields(writer: Writer, input: unknown): void {
    const given = plain(input, this.#name);
    for (const row of this.#table) {
      const value = given[row.name];
      if (value === undefined || value === null) continue;
      if (row.rule === 'one') writeOne(writer, row, value);
      else if (row.rule === 'list') writeList(writer, row, list(value, row.name));
      else writeMap(writer, row, plain(value, row.name));
    }
  }
  #readFields(reader: Reader, end: number): object {
    const message = this.#makeBlank() as Plain;
    const rows = this.#table && this.#byId;
    while (reader.pos < end) {
      const tag = reader.uint32();
      const [row, wire] = [rows[tag >>> 3], tag & 7];
      if (!row) reader.skipType(wire);
      else if (row.rule === 'one') message[row.name] = row.kind.read(reader);
      else if (row.rule === 'list') readList(reader, wire, row.kind, message[row.name] as unknown[]);
      else readEntry(reader, row.kind, message[row.name] as Plain);
    }
    return message;
  }

  get #table(): readonly Row[] {
    if (this.#rows) return this.#rows;
    this.#rows = this.#makeRows();
    for (const row of this.#rows) this.#byId[row.id] = row;
    return this.#rows;
  }
}

function writeOne(writer: Writer, { id, kind, isOptional }: Row, value: unknown): void {
  const said = kind.said(value);
  // Readers assume '', 0 or false for a missing field, so these values are not written.
  if (said === undefined || (!said && !isOptional)) return;
  kind.write(writer.uint32(tagOf(id, kind.wire)), said);
}

function writeList(writer: Writer, { id, kind }: Row, values: readonly unknown[]): void {
  if (values.length === 0) return;
  const isPacked = kind.wire !== SIZED;
  if (isPacked) writer.uint32(tagOf(id, SIZED)).fork();
  for (const value of values) kind.write(isPacked ? writer : writer.uint32(tagOf(id, SIZED)), kind.said(value) ?? 0);
  if (isPacked) writer.ldelim();
}
function readList(reader: Reader, wire: number, kind: Kind, values: unknown[]): void {
  if (wire !== SIZED || kind.wire === SIZED) return void values.push(kind.read(reader));
  for (const end = endOf(reader); reader.pos < end;) values.push(kind.read(reader));
}

function writeMap(writer: Writer, { id, kind }: Row, entries: Plain): void {
  for (const key of Object.keys(entries)) {
    writer.uint32(tagOf(id, SIZED)).fork();
    writer.uint32(tagOf(KEY, SIZED)).string(wellFormed(key));
    kind.write(writer.uint32(tagOf(VALUE, kind.wire)), kind.said(entries[key]));
    writer.ldelim();
  }
}
function readEntry(reader: Reader, kind: Kind, entries: Plain): void {
  let key = '';
  let value = kind.blank;
  for (const end = endOf(reader); reader.pos < end;) {
    const tag = reader.uint32();
    if (tag >>> 3 === KEY) key = reader.string();
    else if (tag >>> 3 === VALUE) value = kind.read(reader);
    else reader.skipType(tag & 7);
  }
  put(entries, key, value);
}

/** Sets a field. Users may choose the key "__proto__", which an assignment would not store. */
function put(entries: Plain, key: string, value: unknown): void {
  if (key !== '__proto__') entries[key] = value;
  else Object.defineProperty(entries, key, { value, enumerable: true, configurable: true, writable: true });
}

/** Reads a length prefix, and returns the position at which the value ends. */
export function endOf(reader: Reader): number {
  const length = reader.uint32();
  return reader.pos + length;
}

function plain(value: unknown, what: string): Plain {
  if (typeof value === 'object' && value !== null) return value as Plain;
  throw new TypeError(`${what}: object expected`);
}
function list(value: unknown, what: string): unknown[] {
  if (Array.isArray(value)) return value as unknown[];
  throw new TypeError(`${what}: array expected`);
}
