/**
 * The schema of the top level of a stack file. A reader turns a YAML node into a value, or reports a problem and
 * returns undefined. Its `form` describes the accepted syntax, and an `extensible` record also keeps its "x-" keys.
 * `context.refused` has the YAML paths with a reported problem. Docker reference: Compose file version 3 (3.13 has the
 * most keys); Compose Specification.
 */
import { externalOption } from './external.js';
import { network } from './networks.js';
import { config, secret, type ObjectDefinitionSchema } from './objects.js';
import { either, empty, withFields, type ValueForm } from './form.js';
import {
  defineReader,
  findChild,
  extensible,
  field,
  flag,
  withZero,
  ignored,
  reportInvalid,
  isEmptyScalar,
  hasReportedProblem,
  mapOf,
  toMountPath,
  mapOrPairs,
  getSortedEntries,
  text,
  textOrNumber,
  unsupported,
  withEmpty,
  reportWrongType,
} from './read.js';
import type { MapEntry, StackNode } from '../yaml/parse.js';
import type { ReadFunction, ReadContext, ValueReader } from './read.js';
import { includeField } from './reuse.js';
import { models, service, type ServiceConfig } from './service.js';
import { isStackPolicy, stackBackup, stackBackupField, type StackBackupConfig } from './stack-backup.js';
import { checkStrayPolicies } from './stray-policies.js';
import { backup, onLoss } from './volume-policy.js';

/**
 * Reads a volume's `x-folder`: a folder beside the stack file, whose files the volume holds. The argument `true` says
 * that a deploy uploads this path, so the nodes need not have it.
 */
const projectFolder: ValueReader<string> = defineReader(text.form, (node, context) => {
  const path = text(node, context);
  if (path === undefined) return undefined;
  if (path === '' || path.startsWith('~'))
    return reportInvalid(node, context, 'write the path as the services do, such as "./data"');
  return toMountPath(path, node, context, true);
});

const volumeKeys = extensible({
  name: field(
    text,
    'The name on the nodes, which may be a template. Default: `STACK_KEY`, or the key alone if the volume is external.',
  ),
  driver: field(text, 'The volume driver of the engine. Default: `local`.'),
  driver_opts: field(mapOf(textOrNumber), 'Options of the driver.'),
  external: field(externalOption, 'Uses a volume by its own name, without settings from the stack.'),
  labels: field(mapOrPairs(''), 'Labels of the volume.'),
  'x-backup': field(
    backup,
    'Backs up the volume to a target, encrypted, and only what is new. `false` leaves it out of the backups of its stack.',
  ),
  'x-folder': field(
    projectFolder,
    'A relative path that services mount, such as `./data`. The other keys apply to the volume that holds it.',
  ),
  'x-on-loss': field(
    onLoss,
    'What a task does if the node with its data is lost: wait for it, restore the last backup on another node, or start there without its data (on shared storage, with it). Default: `wait` with `x-backup` or for a shared volume, and otherwise the setting of the cluster.',
  ),
  'x-shared': field(
    withZero(flag),
    '`false` gives each replica the copy of its own node. `true` keeps all tasks on the node with the data, also if they have had separate copies. Default: replicas share the volume, unless it is for logs, caches or sessions, or the file spreads them.',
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

const volume: ValueReader<VolumeConfig> = defineReader(either(volumeKeys.form, empty), (node, context) => {
  if (isEmptyScalar(node)) return {};
  const parsed = volumeKeys(node, context);
  if (!parsed) return undefined;
  const { external: externalInfo, name, ...settings } = parsed;
  if (settings['x-folder'] !== undefined && (settings.driver ?? settings.driver_opts ?? name?.includes('{{')))
    return reportInvalid(node, context, 'a volume with "x-folder" has no driver, and no template in its name');
  if (!externalInfo?.external)
    return withAbsoluteDevice({ ...(name !== undefined && { name }), ...settings }, node, context);
  for (const key of ['driver', 'driver_opts', 'labels'] as const) {
    if (settings[key])
      return reportInvalid(
        node,
        context,
        `"external" and "${key}" exclude each other: the stack does not manage an external volume`,
      );
  }
  if (externalInfo.name !== undefined && name !== undefined) {
    return reportInvalid(node, context, '"external.name" and "name" exclude each other: use "name"');
  }
  const key = node.path.slice('volumes.'.length);
  return { name: name ?? externalInfo.name ?? key, external: true, ...settings };
});

/**
 * A local volume may bind a folder of its node through `driver_opts.device`. As for a bind mount, a relative path there
 * starts at the folder of the stack file. It is made absolute, since the engine accepts only absolute paths.
 */
function withAbsoluteDevice(volume: VolumeConfig, node: StackNode, context: ReadContext): VolumeConfig {
  const { driver = 'local', driver_opts = {} } = volume;
  const { device, o = '' } = driver_opts;
  const isFolder = driver === 'local' && device !== undefined && /(^|,)r?bind(,|$)/.test(o);
  if (!isFolder) return volume;
  const deviceNode = findChild(findChild(node, 'driver_opts'), 'device') ?? node;
  return { ...volume, driver_opts: { ...driver_opts, device: toMountPath(device, deviceNode, context) ?? device } };
}

const NAME_PATTERN = /^[a-zA-Z0-9._-]+$/;

const namedForm = (value: ValueForm): ValueForm => ({ kind: 'map', value, keys: NAME_PATTERN });

function mapOfNamed<T>(value: ValueReader<T>): ValueReader<Record<string, T>> {
  return defineReader(namedForm(value.form), (node, context) => {
    if (node.kind !== 'map') return reportWrongType(node, context, 'a mapping');
    for (const { key, keyAt } of getSortedEntries(node)) {
      if (NAME_PATTERN.test(key)) continue;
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
 * Reads the services. A value that a service inherits with `extends` has the YAML path of the extended service, so its
 * problem is recorded there. An invalid `image` or `build` is also recorded under the inheriting service, so that later
 * checks do not report it as missing.
 */
const services: ValueReader<Record<string, ServiceConfig>> = defineReader(namedForm(service.form), (node, context) => {
  const parsed = mapOfNamed(service)(node, context);
  for (const { key, value } of node.kind === 'map' ? node.entries.values() : []) {
    for (const imageKey of ['image', 'build'])
      if (hasReportedProblem(value, imageKey, context)) context.refused.add(`${node.path}.${key}.${imageKey}`);
  }
  return parsed;
});

/**
 * The version has no effect, so any is accepted. If Docker would refuse it, the newest version that Docker reads
 * replaces it.
 */
const version: ValueReader<string> = defineReader(textOrNumber.form, (node, context) => {
  const value = textOrNumber(node, context);
  return value === undefined || /^3\.(\d|1[0-3])$/.test(value) ? value : '3.13';
});

function createSectionReader(schema: ObjectDefinitionSchema) {
  return defineReader(namedForm(schema.form), (node, context) =>
    mapOfNamed(defineReader(schema.form, schema.within(node)))(node, context),
  );
}

const fields = {
  version: ignored(version, 'There is only one format, so any version is accepted.'),
  name: field(text, 'The name of the stack, unless the command or `$COMPOSE_PROJECT_NAME` gives one.'),
  services: field(withEmpty(services), 'The services, by name.'),
  networks: field(mapOfNamed(network), 'The networks that services can join.'),
  volumes: field(
    mapOfNamed(volume),
    'The named volumes that services can mount. The data of a local volume is on one node.',
  ),
  models,
  secrets: field(createSectionReader(secret), 'Confidential files that services can get.'),
  configs: field(createSectionReader(config), 'Other files that services can get.'),
};
const topLevelKeys = extensible(fields);

export const stackFileForm = withFields(topLevelKeys.form, { include: includeField, 'x-backup': stackBackupField });

/**
 * Reads a whole stack file. Also reports services, and volume keys such as `x-backup`, that are in the wrong place
 * ("stray"). A top-level `x-backup` is the backup policy of the whole stack, unless it is only a YAML template for
 * reuse.
 */
export const stackFile: ReadFunction<NonNullable<ReturnType<typeof topLevelKeys>> & { backup?: StackBackupConfig }> = (
  node,
  context,
) => {
  if (node.kind !== 'map') return topLevelKeys(node, context);
  checkStrayPolicies(node, context);
  // The first Compose files had their services at the top level. In newer files, services end up there if their
  // indentation is missing.
  const isStrayService = ({ key, value }: MapEntry): boolean =>
    !Object.hasOwn(fields, key) &&
    !key.startsWith('x-') &&
    value.kind === 'map' &&
    (value.entries.has('image') || value.entries.has('build'));
  const entries = [...node.entries].filter(([, entry]) => !isStrayService(entry));
  for (const { key, keyAt } of [...node.entries.values()].filter(isStrayService)) {
    const remedy = 'write it under the top-level key "services", and indented';
    context.problems.add('UNKNOWN_KEY', keyAt, `"${key}" looks like a service: ${remedy}`);
  }
  const policy = entries.find(([key, { value }]) => key === 'x-backup' && isStackPolicy(value));
  const parsed = topLevelKeys({ ...node, entries: new Map(entries.filter((item) => item !== policy)) }, context);
  const backupPolicy = policy && stackBackup(policy[1].value, context);
  return parsed && { ...parsed, ...(backupPolicy && { backup: backupPolicy }) };
};
