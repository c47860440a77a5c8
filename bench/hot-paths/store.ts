/** What every manager does with a committed entry: decode, check, index and tell the watchers. */
import assert from 'node:assert/strict';
import { must } from '../../lib/assert.js';
import { formatRfc3339 } from '../../lib/clock.js';
import { encodeTransaction } from '../../manager/store/transaction.js';
import type { StoreChange } from '../../manager/store/types.js';
import { times, type Case, type Trial } from './case.js';
import { clock, runningCluster } from './cluster.js';

async function applying({ stored = 1000, changed = 100 }): Promise<Trial> {
  const store = await runningCluster(stored);
  const { view } = store;
  let [message, told] = ['', 0];
  let entry: Uint8Array;
  store.watch(({ events }) => void (told = events.length));
  const change = (index: number): StoreChange => {
    const task = must(view.tasks.get(`task${index}`), 'the task');
    return { action: 'update', kind: 'task', object: { ...task, status: { ...task.status, message } } };
  };
  return {
    prepare: () => {
      [message, told] = [`after ${view.index}`, 0];
      entry = encodeTransaction(times(changed, change), formatRfc3339(clock.now()), view);
    },
    run: () => store.apply(view.index + 1, entry),
    check: () => assert.deepEqual([told, view.tasks.get('task0')?.status.message], [changed, message]),
  };
}

export const storeCases: Case[] = [
  { name: 'store: apply n statuses', size: 20, job: 'linear', setUp: (changed) => applying({ changed }) },
  {
    name: 'store: apply 100 statuses among n tasks',
    size: 1000,
    job: 'constant',
    setUp: (stored) => applying({ stored }),
  },
];
