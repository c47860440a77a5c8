import { parseTime, type Clock } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { newId } from '../../../lib/id.js';
import type { Log } from '../../../lib/log.js';
import type { Random } from '../../../lib/random.js';
import type { Call } from '../../../model/cluster-api.js';
import { rehearsalOf } from '../../../model/stack/backup.js';
import { checkStackAdmits } from '../../../model/volume/arbiter.js';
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
import { previewBackupTo } from '../../data/backups/backup-plan.js';
import { isGone, nodeForTarget } from '../../data/backups/nodes.js';
import { withPool } from '../../data/backups/pool.js';
import { clusterIdOf, type Caller } from '../../data/backups/repository.js';
import { predictRestoreDowntimes } from '../../rules/disruption/downtime.js';
import { invalid, isServiceName } from '../../rules/validate/problem.js';
import type { StoreView } from '../../store/kinds.js';
import type { Store } from '../../store/types.js';
import { servicesOf } from '../deploys/stack.js';
import { checkBindSources } from './bind-sources.js';
import { listSets, targetsFor } from './catalog.js';
import { chooseSet } from './choice.js';
import { checkVolumes, policyOf, volumesOf } from './contents.js';
import { checkDirectories } from './directories.js';
import { laterWalWarnings } from './later-wal.js';
import { beginning, newOperationId, recordOf, volumesAtWork, withoutWork, written } from './record.js';
import { searchBinds } from './socket-search.js';

interface Options {
  store: Store;
  clock: Clock;
  random: Random;
  callNode: CallNode;
  log: Log;
}

type Asker = Pick<Call, 'author' | 'signal'>;

/**
 * Serves the users' requests to create, list, restore and delete backup sets (backups of whole stacks). A backup or
 * restore is only stored as an operation here; the leader's loop runs it.
 */
export class BackupSetApi {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  records(): StackBackup[] {
    return [...this.#options.store.view.stackBackups.values()].map(({ id }) => this.#shown(id));
  }

  list(request: ListBackupSetsRequest, signal: AbortSignal): Promise<ListBackupSetsResponse> {
    return this.#reading(request.stack, signal, (caller) => listSets(this.#options.store.view, caller, request));
  }

  async delete(request: DeleteStackBackupsRequest, signal: AbortSignal): Promise<DeleteStackBackupsResponse> {
    const { deleteBackups } = await import('./delete.js');
    return this.#reading(request.stack, signal, (caller) => deleteBackups(this.#options.store, caller, request));
  }

  async backUp({ stack, accept }: BackupStackRequest, { author = '' }: Asker): Promise<StackBackup> {
    const { store, clock, random } = this.#options;
    const input = { id: newOperationId(random), kind: 'backup', accept, author } as const;
    await store.update((view) => {
      checkBackup(view, stack);
      return beginning({ view, now: clock.now() }, recordOf(view, stack), 'backup', input);
    });
    return this.#shown(stack);
  }

  previewBackup(stack: string): BackupPreview {
    const { view } = this.#options.store;
    checkBackup(view, stack);
    checkStackAdmits(recordOf(view, stack), 'backup');
    return previewBackupTo(view, policyOf(view, stack).target, volumesOf(view, stack));
  }

  async restore(request: RestoreStackRequest, { author = '', signal }: Asker): Promise<RestoreStackResponse> {
    const { store, clock, random } = this.#options;
    const { view } = store;
    const { allow_egress, drop_constraints, test } = request;
    const stack = destinationOf(request);
    checkStackAdmits(recordOf(view, stack), 'restore');
    const answer = await this.#reading(stack, signal, (caller) => this.#plan(request, stack, caller));
    const { set, replaces } = answer;
    if (request.dry_run || (replaces && !request.replace && !test)) return answer;

    const input = {
      id: newOperationId(random),
      kind: test ? 'test' : 'restore',
      set,
      allow_egress,
      drop_constraints,
      author,
    } as const;
    await store.update((view) => beginning({ view, now: clock.now() }, recordOf(view, stack), 'restore', input));
    return { ...answer, operation_id: input.id };
  }

  /** If the stack itself has no operation, cancels its restore test. */
  async cancel(ref: string): Promise<StackBackup> {
    const { store } = this.#options;
    const stack = [ref, rehearsalOf(ref)].find((name) => recordOf(store.view, name).operation) ?? ref;
    await store.update((view) => {
      const { operation, ...record } = recordOf(view, stack);
      if (!operation) throw swarmError('STACK_IDLE', { stack });
      checkStackAdmits(recordOf(view, stack), 'cancel');
      return [written(view, { ...record, operation: { ...operation, cancelled: true } })];
    });
    return this.#shown(stack);
  }

  async #plan(
    request: RestoreStackRequest,
    stack: string,
    caller: Caller,
  ): Promise<RestoreStackResponse & { set: BackupSet }> {
    const { store, clock, random } = this.#options;
    const { view } = store;
    const [{ planRestore }, { readSet }] = await Promise.all([import('./restore-plan.js'), import('./set-archive.js')]);
    const { set, warnings } = await this.#choose(request, caller);
    const manifest = await readSet(view, caller, set, (manifest) => manifest);
    const binds = await searchBinds(this.#options, manifest, stack, caller.signal);
    const context = { view, now: clock.now(), newId: () => newId(random) };
    const { steps, replaces, ...plan } = planRestore(context, manifest, { ...request, stack }, binds);
    await checkBindSources(this.#options, { stack, services: plan.services }, caller.signal);
    const ofData = await checkDirectories(this.#options, request, { stack, ...plan }, caller.signal);
    const ofWal = stack === set.stack ? await laterWalWarnings(view, caller, plan.volumes) : [];
    return {
      set,
      stack,
      steps,
      replaces,
      warnings: [...warnings, ...plan.warnings, ...ofData, ...ofWal],
      downtimes: predictRestoreDowntimes(view, servicesOf(view, stack)),
      operation_id: '',
    };
  }

  async #choose(request: RestoreStackRequest, caller: Caller): Promise<ReturnType<typeof chooseSet>> {
    const { view } = this.#options.store;
    const {
      sets,
      warnings: [unread],
    } = await listSets(view, caller, request);
    // Fail unless the user has chosen a readable set explicitly, since the unreadable sets may be the ones with the
    // data.
    if (
      unread !== undefined &&
      !sets.some(
        ({ cluster_id }) => request.cluster_id + request.set !== '' && cluster_id.startsWith(request.cluster_id),
      )
    )
      throw swarmError('STACK_RESTORE_IMPOSSIBLE', {
        stack: request.stack,
        why: `${unread}. --cluster chooses another one`,
      });
    const target = targetsFor(view, request)
      .map(({ spec }) => spec.name)
      .join(' or ');
    return chooseSet(sets, { ...request, target }, clusterIdOf(view));
  }

  #shown(stack: string): StackBackup {
    const { view } = this.#options.store;
    const { operation, ...record } = recordOf(view, stack);
    const progress = operation && (volumesAtWork(view, operation)[0]?.operation?.progress ?? operation.progress);
    return { ...record, operation: operation && { ...withoutWork(operation), progress } };
  }

  /** Runs `read` with a caller for a node that can reach the backup targets. */
  #reading<Result>(stack: string, signal: AbortSignal, read: (caller: Caller) => Promise<Result>): Promise<Result> {
    const caller = { ...this.#options, signal, nodeId: nodeForTarget(this.#options.store.view).id };
    return withPool(caller, `sets ${stack}`, read);
  }
}

function checkBackup(view: StoreView, stack: string): void {
  policyOf(view, stack);
  // Check only the volumes of lost nodes. Other obstacles may clear while the leader waits.
  const lost = volumesOf(view, stack).filter(({ node_id }) => isGone(view, node_id));
  checkVolumes(view, stack, lost);
}

/**
 * Validates the request, and returns the name of the stack that the restore writes: the original or a copy. Throws
 * USAGE, MISSING_FIELD, INVALID_FIELD.
 */
function destinationOf({ stack, copy_name: copy, test, allow_egress, set, at }: RestoreStackRequest): string {
  const usage = (why: string): Error => swarmError('USAGE', { why });
  if (stack === '') throw swarmError('MISSING_FIELD', { field: 'stack', expected: 'the name of a stack' });
  if (set !== '' && at !== '') throw usage('give only one of a set and a time');
  if (at !== '' && Number.isNaN(parseTime(at))) throw invalid('time', at, 'a time such as 2026-01-02T15:04:05Z');
  if (test && copy !== '') throw usage('a test removes its copy, so the copy cannot be named');
  if (test) return rehearsalOf(stack);
  if (copy === '') {
    if (allow_egress) throw usage('--allow-egress is only for a copy: add --as NAME or --test');
    return stack;
  }
  if (!isServiceName(copy)) throw invalid('name of the copy', copy, 'use letters, digits, - and _');
  if (copy.toLowerCase() === stack.toLowerCase()) throw usage('a copy needs another name than its original');
  if (copy.endsWith(rehearsalOf('')))
    throw usage(`names that end with "${rehearsalOf('')}" are reserved for tests, which remove their copies`);
  return copy;
}
