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

const ADMISSION = 'manager/rules/placement/admission.ts';
const OBSTACLES = 'manager/rules/placement/start-obstacle.ts';
const DIRECTORIES = 'manager/rules/placement/directory-requirement.ts';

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
    find: 'rebinding || findAwaitedData(view, stored).length > 0',
    replace: 'rebinding',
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
    file: ADMISSION,
    find: 'describeStage(old) === describeStage(next)',
    replace: 'old?.desired_state === next?.desired_state',
    rule: 'idempotent',
    scope: 'return',
  },
  {
    title: 'ask nothing about data that restored managers hear of after a rename',
    file: 'model/dataset/observe.ts',
    find: 'this.#findEarlySuccessor(use)',
    replace: 'undefined',
    rule: 'start',
    scope: 'late-rename',
    faults: 1,
  },
  {
    title: 'let the store judge an assignment by the volume record that it takes along',
    file: ADMISSION,
    find: '!isDeferred(change)',
    replace: '!assignments.has(change)',
    rule: 'home',
    scope: 'volume',
    changes: 0,
  },
  {
    title: 'admit a task away from its host folder',
    file: OBSTACLES,
    find: 'findFolderObstacle(view, task, place.node)',
    replace: 'undefined',
    rule: 'home',
    scope: 'folder',
    changes: 0,
  },
  {
    title: "let the store overlook the other tasks of an assignment's node",
    file: ADMISSION,
    find: 'other.id !== task.id',
    replace: 'false',
    rule: 'two servers',
    scope: 'folder',
    changes: 0,
  },
  {
    title: 'overlook a server on another node of a network file system',
    file: DIRECTORIES,
    find: 'this.#findOnOtherNodes(this.#withSharedPaths(info.node))',
    replace: '[]',
    rule: 'two servers',
    scope: 'shared',
    changes: 0,
  },
  {
    title: 'give a directory to a waiting server between two tasks of its service',
    file: DIRECTORIES,
    find: 'findLastOrder(writers)',
    replace: '0',
    rule: 'displaced server',
    scope: 'volume',
    changes: 0,
  },
  {
    title: 'take a late report from a replaced copy for the last use of the volume',
    file: 'model/dataset/observe-writers.ts',
    find: 'writer.storedOrder || Math.min(writer.order, 1)',
    replace: 'Math.max(1, ...listOrders())',
    rule: 'displaced server',
    scope: 'volume',
    changes: 0,
    faults: 1,
  },
  {
    title: 'advise a second server only to give up',
    file: 'model/directories/sharing.ts',
    find: 'isSameStack && isStored',
    replace: 'false',
    rule: 'way out',
    scope: 'volume',
    changes: 0,
  },
];
