import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { pluralize } from '../../../lib/format.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { formatShortList } from '../../../lib/short-list.js';
import { computeNextScheduledTime } from '../../../model/service/schedule.js';
import { findWrittenBackupPolicy, specUsesBackupTarget } from '../../../model/stack/backup.js';
import { validateTargetSpec, MANAGERS_VOLUME_ID } from '../../../model/volume/repository.js';
import { isOrBecomesManager, holdsManagersBackups } from '../../../model/volume/target-passwords.js';
import type { BackupTargetResponse } from '../../../proto/gen/swarm/v1/BackupTargetResponse.js';
import type { CheckBackupTargetRequest } from '../../../proto/gen/swarm/v1/CheckBackupTargetRequest.js';
import type { CreateBackupTargetRequest } from '../../../proto/gen/swarm/v1/CreateBackupTargetRequest.js';
import type { UpdateBackupTargetRequest } from '../../../proto/gen/swarm/v1/UpdateBackupTargetRequest.js';
import { makeBackupTarget, isSameMessage } from '../../../proto/objects.js';
import type { BackupTarget, BackupTargetSpec } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { redactBackupTarget } from '../../rules/objects/redact.js';
import { getNodeName, resolveBackupTarget, resolveNode } from '../../rules/objects/resolve.js';
import { assertVersion } from '../../rules/objects/versions.js';
import { checkCount, fieldError, isNameComponent, specError } from '../../rules/validate/errors.js';
import { withPasswordChecked } from '../../rules/validate/target-password.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import { chooseNodeToReadTarget } from './nodes.js';
import { getRepositoryAddress, getOwnRepository, withBackupStatus } from './repository.js';

/**
 * The result of testing a backup target from a node. `onWorker` is true if that node was a worker, which has thereby
 * learnt the target's password.
 */
type TargetTestResult = Omit<BackupTargetResponse, 'target'> & { onWorker: boolean };

/**
 * Serves the users' requests about backup targets, the places (S3, SFTP or a folder) that store restic repositories. A
 * password that protects backups of the managers' own state must never reach a worker, which `withPasswordChecked`
 * enforces. Credentials are stored only after a node has used them.
 */
export class BackupTargetApi {
  readonly #store: Store;
  readonly #random: Random;
  readonly #callNode: CallNode;

  constructor({ store, random, callNode }: { store: Store; random: Random; callNode: CallNode }) {
    this.#store = store;
    this.#random = random;
    this.#callNode = callNode;
  }

  list(): BackupTarget[] {
    return [...this.#store.view.backupTargets.values()].map(redactBackupTarget);
  }
  get(ref: string): BackupTarget {
    return redactBackupTarget(resolveBackupTarget(this.#store.view, ref));
  }

  async create(
    { spec, node, recovery_key }: CreateBackupTargetRequest,
    signal: AbortSignal,
  ): Promise<BackupTargetResponse> {
    const { view } = this.#store;
    const object = withRecoveryKey(makeBackupTarget({ id: generateId(this.#random), spec }), recovery_key);
    const { name } = object.spec;
    // These checks come before the test, which takes time and writes to the target.
    checkBackupTarget(object.spec);
    checkCount('backup targets', [...view.backupTargets.values(), object], limits.backup_targets_max);
    if (view.backupTargets.byName(name)) throw swarmError('NAME_CONFLICT', { kind: 'backup target', name });
    withPasswordChecked(view, object);
    const { onWorker, ...tested } = await this.#testTarget(object.spec, { node, create: true }, signal);
    await this.#store.update((view) => [
      { action: 'create', kind: 'backup_target', object: withPasswordChecked(view, object, onWorker) },
    ]);
    return { ...tested, target: this.get(object.id) };
  }

  async update(request: UpdateBackupTargetRequest, signal: AbortSignal): Promise<BackupTargetResponse> {
    const old = resolveBackupTarget(this.#store.view, request.ref);
    assertVersion(old, request.version, 'backup_target');
    const spec = withMergedCredentials(makeBackupTarget({ spec: request.spec }).spec, old.spec);
    if (spec.name !== old.spec.name) throw fieldError('name of a backup target', spec.name, 'it cannot be changed');
    checkBackupTarget(spec);
    withPasswordChecked(this.#store.view, withRecoveryKey({ ...old, spec }, request.recovery_key));
    const { onWorker, ...tested } = isSameMessage(pickAccessFields(spec), pickAccessFields(old.spec))
      ? { warnings: [], node: '', onWorker: false }
      : await this.#testTarget(spec, { node: request.node, create: spec.address !== old.spec.address }, signal);
    await this.#store.update((view) => {
      const stored = resolveBackupTarget(view, old.id);
      if (!isSameMessage(stored.spec, old.spec)) assertVersion(stored, request.version, 'backup_target');
      return [
        buildTargetUpdate(
          withPasswordChecked(view, withRecoveryKey({ ...stored, spec }, request.recovery_key), onWorker),
        ),
      ];
    });
    return { ...tested, target: this.get(old.id) };
  }

  async check({ ref, node, init }: CheckBackupTargetRequest, signal: AbortSignal): Promise<BackupTargetResponse> {
    const target = resolveBackupTarget(this.#store.view, ref);
    const { id, spec } = target;
    const tested = await this.#testTarget(spec, { node, create: init }, signal);
    const hasLeftoverBackups = !tested.onWorker && spec.managers_schedule === '' && holdsManagersBackups(target);
    const warnings = [
      ...tested.warnings,
      ...(hasLeftoverBackups ? await this.#forgetManagersBackups(target, signal) : []),
    ];
    if (init) await this.#forgetRepositories(id);
    return { warnings, node: tested.node, target: this.get(id) };
  }
  /**
   * Checks whether the user has deleted the backups of the managers' state from the target, and if so, clears the
   * record of them. The target's password may then be given to workers, for backups of volumes. Returns warnings.
   */
  async #forgetManagersBackups(target: BackupTarget, signal: AbortSignal): Promise<string[]> {
    const { view } = this.#store;
    const repository = getOwnRepository(view, target, MANAGERS_VOLUME_ID);
    try {
      await this.#callNode(chooseNodeToReadTarget(view).id, 'backup-list', { repository }, { signal });
      return [`old backups of the managers are still in ${getRepositoryAddress(repository)}`];
    } catch (error) {
      signal.throwIfAborted();
      if (!hasCode(error, 'REPOSITORY_MISSING'))
        return [`cannot look for backups of the managers: ${getErrorMessage(error)}`];
    }
    await this.#store.update((view) => {
      const stored = resolveBackupTarget(view, target.id);
      return isSameMessage(stored.spec, target.spec)
        ? [buildTargetUpdate(makeBackupTarget({ ...stored, managers_status: {} }))]
        : [];
    });
    return [];
  }
  /**
   * Clears the recorded restic repository of each volume and stack that uses the target, and that of the managers.
   * Their next backup then counts as the first, which may create the repository.
   */
  async #forgetRepositories(id: string): Promise<void> {
    const { view } = this.#store;
    const { name } = resolveBackupTarget(view, id).spec;
    const targetVolumes = [...view.volumes.values()].filter(({ policy }) => policy.backup?.target === name);
    for (const targetVolume of targetVolumes) {
      await this.#store.update(({ volumes }) => {
        const volume = volumes.get(targetVolume.id);
        return volume ? [buildVolumeUpdate(withBackupStatus(volume, { repository: '' }))] : [];
      });
    }
    for (const { id: stack } of [...view.stackBackups.values()]) {
      await this.#store.update(({ stackBackups, services }) => {
        const record = stackBackups.get(stack);
        if (!record || findWrittenBackupPolicy(services.byStack(stack))?.target !== name) return [];
        const object = { ...record, status: { ...record.status, repository: '' } };
        return [{ action: 'update', kind: 'stack_backup', object }];
      });
    }
    await this.#store.update((view) => {
      const target = resolveBackupTarget(view, id);
      return [buildTargetUpdate({ ...target, managers_status: { ...target.managers_status, repository: '' } })];
    });
  }

  remove(ref: string): Promise<void> {
    return this.#store.update((view) => {
      const object = resolveBackupTarget(view, ref);
      const { name } = object.spec;
      const dependents = describeTargetUsers(view, name);
      if (dependents !== undefined) throw swarmError('IN_USE', { kind: 'backup target', name, users: dependents });
      return [{ action: 'remove', kind: 'backup_target', object }];
    });
  }

  async #testTarget(
    target: BackupTargetSpec,
    { node: ref, create }: { node: string; create: boolean },
    signal: AbortSignal,
  ): Promise<TargetTestResult> {
    const { view } = this.#store;
    const node = ref === '' ? chooseNodeToReadTarget(view) : resolveNode(view, ref);
    const { warnings } = await this.#callNode(node.id, 'target-check', { target, create }, { signal });
    return { warnings, node: getNodeName(node), onWorker: !isOrBecomesManager(node) };
  }
}

const buildTargetUpdate = (object: BackupTarget): StoreChange => ({ action: 'update', kind: 'backup_target', object });

/**
 * Fills the credentials that `spec` leaves empty with the stored ones. Responses never show credentials, so a client
 * sends only those that change.
 */
function withMergedCredentials(spec: BackupTargetSpec, { credentials: old }: BackupTargetSpec): BackupTargetSpec {
  const given = Object.entries(spec.credentials ?? {}).filter(([, value]) => value !== '');
  return { ...spec, credentials: old && { ...old, ...Object.fromEntries(given) } };
}

/**
 * Adds a recovery key, which encrypts the secrets in backup sets. `given` is "" for none. Earlier keys are kept, since
 * earlier backups need them.
 */
function withRecoveryKey(target: BackupTarget, given = ''): BackupTarget {
  const key = given.trim();
  const [min, max] = [limits.recovery_key_length_min, limits.recovery_key_length_max];
  if (given !== '' && (key.length < min || key.length > max))
    throw specError(`a recovery key has ${min} to ${max} characters. Make one with "head -c 24 /dev/urandom | base64"`);
  const recovery_keys = [...new Set([key, ...target.recovery_keys])].filter(Boolean).slice(0, limits.recovery_keys_max);
  if (Object.values<string>({ ...target.spec.credentials }).some((secret) => recovery_keys.includes(secret.trim())))
    throw specError("the recovery key must differ from the target's password and keys, since workers get those");
  return { ...target, recovery_keys };
}

/** Returns the fields that decide whether a node can use the target. */
const pickAccessFields = (spec: BackupTargetSpec): BackupTargetSpec => ({
  ...spec,
  managers_schedule: '',
  managers_keep: null,
});

function describeTargetUsers(view: StoreView, target: string): string | undefined {
  const formatList = (kind: string, names: string[]): string | undefined =>
    names.length === 0 ? undefined : `${pluralize(names.length, kind)}: ${formatShortList(names.sort())}`;
  const services = [...view.services.values()]
    .filter(({ spec }) => specUsesBackupTarget(spec, target))
    .map(({ spec }) => spec.name);
  const restoring = [...view.volumes.values()].filter(({ operation }) => operation?.backup?.target === target);
  return (
    formatList('service', services) ??
    formatList(
      'restore',
      restoring.map(({ id }) => id),
    )
  );
}

/** Validates a target's spec. No error message contains a credential. */
function checkBackupTarget(spec: BackupTargetSpec): void {
  if (!isNameComponent(spec.name))
    throw fieldError(
      'name of a backup target',
      spec.name,
      `use at most ${limits.name_length_max} letters, digits, - and _`,
    );
  const limit = limits.backup_target_bytes_max;
  if (Buffer.byteLength(JSON.stringify(spec)) > limit)
    throw swarmError('LIMIT_REACHED', { what: 'the size of a backup target in bytes', limit });
  validateTargetSpec(spec);
  if (spec.managers_schedule !== '') computeNextScheduledTime(spec.managers_schedule, 0);
}
