/**
 * The top level of a stack file. Docker reference: Compose file version 3 (3.13 has the most keys); Compose
 * Specification.
 */
import { externalOrOwn } from './external.js';
import { network } from './networks.js';
import { config, secret, type Definition } from './objects.js';
import { either, empty, withFields, type Form } from './form.js';
import {
  accepting,
  entry,
  extensible,
  field,
  flag,
  ignored,
  invalid,
  isEmptyScalar,
  isTried,
  mapOf,
  mountedPath,
  mapOrPairs,
  sortedEntries,
  text,
  textOrNumber,
  unsupported,
  withEmpty,
  wrong,
} from './read.js';
import type { MapEntry, StackNode } from '../yaml/parse.js';
import type { Read, ReadContext, Reader } from './read.js';
import { includeField } from './reuse.js';
import { models, service, type ServiceConfig } from './service.js';
import { isStackPolicy, stackBackup, stackBackupField, type StackBackupConfig } from './stack-backup.js';
import { checkStrayPolicies } from './stray-policies.js';
import { backup, onLoss } from './volume-policy.js';

const projectFolder: Reader<string> = accepting(text.form, (node, context) => {
  const path = text(node, context);
  if (path === undefined) return undefined;
  if (path === '' || path.startsWith('~'))
    return invalid(node, context, 'write the path as the services do, such as "./data"');
  return mountedPath(path, node, context, true);
});

const volumeKeys = extensible({
  name: field(
    text,
    'The name on the nodes, which may be a template. Default: `STACK_KEY`, or the key alone if the volume is external.',
  ),
  driver: field(text, 'The volume driver of the engine. Default: `local`.'),
  driver_opts: field(mapOf(textOrNumber), 'Options of the driver.'),
  external: field(externalOrOwn, 'Uses a volume by its own name, without settings from the stack.'),
  labels: field(mapOrPairs(''), 'Labels of the volume.'),
  'x-backup': field(
    backup,
    'Backs up the volume to a target, encrypted, and only what is new. `false` leaves it out of the top-level `x-backup`.',
  ),
  'x-folder': field(
    projectFolder,
    'A relative path that services mount, such as `./data`. The other keys apply to the volume that holds it.',
  ),
  'x-on-loss': field(
    onLoss,
    'What a task does if the node with its data is lost: wait for it, restore the last backup on another node, or start there without its data. Default: `wait` with `x-backup` or `x-shared`, and otherwise the setting of the cluster.',
  ),
  'x-shared': field(
    flag,
    'Keeps all tasks that mount the volume on the node with its data, where they use one copy together. Otherwise replicas on different nodes each have their own.',
  ),
  'x-standby': field(
    flag,
    'Keeps a synchronous standby of the PostgreSQL in this volume on another node, and fails over to it by itself.',
  ),
  'x-cluster-spec': unsupported('cluster volumes are not available'),
});
type VolumeKeys = NonNullable<ReturnType<typeof volumeKeys>>;
export type VolumeConfig = Omit<VolumeKeys, 'external'> &
  Pick<VolumeKeys, 'x-backup' | 'x-folder' | 'x-on-loss' | 'x-shared' | 'x-standby'> & { external?: true };

const volume: Reader<VolumeConfig> = accepting(either(volumeKeys.form, empty), (node, context) => {
  if (isEmptyScalar(node)) return {};
  const read = volumeKeys(node, context);
  if (!read) return undefined;
  const { external: outside, name, ...own } = read;
  if (own['x-folder'] !== undefined && (own.driver ?? own.driver_opts ?? name?.includes('{{')))
    return invalid(node, context, 'a volume with "x-folder" has no driver, and no template in its name');
  if (!outside?.external) return withDevice({ ...(name !== undefined && { name }), ...own }, node, context);
  for (const key of ['driver', 'driver_opts', 'labels'] as const) {
    if (own[key])
      return invalid(
        node,
        context,
        `"external" and "${key}" exclude each other: the stack does not manage an external volume`,
      );
  }
  if (outside.name !== undefined && name !== undefined) {
    return invalid(node, context, '"external.name" and "name" exclude each other: use "name"');
  }
  const key = node.path.slice('volumes.'.length);
  return { name: name ?? outside.name ?? key, external: true, ...own };
});

/**
 * A local volume may bind a folder of its node through `driver_opts.device`. As for a bind mount, a relative path there
 * starts at the folder of the stack file. It is made absolute, since the engine accepts only absolute paths.
 */
function withDevice(volume: VolumeConfig, node: StackNode, context: ReadContext): VolumeConfig {
  const { driver = 'local', driver_opts = {} } = volume;
  const { device, o = '' } = driver_opts;
  const isFolder = driver === 'local' && device !== undefined && /(^|,)r?bind(,|$)/.test(o);
  if (!isFolder) return volume;
  const written = entry(entry(node, 'driver_opts'), 'device') ?? node;
  return { ...volume, driver_opts: { ...driver_opts, device: mountedPath(device, written, context) ?? device } };
}

const name = /^[a-zA-Z0-9._-]+$/;

const namedForm = (value: Form): Form => ({ kind: 'map', value, keys: name });

function named<T>(value: Reader<T>): Reader<Record<string, T>> {
  return accepting(namedForm(value.form), (node, context) => {
    if (node.kind !== 'map') return wrong(node, context, 'a mapping');
    for (const { key, keyAt } of sortedEntries(node)) {
      if (name.test(key)) continue;
      context.problems.add(
        'VALUE',
        keyAt,
        `${node.path}: "${key}" is not a name: letters, digits, ".", "_" and "-" are allowed`,
      );
    }
    return mapOf(value)(node, context);
  });
}

/**
 * Values that a service inherits with `extends` have the YAML path of the extended service. So an invalid `image` or
 * `build` is also recorded under the service's own path.
 */
const services: Reader<Record<string, ServiceConfig>> = accepting(namedForm(service.form), (node, context) => {
  const read = named(service)(node, context);
  for (const { key, value } of node.kind === 'map' ? node.entries.values() : []) {
    for (const made of ['image', 'build'])
      if (isTried(value, made, context)) context.refused.add(`${node.path}.${key}.${made}`);
  }
  return read;
});

/**
 * The version has no effect, so any is accepted. If Docker would refuse it, the newest version that Docker reads
 * replaces it.
 */
const version: Reader<string> = accepting(textOrNumber.form, (node, context) => {
  const value = textOrNumber(node, context);
  return value === undefined || /^3\.(\d|1[0-3])$/.test(value) ? value : '3.13';
});

function definitions(kind: Definition) {
  return accepting(namedForm(kind.form), (node, context) =>
    named(accepting(kind.form, kind.within(node)))(node, context),
  );
}

const fields = {
  version: ignored(version, 'There is only one format, so any version is accepted.'),
  name: field(text, 'The name of the stack, unless the command or `$COMPOSE_PROJECT_NAME` gives one.'),
  services: field(withEmpty(services), 'The services, by name.'),
  networks: field(named(network), 'The networks that services can join.'),
  volumes: field(
    named(volume),
    'The named volumes that services can mount. The data of a local volume is on one node.',
  ),
  models,
  secrets: field(definitions(secret), 'Confidential files that services can get.'),
  configs: field(definitions(config), 'Other files that services can get.'),
};
const topKeys = extensible(fields);

export const stackFileForm = withFields(topKeys.form, { include: includeField, 'x-backup': stackBackupField });

/** Reads a whole stack file. */
export const stackFile: Read<NonNullable<ReturnType<typeof topKeys>> & { backup?: StackBackupConfig }> = (
  node,
  context,
) => {
  if (node.kind !== 'map') return topKeys(node, context);
  checkStrayPolicies(node, context);
  // The first Compose files had their services at the top level. In newer files, services end up there if their
  // indentation is missing.
  const isStray = ({ key, value }: MapEntry): boolean =>
    !Object.hasOwn(fields, key) &&
    !key.startsWith('x-') &&
    value.kind === 'map' &&
    (value.entries.has('image') || value.entries.has('build'));
  const entries = [...node.entries].filter(([, entry]) => !isStray(entry));
  for (const { key, keyAt } of [...node.entries.values()].filter(isStray)) {
    const where = 'write it under the top-level key "services", and indented';
    context.problems.add('UNKNOWN_KEY', keyAt, `"${key}" looks like a service: ${where}`);
  }
  const policy = entries.find(([key, { value }]) => key === 'x-backup' && isStackPolicy(value));
  const read = topKeys({ ...node, entries: new Map(entries.filter((one) => one !== policy)) }, context);
  const whole = policy && stackBackup(policy[1].value, context);
  return read && { ...read, ...(whole && { backup: whole }) };
};
