import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { mutations } from './all.js';
import { changesOf } from './cluster-mutation.js';
import { clusterMutations } from './cluster.js';
import { datasetMutations } from './datasets.js';
import { folderMutations } from './folders.js';
import { historyMutations } from './history.js';
import { compiled } from './plant.js';

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../../..', path), 'utf8');

test('sim: each planted mistake replaces a text that its file has exactly once', () => {
  assert.deepEqual(
    mutations.filter(({ file, find }) => read(file).split(find).length !== 2),
    [],
  );
  assert.deepEqual(
    [...clusterMutations, ...datasetMutations, ...folderMutations, ...historyMutations]
      .flatMap(changesOf)
      .filter((change) => readFileSync(compiled(change), 'utf8').split(change.find).length !== 2),
    [],
  );
});
