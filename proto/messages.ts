/** The messages of the .proto files: their codecs, and their definitions. */
import protobuf from 'protobufjs/minimal.js';
import { must } from '../lib/assert.js';
import { MessageCodec, type FieldCodec } from './codec.js';
import { schema } from './gen/schema.js';
import { createEnumCodec, SCALARS, type ValueCodec } from './wire.js';

/** Encodes and decodes one type of message. */
export interface Codec<Input extends object, Output extends object> {
  encode(input: Input): Buffer;
  decode(bytes: Uint8Array): Output;
  /** Returns the message as it would be after encoding and decoding, with every field present. */
  canonical(input: Input): Output;
}

/** A field as the .proto file defines it. */
export interface ProtoField {
  type: string;
  id: number;
  rule?: string;
  /** Present if the field is a map. */
  keyType?: string;
}
interface ProtoMethod {
  requestType: string;
  responseType: string;
  requestStream?: boolean;
  responseStream?: boolean;
}
/** A message, an enumeration or a service. */
interface ProtoDefinition {
  fields?: Readonly<Record<string, ProtoField>>;
  oneofs?: Readonly<Record<string, { oneof: readonly string[] }>>;
  values?: Readonly<Record<string, number>>;
  methods?: Readonly<Record<string, ProtoMethod>>;
  nested?: Readonly<Record<string, ProtoDefinition>>;
}

const PACKAGE = 'swarm.v1';
const definitionCache = new Map<string, ProtoDefinition>();

function findDefinition(name: string): ProtoDefinition | undefined {
  const dot = name.lastIndexOf('.');
  if (dot >= 0) return findDefinition(name.slice(0, dot))?.nested?.[name.slice(dot + 1)];
  const json = schema[name];
  if (json !== undefined && !definitionCache.has(name)) definitionCache.set(name, JSON.parse(json) as ProtoDefinition);
  return definitionCache.get(name);
}

/**
 * Returns the codec of a message. In TypeScript, names are as in the files, 64-bit numbers are numbers (all of ours
 * stay below 2^53), enumerations are strings, and every field is present after reading. scripts/gen-proto.sh
 * generates types that agree with this.
 */
export function getCodec<Input extends object, Output extends object>(name: string): Codec<Input, Output> {
  const codec = getMessageCodec(name);
  return {
    encode: (input) => codec.encode(input),
    // From a plain Uint8Array, the decoder would not create the Buffers that the generated types promise.
    decode: (bytes) => codec.decode(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)) as Output,
    canonical: (input) => codec.normalize(input) as Output,
  };
}

/**
 * Returns the chunks of an encoded `message` that has only `field`. The field's value is a message that is already
 * encoded in `parts`. Encoded fields can be concatenated in any order, so bytes that many messages share are encoded
 * only once.
 */
export function wrapInField(message: string, field: string, parts: readonly Uint8Array[]): Uint8Array[] {
  const { id } = must(getMessageFields(message)[field], `${message}.${field}`);
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  const head = protobuf.Writer.create().uint32((id << 3) | LENGTH_DELIMITED);
  return [head.uint32(length).finish(), ...parts];
}
const LENGTH_DELIMITED = 2;

/** Returns the fields of a message by name. */
export function getMessageFields(message: string): Readonly<Record<string, ProtoField>> {
  return findDefinition(message)?.fields ?? {};
}
/** Returns the values of the enum `type`, as a field of `message` refers to it. Undefined if `type` is not an enum. */
export function findEnumValues(message: string, type: string): string[] | undefined {
  const values = findDefinition(resolveTypeName(type, message))?.values;
  return values && Object.keys(values);
}

/** Returns the methods of a service by name, as the .proto file defines them. */
export const getServiceMethods = (service: string): Readonly<Record<string, ProtoMethod>> =>
  must(findDefinition(service)?.methods, `service ${service}`);
export const formatMethodPath = (service: string, method: string): string => `/${PACKAGE}.${service}/${method}`;

/** Returns the full name of a type that a field of `message` uses. A type within the message takes precedence. */
function resolveTypeName(type: string, message: string): string {
  const inner = `${message}.${type}`;
  return findDefinition(inner) ? inner : type;
}

const codecCache = new Map<string, MessageCodec>();

function getMessageCodec(name: string): MessageCodec {
  const cached = codecCache.get(name) ?? new MessageCodec(name, () => buildFieldCodecs(name));
  codecCache.set(name, cached);
  return cached;
}

function buildFieldCodecs(message: string): FieldCodec[] {
  const { fields = {}, oneofs = {} } = must(findDefinition(message), `message ${message}`);
  const optional = new Set(Object.values(oneofs).flatMap(({ oneof }) => oneof));
  const fieldCodecs = Object.entries(fields).map(([name, { id, type, rule, keyType }]): FieldCodec => {
    const kind = SCALARS[type] ?? getValueCodec(resolveTypeName(type, message));
    return { name, id, kind, rule: keyType ? 'map' : rule ? 'list' : 'one', isOptional: optional.has(name) };
  });
  return fieldCodecs.sort((a, b) => a.id - b.id);
}

function getValueCodec(name: string): ValueCodec {
  const values = findDefinition(name)?.values;
  return values ? createEnumCodec(values) : getMessageCodec(name);
}
