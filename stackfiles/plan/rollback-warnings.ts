/**
 * Warnings about the target revision of a stack's rollback. A revision is the stored record of one deploy, rollback or
 * removal of the stack, and a history lists the oldest first.
 *
 * In the revision of a rollback, `restores` is the number of the revision that it returned to. In that of a removal,
 * `removal.target` is the revision that was serving until then. A revision's `fault` is a failure that came after all
 * its tasks had started. Pure.
 */
import { listMissingMigrationWarnings } from '../../model/revision/missing-migrations.js';
import {
  findLastGoodStackRevision,
  findRemovalAfter,
  formatRevisionTitle,
  findUndoingRollback,
} from '../../model/revision/stack-history.js';
import { listMountedVolumes } from '../../model/stack/own-volumes.js';
import { writesToVolume } from '../../model/volume/names.js';
import { buildFirstSlotTask } from '../../model/volume/policy.js';
import { createWarning, type Warning } from '../../model/warnings/warning.js';
import type { ServiceSpec, StackRevision } from '../../proto/types.js';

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

/**
 * Warns if the target was itself rolled back. A second rollback undoes the first, which is rarely what a worried user
 * wants.
 */
export function describeUndoneRollback(target: StackRevision, history: RevisionHistory): Warning | undefined {
  const rollbackRevision = findUndoingRollback(target, history);
  if (!rollbackRevision) return undefined;
  const restoredRevision = history.find(({ number }) => number === rollbackRevision.restores);
  const earlier = history.filter(
    (revision) => revision.number < (restoredRevision ?? target).number && !findUndoingRollback(revision, history),
  );
  const earlierSuccessful = findLastGoodStackRevision(earlier.filter(({ services }) => services.length > 0));
  const advice = earlierSuccessful
    ? `. To go further back, use "swarm stack rollback ${target.stack} ${earlierSuccessful.number}"`
    : '';
  return createWarning(
    'rollback_undone',
    `${formatRevisionTitle(target)} was rolled back by revision ${rollbackRevision.number}, and this brings it back${advice}`,
  );
}

/**
 * Warns about volumes that a job or migration writes to, if the rollback does not run that job again. The job may
 * migrate the data in the volume. Or it may copy files from its image, and then it should run again. Only the user
 * knows which.
 */
export function listStaleVolumeWarnings(skippedJob: ServiceSpec, { services }: StackRevision): Warning[] {
  const { name } = skippedJob;
  const dependents = services.filter(({ depends_on }) => depends_on.some(({ service }) => service === name));
  return [...new Set(dependents.flatMap(listMountedVolumes).map(([volume]) => volume))]
    .filter((volume) => writesToVolume(buildFirstSlotTask(skippedJob), volume))
    .map((volume) =>
      createWarning(
        'job_not_run_again',
        `${name} does not run again, so volume ${volume} keeps what a later version wrote. If the service only copies files there, run "swarm service update --force ${name}" afterwards`,
      ),
    );
}
