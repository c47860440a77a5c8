import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { plural } from '../../../lib/format.js';
import { newId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import type { Random } from '../../../lib/random.js';
import { someOf } from '../../../lib/some-of.js';
import { knownFeatures } from '../../../model/features/features.js';
import { nextTime } from '../../../model/service/schedule.js';
import { stackPolicyOf, usesTarget } from '../../../model/stack/backup.js';
import { checkedAddress, MANAGERS } from '../../../model/volume/repository.js';
import { hasStore, holdsManagers } from '../../../model/volume/target-passwords.js';
import type { BackupTargetResponse } from '../../../proto/gen/swarm/v1/BackupTargetResponse.js';
import type { CheckBackupTargetRequest } from '../../../proto/gen/swarm/v1/CheckBackupTargetRequest.js';
import type { CreateBackupTargetRequest } from '../../../proto/gen/swarm/v1/CreateBackupTargetRequest.js';
import type { UpdateBackupTargetRequest } from '../../../proto/gen/swarm/v1/UpdateBackupTargetRequest.js';
import { makeBackupTarget, sameMessage } from '../../../proto/objects.js';
import type { BackupTarget, BackupTargetSpec } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { checkAvailable } from '../../rules/objects/levels.js';
import { shownTarget } from '../../rules/objects/redact.js';
import { nodeName, resolveBackupTarget, resolveNode } from '../../rules/objects/resolve.js';
import { assertVersion } from '../../rules/objects/versions.js';
import { checkCount, invalid, isServiceName, problem } from '../../rules/validate/problem.js';
import { withPasswordChecked } from '../../rules/validate/target-password.js';
import { updated } from '../../rules/volumes/operation.js';
import type { Store, StoreChange, StoreView } from '../../store/types.js';
import { nodeForTarget } from './nodes.js';
import { addressOf, ownRepository, withStatus } from './repository.js';

type Tested = Omit<BackupTargetResponse, 'target'> & { onWorker: boolean };

/** Serves the users' requests about backup targets. Credentials are stored only after a node has used them. */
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
    return [...this.#store.view.backupTargets.values()].map(shownTarget);
  }
  get(ref: string): BackupTarget {
    return shownTarget(resolveBackupTarget(this.#store.view, ref));
  }

  async create(
    { spec, node, recovery_key }: CreateBackupTargetRequest,
    signal: AbortSignal,
  ): Promise<BackupTargetResponse> {
    const { view } = this.#store;
    const object = withRecoveryKey(makeBackupTarget({ id: newId(this.#random), spec }), recovery_key);
    const { name } = object.spec;
    // These checks come before the test, which takes time and writes to the target.
    checkAvailable(knownFeatures, view, 'Change', { backup_target: object });
    checkBackupTarget(object.spec);
    checkCount('backup targets', [...view.backupTargets.values(), object], limits.backup_targets_max);
    if (view.backupTargets.byName(name)) throw swarmError('NAME_CONFLICT', { kind: 'backup target', name });
    withPasswordChecked(view, object);
    const { onWorker, ...tested } = await this.#test(object.spec, { node, create: true }, signal);
    await this.#store.update((view) => [
      { action: 'create', kind: 'backup_target', object: withPasswordChecked(view, object, onWorker) },
    ]);
    return { ...tested, target: this.get(object.id) };
  }

  async update(request: UpdateBackupTargetRequest, signal: AbortSignal): Promise<BackupTargetResponse> {
    const old = resolveBackupTarget(this.#store.view, request.ref);
    assertVersion(old, request.version, 'backup_target');
    const spec = withCredentials(makeBackupTarget({ spec: request.spec }).spec, old.spec);
    if (spec.name !== old.spec.name) throw invalid('name of a backup target', spec.name, 'it cannot be changed');
    checkBackupTarget(spec);
    withPasswordChecked(this.#store.view, withRecoveryKey({ ...old, spec }, request.recovery_key));
    const { onWorker, ...tested } = sameMessage(accessOf(spec), accessOf(old.spec))
      ? { warnings: [], node: '', onWorker: false }
      : await this.#test(spec, { node: request.node, create: spec.address !== old.spec.address }, signal);
    await this.#store.update((view) => {
      const stored = resolveBackupTarget(view, old.id);
      if (!sameMessage(stored.spec, old.spec)) assertVersion(stored, request.version, 'backup_target');
      return [changed(withPasswordChecked(view, withRecoveryKey({ ...stored, spec }, request.recovery_key), onWorker))];
    });
    return { ...tested, target: this.get(old.id) };
  }

  async check({ ref, node, init }: CheckBackupTargetRequest, signal: AbortSignal): Promise<BackupTargetResponse> {
    const target = resolveBackupTarget(this.#store.view, ref);
    const { id, spec } = target;
    const tested = await this.#test(spec, { node, create: init }, signal);
    const left = !tested.onWorker && spec.managers_schedule === '' && holdsManagers(target);
    const warnings = [...tested.warnings, ...(left ? await this.#forgetManagers(target, signal) : [])];
    if (init) await this.#forgetRepositories(id);
    return { warnings, node: tested.node, target: this.get(id) };
  }
  /**
   * Frees the target's password for use by volumes, if the user has deleted the managers' backups. Returns warnings.
   */
  async #forgetManagers(target: BackupTarget, signal: AbortSignal): Promise<string[]> {
    const { view } = this.#store;
    const repository = ownRepository(view, target, MANAGERS);
    try {
      await this.#callNode(nodeForTarget(view).id, 'backup-list', { repository }, { signal });
      return [`old backups of the managers are still in ${addressOf(repository)}`];
    } catch (error) {
      signal.throwIfAborted();
      if (!hasCode(error, 'REPOSITORY_MISSING'))
        return [`cannot look for backups of the managers: ${messageOf(error)}`];
    }
    await this.#store.update((view) => {
      const stored = resolveBackupTarget(view, target.id);
      return sameMessage(stored.spec, target.spec)
        ? [changed(makeBackupTarget({ ...stored, managers_status: {} }))]
        : [];
    });
    return [];
  }
  /** Lets the next backup of each volume count as its first, which may create the repository. */
  async #forgetRepositories(id: string): Promise<void> {
    const { view } = this.#store;
    const { name } = resolveBackupTarget(view, id).spec;
    const users = [...view.volumes.values()].filter(({ policy }) => policy.backup?.target === name);
    for (const user of users) {
      await this.#store.update(({ volumes }) => {
        const volume = volumes.get(user.id);
        return volume ? [updated(withStatus(volume, { repository: '' }))] : [];
      });
    }
    for (const { id: stack } of [...view.stackBackups.values()]) {
      await this.#store.update(({ stackBackups, services }) => {
        const record = stackBackups.get(stack);
        if (!record || stackPolicyOf(services.byStack(stack))?.target !== name) return [];
        const object = { ...record, status: { ...record.status, repository: '' } };
        return [{ action: 'update', kind: 'stack_backup', object }];
      });
    }
    await this.#store.update((view) => {
      const target = resolveBackupTarget(view, id);
      return [changed({ ...target, managers_status: { ...target.managers_status, repository: '' } })];
    });
  }

  remove(ref: string): Promise<void> {
    return this.#store.update((view) => {
      const object = resolveBackupTarget(view, ref);
      const { name } = object.spec;
      const users = usersOf(view, name);
      if (users !== undefined) throw swarmError('IN_USE', { kind: 'backup target', name, users });
      return [{ action: 'remove', kind: 'backup_target', object }];
    });
  }

  async #test(
    target: BackupTargetSpec,
    { node: ref, create }: { node: string; create: boolean },
    signal: AbortSignal,
  ): Promise<Tested> {
    const { view } = this.#store;
    const node = ref === '' ? nodeForTarget(view) : resolveNode(view, ref);
    const { warnings } = await this.#callNode(node.id, 'target-check', { target, create }, { signal });
    return { warnings, node: nodeName(node), onWorker: !hasStore(node) };
  }
}

const changed = (object: BackupTarget): StoreChange => ({ action: 'update', kind: 'backup_target', object });

/** Responses never show credentials, so a client sends only those that change. */
function withCredentials(spec: BackupTargetSpec, { credentials: old }: BackupTargetSpec): BackupTargetSpec {
  const given = Object.entries(spec.credentials ?? {}).filter(([, value]) => value !== '');
  return { ...spec, credentials: old && { ...old, ...Object.fromEntries(given) } };
}

/**
 * Adds a recovery key, which encrypts the secrets in backup sets. `given` is "" for none. Earlier keys are kept, since
 * earlier sets need them.
 */
function withRecoveryKey(target: BackupTarget, given = ''): BackupTarget {
  const key = given.trim();
  const [least, most] = [limits.recovery_key_length_min, limits.recovery_key_length_max];
  if (given !== '' && (key.length < least || key.length > most))
    throw problem(
      `a recovery key has ${least} to ${most} characters. Make one with "head -c 24 /dev/urandom | base64"`,
    );
  const recovery_keys = [...new Set([key, ...target.recovery_keys])].filter(Boolean).slice(0, limits.recovery_keys_max);
  if (Object.values<string>({ ...target.spec.credentials }).some((secret) => recovery_keys.includes(secret.trim())))
    throw problem("the recovery key must differ from the target's password and keys, since workers get those");
  return { ...target, recovery_keys };
}

/** Returns the fields that decide whether a node can use the target. */
const accessOf = (spec: BackupTargetSpec): BackupTargetSpec => ({
  ...spec,
  managers_schedule: '',
  managers_keep: null,
});

function usersOf(view: StoreView, target: string): string | undefined {
  const listed = (kind: string, names: string[]): string | undefined =>
    names.length === 0 ? undefined : `${plural(names.length, kind)}: ${someOf(names.sort())}`;
  const services = [...view.services.values()]
    .filter(({ spec }) => usesTarget(spec, target))
    .map(({ spec }) => spec.name);
  const restoring = [...view.volumes.values()].filter(({ operation }) => operation?.backup?.target === target);
  return (
    listed('service', services) ??
    listed(
      'restore',
      restoring.map(({ id }) => id),
    )
  );
}

/** No error message contains a credential. */
function checkBackupTarget(spec: BackupTargetSpec): void {
  if (!isServiceName(spec.name))
    throw invalid(
      'name of a backup target',
      spec.name,
      `use at most ${limits.name_length_max} letters, digits, - and _`,
    );
  const limit = limits.backup_target_bytes_max;
  if (Buffer.byteLength(JSON.stringify(spec)) > limit)
    throw swarmError('LIMIT_REACHED', { what: 'the size of a backup target in bytes', limit });
  checkedAddress(spec);
  if (spec.managers_schedule !== '') nextTime(spec.managers_schedule, 0);
}
