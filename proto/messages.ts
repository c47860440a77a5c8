/** The messages of the .proto files: their codecs, and their definitions. */
import protobuf from 'protobufjs/minimal.js';
import { must } from '../lib/assert.js';
import { MessageKind, type Row } from './codec.js';
import { schema } from './gen/schema.js';
import { enumeration, SCALARS, type Kind } from './wire.js';

/** Encodes and decodes one type of message. */
export interface Codec<Input extends object, Output extends object> {
  encode(input: Input): Buffer;
  decode(bytes: Uint8Array): Output;
  /** Returns the message as it would be after encoding and decoding, with every field present. */
  canonical(input: Input): Output;
}

/** A field as the .proto file defines it. */
export interface Field {
  type: string;
  id: number;
  rule?: string;
  /** Present if the field is a map. */
  keyType?: string;
}
interface Method {
  requestType: string;
  responseType: string;
  requestStream?: boolean;
  responseStream?: boolean;
}
/** A message, an enumeration or a service. */
interface Definition {
  fields?: Readonly<Record<string, Field>>;
  oneofs?: Readonly<Record<string, { oneof: readonly string[] }>>;
  values?: Readonly<Record<string, number>>;
  methods?: Readonly<Record<string, Method>>;
  nested?: Readonly<Record<string, Definition>>;
}

const PACKAGE = 'swarm.v1';
const parsed = new Map<string, Definition>();

function definitionOf(name: string): Definition | undefined {
  const dot = name.lastIndexOf('.');
  if (dot >= 0) return definitionOf(name.slice(0, dot))?.nested?.[name.slice(dot + 1)];
  const json = schema[name];
  if (json !== undefined && !parsed.has(name)) parsed.set(name, JSON.parse(json) as Definition);
  return parsed.get(name);
}

/**
 * Returns the codec of a message. In TypeScript, names are as in the files, 64-bit numbers are numbers (all of ours
 * stay below 2^53), enumerations are strings, and every field is present after reading. scripts/gen-proto.sh
 * generates types that agree with this.
 */
export function codec<Input extends object, Output extends object>(name: string): Codec<Input, Output> {
  const kind = messageKind(name);
  return {
    encode: (input) => kind.encode(input),
    // From a plain Uint8Array, the decoder would not create the Buffers that the generated types promise.
    decode: (bytes) => kind.decode(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)) as Output,
    canonical: (input) => kind.seen(input) as Output,
  };
}

/**
 * Returns the chunks of an encoded `message` that has only `field`. The field's value is a message that is already
 * encoded in `parts`. Encoded fields can be concatenated in any order, so bytes that many messages share are encoded
 * only once.
 */
export function withField(message: string, field: string, parts: readonly Uint8Array[]): Uint8Array[] {
  const { id } = must(fieldsOf(message)[field], `${message}.${field}`);
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  const head = protobuf.Writer.create().uint32((id << 3) | LENGTH_DELIMITED);
  return [head.uint32(length).finish(), ...parts];
}
const LENGTH_DELIMITED = 2;

/** Returns the fields of a message by name. */
export function fieldsOf(message: string): Readonly<Record<string, Field>> {
  return definitionOf(message)?.fields ?? {};
}
/** Returns the values of the enum `type`, as a field of `message` refers to it. Undefined if `type` is not an enum. */
export function wordsOf(message: string, type: string): string[] | undefined {
  const values = definitionOf(fullName(type, message))?.values;
  return values && Object.keys(values);
}

/** Returns the methods of a service by name, as the .proto file defines them. */
export const methodsOf = (service: string): Readonly<Record<string, Method>> =>
  must(definitionOf(service)?.methods, `service ${service}`);
export const methodPath = (service: string, method: string): string => `/${PACKAGE}.${service}/${method}`;

/** Returns the full name of a type that a field of `message` uses. A type within the message takes precedence. */
function fullName(type: string, message: string): string {
  const inner = `${message}.${type}`;
  return definitionOf(inner) ? inner : type;
}

const kinds = new Map<string, MessageKind>();

function messageKind(name: string): MessageKind {
  const known = kinds.get(name) ?? new MessageKind(name, () => rowsOf(name));
  kinds.set(name, known);
  return known;
}

function rowsOf(message: string): Row[] {
  const { fields = {}, oneofs = {} } = must(definitionOf(message), `message ${message}`);
  const optional = new Set(Object.values(oneofs).flatMap(({ oneof }) => oneof));
  const rows = Object.entries(fields).map(([name, { id, type, rule, keyType }]): Row => {
    const kind = SCALARS[type] ?? kindOf(fullName(type, message));
    return { name, id, kind, rule: keyType ? 'map' : rule ? 'list' : 'one', isOptional: optional.has(name) };
  });
  return rows.sort((a, b) => a.id - b.id);
}

function kindOf(name: string): Kind {
  const values = definitionOf(name)?.values;
  return values ? enumeration(values) : messageKind(name);
}
