import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRestoredReleaseName } from './restored-name.js';

test('restores: the name of a revision has only the last set', () => {
  const restoreTwice = (release: string): string =>
    formatRestoredReleaseName({ id: 'b2', release: formatRestoredReleaseName({ id: 'a1', release }) });
  assert.deepEqual(['', 'v1: fix'].map(restoreTwice), ['backup set b2', 'backup set b2: v1: fix']);
});
