/**
 * Merges the YAML trees of two Compose files: the later tree overrides and extends the earlier tree (Compose
 * Specification, "Merge"). Scalars are replaced, mappings are merged key by key, and lists are concatenated. List items
 * with an identity (a variable, a port, a mount) are matched by that identity, in both the short and the long form.
 * Trees are merged before any value is read. So every value keeps its source position, and zero, false and empty values
 * override like any other.
 */
import { listOtherMethodsKeys } from '../../model/volume/methods/table.js';
import { resolve } from 'node:path';
import { isStackPolicy } from '../schema/stack-backup.js';
import {
  mapChildren,
  type ListNode,
  type MapEntry,
  type MapNode,
  type ScalarNode,
  type StackNode,
} from '../yaml/parse.js';
import { alignExtensionKeys } from '../schema/extension-keys.js';
import { compareText, isEmptyScalar, isYes } from '../schema/read.js';
import { normalizeTarget, parsePort, parseVolume } from '../schema/short-forms.js';

/** Merges two files. */
export function mergeFiles(base: MapNode, override: MapNode): MapNode {
  return mergeMaps(base, override, '');
}

/** Merges two definitions of a service. */
export function mergeServices(base: MapNode, override: MapNode): MapNode {
  return mergeMaps(base, override, SERVICE_PATH);
}

/** Merges two definitions of a resource. `section`: its top-level key. */
export function mergeResources(section: string, base: StackNode, override: StackNode): StackNode {
  return merge(base, override, `${section}.*`);
}

/** Removes values with the tag `!reset`, after the last merge. */
export function removeResetValues<N extends StackNode>(node: N): N;
export function removeResetValues(node: StackNode): StackNode {
  if (node.kind === 'scalar') return node;
  return mapChildren(node, (child) => (child.tag === 'reset' ? undefined : removeResetValues(child)));
}

const SERVICE_PATH = 'services.*';
const NAMED_SECTIONS = new Set(['services', 'volumes', 'secrets', 'configs', 'networks']);

type MergeRule = (base: StackNode, override: StackNode, path: string) => StackNode;

function merge(base: StackNode, override: StackNode, path: string): StackNode {
  if (base === override) return base; // both files include this node
  if (override.tag !== undefined || base.tag === 'reset') return override;
  return (MERGE_RULES.get(path) ?? mergeByKind)(base, override, path);
}

function mergeByKind(base: StackNode, override: StackNode, path: string): StackNode {
  if (isEmptyScalar(override)) return base;
  if (base.kind === 'map' && override.kind === 'map') return mergeMaps(base, override, path);
  // If both files include the same third file, its items are the same objects in both lists.
  if (base.kind === 'list' && override.kind === 'list')
    return createList(base, [...new Set([...base.items, ...override.items])]);
  return override;
}

function mergeMaps(base: MapNode, override: MapNode, path: string): MapNode {
  const entries = new Map((path === SERVICE_PATH ? alignExtensionKeys(override, base) : base).entries);
  for (const [key, entry] of override.entries) {
    const earlier = entries.get(key);
    const childPath = NAMED_SECTIONS.has(path) ? `${path}.*` : path === '' ? key : `${path}.${key}`;
    entries.set(key, earlier ? { ...entry, value: merge(earlier.value, entry.value, childPath) } : entry);
  }
  return { ...withoutTag(base), entries };
}

/**
 * Returns a list with the source position of `base`: its place in the file (`at`), its YAML path, and the file that it
 * comes from (`origin`).
 */
function createList(base: StackNode, items: StackNode[]): ListNode {
  const { at, path, origin } = base;
  return { kind: 'list', at, path, origin, items };
}

function withoutTag<N extends StackNode>(node: N): N {
  const copy = { ...node };
  delete copy.tag;
  return copy;
}

const replace: MergeRule = (_base, override) => override;
const replaceUnlessEmpty: MergeRule = (base, override) => (isEmptyScalar(override) ? base : override);

/**
 * Returns a rule for mappings that may also be written as lists of "key=value". `toDefaultValue` gives the value of an
 * item without a separator. `mergeDuplicate` combines the values if a list has a key twice.
 */
function mergeAsMapping(
  separator: RegExp,
  toDefaultValue: (item: ScalarNode) => StackNode = toNullValue,
  mergeValue: MergeRule = replace,
  mergeDuplicate: MergeRule = replace,
): MergeRule {
  return (base, override, path) => {
    if (isEmptyScalar(override)) return base;
    const [baseValue, overrideValue] = [base, override].map((node) =>
      toMapNode(node, separator, toDefaultValue, mergeDuplicate),
    );
    if (!baseValue || !overrideValue) return override;
    const entries = new Map(baseValue.entries);
    for (const [key, entry] of overrideValue.entries) {
      const earlier = entries.get(key)?.value;
      const shouldMerge = earlier && entry.value.tag === undefined && earlier.tag === undefined;
      entries.set(key, shouldMerge ? { ...entry, value: mergeValue(earlier, entry.value, `${path}.*`) } : entry);
    }
    return { ...withoutTag(baseValue), entries };
  };
}

const toNullValue = (item: ScalarNode): ScalarNode => ({ ...item, value: null });

/** Keeps both values, because a host may have several addresses. */
const keepBoth: MergeRule = (earlier, later) =>
  createList(later, [...(earlier.kind === 'list' ? earlier.items : [earlier]), later]);

function toMapNode(
  node: StackNode,
  separator: RegExp,
  toDefaultValue: (item: ScalarNode) => StackNode,
  mergeDuplicate: MergeRule,
): MapNode | undefined {
  if (node.kind === 'map') return node;
  if (node.kind === 'scalar') return undefined;
  const entries = new Map<string, MapEntry>();
  for (const item of node.items) {
    const text = item.kind === 'scalar' && typeof item.value === 'string' ? item.value : undefined;
    if (item.kind !== 'scalar' || text === undefined) return undefined;
    const split = separator.exec(text);
    const key = split ? text.slice(0, split.index) : text;
    const value = split ? { ...item, value: text.slice(split.index + split[0].length) } : toDefaultValue(item);
    const earlier = entries.get(key)?.value;
    entries.set(key, { key, keyAt: item.at, value: earlier ? mergeDuplicate(earlier, value, node.path) : value });
  }
  const { at, path, origin } = node;
  return { kind: 'map', at, path, origin, entries };
}

/** Converts a dependency from the short form (Compose Specification, depends_on). */
function toStartedDependency(item: ScalarNode): MapNode {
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
const mergeLogging: MergeRule = (base, override, path) => {
  if (base.kind !== 'map' || override.kind !== 'map') return isEmptyScalar(override) ? base : override;
  const [baseValue, overrideValue] = [base, override].map((node) => getText(node.entries.get('driver')?.value));
  return baseValue !== undefined && overrideValue !== undefined && baseValue !== overrideValue
    ? override
    : mergeMaps(base, override, path);
};

/** `disable: true` and `test` exclude each other, so the later file's choice applies. */
const mergeHealthcheck: MergeRule = (base, override, path) => {
  if (base.kind !== 'map' || override.kind !== 'map') return isEmptyScalar(override) ? base : override;
  const entries = new Map(base.entries);
  const test = override.entries.get('test')?.value;
  if (isYes(getFieldText(override, 'disable'))) entries.delete('test');
  else if (test && !isEmptyScalar(test)) entries.delete('disable');
  return mergeMaps({ ...base, entries }, override, path);
};

/**
 * In `x-ready` (a readiness check), `path` and `command` replace each other. The short form sets `path`, and keeps the
 * other settings.
 */
const mergeReady: MergeRule = (base, override, path) => {
  if (isEmptyScalar(override)) return base;
  const [earlier, later] = [base, override].map((node) => toLongForm(node, 'path'));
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
const mergeBuild: MergeRule = (base, override, path) => {
  if (isEmptyScalar(override)) return base;
  const [earlier, later] = [base, override].map((node) => toLongForm(node, 'context'));
  if (earlier?.kind !== 'map' || later?.kind !== 'map') return override;
  const entries = new Map(earlier.entries);
  if (later.entries.has('dockerfile')) entries.delete('dockerfile_inline');
  if (later.entries.has('dockerfile_inline')) entries.delete('dockerfile');
  return mergeMaps({ ...earlier, entries }, later, path);
};

/** Converts a scalar to a mapping that has the scalar under `key`. */
function toLongForm(node: StackNode, key: string): StackNode {
  if (node.kind !== 'scalar' || !node.value) return node;
  const { at, origin, path } = node;
  return { kind: 'map', at, origin, path, entries: new Map([[key, { key, keyAt: at, value: node }]]) };
}

/**
 * Merges a volume's `x-backup`, its backup policy. If the override sets `method` (how the data is read, such as by a
 * database dump), drops the inherited keys that belong to other methods.
 */
const mergeBackup: MergeRule = (base, override, path) => {
  if (base.kind !== 'map' || override.kind !== 'map') return isEmptyScalar(override) ? base : override;
  const entries = new Map(base.entries);
  const method = getFieldText(override, 'method');
  if (method !== undefined) for (const { key } of listOtherMethodsKeys(method)) entries.delete(key);
  return mergeMaps({ ...base, entries }, override, path);
};

/**
 * Merges the top-level `x-backup`. It is either the stack's backup policy, or only a YAML template that has an anchor
 * for reuse elsewhere. A template in one file must neither change the policy in another file, nor become a policy.
 */
const mergeStackBackup: MergeRule = (base, override, path) => {
  if (base.kind !== 'map' || override.kind !== 'map' || !(base.isAnchored ?? override.isAnchored))
    return mergeByKind(base, override, path);
  return [base, override].find(isStackPolicy) ?? { ...mergeMaps(base, override, path), isAnchored: true };
};

const CONTENT_KEYS = ['file', 'environment', 'content'];
const CREATION_KEYS = [...CONTENT_KEYS, 'driver', 'driver_opts'];

/**
 * Merges two definitions of a volume, secret or config. One file may create the object, and another may declare it
 * external. As with Docker, the later file decides, and keys that only the other kind needs are removed. `file`,
 * `environment` and `content` replace each other. A volume's "x-" keys for its backups, failover and sharing are kept.
 */
const mergeDefinition: MergeRule = (base, override, path) => {
  if (base.kind !== 'map' || override.kind !== 'map') return isEmptyScalar(override) ? base : override;
  const isOverridden = (key: string): boolean => {
    const value = override.entries.get(key)?.value;
    return value !== undefined && !isEmptyScalar(value);
  };
  if (isExternal(base) && !isOverridden('external') && CREATION_KEYS.some(isOverridden)) {
    const policies = [...base.entries].filter(([key]) =>
      ['x-backup', 'x-on-loss', 'x-shared', 'x-standby'].includes(key),
    );
    return mergeMaps({ ...override, entries: new Map(policies) }, override, path);
  }
  const entries = new Map(base.entries);
  const keysInvalidIfExternal = isExternal(override) ? [...CREATION_KEYS, 'labels', 'template_driver'] : [];
  for (const key of CONTENT_KEYS.some(isOverridden) ? CONTENT_KEYS : keysInvalidIfExternal) entries.delete(key);
  if (override.entries.get('external')?.value.kind === 'map') entries.delete('name');
  return mergeMaps({ ...base, entries }, override, path);
};

function isExternal({ entries }: MapNode): boolean {
  const external = entries.get('external')?.value;
  return external?.kind === 'map' || isYes(getText(external));
}

/** Returns a rule for lists in which a later item replaces the earlier item with the same identity. */
function mergeByIdentity(
  getIdentity: (item: StackNode) => string | undefined,
  getSortKey?: (item: StackNode) => string | number,
): MergeRule {
  return (base, override) => {
    if (isEmptyScalar(override)) return base;
    const lists = [base, override].map((node) =>
      node.kind === 'scalar' ? [node] : node.kind === 'list' ? node.items : undefined,
    );
    const [baseValue, overrideValue] = lists;
    if (!baseValue || !overrideValue) return override;
    const items = new Map([...baseValue, ...overrideValue].map((item, index) => [getIdentity(item) ?? index, item]));
    const result = [...items.values()];
    if (getSortKey) result.sort((a, b) => compare(getSortKey(a), getSortKey(b)));
    return createList(base, result);
  };
}

function compare(a: string | number, b: string | number): number {
  return typeof a === 'number' && typeof b === 'number' ? a - b : compareText(String(a), String(b));
}

function getText(node: StackNode | undefined): string | undefined {
  if (node?.kind !== 'scalar' || node.value === null) return undefined;
  return String(node.value);
}

function getFieldText(node: StackNode, key: string): string | undefined {
  return node.kind === 'map' ? getText(node.entries.get(key)?.value) : undefined;
}

/**
 * Returns a function that finds an item's identity. In the long form, this is the field `key`. In the short form,
 * `parse` extracts it from the text.
 */
function createIdentityGetter(
  key: string,
  parse: (text: string) => string | undefined,
): (item: StackNode) => string | undefined {
  return (item) => {
    const text = getText(item);
    return text === undefined ? getFieldText(item, key) : parse(text);
  };
}

const getMountTarget = createIdentityGetter('target', (text) => {
  const volume = parseVolume(text);
  return 'error' in volume ? undefined : volume.target;
});

function getMountIdentity(item: StackNode): string | undefined {
  const target = getMountTarget(item);
  return target === undefined ? undefined : normalizeTarget(target);
}

function readLongPort(item: StackNode) {
  return {
    host_ip: getFieldText(item, 'host_ip'),
    published: getFieldText(item, 'published'),
    target: getFieldText(item, 'target'),
    protocol: getFieldText(item, 'protocol') ?? 'tcp',
  };
}

/** Identifies a port by its published port or, if it has none, by its port in the container. */
function getPortIdentity(item: StackNode): string | undefined {
  const ports = item.kind === 'map' ? [readLongPort(item)] : parsePort(getText(item) ?? '');
  const [port, secondPort] = 'error' in ports ? [] : ports;
  if (!port || secondPort) return getText(item);
  return `${port.host_ip ?? ''} ${port.published ?? `target ${port.target}`}/${port.protocol}`;
}

const mergeSinglePorts = mergeByIdentity(getPortIdentity, (item) => Number(getFieldText(item, 'published') ?? 0));
const mergePorts: MergeRule = (base, override, path) =>
  mergeSinglePorts(expandPortRanges(base), expandPortRanges(override), path);

/** Splits port ranges in the short form, because a later file may change a single port. */
function expandPortRanges(node: StackNode): StackNode {
  if (node.kind !== 'list') return node;
  const items = node.items.flatMap((item): StackNode[] => {
    const ports = item.kind === 'scalar' ? parsePort(getText(item) ?? '') : [];
    if (item.kind !== 'scalar' || 'error' in ports || ports.length < 2) return [item];
    return ports.map(({ host_ip, published = '', target, protocol }) => {
      const address = host_ip === undefined ? '' : `[${host_ip}]:`;
      return { ...item, value: `${address}${published}:${target}/${protocol}` };
    });
  });
  return { ...node, items };
}

/** Returns the path where a secret or config is mounted. The default is the name of the secret or config. */
const getSecretOrConfigTarget = (item: StackNode): string | undefined => {
  const target = getFieldText(item, 'target') ?? getFieldText(item, 'source') ?? getText(item);
  return target?.replace(/^(\/run\/secrets)?\//, '');
};

/** Identifies subnets by family, because a network has at most one subnet of each. */
const getSubnetFamily = (item: StackNode): string | undefined => {
  const subnet = getFieldText(item, 'subnet');
  return subnet === undefined ? undefined : subnet.includes(':') ? 'IPv6' : 'IPv4';
};

/**
 * Resolves the path, because an extended service may come from another folder, where the same path means another file.
 */
const getFilePath = (item: StackNode): string | undefined => {
  const path = item.kind === 'map' ? getFieldText(item, 'path') : getText(item);
  return path === undefined ? undefined : resolve(item.origin.folder, path);
};

const getDeviceTarget = createIdentityGetter('target', (text) => text.split(':')[1] ?? text);
const EQUALS = /=/;
/** The merge rules by YAML path. The separator `/(?!)/` never matches, so the whole item is the key. */
const MERGE_RULES: ReadonlyMap<string, MergeRule> = new Map([
  ['networks.*.ipam.config', mergeByIdentity(getSubnetFamily)],
  ['networks.*.labels', mergeAsMapping(EQUALS)],
  ['volumes.*', mergeDefinition],
  ['secrets.*', mergeDefinition],
  ['configs.*', mergeDefinition],
  ['volumes.*.labels', mergeAsMapping(EQUALS)],
  ['x-backup', mergeStackBackup],
  ['volumes.*.x-backup', mergeBackup],
  ...['dump', 'load', 'ready', 'before', 'after'].map((key): [string, MergeRule] => [
    `volumes.*.x-backup.${key}`,
    replace,
  ]),
  ['secrets.*.labels', mergeAsMapping(EQUALS)],
  ['configs.*.labels', mergeAsMapping(EQUALS)],
  ...Object.entries<MergeRule>({
    annotations: mergeAsMapping(EQUALS),
    build: mergeBuild,
    'build.additional_contexts': mergeAsMapping(EQUALS),
    'build.args': mergeAsMapping(EQUALS),
    'build.extra_hosts': mergeAsMapping(/[=:]/, toNullValue, replace, keepBoth),
    'build.labels': mergeAsMapping(EQUALS),
    'build.secrets': mergeByIdentity(getSecretOrConfigTarget),
    'build.ssh': mergeAsMapping(EQUALS),
    cap_add: mergeByIdentity(getText),
    cap_drop: mergeByIdentity(getText),
    command: replace,
    configs: mergeByIdentity(getSecretOrConfigTarget),
    depends_on: mergeAsMapping(/(?!)/, toStartedDependency, merge),
    'deploy.labels': mergeAsMapping(EQUALS),
    'deploy.x-pre-deploy': replace,
    'deploy.x-ready': mergeReady,
    'deploy.x-route': replaceUnlessEmpty,
    device_cgroup_rules: mergeByIdentity(getText),
    devices: mergeByIdentity(getDeviceTarget),
    dns: mergeByIdentity(getText),
    dns_opt: mergeByIdentity(getText),
    dns_search: mergeByIdentity(getText),
    entrypoint: replace,
    env_file: mergeByIdentity(getFilePath),
    environment: mergeAsMapping(EQUALS),
    expose: mergeByIdentity(getText),
    extra_hosts: mergeAsMapping(/[=:]/, toNullValue, replace, keepBoth),
    group_add: mergeByIdentity(getText),
    healthcheck: mergeHealthcheck,
    'healthcheck.test': replace,
    label_file: mergeByIdentity(getFilePath),
    labels: mergeAsMapping(EQUALS),
    links: mergeByIdentity(getText),
    logging: mergeLogging,
    networks: mergeAsMapping(/(?!)/, toNullValue, merge),
    'networks.*.aliases': mergeByIdentity(getText),
    ports: mergePorts,
    profiles: mergeByIdentity(getText),
    secrets: mergeByIdentity(getSecretOrConfigTarget),
    security_opt: mergeByIdentity(getText),
    sysctls: mergeAsMapping(EQUALS),
    tmpfs: mergeByIdentity(createIdentityGetter('target', (text) => normalizeTarget(text.split(':')[0] ?? ''))),
    ulimits: mergeAsMapping(/(?!)/),
    volumes: mergeByIdentity(getMountIdentity, (item) => getMountTarget(item) ?? ''),
    volumes_from: mergeByIdentity(getText),
    'x-pre-deploy': replace,
    'x-ready': mergeReady,
    'x-route': replaceUnlessEmpty,
  }).map(([key, rule]): [string, MergeRule] => [`${SERVICE_PATH}.${key}`, rule]),
]);
