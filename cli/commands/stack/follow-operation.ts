/**
 * Shows the progress and the result of an operation that the leader runs for a stack: a backup, a restore, or a restore
 * test ('test'), which restores a backup under another stack name and then removes that stack. The backup of a whole
 * stack is called a backup set (`set`), and its id is that of the operation that made it. It is `suspect` if its data
 * has shrunk so much that it does not count as a good backup, although it is stored.
 */
import { swarmError } from '../../../lib/errors.js';
import { shellQuote } from '../../../lib/shell-quote.js';
import {
  describeStackOperationProgress,
  describeStackOperationOutcome,
  formatSuspectStackBackupAdvice,
} from '../../../model/stack/operation-text.js';
import {
  listMissingNames,
  explainMissingVolumes,
  formatPartialSetAdvice,
  isPartialSet,
} from '../../../model/stack/partial-set.js';
import type { StackOperation } from '../../../proto/types.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { renderOperation } from '../../progress/operation.js';
import { poll, type PollResult } from '../../progress/poll.js';
import { chooseDisplay } from '../await-services.js';
import { runAndReportDisruptions } from '../disruptions.js';
import { createOperationError, toOperationFields, type FollowFlags } from '../volume/follow.js';
import { createWarning } from '../../../model/warnings/warning.js';

/**
 * Shows progress until the operation has finished, and then its result. After Ctrl-C, the operation continues in the
 * background.
 */
export const followStackOperation = (app: App, stack: string, id: string, flags: FollowFlags): Promise<ExitCode> =>
  runAndReportDisruptions(app, { stack }, flags, () => waitForResult(app, stack, id, flags));

async function waitForResult(app: App, stack: string, id: string, flags: FollowFlags): Promise<ExitCode> {
  const { io } = app;
  const latest: { result?: StackOperation | undefined } = {};
  const check = async (): Promise<PollResult> => {
    const record = (await app.cluster.listStackBackups({})).stacks.find((entry) => entry.id === stack);
    latest.result = record?.history.find((entry) => entry.id === id);
    if (latest.result) return { done: true, lines: [] };
    if (record?.operation?.id !== id) throw swarmError('STACK_IDLE', { stack });
    const { operation } = record;
    return {
      done: false,
      lines: renderOperation(io, stack, (amount) => describeStackOperationProgress(operation, amount)),
    };
  };
  if (!flags.detach) await poll(app, chooseDisplay(app, flags), check, { pause: 250, isEager: true });
  const { result } = latest;
  app.result.add({ stack, ...(result ? toOperationFields(result) : { status: 'running', operation: id }) });
  if (!result) {
    const name = shellQuote(stack);
    if (!flags.quiet || !flags.detach)
      io.err(
        `It continues in the background.\nUse \`swarm stack backups\` to check progress, or \`swarm stack cancel ${name}\` to stop it.\n`,
      );
    return flags.detach ? exitCodes.done : exitCodes.interrupted;
  }
  const summary = describeStackOperationOutcome(result.kind === 'test' ? result.set.stack : stack, result);
  app.warn(result.warnings.map((text) => createWarning('set_report', text)));
  if (result.state !== 'succeeded') return app.fail(createOperationError(result, summary));
  if (result.kind === 'backup') app.result.add({ set: result.set.id });
  if (result.kind === 'backup' && isPartialSet(result.set)) {
    app.result.add({ missingVolumes: listMissingNames(result.set) });
    const advice = [
      formatPartialSetAdvice(stack),
      ...(result.set.suspect ? [formatSuspectStackBackupAdvice(stack)] : []),
    ];
    const lines = [
      ...explainMissingVolumes(result.set).map((reason) => `  ${reason}`),
      ...advice.map((line) => `${line}.`),
    ];
    return app.fail(swarmError('BACKUP_STORED_PARTIAL', { why: [summary, ...lines].join('\n') }));
  }
  if (result.suspect)
    return app.fail(
      swarmError('BACKUP_STORED_SUSPECT', { why: `${summary}\n${formatSuspectStackBackupAdvice(stack)}.` }),
    );
  if (!flags.quiet) io.out(`${summary}\n`);
  return exitCodes.done;
}
