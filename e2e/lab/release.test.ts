import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { VERSION } from '../../lib/version.js';
import { CHECKOUT } from './programs.js';
import { PREVIOUS_RELEASE } from './release.js';

test('the changelog has only this version, for the release from which CI upgrades', () => {
  const changelog = readFileSync(join(CHECKOUT, 'CHANGELOG.md'), 'utf8');
  assert.deepEqual(changelog.match(/(?<=^## ).*/gm), [VERSION]);
  assert.equal(/a swarm that runs (\S+)\./.exec(changelog)?.[1], PREVIOUS_RELEASE.version);
});
