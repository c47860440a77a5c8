/** What users should know about the target of a rollback. Pure. Each history has the oldest revision first. */
import { isBehind, lastGood, titleOf, undoingOf } from '../../model/revision/stack-history.js';
import { isOneOffJob } from '../../model/service/mode.js';
import type { StackRevision } from '../../proto/types.js';

type History = readonly StackRevision[];

export const rollbackWarnings = (target: StackRevision, history: History): string[] => [
  ...[failureOf(target) ?? undoneWarning(target, history)].filter((text) => text !== undefined),
  ...missingMigrations(target, history),
];

function failureOf(target: StackRevision): string | undefined {
  const why = target.fault?.text ?? (target.state === 'failed' ? target.message : undefined);
  return why === undefined ? undefined : `${titleOf(target)} has failed before: ${why}`;
}

/** A second rollback undoes the first, which is rarely what a worried user wants. */
export function undoneWarning(target: StackRevision, history: History): string | undefined {
  const undoing = undoingOf(target, history);
  if (!undoing) return undefined;
  const left = history.find(({ number }) => number === undoing.restores);
  const earlier = history.filter((one) => one.number < (left ?? target).number && !undoingOf(one, history));
  const farther = lastGood(earlier.filter(({ services }) => services.length > 0));
  const advice = farther ? `. To go further back, use "swarm stack rollback ${target.stack} ${farther.number}"` : '';
  return `${titleOf(target)} was rolled back by revision ${undoing.number}, and this brings it back${advice}`;
}

/** A revision has code without its migration if somebody had rolled back only that job. */
export function missingMigrations({ number, services }: StackRevision, history: History): string[] {
  return services.flatMap((spec) =>
    services
      .filter((job) => isOneOffJob(job) && spec.depends_on.some(({ service }) => service === job.name))
      .filter((job) => isBehind(history, job, spec, { together: false }))
      .map(
        (job) =>
          `in revision ${number}, job ${job.name} is older than ${spec.name}. So that code may run without its migration`,
      ),
  );
}
