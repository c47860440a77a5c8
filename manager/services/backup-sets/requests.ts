import { parseTime, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { generateId } from '../../../lib/id.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { ClusterCall } from '../../../model/cluster-api.js';
import { formatRehearsalStackName } from '../../../model/stack/backup.js';
import { describeMissingVolumes, isPartialSet } from '../../../model/stack/partial-set.js';
import { ensureStackAllows, ensureStackWillAllow } from '../../../model/volume/arbiter.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import type { BackupPreview } from '../../../proto/gen/swarm/v1/BackupPreview.js';
import type { BackupStackRequest } from '../../../proto/gen/swarm/v1/BackupStackRequest.js';
import type { DeleteStackBackupsRequest } from '../../../proto/gen/swarm/v1/DeleteStackBackupsRequest.js';
import type { DeleteStackBackupsResponse } from '../../../proto/gen/swarm/v1/DeleteStackBackupsResponse.js';
import type { ListBackupSetsRequest } from '../../../proto/gen/swarm/v1/ListBackupSetsRequest.js';
import type { ListBackupSetsResponse } from '../../../proto/gen/swarm/v1/ListBackupSetsResponse.js';
import type { RestoreStackRequest } from '../../../proto/gen/swarm/v1/RestoreStackRequest.js';
import type { RestoreStackResponse } from '../../../proto/gen/swarm/v1/RestoreStackResponse.js';
import type { BackupSet, StackBackup } from '../../../proto/types.js';
import type { CallNode } from '../../access/tunnels/node-calls.js';
import { buildBackupPreview } from '../../data/backups/backup-plan.js';
import { chooseNodeToReadTarget } from '../../data/backups/nodes.js';
import { withResticPool } from '../../data/backups/pool.js';
import { getClusterId, type RepositoryCaller } from '../../data/backups/repository.js';
import { predictRestoreDowntimes } from '../../rules/disruption/downtime.js';
import { toDefaultBackupView } from '../../rules/volumes/default-backup-view.js';
import { describeDownWriters } from '../../rules/volumes/down-writers.js';
import { fieldError, isNameComponent } from '../../rules/validate/errors.js';
import type { StoreView } from '../../store/kinds.js';
import type { Store } from '../../store/types.js';
import { listStackServices } from '../deploys/stack.js';
import { listAbsentFolders, checkBindSources } from './bind-sources.js';
import { listBackupSets, selectTargets } from './catalog.js';
import { chooseBackupSet } from './choose-set.js';
import { planBackupSetVolumes, requireStackPolicy } from './contents.js';
import { checkRestoreDirectories } from './directories.js';
import { listLaterWalWarnings } from './later-wal.js';
import { createPartialSetError, isVolumeInDoubt } from './missing.js';
import {
  beginStackOperation,
  generateOperationId,
  getStackRecord,
  listBusyVolumes,
  withoutWorkingData,
  writeStackRecord,
} from './record.js';
import { findSoleTarget, hasNewestSecondarySet } from './secondary-sets.js';
import { classifyBindSources } from './socket-search.js';

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
  callNode: CallNode;
  log: Log;
  /** That of this manager. */
  identity: { current: { nodeId: string } };
}

type RequestContext = Pick<ClusterCall, 'author' | 'signal'>;

/**
 * Serves the users' requests to create, list, restore and delete backup sets. A backup or restore is only stored as an
 * operation here; the leader's loop runs it. The backup sets are stored in a backup target. A restore can also write an
 * isolated copy of the stack under another name; a restore test (rehearsal) makes such a copy and removes it again.
 */
export class BackupSetApi {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Returns the backup record of each stack: its status, its running operation, and its history. */
  listRecords(): StackBackup[] {
    return [...this.#options.store.view.stackBackups.values()].map(({ id }) => this.#getPublicRecord(id));
  }

  list(request: ListBackupSetsRequest, signal: AbortSignal): Promise<ListBackupSetsResponse> {
    return this.#withRepositoryAccess(request.stack, signal, (caller) =>
      listBackupSets(this.#options.store.view, caller, request),
    );
  }

  async delete(request: DeleteStackBackupsRequest, signal: AbortSignal): Promise<DeleteStackBackupsResponse> {
    const { deleteStackBackups } = await import('./delete.js');
    return this.#withRepositoryAccess(request.stack, signal, (caller) =>
      deleteStackBackups(this.#options.store, caller, request),
    );
  }

  /**
   * Starts a backup. Normally, a backup whose data is empty or much smaller than before does not count as good. With
   * `accept`, it does.
   */
  async backUp({ stack, accept }: BackupStackRequest, { author = '' }: RequestContext): Promise<StackBackup> {
    const { store, clock, random } = this.#options;
    const input = { id: generateOperationId(random), kind: 'backup', accept, author } as const;
    await store.update((view) => {
      planRequestedBackup(view, stack);
      return beginStackOperation({ view, now: clock.now() }, getStackRecord(view, stack), 'backup', input);
    });
    return this.#getPublicRecord(stack);
  }

  previewBackup(stack: string): BackupPreview {
    const { view } = this.#options.store;
    const { sound, missing } = planRequestedBackup(view, stack);
    ensureStackWillAllow(getStackRecord(view, stack), 'backup');
    return { ...buildBackupPreview(view, requireStackPolicy(view, stack).target, sound), missing_volumes: missing };
  }

  /**
   * Returns the plan of a restore, and starts the restore. It is not started in a dry run, or if it `replaces` existing
   * services or data although the user has not agreed to that (`request.replace`). `set` is the backup set to restore.
   * `allow_egress` lets a copy make outgoing connections.
   */
  async restore(request: RestoreStackRequest, { author = '', signal }: RequestContext): Promise<RestoreStackResponse> {
    const { store, clock, random } = this.#options;
    const { view } = store;
    const { allow_egress, drop_constraints, test } = request;
    const stack = resolveDestination(request);
    ensureStackAllows(getStackRecord(view, stack), 'restore');
    const id = generateOperationId(random);
    const { nodeId: leaderId } = this.#options.identity.current;
    const isStarted = ({ replaces }: RestoreStackResponse): boolean =>
      !request.dry_run && (!replaces || request.replace || test);
    // The operation reads the set again, on the leader's node and in the pool of this name.
    const response = await withResticPool(
      this.#createCaller(signal, leaderId),
      id,
      (caller) => this.#plan(request, stack, caller),
      (plan) => (isStarted(plan) ? leaderId : undefined),
    );
    if (!isStarted(response)) return response;

    const input = {
      id,
      kind: test ? 'test' : 'restore',
      set: response.set,
      allow_egress,
      drop_constraints,
      data_only: request.data_only ?? null,
      author,
    } as const;
    await store.update((view) =>
      beginStackOperation({ view, now: clock.now() }, getStackRecord(view, stack), 'restore', input),
    );
    return { ...response, operation_id: input.id };
  }

  /** If the stack itself has no operation, cancels its restore test. */
  async cancel(ref: string): Promise<StackBackup> {
    const { store } = this.#options;
    const stack =
      [ref, formatRehearsalStackName(ref)].find((name) => getStackRecord(store.view, name).operation) ?? ref;
    await store.update((view) => {
      const { operation, ...record } = getStackRecord(view, stack);
      if (!operation) throw swarmError('STACK_IDLE', { stack });
      ensureStackAllows(getStackRecord(view, stack), 'cancel');
      return [writeStackRecord(view, { ...record, operation: { ...operation, cancelled: true } })];
    });
    return this.#getPublicRecord(stack);
  }

  async #plan(
    request: RestoreStackRequest,
    stack: string,
    caller: RepositoryCaller,
  ): Promise<RestoreStackResponse & { set: BackupSet }> {
    const { store, clock, random } = this.#options;
    const { view } = store;
    const [{ planStackRestore, withAbsentFolders }, { readBackupSet: readSet }] = await Promise.all([
      import('./restore-plan.js'),
      import('./set-archive.js'),
    ]);
    const { set: listed, sets, warnings } = await this.#chooseBackupSet(request, caller);
    const manifest = await readSet(view, caller, listed, (manifest) => manifest);
    // Unlike the tags, the manifest is sealed, and says what stands in for a missing volume.
    const set = { ...listed, missing_volumes: manifest.set.missing_volumes, uncovered: manifest.set.uncovered };
    // A copy replaces none of the stack's data, so a warning is enough for it.
    if (isPartialSet(set) && stack === set.stack && !request.allow_partial) throw createPartialSetError(set, sets);
    warnings.push(...describeMissingVolumes(set));
    const { data_only = null } = request;
    const binds = data_only ? undefined : await classifyBindSources(this.#options, manifest, stack, caller.signal);
    const context = { view, now: clock.now(), newId: () => generateId(random) };
    const planned = planStackRestore(context, manifest, { ...request, stack, data_only }, binds);
    const absent = data_only ? [] : await listAbsentFolders(this.#options, planned.volumes, caller.signal);
    const { steps, replaces, ...plan } = withAbsentFolders(planned, absent);
    await checkBindSources(this.#options, { stack, ...plan }, caller.signal);
    // A stack that keeps its services keeps its directories.
    const directories = data_only
      ? { warnings: [], questions: [] }
      : await checkRestoreDirectories(this.#options, request, { stack, ...plan }, caller.signal);
    /**
     * Warns if another, lost cluster has archived PostgreSQL WAL after the backup set was made, since the restore does
     * not replay that WAL.
     */
    const walWarnings = stack === set.stack ? await listLaterWalWarnings(view, caller, plan.volumes) : [];
    const writerWarnings = plan.volumes.flatMap(({ record }) => describeDownWriters(view, record) ?? []);
    return {
      set,
      stack,
      steps,
      replaces: replaces || writerWarnings.length > 0,
      warnings: [...warnings, ...writerWarnings, ...plan.warnings, ...directories.warnings, ...walWarnings],
      questions: directories.questions,
      downtimes: predictRestoreDowntimes(view, listStackServices(view, stack)),
      operation_id: '',
    };
  }

  async #chooseBackupSet(
    request: RestoreStackRequest,
    caller: RepositoryCaller,
  ): Promise<ReturnType<typeof chooseBackupSet> & { sets: BackupSet[] }> {
    const { view } = this.#options.store;
    const query = { ...request, target: request.target || findSoleTarget(view, request) };
    const { sets, warnings } = await listBackupSets(view, caller, query);
    const [readWarning] = warnings;
    const isNewestKnown = request.at === '' && hasNewestSecondarySet(view, request.stack, sets);
    // If some backup sets could not be read, fail unless the user has explicitly chosen a readable one. The user
    // chooses by cluster id or by backup set id. Otherwise the wrong one might be restored, since the unreadable ones
    // may be those with the data.
    if (
      readWarning !== undefined &&
      !isNewestKnown &&
      !sets.some(
        ({ cluster_id }) => request.cluster_id + request.set !== '' && cluster_id.startsWith(request.cluster_id),
      )
    )
      throw swarmError('STACK_RESTORE_IMPOSSIBLE', {
        stack: request.stack,
        why: `${readWarning}. --cluster ${view.stackBackups.get(request.stack)?.secondary ? 'or --target ' : ''}chooses another one`,
      });
    const target = selectTargets(view, query)
      .map(({ spec }) => spec.name)
      .join(' or ');
    const chosen = chooseBackupSet(sets, { ...request, target }, getClusterId(view));
    return { set: chosen.set, warnings: [...chosen.warnings, ...(isNewestKnown ? warnings : [])], sets };
  }

  /**
   * Returns the stack's backup record with the current progress, and without the operation's working data, which may
   * contain passwords.
   */
  #getPublicRecord(stack: string): StackBackup {
    const { view } = this.#options.store;
    const { operation, ...record } = getStackRecord(view, stack);
    const progress = operation && (listBusyVolumes(view, operation)[0]?.operation?.progress ?? operation.progress);
    return { ...record, operation: operation && { ...withoutWorkingData(operation), progress } };
  }

  /** Runs `read` with a `RepositoryCaller`, which runs restic on a node that can reach the backup targets. */
  #withRepositoryAccess<Result>(
    stack: string,
    signal: AbortSignal,
    read: (caller: RepositoryCaller) => Promise<Result>,
  ): Promise<Result> {
    return withResticPool(this.#createCaller(signal), `sets ${stack}`, read);
  }

  #createCaller(signal: AbortSignal, preferredNodeId = ''): RepositoryCaller {
    return { ...this.#options, signal, nodeId: chooseNodeToReadTarget(this.#options.store.view, preferredNodeId).id };
  }
}

/** Judges only the volumes in doubt. Other obstacles may go away while the leader waits to start the backup. */
function planRequestedBackup(source: StoreView, stack: string): ReturnType<typeof planBackupSetVolumes> {
  const view = isBuiltIn(requireStackPolicy(source, stack)) ? toDefaultBackupView(source) : source;
  return planBackupSetVolumes(view, stack, (volume) => isVolumeInDoubt(view, volume));
}

/**
 * Validates the request, and returns the name of the stack that the restore writes: the original or a copy. Throws
 * USAGE, MISSING_FIELD, INVALID_FIELD.
 */
function resolveDestination(request: RestoreStackRequest): string {
  const { stack, copy_name: copy, test, allow_egress, set, at, data_only } = request;
  const createUsageError = (why: string): Error => swarmError('USAGE', { why });
  if (stack === '') throw swarmError('MISSING_FIELD', { field: 'stack', expected: 'the name of a stack' });
  if (set !== '' && at !== '') throw createUsageError('give only one of a set and a time');
  if (at !== '' && Number.isNaN(parseTime(at))) throw fieldError('time', at, 'a time such as 2026-01-02T15:04:05Z');
  if (data_only && (copy === '' || copy === stack || allow_egress))
    throw createUsageError('--into needs the name of another stack, and cannot be combined with --allow-egress');
  if (test && copy !== '') throw createUsageError('a test removes its copy, so the copy cannot be named');
  if (test) return formatRehearsalStackName(stack);
  if (copy === '') {
    if (allow_egress) throw createUsageError('--allow-egress is only for a copy: add --as NAME or --test');
    return stack;
  }
  if (!isNameComponent(copy)) throw fieldError('name of the copy', copy, 'use letters, digits, - and _');
  if (copy.toLowerCase() === stack.toLowerCase()) throw createUsageError('a copy needs another name than its original');
  if (copy.endsWith(formatRehearsalStackName('')))
    throw createUsageError(
      `names that end with "${formatRehearsalStackName('')}" are reserved for tests, which remove their copies`,
    );
  return copy;
}
