/**
 * Runs an operation on a whole stack (a backup, a restore or a restore test) from its stored phase to its end. A
 * restore test restores a temporary copy of the stack, and removes it in the phase `removing`. A `StackOperationRun` is
 * one attempt at the operation, and its `advance` commits one transaction that updates the stored operation.
 * `withResticPool` lets the attempt's calls to a node share one container of the backup tool restic.
 */
import { getErrorMessage, SwarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { buildPreemptedResult } from '../../../model/volume/arbiter.js';
import { isBuiltIn } from '../../../model/volume/built-in.js';
import { withResticPool } from '../../data/backups/pool.js';
import { findSetPolicy, toDefaultBackupStore } from '../../rules/volumes/default-backup-view.js';
import type { StoreView } from '../../store/types.js';
import { backUpStack } from './backup.js';
import { cancelVolumeOperations, endStackOperation, type StackOperationResult, getStackRecord } from './record.js';
import { rehearseUpgrade } from './rehearse.js';
import { removeTestCopy } from './remove-copy.js';
import { restoreStack } from './restore.js';
import { StackOperationRun, type BackupSetOptions, type StackOperationJob } from './stack-run.js';

/**
 * If a write to the cluster store fails, the operation stays in its phase. The leader, or the next leader, then calls
 * this function again.
 */
export async function executeStackOperation(given: BackupSetOptions, job: StackOperationJob): Promise<void> {
  const options = usesDefaultBackupView(given.store.view, job.stack)
    ? { ...given, store: toDefaultBackupStore(given.store) }
    : given;
  const { store, log } = options;
  const attempt = new StackOperationRun(options, job);
  try {
    const { kind } = attempt.operation;
    const { state, message } = attempt.isInPhase('removing')
      ? attempt.operation
      : await withResticPool(options, job.id, (pooledOptions) =>
          runProcedure(new StackOperationRun(pooledOptions, job)),
        );
    if (kind === 'test') {
      await attempt.advance(() => ({
        operation: { phase: 'removing', state, message },
        changes: cancelVolumeOperations(attempt.context, attempt.operation, message),
      }));
      await removeTestCopy(attempt);
    }
    await store.update(() =>
      endStackOperation(attempt.context, { ...attempt.record, operation: attempt.operation }, { state, message }),
    );
    log[state === 'failed' ? 'warn' : 'info'](
      { stack: attempt.stack, kind, state, result: message },
      'an operation on a stack has ended',
    );
  } catch (error) {
    if (attempt.signal.aborted) return;
    if (!(error instanceof SwarmError)) throw error;
    log.debug({ stack: attempt.stack, reason: error.message }, 'an operation on a stack was interrupted');
  }
}

/** A set before an upgrade leaves out the volumes with their own `x-backup`, since none of them must make it fail. */
function usesDefaultBackupView(view: StoreView, stack: string): boolean {
  const { operation } = getStackRecord(view, stack);
  if (operation?.kind !== 'backup' || operation.precedes_upgrade) return false;
  return isBuiltIn(operation.set.target === '' ? findSetPolicy(view, stack) : operation.set);
}

const AFTER_RECOVERY_HINT =
  'The restore may have got further than the managers know: check the data, and start the stack or restore again';

/**
 * Runs the backup or restore, and returns its result. Throws only if it was interrupted and can be resumed. An
 * operation that was requested before the managers were recovered from a backup (`recovered_at`) was cancelled by that
 * recovery.
 */
async function runProcedure(attempt: StackOperationRun): Promise<StackOperationResult> {
  const { kind, cancelled, requested_at, rehearsal } = attempt.operation;
  const procedure = kind === 'backup' ? backUpStack : rehearsal ? rehearseUpgrade : restoreStack;
  if (cancelled && (attempt.view.cluster()?.recovered_at ?? '') >= requested_at) {
    const { state, message } = buildPreemptedResult('recovery of the managers');
    return { state, message: kind === 'restore' ? `${message}. ${AFTER_RECOVERY_HINT}` : message };
  }
  if (cancelled) return { state: 'cancelled', message: `a user has cancelled it${describeAftermath(attempt)}` };
  try {
    return { state: 'succeeded', message: await procedure(attempt) };
  } catch (error) {
    if (attempt.signal.aborted || (error instanceof SwarmError && error.code.startsWith('RAFT_'))) throw error;
    if (!(error instanceof SwarmError))
      attempt.options.log.error({ err: error, stack: attempt.stack }, 'an operation on a stack has failed');
    return { state: 'failed', message: getErrorMessage(error) + describeAftermath(attempt) };
  }
}

/**
 * Describes the state in which a failed or cancelled restore leaves the stack. In the phase `starting`, the operation's
 * `message` says what the data was restored from.
 */
function describeAftermath({ stack, operation: { kind, phase, message } }: StackOperationRun): string {
  if (kind !== 'restore') return '';
  if (phase === 'starting') return `. See "swarm stack ps ${shellQuote(stack)}". The data was ${message}`;
  if (phase === 'replacing')
    return '. Some volumes may have been replaced, so no service runs: restore again. "swarm volume ls" shows the old data';
  return '. No service or volume was changed';
}
