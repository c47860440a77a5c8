import type { PlantedMistake } from './cluster-mutation.js';

/** A mistake in the rules about data. The search of sim/datasets/ must find it. */
export interface DatasetMutation extends PlantedMistake {
  readonly rule: string;
  readonly scope: string;
  /** Default: 2. */
  readonly changes?: number;
  /** Default: 0. */
  readonly faults?: number;
}

export const datasetMutations: readonly DatasetMutation[] = [
  {
    title: 'count a ready task as a writer only when its node has seen a change',
    file: 'model/dataset/admit.ts',
    find: 'use.ready_epoch > epoch',
    replace: 'false',
    rule: 'rollback',
    scope: 'return',
  },
  {
    title: 'forget a ready task at its end, before its node has looked at the files',
    file: 'model/dataset/observe.ts',
    find: 'isFinal ? 0 : use.ready_epoch',
    replace: '0',
    rule: 'rollback',
    scope: 'return',
  },
  {
    title: 'let an automatic rollback give up what a task writes after it',
    file: 'model/dataset/rebind.ts',
    find: '!givesUp',
    replace: 'false',
    rule: 'start',
    scope: 'return',
  },
  {
    title: 'let a change give up the writes of which restored managers have not heard yet',
    file: 'model/dataset/rebind.ts',
    find: 'hasChanged(use) || isOpen(use)',
    replace: 'true',
    rule: 'start',
    scope: 'mounts',
    changes: 1,
    faults: 1,
  },
  {
    title: 'take the removal of a node for its last report',
    file: 'model/dataset/observe.ts',
    find: 'use.isReported && !use.in_use',
    replace: '!use.in_use',
    rule: 'rollback',
    scope: 'return',
    faults: 1,
  },
  {
    title: 'take every start for a served write',
    file: 'model/dataset/observe.ts',
    find: 'Number(record.start_epoch === 0)',
    replace: 'record.start_epoch',
    rule: 'false hold',
    scope: 'return',
  },
  {
    title: 'ignore a consent that comes without a change',
    file: 'manager/rules/datasets/changes.ts',
    find: 'binding || findAwaitedData(view, stored).length > 0',
    replace: 'binding',
    rule: 'way out',
    scope: 'return',
  },
  {
    title: 'begin an epoch with each deploy',
    file: 'model/dataset/comparison.ts',
    find: '!hasSameDirectories(stored, spec)',
    replace: 'true',
    rule: 'unchanged deploy',
    scope: 'return',
  },
  {
    title: 'do not observe a task that becomes ready',
    file: 'manager/rules/placement/admission.ts',
    find: 'describeStage(old) === describeStage(next)',
    replace: 'old?.desired_state === next?.desired_state',
    rule: 'idempotent',
    scope: 'return',
  },
];
