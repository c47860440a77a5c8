import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { PATIENCE_S } from '../e2e/lab/patience.js';
import { TestFile } from './test-file.js';
import type { TestReport } from './test-reporter.js';

/** Runs a file whose test "endless" has this body, and returns when the test has begun. */
async function started(t: TestContext, body: string): Promise<{ file: TestFile; told: TestReport[] }> {
  const dir = mkdtempSync(join(tmpdir(), 'swarm-test-file-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const path = join(dir, 'some.mjs');
  writeFileSync(path, `import test from 'node:test';\ntest('endless', async () => { ${body} });\n`);
  const told: TestReport[] = [];
  const file = await new Promise<TestFile>((resolve) => {
    const made: TestFile = new TestFile(path, false, (each) => {
      told.push(each);
      if (each.type === 'begun') resolve(made);
    });
  });
  return { file, told };
}
const FOREVER = 'await new Promise((resolve) => setTimeout(resolve, 1e9));';

test('test file: an idle file without news is ended, and the test that hangs is named', async (t) => {
  const { file, told } = await started(t, FOREVER);
  file.pass(PATIENCE_S - 1, 0);
  assert.equal(told.length, 1);
  file.pass(1, 0);
  await file.ended;
  assert.equal(told.length, 2);
  const [, failure] = told;
  assert.ok(failure?.type === 'failed');
  assert.equal(failure.name, 'endless');
  assert.match(failure.reason, /hangs/);
});

test('test file: the report of a failure includes its cause', async (t) => {
  const { file, told } = await started(t, `throw new Error('outer', { cause: new Error('inner') });`);
  await file.ended;
  const failure = told.at(-1);
  assert.ok(failure?.type === 'failed');
  assert.match(failure.reason, /outer[^]*caused by Error: inner/);
});

test('test file: no test downloads Node.js, whatever the environment of the run names', async (t) => {
  const { env } = process;
  t.after(() => (process.env = env));
  process.env = { ...env, SWARM_NODEJS_MIRROR: '' };
  const mirror = JSON.stringify(new URL('../cli/hosts/runtime/origin.js', import.meta.url));
  const { file, told } = await started(
    t,
    `throw new Error('mirror: ' + (await import(${mirror})).getNodejsOrigin(process.env));`,
  );
  await file.ended;
  assert.match(JSON.stringify(told.at(-1)), /mirror: off/);
});

test('test file: while it works, only its processor time counts', async (t) => {
  const { file, told } = await started(t, FOREVER);
  for (let i = 0; i < 10; i++) file.pass(PATIENCE_S, PATIENCE_S / 20);
  assert.equal(told.length, 1);
  for (let i = 0; i < 10; i++) file.pass(PATIENCE_S, PATIENCE_S / 20);
  await file.ended;
  assert.equal(told.length, 2);
});

test('test file: while it handles its own waits, it has more time, and news restarts the time', async (t) => {
  const { file, told } = await started(t, FOREVER);
  const wait = (news: boolean): void => {
    file.hear({ type: 'waiting', news });
    file.pass(PATIENCE_S * 2, 0);
  };
  wait(false);
  wait(true);
  assert.equal(told.length, 1);
  wait(false);
  await file.ended;
  assert.equal(told.length, 2);
});
