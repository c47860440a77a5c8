import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { mutations } from './all.js';
import { changesOf, clusterMutations } from './cluster.js';
import { compiled } from './plant.js';

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../../..', path), 'utf8');

test('sim: each planted mistake replaces a text that its file has exactly once', () => {
  assert.deepEqual(
    mutations.filter(({ file, find }) => read(file).split(find).length !== 2),
    [],
  );
  assert.deepEqual(
    clusterMutations
      .flatMap(changesOf)
      .filter((change) => readFileSync(compiled(change), 'utf8').split(change.find).length !== 2),
    [],
  );
});

test('sim: the README lists all planted mistakes', () => {
  const page = read('sim/README.md').replace(/ +/g, ' ');
  const missing = mutations.filter(({ title, section }) => !page.includes(`| ${title} | ${section} |`));
  assert.deepEqual([...missing, ...clusterMutations.filter(({ title }) => !page.includes(`| ${title} |`))], []);
});
