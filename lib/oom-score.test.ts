import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import test from 'node:test';
import { withDefaultOomScore, setOwnOomScore } from './oom-score.js';

const FILE = '/proc/self/oom_score_adj';
// Any process may raise its score, and return to 0 if it began there.
const skip = !(existsSync(FILE) && Number(readFileSync(FILE, 'utf8')) === 0) && 'this process has no score of 0';

test('oom score: a child inherits the score, unless its command resets it', { skip }, (t) => {
  t.after(() => setOwnOomScore(0));
  setOwnOomScore(100);
  const run = ([program, ...args]: readonly [string, ...string[]]) => execFileSync(program, args, { encoding: 'utf8' });
  assert.equal(run(['cat', FILE]), '100\n');
  assert.equal(run(withDefaultOomScore(['cat', FILE])), '0\n');
});
