import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'node:test';
import { setOwnOomScore } from '../../lib/oom-score.js';
import { withSafeMount } from './safe-mount.js';
import { streamTool } from './tools.js';

const FILE = '/proc/self/oom_score_adj';
const skip = (process.getuid?.() !== 0 || Number(readFileSync(FILE, 'utf8')) !== 0) && 'needs root and a score of 0';

test('tools: run in a safe mount with the ordinary OOM score, if the daemon has another', { skip }, async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'swarm-test-'));
  t.after(() => rmSync(folder, { recursive: true }));
  t.after(() => setOwnOomScore(0));
  setOwnOomScore(100);
  const output = await withSafeMount({ name: 'data', folder }, (cwd) =>
    text(streamTool(['cat', '-', FILE], { cwd, isLive: false, signal: t.signal })),
  );
  assert.equal(output, '0\n');
});
