import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';

interface Prepared {
  dir: string;
  /** A program that runs these files. */
  program: string;
}

function prepare(t: TestContext, files: Record<string, string>): Prepared {
  const dir = mkdtempSync(join(tmpdir(), 'swarm-run-tests-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const paths = Object.entries(files).map(([name, text]) => {
    const path = join(dir, name);
    writeFileSync(path, `import test from 'node:test';\nimport assert from 'node:assert/strict';\n${text}\n`);
    return path;
  });
  const program = join(dir, 'program.mjs');
  const options = JSON.stringify({ files: paths, perCore: 1, verbose: false });
  const lines = [
    `import { runTests } from "${import.meta.resolve('./run-tests.js')}";`,
    `console.log(JSON.stringify(await runTests(${options})));`,
  ];
  writeFileSync(program, lines.join('\n'));
  return { dir, program };
}

/** Returns what runTests prints and counts for these test files. */
function runTestsOn(t: TestContext, files: Record<string, string>): { output: string; tally: unknown } {
  const { stdout, stderr } = spawnSync(process.execPath, [prepare(t, files).program], { encoding: 'utf8' });
  const said = stdout.trimEnd().split('\n');
  return { output: said.slice(0, -1).join('\n'), tally: JSON.parse(said.at(-1) ?? stderr) };
}

test('run-tests: counts passed, failed and skipped tests, and prints only those that did not pass', (t) => {
  const { output, tally } = runTestsOn(t, {
    'good.mjs': "test('fine', () => undefined);",
    'mixed.mjs': `
      test('outer', async (t) => {
        await t.test('inner', () => assert.equal(1, 2));
      });
      test('left out', { skip: 'no engine' }, () => undefined);`,
  });
  assert.deepEqual(tally, { passed: 1, failed: 1, skipped: 1 });
  assert.match(output, /✖ .*mixed\.mjs: inner\n {4}AssertionError.*\n(.*\n)*? *1 !== 2/);
  assert.match(output, /left out: skipped, no engine/);
  assert.doesNotMatch(output, /fine|✖ .*outer/);
});

test('run-tests: a file that crashes, or fails after its last test, is a failure', (t) => {
  const { output, tally } = runTestsOn(t, {
    'crashes.mjs': "throw new Error('at once');",
    'late.mjs': "test('fine', () => { setTimeout(() => { throw new Error('too late'); }, 50); });",
  });
  assert.deepEqual(tally, { passed: 1, failed: 2, skipped: 0 });
  assert.match(output, /✖ .*crashes\.mjs/);
  assert.match(output, /✖ .*late\.mjs/);
});

test('run-tests: when it is killed, its files end too', async (t) => {
  const server = createServer();
  t.after(() => server.close());
  const { dir, program } = prepare(t, {
    'stays.mjs': `
      import { connect } from 'node:net';
      test('stays', () => new Promise(() => connect(import.meta.dirname + '/socket')));`,
  });
  server.listen(join(dir, 'socket'));
  const running = spawn(process.execPath, [program], { stdio: 'ignore' });
  const [socket] = (await once(server, 'connection')) as [Socket];
  running.kill('SIGKILL');
  await once(socket.resume(), 'close');
});
