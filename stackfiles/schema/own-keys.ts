/**
 * The extension keys that swarm-ts defines for a service (`x-route`, `x-canary` …) may be written at two levels:
 * directly in the service, or under `deploy`. This file moves each key to its canonical level, where it is read and
 * printed.
 */
import { isDeepStrictEqual } from 'node:util';
import { assert, must } from '../../lib/assert.js';
import type { Position, Problems } from '../problems.js';
import { plainValue, withValues, type MapEntry, type MapNode, type StackNode } from '../yaml/parse.js';
import { withFields, type RecordForm } from './form.js';
import { isEmptyScalar } from './read.js';

type Level = 'service' | 'deploy';
const LEVELS = ['service', 'deploy'] as const;

/** The canonical level of each key. */
const HOMES: Readonly<Record<string, Level>> = {
  'x-auto-update': 'deploy',
  'x-autoscale': 'deploy',
  'x-canary': 'deploy',
  'x-keep-logs': 'deploy',
  'x-pre-deploy': 'service',
  'x-quorum': 'deploy',
  'x-ready': 'service',
  'x-rebalance': 'deploy',
  'x-route': 'deploy',
  'x-schedule': 'deploy',
  'x-sticky': 'deploy',
};
const KEYS = Object.keys(HOMES);

/** Returns the schema of a service in which both levels accept all of these keys. */
export function withOwnKeysTwice(service: RecordForm): RecordForm {
  const deploy = service.fields['deploy'];
  assert(deploy?.form.kind === 'record', 'deploy is a record');
  const homes = { service: service.fields, deploy: deploy.form.fields };
  const own = Object.fromEntries(Object.entries(HOMES).map(([key, home]) => [key, must(homes[home][key], key)]));
  return withFields(service, { ...own, deploy: { ...deploy, form: withFields(deploy.form, own) } });
}

/** Moves the keys of `base` to the level where `override` has them, so that a merge matches them. */
export function withOwnKeysAsIn(override: MapNode, base: MapNode): MapNode {
  return KEYS.reduce((service, key) => {
    const levels = LEVELS.filter((level) => entryAt(override, level, key));
    const entry = entryAt(service, 'service', key) ?? entryAt(service, 'deploy', key);
    return entry && levels.length > 0 ? placed(service, entry, levels) : service;
  }, base);
}

/** Moves the keys of all services to their canonical levels, after the last merge. */
export function withOwnKeysAtHome(root: MapNode, problems: Problems): MapNode {
  const services = root.entries.get('services');
  if (services?.value.kind !== 'map') return root;
  const value = withValues(services.value, (one) => (one.kind === 'map' ? atHome(one, problems) : one));
  return withEntry(root, 'services', { ...services, value });
}

/** Returns the YAML path of a service's key at the level where the files have it, for messages. */
export function ownKeyPath(places: ReadonlyMap<string, Position>, service: string, key: string): string {
  const [beside, under] = [`services.${service}.${key}`, `services.${service}.deploy.${key}`];
  const [home, other] = HOMES[key] === 'service' ? [beside, under] : [under, beside];
  return places.has(other) ? other : home;
}

function atHome(written: MapNode, problems: Problems): MapNode {
  return Object.entries(HOMES).reduce((service, [key, home]) => {
    const [first, second] = LEVELS.flatMap((level) => entryAt(service, level, key) ?? []).filter(
      ({ value }) => !isEmptyScalar(value),
    );
    if (first && second && !isDeepStrictEqual(plainValue(first.value), plainValue(second.value))) {
      const message = `${first.value.path} and ${second.value.path} have different values: keep one of the two`;
      problems.add('DUPLICATE_KEY', second.keyAt, message);
    }
    return first ? placed(service, first, [home]) : service;
  }, written);
}

function entryAt(service: MapNode, level: Level, key: string): MapEntry | undefined {
  const node: StackNode | undefined = level === 'service' ? service : service.entries.get('deploy')?.value;
  return node?.kind === 'map' && node.tag !== 'reset' ? node.entries.get(key) : undefined;
}

/** Returns the service with the entry at these levels, and at no other level. */
function placed(service: MapNode, entry: MapEntry, levels: readonly Level[]): MapNode {
  const { key, keyAt } = entry;
  const outer = withEntry(service, key, levels.includes('service') ? entry : undefined);
  const inner = levels.includes('deploy') ? entry : undefined;
  const deploy = service.entries.get('deploy');
  if (deploy?.value.kind === 'map' && deploy.value.tag !== 'reset')
    return withEntry(outer, 'deploy', { ...deploy, value: withEntry(deploy.value, key, inner) });
  // A `deploy` of the wrong type stays, so that it is reported.
  if (!inner || (deploy && deploy.value.tag !== 'reset' && !isEmptyScalar(deploy.value))) return outer;
  const { path, origin } = service;
  const value: MapNode = { kind: 'map', at: keyAt, path: `${path}.deploy`, origin, entries: new Map([[key, inner]]) };
  return withEntry(outer, 'deploy', { key: 'deploy', keyAt, value });
}

function withEntry(node: MapNode, key: string, entry: MapEntry | undefined): MapNode {
  const entries = new Map(node.entries);
  if (entry) entries.set(key, entry);
  else entries.delete(key);
  return { ...node, entries };
}
