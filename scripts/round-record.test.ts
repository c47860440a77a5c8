import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { chooseFitting, RECORD_FILE, RoundRecord } from './round-record.js';

const [A, B, C] = [
  'e2e/scenarios/data/a.e2e.ts',
  'e2e/scenarios/data/b.e2e.ts',
  'e2e/scenarios/https/c.e2e.ts',
] as const;

function createRepository(t: TestContext) {
  const root = mkdtempSync(join(tmpdir(), 'swarm-round-'));
  t.after(() => rmSync(root, { recursive: true }));
  const env = { PATH: process.env['PATH'], HOME: root, GIT_CONFIG_NOSYSTEM: '1' };
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=Ana', '-c', 'user.email=a@example.com', ...args], { cwd: root, env });
  const change = (path: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    appendFileSync(join(root, path), 'line\n');
  };
  const commit = (...paths: string[]): void => {
    paths.forEach(change);
    git('add', '--all');
    git('commit', '--quiet', '--message', 'Change');
  };
  git('init', '--quiet');
  mkdirSync(join(root, 'dist'));
  commit('lib/version.ts', A, B, C);
  const record = new RoundRecord(root);
  const pass = (...names: string[]): void => names.forEach((name) => record.createRecorder()(name));
  return { root, record, change, commit, pass, listDue: () => record.listDue().map(({ name }) => name) };
}

test('a round needs each scenario once, and a later fix only those of its folder', (t) => {
  const { record, commit, pass, listDue } = createRepository(t);
  pass(A);
  commit('manager/feature.ts');
  pass(B);
  commit('manager/feature.ts');
  record.beginRound();
  assert.deepEqual(listDue(), [C, A, B]);
  pass(A, B, C);
  commit('manager/fix.ts');
  assert.deepEqual(listDue(), []);
  commit('manager/fix.ts', 'e2e/scenarios/data/helper.ts');
  assert.deepEqual(listDue(), [A, B]);
});

test('passes count only in a round of the present version', (t) => {
  const { record, commit, pass, listDue } = createRepository(t);
  pass(A, B, C);
  assert.match(record.listDue()[0]!.reason, /no round/);
  record.beginRound();
  assert.deepEqual(listDue(), []);
  commit('lib/version.ts');
  assert.deepEqual(listDue(), [A, B, C]);
});

test('nothing is recorded for files that no commit has, and a deleted scenario loses its row', (t) => {
  const { root, change, commit, pass } = createRepository(t);
  pass(A);
  change('manager/draft.ts');
  assert.throws(() => pass(B), /commit these changes first:\n.*manager/);
  rmSync(join(root, A));
  commit();
  pass(B);
  assert.match(readFileSync(join(root, RECORD_FILE), 'utf8'), /^\w{40}\te2e\/scenarios\/data\/b\.e2e\.ts\n$/);
});

test('the stalest scenarios that fit are chosen', () => {
  const times = new Map([
    [A, { wall: 700, processor: 50 }],
    [B, { wall: 500, processor: 500 }],
    [C, { wall: 300, processor: 200 }],
  ]);
  const due = [A, B, C, 'new'].map((name) => ({ name }));
  assert.deepEqual(chooseFitting(due, times, { seconds: 600, cores: 1 }), [B]);
  assert.deepEqual(chooseFitting(due, times, { seconds: 600, cores: 2 }), [B, C, 'new']);
});
