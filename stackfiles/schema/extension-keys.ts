/**
 * The extension keys that swarm-ts defines for a service (`x-route`, `x-canary` …) may be written at two levels:
 * directly in the service, or under `deploy`. This file moves each key to its canonical level, where it is read and
 * printed.
 */
import { isDeepStrictEqual } from 'node:util';
import { assert, must } from '../../lib/assert.js';
import { SETTING_LABELS } from '../../model/service/label-settings.js';
import type { SourcePosition, ProblemCollector } from '../problems.js';
import { toPlainValue, mapChildren, type MapEntry, type MapNode, type StackNode } from '../yaml/parse.js';
import { withFields, type RecordForm } from './form.js';
import { isEmptyScalar } from './read.js';

type NestingLevel = 'service' | 'deploy';
const LEVELS = ['service', 'deploy'] as const;

/** The canonical level of each key. */
const CANONICAL_LEVELS: Readonly<Record<string, NestingLevel>> = {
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
  ...Object.fromEntries(Object.keys(SETTING_LABELS).map((key) => [key, 'deploy' as const])),
};
const KEYS = Object.keys(CANONICAL_LEVELS);

/** Returns the schema (the "form") of a service in which both levels accept all of these keys. */
export function withExtensionKeysAtBothLevels(service: RecordForm): RecordForm {
  const deploy = service.fields['deploy'];
  assert(deploy?.form.kind === 'record', 'deploy is a record');
  const fieldsByLevel = { service: service.fields, deploy: deploy.form.fields };
  const extensionFields = Object.fromEntries(
    Object.entries(CANONICAL_LEVELS).map(([key, canonical]) => [key, must(fieldsByLevel[canonical][key], key)]),
  );
  return withFields(service, {
    ...extensionFields,
    deploy: { ...deploy, form: withFields(deploy.form, extensionFields) },
  });
}

/** Moves the keys of `base` to the level where `override` has them, so that a merge matches them. */
export function alignExtensionKeys(override: MapNode, base: MapNode): MapNode {
  return KEYS.reduce((service, key) => {
    const levels = LEVELS.filter((level) => findEntry(override, level, key));
    const entry = findEntry(service, 'service', key) ?? findEntry(service, 'deploy', key);
    return entry && levels.length > 0 ? moveEntry(service, entry, levels) : service;
  }, base);
}

/** Moves the keys of all services to their canonical levels, after the last merge. */
export function normalizeExtensionKeys(root: MapNode, problems: ProblemCollector): MapNode {
  const services = root.entries.get('services');
  if (services?.value.kind !== 'map') return root;
  const value = mapChildren(services.value, (service) =>
    service.kind === 'map' ? normalizeService(service, problems) : service,
  );
  return withEntry(root, 'services', { ...services, value });
}

/** Returns the YAML path of a service's key at the level where the files have it, for messages. */
export function getExtensionKeyPath(
  positions: ReadonlyMap<string, SourcePosition>,
  service: string,
  key: string,
): string {
  const [servicePath, deployPath] = [`services.${service}.${key}`, `services.${service}.deploy.${key}`];
  const [canonical, other] =
    CANONICAL_LEVELS[key] === 'service' ? [servicePath, deployPath] : [deployPath, servicePath];
  return positions.has(other) ? other : canonical;
}

function normalizeService(original: MapNode, problems: ProblemCollector): MapNode {
  return Object.entries(CANONICAL_LEVELS).reduce((service, [key, canonical]) => {
    const [first, second] = LEVELS.flatMap((level) => findEntry(service, level, key) ?? []).filter(
      ({ value }) => !isEmptyScalar(value),
    );
    if (first && second && !isDeepStrictEqual(toPlainValue(first.value), toPlainValue(second.value))) {
      const message = `${first.value.path} and ${second.value.path} have different values: keep one of the two`;
      problems.add('DUPLICATE_KEY', second.keyAt, message);
    }
    return first ? moveEntry(service, first, [canonical]) : service;
  }, original);
}

function findEntry(service: MapNode, level: NestingLevel, key: string): MapEntry | undefined {
  const node: StackNode | undefined = level === 'service' ? service : service.entries.get('deploy')?.value;
  return node?.kind === 'map' && node.tag !== 'reset' ? node.entries.get(key) : undefined;
}

/** Returns the service with the entry at these levels, and at no other level. */
function moveEntry(service: MapNode, entry: MapEntry, levels: readonly NestingLevel[]): MapNode {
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
