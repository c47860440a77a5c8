import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { VERSION } from '../../lib/version.js';
import { CHECKOUT } from './programs.js';
import { PREVIOUS_RELEASE } from './release.js';

test('the release from which CI upgrades is the one before this version in the changelog', () => {
  const versions = readFileSync(join(CHECKOUT, 'CHANGELOG.md'), 'utf8').match(/(?<=^## )\d+\.\d+\.\d+$/gm);
  assert.deepEqual(versions?.slice(0, 2), [VERSION, PREVIOUS_RELEASE.version]);
});
