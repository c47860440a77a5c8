/**
 * Warnings about the target revision of a stack's rollback. A revision is the stored record of one deploy, rollback or
 * removal of the stack, and a history lists the oldest first.
 *
 * In the revision of a rollback, `restores` is the number of the revision that it returned to. In that of a removal,
 * `removal.target` is the revision that was serving until then. A revision's `fault` is a failure that came after all
 * its tasks had started. Pure.
 */
import { listMissingMigrationWarnings } from '../../model/revision/missing-migrations.js';
import { findRemovalAfter, formatRevisionTitle, findUndoingRollback } from '../../model/revision/stack-history.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { StackRevision } from '../../proto/types.js';

type RevisionHistory = readonly StackRevision[];

export const listRollbackWarnings = (target: StackRevision, history: RevisionHistory): Warning[] => [
  ...[
    describeEarlierFailure(target) ?? describeUndoneRollback(target, history),
    describeSkippedDeploy(target, history),
  ].filter((text) => text !== undefined),
  ...listMissingMigrationWarnings(target, history),
];

/** For a removed stack: explains that its last deploy is skipped because it had not succeeded. */
function describeSkippedDeploy(target: StackRevision, history: RevisionHistory): Warning | undefined {
  const removalRevision = findRemovalAfter(history, target.number);
  const lastDeploy = removalRevision && history[history.indexOf(removalRevision) - 1];
  if (
    !lastDeploy ||
    removalRevision.removal?.target !== target.number ||
    lastDeploy.state === 'succeeded' ||
    lastDeploy === target
  )
    return undefined;
  return createWarning(
    'rollback_skips_deploy',
    `the last release before the removal, ${formatRevisionTitle(lastDeploy)}, had not succeeded. So the stack returns to ${formatRevisionTitle(target)}`,
  );
}

function describeEarlierFailure(target: StackRevision): Warning | undefined {
  const reason = target.fault?.text ?? (target.state === 'failed' ? target.message : undefined);
  return reason === undefined
    ? undefined
    : createWarning('rollback_to_failure', `${formatRevisionTitle(target)} has failed before: ${reason}`);
}

function describeUndoneRollback(target: StackRevision, history: RevisionHistory): Warning | undefined {
  const rollback = findUndoingRollback(target, history);
  return (
    rollback &&
    createWarning(
      'rollback_undone',
      `${formatRevisionTitle(target)} was rolled back by revision ${rollback.number}, and this brings it back`,
    )
  );
}
