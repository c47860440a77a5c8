/** For tests: what the swarms of earlier commits have stored. `npm run fixture` adds one (e2e/fixtures/). */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import protobuf from 'protobufjs';
import type { ResticSnapshot } from '../../agent/backups/snapshots.js';

const CHECKOUT = join(import.meta.dirname, '../../..');
const FOLDER = join(CHECKOUT, 'manager/testdata');
const SUFFIX = '.json.gz';

/** Contents in base64, by relative path. */
export type Files = Record<string, string>;

/** By field of `StoreSnapshot`. Objects have no fields with default values, and their bytes are in base64. */
export type StoredObjects = Record<string, ({ id: string } & Record<string, unknown>)[]>;

export interface FixtureHost {
  /** The daemon's state directory. */
  state: Files;
  /** The daemon's files in the engine's data folder. */
  engine: Files;
  /** The inspected containers. */
  containers: { Name: string; Config: { Labels: Record<string, string> } }[];
}

export interface Fixture {
  /** Names the file. It has a suffix if the commit has another fixture. */
  commit: string;
  written_at: string;
  /** All objects, by the .proto files of that commit. */
  objects: StoredObjects;
  /** What the manager of that commit has answered. */
  answers: { method: string; request: object; response: unknown }[];
  /** By host name. h1 is the manager. */
  hosts: Record<string, FixtureHost>;
  /** The managers' backup in base64, which has exactly `objects`. */
  backup: string;
  target?: {
    password: string;
    recovery_key: string;
    files: Files;
    /** What restic reads from `files`, by "CLUSTER/VOLUME". */
    repositories: Record<string, { snapshot: ResticSnapshot; files: Files }[]>;
  };
}

export const listFixtures = (): Fixture[] =>
  readdirSync(FOLDER)
    .filter((name) => name.endsWith(SUFFIX))
    .map((name) => readFixture(name.slice(0, -SUFFIX.length)))
    .sort((a, b) => a.written_at.localeCompare(b.written_at));

export const readFixture = (commit: string): Fixture =>
  JSON.parse(gunzipSync(readFileSync(join(FOLDER, commit + SUFFIX))).toString()) as Fixture;

export const writeFixture = (fixture: Fixture): void =>
  writeFileSync(join(FOLDER, fixture.commit + SUFFIX), gzipSync(JSON.stringify(fixture), { level: 9 }));

export function unpackFiles(files: Files, folder: string): void {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), Buffer.from(content, 'base64'));
  }
}

const snapshotTypes = new Map<string, protobuf.Type>();

/** Uses neither our codec nor the store, so that a fault of theirs cannot hide itself. */
export function decodeObjects(snapshot: Uint8Array, protoFolder = join(CHECKOUT, 'proto')): StoredObjects {
  const type = snapshotTypes.getOrInsertComputed(protoFolder, () =>
    new protobuf.Root().loadSync(join(protoFolder, 'store.proto'), { keepCase: true }).lookupType('StoreSnapshot'),
  );
  const { index: _, ...objects } = type.toObject(type.decode(snapshot), {
    longs: Number,
    enums: String,
    bytes: String,
  });
  removeDefaults(type, objects);
  return objects;
}

/** Encoders differ in whether they write a default value, which means the same unless the field is optional. */
function removeDefaults(type: protobuf.Type, message: Record<string, unknown>): void {
  for (const { name, resolvedType, map, partOf } of type.fieldsArray.map((field) => field.resolve())) {
    const value = message[name];
    if (resolvedType instanceof protobuf.Type && isObject(value)) {
      for (const each of map || Array.isArray(value) ? Object.values(value) : [value])
        removeDefaults(resolvedType, each as Record<string, unknown>);
    } else if (!partOf && (!value || (resolvedType instanceof protobuf.Enum && value === resolvedType.valuesById[0])))
      Reflect.deleteProperty(message, name);
  }
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null;

/**
 * Returns a line for each field that differs, such as "tasks.status.state (ID): ready -> running". An object that only one side
 * has is the field "KIND.new" or "KIND.gone". Each write changes `version` and `updated_at`, so these are left out.
 */
export function listDifferences(before: StoredObjects, after: StoredObjects): string[] {
  const compare = (path: string, id: string, a: unknown, b: unknown): string[] => {
    if (isObject(a) && isObject(b))
      return [...new Set([...Object.keys(a), ...Object.keys(b)])].flatMap((key) =>
        compare(Array.isArray(a) ? path : `${path}.${key}`, id, a[key], b[key]),
      );
    return a === b ? [] : [`${path} (${id}): ${JSON.stringify(a)} -> ${JSON.stringify(b)}`];
  };
  return [...new Set([...Object.keys(before), ...Object.keys(after)])].flatMap((kind) => {
    const [old, now] = [before, after].map(
      (objects) => new Map(objects[kind]?.map(({ version: _, updated_at: __, ...object }) => [object.id, object])),
    ) as [Map<string, object>, Map<string, object>];
    return [...new Set([...old.keys(), ...now.keys()])].flatMap((id) =>
      old.has(id) && now.has(id)
        ? compare(kind, id, old.get(id), now.get(id))
        : `${kind}.${now.has(id) ? 'new' : 'gone'} (${id})`,
    );
  });
}
