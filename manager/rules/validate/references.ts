import { posix } from 'node:path';
import { pluralize } from '../../../lib/format.js';
import { listSecretRefs } from '../../../model/route/secrets.js';
import type { Config, ContainerSpec, FileTarget, Secret, Service } from '../../../proto/types.js';
import { isPayloadRemoved, usesObject, type PayloadObjectKind } from '../../store/references.js';
import type { StoreView } from '../../store/types.js';
import { specError } from './errors.js';

/** The folder for relative targets (Docker reference, docker service create --secret and --config). */
const BASE_FOLDERS = { secret: '/run/secrets', config: '/' } as const;

interface SecretOrConfigReference {
  kind: keyof typeof BASE_FOLDERS;
  id: string;
  name: string;
  file?: FileTarget | null;
  runtime?: object | null;
}

/**
 * Checks references to secrets and configs without the store. Throws if a reference is incomplete, or if two have the
 * same target path.
 */
export function checkReferences(container: ContainerSpec): void {
  const references: SecretOrConfigReference[] = [
    ...container.secrets.map((ref) => ({ ...ref, kind: 'secret' as const, id: ref.secret_id, name: ref.secret_name })),
    ...container.configs.map((ref) => ({ ...ref, kind: 'config' as const, id: ref.config_id, name: ref.config_name })),
  ];
  const usersByPath = new Map<string, { kind: string; name: string }>();
  for (const { target } of container.mounts)
    usersByPath.set(posix.resolve('/', target), { kind: 'mount', name: target });
  for (const reference of references) {
    checkComplete(reference);
    const { kind, name, file } = reference;
    if (!file) continue;
    checkFile(kind, name, file);
    const path = posix.resolve(BASE_FOLDERS[kind], file.name);
    const other = usersByPath.get(path);
    if (other) {
      const both =
        other.kind === kind
          ? `${kind} references '${other.name}' and '${name}'`
          : `${other.kind} '${other.name}' and ${kind} '${name}'`;
      throw specError(`${both} have a conflicting target: '${file.name}'`);
    }
    usersByPath.set(path, reference);
  }
}

function checkComplete({ kind, id, name, file, runtime }: SecretOrConfigReference): void {
  if (id === '' || name === '') throw specError(`malformed ${kind} reference`);
  if (!file && !runtime) throw specError(`malformed ${kind} reference, no target provided`);
  if (file?.name === '') throw specError(`malformed file ${kind} reference, invalid target file name provided`);
}

/** Highest id of a user or group. The next one is -1 for the kernel, and makes chown(2) change nothing. */
const ID_MAX = 2 ** 32 - 2;

/** Uid and gid must be numbers. A name would have to be resolved in a container that does not exist yet. */
function checkFile(kind: string, name: string, file: FileTarget): void {
  if (file.name.split('/').includes('..'))
    throw specError(`${kind} ${name}: target '${file.name}' must not have ".." in it`);
  for (const [what, value] of [
    ['uid', file.uid],
    ['gid', file.gid],
  ] as const) {
    if (!/^\d*$/.test(value)) throw specError(`${kind} ${name}: ${what} '${value}' must be a number`);
    if (Number(value) > ID_MAX) throw specError(`${kind} ${name}: ${what} '${value}' must be at most ${ID_MAX}`);
  }
  if (file.mode > 0o7777)
    throw specError(`${kind} ${name}: mode 0${file.mode.toString(8)} must be permission bits, as in 0444`);
}

/**
 * Throws unless each reference matches a stored secret or config, by both id and name. After a rollback, a service may
 * refer to one that a user has removed. That reference is accepted (`isPayloadRemoved`; a "payload" is a secret or
 * config). Otherwise every change of the service would be rejected.
 */
export function checkReferencesExist(view: StoreView, { id, spec }: Pick<Service, 'id' | 'spec'>): void {
  const { configs } = spec.task_template.container_spec;
  const stored = view.services.get(id);
  const isMissing = (kind: PayloadObjectKind, secretOrConfig: Secret | Config | undefined, name: string): boolean =>
    secretOrConfig?.spec.name !== name &&
    !(secretOrConfig && isPayloadRemoved(secretOrConfig) && stored && usesObject(stored, kind, secretOrConfig.id));
  const missingSecrets = listSecretRefs(spec).filter((ref) =>
    isMissing('secret', view.secrets.get(ref.secret_id), ref.secret_name),
  );
  throwIfMissing('secret', [...new Set(missingSecrets.map((ref) => ref.secret_name))]);
  const missingConfigs = configs.filter((ref) => isMissing('config', view.configs.get(ref.config_id), ref.config_name));
  throwIfMissing(
    'config',
    missingConfigs.map((ref) => ref.config_name),
  );
}

function throwIfMissing(kind: 'secret' | 'config', names: readonly string[]): void {
  if (names.length > 0) throw specError(`${pluralize(names.length, kind)} not found: ${names.join(', ')}`);
}
