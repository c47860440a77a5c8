/**
 * Merges two YAML trees: the later tree overrides and extends the earlier tree (Compose Specification, "Merge").
 * Scalars are replaced, mappings are merged key by key, and lists are concatenated. List items with an identity (a
 * variable, a port, a mount) are matched by that identity, in both the short and the long form. Trees are merged before
 * any value is read. So every value keeps its source position, and zero, false and empty values override like any
 * other.
 */
import { foreignKeys } from '../../model/volume/methods/table.js';
import { resolve } from 'node:path';
import { isStackPolicy } from '../schema/stack-backup.js';
import {
  withValues,
  type ListNode,
  type MapEntry,
  type MapNode,
  type ScalarNode,
  type StackNode,
} from '../yaml/parse.js';
import { withOwnKeysAsIn } from '../schema/own-keys.js';
import { compareText, isEmptyScalar, isYes } from '../schema/read.js';
import { cleanTarget, parsePort, parseVolume } from '../schema/short-forms.js';

/** Merges two files. */
export function mergeFiles(base: MapNode, override: MapNode): MapNode {
  return mergeMaps(base, override, '');
}

/** Merges two definitions of a service. */
export function mergeServices(base: MapNode, override: MapNode): MapNode {
  return mergeMaps(base, override, servicePath);
}

/** Merges two definitions of a resource. `section`: its top-level key. */
export function mergeResources(section: string, base: StackNode, override: StackNode): StackNode {
  return merge(base, override, `${section}.*`);
}

/** Removes values with the tag `!reset`, after the last merge. */
export function settle<N extends StackNode>(node: N): N;
export function settle(node: StackNode): StackNode {
  if (node.kind === 'scalar') return node;
  return withValues(node, (child) => (child.tag === 'reset' ? undefined : settle(child)));
}

const servicePath = 'services.*';
const named = new Set(['services', 'volumes', 'secrets', 'configs', 'networks']);

type Rule = (base: StackNode, override: StackNode, path: string) => StackNode;

function merge(base: StackNode, override: StackNode, path: string): StackNode {
  if (base === override) return base; // included by two files
  if (override.tag !== undefined || base.tag === 'reset') return override;
  return (rules.get(path) ?? mergeByKind)(base, override, path);
}

function mergeByKind(base: StackNode, override: StackNode, path: string): StackNode {
  if (isEmptyScalar(override)) return base;
  if (base.kind === 'map' && override.kind === 'map') return mergeMaps(base, override, path);
  // If both files include the same third file, its items are the same objects in both lists.
  if (base.kind === 'list' && override.kind === 'list')
    return joined(base, [...new Set([...base.items, ...override.items])]);
  return override;
}

function mergeMaps(base: MapNode, override: MapNode, path: string): MapNode {
  const entries = new Map((path === servicePath ? withOwnKeysAsIn(override, base) : base).entries);
  for (const [key, entry] of override.entries) {
    const earlier = entries.get(key);
    const inner = named.has(path) ? `${path}.*` : path === '' ? key : `${path}.${key}`;
    entries.set(key, earlier ? { ...entry, value: merge(earlier.value, entry.value, inner) } : entry);
  }
  return { ...untagged(base), entries };
}

function joined(base: StackNode, items: StackNode[]): ListNode {
  const { at, path, origin } = base;
  return { kind: 'list', at, path, origin, items };
}

function untagged<N extends StackNode>(node: N): N {
  const copy = { ...node };
  delete copy.tag;
  return copy;
}

const replace: Rule = (_base, override) => override;
const replaceUnlessEmpty: Rule = (base, override) => (isEmptyScalar(override) ? base : override);

/**
 * Returns a rule for mappings that may also be written as lists of "key=value". `toDefaultValue` gives the value of an
 * item without a separator. `mergeDuplicate` combines the values if a list has a key twice.
 */
function keyed(
  separator: RegExp,
  whenAlone: (item: ScalarNode) => StackNode = alone,
  each: Rule = replace,
  again: Rule = replace,
): Rule {
  return (base, override, path) => {
    if (isEmptyScalar(override)) return base;
    const [was, is] = [base, override].map((node) => asMap(node, separator, whenAlone, again));
    if (!was || !is) return override;
    const entries = new Map(was.entries);
    for (const [key, entry] of is.entries) {
      const earlier = entries.get(key)?.value;
      const settled = earlier && entry.value.tag === undefined && earlier.tag === undefined;
      entries.set(key, settled ? { ...entry, value: each(earlier, entry.value, `${path}.*`) } : entry);
    }
    return { ...untagged(was), entries };
  };
}

const alone = (item: ScalarNode): ScalarNode => ({ ...item, value: null });

/** Keeps both values, because a host may have several addresses. */
const together: Rule = (earlier, later) =>
  joined(later, [...(earlier.kind === 'list' ? earlier.items : [earlier]), later]);

function asMap(
  node: StackNode,
  separator: RegExp,
  whenAlone: (item: ScalarNode) => StackNode,
  again: Rule,
): MapNode | undefined {
  if (node.kind === 'map') return node;
  if (node.kind === 'scalar') return undefined;
  const entries = new Map<string, MapEntry>();
  for (const item of node.items) {
    const text = item.kind === 'scalar' && typeof item.value === 'string' ? item.value : undefined;
    if (item.kind !== 'scalar' || text === undefined) return undefined;
    const split = separator.exec(text);
    const key = split ? text.slice(0, split.index) : text;
    const value = split ? { ...item, value: text.slice(split.index + split[0].length) } : whenAlone(item);
    const earlier = entries.get(key)?.value;
    entries.set(key, { key, keyAt: item.at, value: earlier ? again(earlier, value, node.path) : value });
  }
  const { at, path, origin } = node;
  return { kind: 'map', at, path, origin, entries };
}

/** Converts a dependency from the short form (Compose Specification, depends_on). */
function startedDependency(item: ScalarNode): MapNode {
  const { at, path, origin } = item;
  const condition: ScalarNode = { kind: 'scalar', at, path, origin, value: 'service_started', dollars: [] };
  return {
    kind: 'map',
    at,
    path,
    origin,
    entries: new Map([['condition', { key: 'condition', keyAt: at, value: condition }]]),
  };
}

/** Replaces the settings if the log driver changes, because they mean nothing to another driver. */
const mergeLogging: Rule = (base, override, path) => {
  if (base.kind !== 'map' || override.kind !== 'map') return isEmptyScalar(override) ? base : override;
  const [was, is] = [base, override].map((node) => textOf(node.entries.get('driver')?.value));
  return was !== undefined && is !== undefined && was !== is ? override : mergeMaps(base, override, path);
};

/** `disable: true` and `test` exclude each other, so the later file's choice applies. */
const mergeHealthcheck: Rule = (base, override, path) => {
  if (base.kind !== 'map' || override.kind !== 'map') return isEmptyScalar(override) ? base : override;
  const entries = new Map(base.entries);
  const test = override.entries.get('test')?.value;
  if (isYes(field(override, 'disable'))) entries.delete('test');
  else if (test && !isEmptyScalar(test)) entries.delete('disable');
  return mergeMaps({ ...base, entries }, override, path);
};

/** In `x-ready`, `path` and `command` replace each other. The short form sets `path`, and keeps the other settings. */
const mergeReady: Rule = (base, override, path) => {
  if (isEmptyScalar(override)) return base;
  const [earlier, later] = [base, override].map((node) => inLongForm(node, 'path'));
  if (earlier?.kind !== 'map' || later?.kind !== 'map') return override;
  const entries = new Map(earlier.entries);
  if (later.entries.has('command')) for (const key of ['command', 'path', 'port']) entries.delete(key);
  if (later.entries.has('path')) entries.delete('command');
  return mergeMaps({ ...earlier, entries }, later, path);
};

/**
 * The short form of `build` sets `context`, and keeps the other settings. `dockerfile` and `dockerfile_inline` replace
 * each other.
 */
const mergeBuild: Rule = (base, override, path) => {
  if (isEmptyScalar(override)) return base;
  const [earlier, later] = [base, override].map((node) => inLongForm(node, 'context'));
  if (earlier?.kind !== 'map' || later?.kind !== 'map') return override;
  const entries = new Map(earlier.entries);
  if (later.entries.has('dockerfile')) entries.delete('dockerfile_inline');
  if (later.entries.has('dockerfile_inline')) entries.delete('dockerfile');
  return mergeMaps({ ...earlier, entries }, later, path);
};

/** Converts a scalar to a mapping that has the scalar under `key`. */
function inLongForm(node: StackNode, key: string): StackNode {
  if (node.kind !== 'scalar' || !node.value) return node;
  const { at, origin, path } = node;
  return { kind: 'map', at, origin, path, entries: new Map([[key, { key, keyAt: at, value: node }]]) };
}

/** If the override sets a backup method, drops the inherited keys that belong to other methods. */
const mergeBackup: Rule = (base, override, path) => {
  if (base.kind !== 'map' || override.kind !== 'map') return isEmptyScalar(override) ? base : override;
  const entries = new Map(base.entries);
  const method = field(override, 'method');
  if (method !== undefined) for (const { key } of foreignKeys(method)) entries.delete(key);
  return mergeMaps({ ...base, entries }, override, path);
};

/**
 * A top-level `x-backup` is either the stack's backup policy or a YAML template with an anchor. A template in one file
 * must neither change the policy in another file, nor become a policy.
 */
const mergeStackBackup: Rule = (base, override, path) => {
  if (base.kind !== 'map' || override.kind !== 'map' || !(base.isAnchored ?? override.isAnchored))
    return mergeByKind(base, override, path);
  return [base, override].find(isStackPolicy) ?? { ...mergeMaps(base, override, path), isAnchored: true };
};

const sources = ['file', 'environment', 'content'];
const makings = [...sources, 'driver', 'driver_opts'];

/**
 * Merges two definitions of a volume, secret or config. One file may create the object, and another may declare it
 * external. As with Docker, the later file decides, and keys that only the other kind needs are removed. `file`,
 * `environment` and `content` replace each other.
 */
const mergeDefinition: Rule = (base, override, path) => {
  if (base.kind !== 'map' || override.kind !== 'map') return isEmptyScalar(override) ? base : override;
  const says = (key: string): boolean => {
    const value = override.entries.get(key)?.value;
    return value !== undefined && !isEmptyScalar(value);
  };
  if (isExternal(base) && !says('external') && makings.some(says)) {
    const policies = [...base.entries].filter(([key]) =>
      ['x-backup', 'x-on-loss', 'x-shared', 'x-standby'].includes(key),
    );
    return mergeMaps({ ...override, entries: new Map(policies) }, override, path);
  }
  const entries = new Map(base.entries);
  const external = isExternal(override) ? [...makings, 'labels', 'template_driver'] : [];
  for (const key of sources.some(says) ? sources : external) entries.delete(key);
  if (override.entries.get('external')?.value.kind === 'map') entries.delete('name');
  return mergeMaps({ ...base, entries }, override, path);
};

function isExternal({ entries }: MapNode): boolean {
  const external = entries.get('external')?.value;
  return external?.kind === 'map' || isYes(textOf(external));
}

/** Returns a rule for lists in which a later item replaces the earlier item with the same identity. */
function matched(keyOf: (item: StackNode) => string | undefined, order?: (item: StackNode) => string | number): Rule {
  return (base, override) => {
    if (isEmptyScalar(override)) return base;
    const lists = [base, override].map((node) =>
      node.kind === 'scalar' ? [node] : node.kind === 'list' ? node.items : undefined,
    );
    const [was, is] = lists;
    if (!was || !is) return override;
    const items = new Map([...was, ...is].map((item, index) => [keyOf(item) ?? index, item]));
    const result = [...items.values()];
    if (order) result.sort((a, b) => compare(order(a), order(b)));
    return joined(base, result);
  };
}

function compare(a: string | number, b: string | number): number {
  return typeof a === 'number' && typeof b === 'number' ? a - b : compareText(String(a), String(b));
}

function textOf(node: StackNode | undefined): string | undefined {
  if (node?.kind !== 'scalar' || node.value === null) return undefined;
  return String(node.value);
}

function field(node: StackNode, key: string): string | undefined {
  return node.kind === 'map' ? textOf(node.entries.get(key)?.value) : undefined;
}

/**
 * Returns a function that finds an item's identity. In the long form, this is the field `key`. In the short form,
 * `parse` extracts it from the text.
 */
function keyOf(key: string, parse: (text: string) => string | undefined): (item: StackNode) => string | undefined {
  return (item) => {
    const text = textOf(item);
    return text === undefined ? field(item, key) : parse(text);
  };
}

const mountTarget = keyOf('target', (text) => {
  const volume = parseVolume(text);
  return 'error' in volume ? undefined : volume.target;
});

function mountPlace(item: StackNode): string | undefined {
  const target = mountTarget(item);
  return target === undefined ? undefined : cleanTarget(target);
}

function longPort(item: StackNode) {
  return {
    host_ip: field(item, 'host_ip'),
    published: field(item, 'published'),
    target: field(item, 'target'),
    protocol: field(item, 'protocol') ?? 'tcp',
  };
}

/** Identifies a port by its published port or, if it has none, by its port in the container. */
function portKey(item: StackNode): string | undefined {
  const ports = item.kind === 'map' ? [longPort(item)] : parsePort(textOf(item) ?? '');
  const [port, more] = 'error' in ports ? [] : ports;
  if (!port || more) return textOf(item);
  return `${port.host_ip ?? ''} ${port.published ?? `target ${port.target}`}/${port.protocol}`;
}

const samePorts = matched(portKey, (item) => Number(field(item, 'published') ?? 0));
const mergePorts: Rule = (base, override, path) => samePorts(eachPort(base), eachPort(override), path);

/** Splits port ranges in the short form, because a later file may change a single port. */
function eachPort(node: StackNode): StackNode {
  if (node.kind !== 'list') return node;
  const items = node.items.flatMap((item): StackNode[] => {
    const ports = item.kind === 'scalar' ? parsePort(textOf(item) ?? '') : [];
    if (item.kind !== 'scalar' || 'error' in ports || ports.length < 2) return [item];
    return ports.map(({ host_ip, published = '', target, protocol }) => {
      const address = host_ip === undefined ? '' : `[${host_ip}]:`;
      return { ...item, value: `${address}${published}:${target}/${protocol}` };
    });
  });
  return { ...node, items };
}

/** Returns the path where a secret or config is mounted. The default is the name of the secret or config. */
const grantTarget = (item: StackNode): string | undefined => {
  const target = field(item, 'target') ?? field(item, 'source') ?? textOf(item);
  return target?.replace(/^(\/run\/secrets)?\//, '');
};

/** Identifies subnets by family, because a network has at most one subnet of each. */
const subnetFamily = (item: StackNode): string | undefined => {
  const subnet = field(item, 'subnet');
  return subnet === undefined ? undefined : subnet.includes(':') ? 'IPv6' : 'IPv4';
};

/**
 * Resolves the path, because an extended service may come from another folder, where the same path means another file.
 */
const filePath = (item: StackNode): string | undefined => {
  const path = item.kind === 'map' ? field(item, 'path') : textOf(item);
  return path === undefined ? undefined : resolve(item.origin.folder, path);
};

const deviceTarget = keyOf('target', (text) => text.split(':')[1] ?? text);
const equals = /=/;
/** The merge rules by YAML path. The separator `/(?!)/` never matches, so the whole item is the key. */
const rules: ReadonlyMap<string, Rule> = new Map([
  ['networks.*.ipam.config', matched(subnetFamily)],
  ['networks.*.labels', keyed(equals)],
  ['volumes.*', mergeDefinition],
  ['secrets.*', mergeDefinition],
  ['configs.*', mergeDefinition],
  ['volumes.*.labels', keyed(equals)],
  ['x-backup', mergeStackBackup],
  ['volumes.*.x-backup', mergeBackup],
  ...['dump', 'load', 'ready', 'before', 'after'].map((key): [string, Rule] => [`volumes.*.x-backup.${key}`, replace]),
  ['secrets.*.labels', keyed(equals)],
  ['configs.*.labels', keyed(equals)],
  ...Object.entries<Rule>({
    annotations: keyed(equals),
    build: mergeBuild,
    'build.additional_contexts': keyed(equals),
    'build.args': keyed(equals),
    'build.extra_hosts': keyed(/[=:]/, alone, replace, together),
    'build.labels': keyed(equals),
    'build.secrets': matched(grantTarget),
    'build.ssh': keyed(equals),
    cap_add: matched(textOf),
    cap_drop: matched(textOf),
    command: replace,
    configs: matched(grantTarget),
    depends_on: keyed(/(?!)/, startedDependency, merge),
    'deploy.labels': keyed(equals),
    'deploy.x-pre-deploy': replace,
    'deploy.x-ready': mergeReady,
    'deploy.x-route': replaceUnlessEmpty,
    device_cgroup_rules: matched(textOf),
    devices: matched(deviceTarget),
    dns: matched(textOf),
    dns_opt: matched(textOf),
    dns_search: matched(textOf),
    entrypoint: replace,
    env_file: matched(filePath),
    environment: keyed(equals),
    expose: matched(textOf),
    extra_hosts: keyed(/[=:]/, alone, replace, together),
    group_add: matched(textOf),
    healthcheck: mergeHealthcheck,
    'healthcheck.test': replace,
    label_file: matched(filePath),
    labels: keyed(equals),
    links: matched(textOf),
    logging: mergeLogging,
    networks: keyed(/(?!)/, alone, merge),
    'networks.*.aliases': matched(textOf),
    ports: mergePorts,
    profiles: matched(textOf),
    secrets: matched(grantTarget),
    security_opt: matched(textOf),
    sysctls: keyed(equals),
    tmpfs: matched(keyOf('target', (text) => cleanTarget(text.split(':')[0] ?? ''))),
    ulimits: keyed(/(?!)/),
    volumes: matched(mountPlace, (item) => mountTarget(item) ?? ''),
    volumes_from: matched(textOf),
    'x-pre-deploy': replace,
    'x-ready': mergeReady,
    'x-route': replaceUnlessEmpty,
  }).map(([key, rule]): [string, Rule] => [`${servicePath}.${key}`, rule]),
]);
