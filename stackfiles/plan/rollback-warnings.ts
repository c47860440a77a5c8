/** Warnings about the target revision of a rollback. Pure. Each history lists the oldest revision first. */
import { missingMigrations } from '../../model/revision/missing-migrations.js';
import { lastGood, removalAfter, titleOf, undoingOf } from '../../model/revision/stack-history.js';
import { mountedVolumes } from '../../model/stack/own-volumes.js';
import { writesTo } from '../../model/volume/names.js';
import { firstTaskOf } from '../../model/volume/policy.js';
import type { ServiceSpec, StackRevision } from '../../proto/types.js';

type History = readonly StackRevision[];

export const rollbackWarnings = (target: StackRevision, history: History): string[] => [
  ...[failureOf(target) ?? undoneWarning(target, history), passedOver(target, history)].filter(
    (text) => text !== undefined,
  ),
  ...missingMigrations(target, history),
];

/** For a removed stack: explains that its last release is skipped because it had not succeeded. */
function passedOver(target: StackRevision, history: History): string | undefined {
  const record = removalAfter(history, target.number);
  const last = record && history[history.indexOf(record) - 1];
  if (!last || record.removal?.target !== target.number || last.state === 'succeeded' || last === target)
    return undefined;
  return `the last release before the removal, ${titleOf(last)}, had not succeeded. So the stack returns to ${titleOf(target)}`;
}

function failureOf(target: StackRevision): string | undefined {
  const why = target.fault?.text ?? (target.state === 'failed' ? target.message : undefined);
  return why === undefined ? undefined : `${titleOf(target)} has failed before: ${why}`;
}

/**
 * Warns if the target was itself rolled back. A second rollback undoes the first, which is rarely what a worried user
 * wants.
 */
export function undoneWarning(target: StackRevision, history: History): string | undefined {
  const undoing = undoingOf(target, history);
  if (!undoing) return undefined;
  const left = history.find(({ number }) => number === undoing.restores);
  const earlier = history.filter((one) => one.number < (left ?? target).number && !undoingOf(one, history));
  const farther = lastGood(earlier.filter(({ services }) => services.length > 0));
  const advice = farther ? `. To go further back, use "swarm stack rollback ${target.stack} ${farther.number}"` : '';
  return `${titleOf(target)} was rolled back by revision ${undoing.number}, and this brings it back${advice}`;
}

/**
 * Warns about volumes that a skipped job or migration writes to. Only the user knows whether it migrates the data
 * there, or copies files from its image and so should run again.
 */
export function staleVolumeWarnings(skipped: ServiceSpec, { services }: StackRevision): string[] {
  const { name } = skipped;
  const dependents = services.filter(({ depends_on }) => depends_on.some(({ service }) => service === name));
  return [...new Set(dependents.flatMap(mountedVolumes).map(([volume]) => volume))]
    .filter((volume) => writesTo(firstTaskOf(skipped), volume))
    .map(
      (volume) =>
        `${name} does not run again, so volume ${volume} keeps what a later version wrote. If the service only copies files there, run "swarm service update --force ${name}" afterwards`,
    );
}
