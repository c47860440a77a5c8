/**
 * Waits for the operations that the leader runs on volumes (moves, backups and restores), and prints their progress and
 * results. A backup is `suspect` if it is stored, but does not count as good, because it is empty or has shrunk a lot.
 */
import type { Command } from 'commander';
import { must } from '../../../lib/assert.js';
import { nanosToMillis } from '../../../lib/clock.js';
import { swarmError, type SwarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import { formatExactVolumeRef } from '../../../model/volume/names.js';
import { formatSuspectBackupAdvice } from '../../../model/volume/suspect.js';
import type { BackupStatus, StackOperation, Volume, VolumeOperation } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { addResultFormat } from '../../flags/scripting.js';
import { renderOperation } from '../../progress/operation.js';
import { poll, type PollResult } from '../../progress/poll.js';
import { describeOperationProgress, describeOperationOutcome } from '../../../model/volume/operation-text.js';
import { chooseDisplay } from '../await-services.js';
import { runAndReportDisruptions } from '../disruptions.js';

export interface FollowFlags {
  detach?: boolean;
  quiet?: boolean;
  dryRun?: boolean;
}

export interface StartedVolumeOperation {
  /** The volume as returned by the request that started the operation. */
  volume: Volume;
  /** The user's name for the volume. */
  ref: string;
  /** Stands for `ref` in progress and results, but not in commands. */
  label?: string | undefined;
}

export const addFollowOptions = (command: Command, app: App): Command =>
  addResultFormat(command, app)
    .option('--dry-run', 'Only show the plan')
    .option('-d, --detach', 'Exit immediately instead of waiting for the result')
    .option('-q, --quiet', 'Suppress progress output');

/** Prints the outcome of a dry run: `text` for people, or `fields` with `--format json`. */
export function showPreview({ io, result }: App, text: string, fields: object): ExitCode {
  result.add({ status: 'planned', ...fields });
  if (!result.isJsonRequested) io.out(text);
  return exitCodes.done;
}

/**
 * Returns the fields of the JSON result that all operations on volumes and stacks have. `paused` is for how long the
 * operation has stopped the tasks.
 */
export const toOperationFields = ({ id, state, message, paused }: VolumeOperation | StackOperation) =>
  state === 'running'
    ? { status: state, operation: id }
    : { operation: id, message, pausedMs: Math.round(nanosToMillis(paused)) };

export const createOperationError = ({ state }: VolumeOperation | StackOperation, reason: string): SwarmError =>
  swarmError(state === 'cancelled' ? 'OPERATION_CANCELLED' : 'OPERATION_FAILED', { why: reason });

/** Follows one operation, and then reports what the visitors of its services have met. */
export const followVolumeOperation = (
  app: App,
  started: StartedVolumeOperation,
  flags: FollowFlags,
): Promise<ExitCode> =>
  runAndReportDisruptions(app, { services: started.volume.services }, flags, () =>
    followVolumeOperations(app, [started], flags),
  );

/**
 * Shows progress until the operations have finished, and then their results. After Ctrl-C, the operations continue in
 * the background.
 */
export async function followVolumeOperations(
  app: App,
  started: readonly StartedVolumeOperation[],
  flags: FollowFlags,
): Promise<ExitCode> {
  const { io } = app;
  const trackers = started.map((each) => new OperationTracker(each));
  const check = async (): Promise<PollResult> => {
    for (const tracker of trackers) await tracker.refresh(app);
    const running = trackers.filter(({ isRunning }) => isRunning);
    const lines = running.flatMap(({ label, operation }) =>
      renderOperation(io, label, (amount) => describeOperationProgress(operation, amount)),
    );
    return { done: running.length === 0, lines };
  };
  const outcome = flags.detach
    ? 'done'
    : await poll(app, chooseDisplay(app, flags), check, { pause: 250, isEager: true });
  let code: ExitCode = exitCodes.done;
  for (const { ref, label, operation, backups, isRunning } of trackers) {
    app.result.add({ volume: ref, ...toOperationFields(operation), ...getDataLocationFields(operation, backups) });
    app.result.addWarnings(operation.warnings);
    if (isRunning) {
      if (!flags.quiet || outcome === 'interrupted') io.err(formatContinuesInBackground(ref, label, operation));
    } else if (operation.state !== 'succeeded') {
      code = app.fail(createOperationError(operation, describeOperationOutcome(label, operation)));
    } else if (operation.kind === 'backup' && backups.suspect) {
      const reason = `${describeOperationOutcome(label, operation)}\n${formatSuspectBackupAdvice(backups, ref)}.`;
      code = app.fail(swarmError('BACKUP_STORED_SUSPECT', { why: reason }));
    } else if (!flags.quiet) io.out(`${describeOperationOutcome(label, operation)}\n`);
  }
  return outcome === 'interrupted' ? exitCodes.interrupted : code;
}

/** Returns where the data is after a successful operation: the snapshot of a backup, or else the volume's node. */
function getDataLocationFields(
  { kind, state, node_id }: VolumeOperation,
  { suspect, last_snapshot }: BackupStatus,
): object {
  if (state !== 'succeeded') return {};
  return kind === 'backup' ? { snapshot: suspect?.snapshot ?? last_snapshot } : { nodeId: node_id };
}

class OperationTracker {
  readonly ref: string;
  readonly label: string;
  operation: VolumeOperation;
  backups: BackupStatus;
  readonly #volume: Volume;

  constructor({ volume, ref, label = ref }: StartedVolumeOperation) {
    this.ref = ref;
    this.label = label;
    this.#volume = volume;
    this.backups = volume.backup_status;
    // A short operation may have finished, and moved to the history, before the response was sent.
    this.operation = must(volume.operation ?? volume.history.at(-1), 'the operation that was requested');
  }

  get isRunning(): boolean {
    return this.operation.state === 'running';
  }

  async refresh(app: App): Promise<void> {
    if (!this.isRunning) return;
    const { operation, history, backup_status } = await app.cluster.getVolume({
      ref: formatExactVolumeRef(this.#volume),
    });
    const found = [operation, ...history].find((entry) => entry?.id === this.operation.id);
    if (!found) throw swarmError('VOLUME_RESULT_GONE', { kind: this.operation.kind, name: this.ref });
    this.operation = found;
    this.backups = backup_status;
  }
}

const formatContinuesInBackground = (ref: string, label: string, { kind }: VolumeOperation): string =>
  `The ${kind} of ${label} continues in the background.\n` +
  `Use \`swarm volume inspect ${shellQuote(ref)}\` to check progress, or \`swarm volume cancel ${shellQuote(ref)}\` to stop it.\n`;
