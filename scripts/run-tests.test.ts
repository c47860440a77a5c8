import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import type { TestRun } from './run-tests.js';

interface Prepared {
  dir: string;
  /** A program that runs these files, one at a time. */
  program: string;
}

/** `paths`: those of the files, in their order. */
type Options = (paths: string[]) => Partial<TestRun>;

function prepare(t: TestContext, files: Record<string, string>, more: Options = () => ({})): Prepared {
  const dir = mkdtempSync(join(tmpdir(), 'swarm-run-tests-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const paths = Object.entries(files).map(([name, text]) => {
    const path = join(dir, name);
    writeFileSync(path, `import test from 'node:test';\nimport assert from 'node:assert/strict';\n${text}\n`);
    return path;
  });
  mkdirSync(join(dir, 'dist'));
  const program = join(dir, 'program.mjs');
  const options = JSON.stringify({ files: paths, perCore: { always: 0, most: 0 }, verbose: false, ...more(paths) });
  const lines = [
    `import { runTests } from "${import.meta.resolve('./run-tests.js')}";`,
    `import { Journal, TimeRecord } from "${import.meta.resolve('./test-record.js')}";`,
    `const record = new TimeRecord(import.meta.dirname);`,
    `const journal = Journal[process.argv[2] ?? 'begin'](import.meta.dirname + '/journal');`,
    `const otherWork = { then: (resolve) => resolve(console.log('the other work has ended')) };`,
    `console.log(JSON.stringify(await runTests({ ...${options}, record, journal, otherWork })));`,
  ];
  writeFileSync(program, lines.join('\n'));
  return { dir, program };
}

/** Returns what runTests prints and counts. */
function run({ program }: Prepared, journal: 'begin' | 'resume' = 'begin'): { output: string; tally: unknown } {
  const { stdout, stderr } = spawnSync(process.execPath, [program, journal], { encoding: 'utf8' });
  const said = stdout.trimEnd().split('\n');
  return { output: said.slice(0, -1).join('\n'), tally: JSON.parse(said.at(-1) ?? stderr) };
}

const runTestsOn = (t: TestContext, files: Record<string, string>) => run(prepare(t, files));

test('run-tests: where every test must run, a skipped one fails with its reason', (t) => {
  const files = { 'old.mjs': "test('upgrade', (t) => t.skip('this clone lacks a commit'));" };
  const { output, tally } = run(prepare(t, files, () => ({ skipsFail: true })));
  assert.deepEqual(tally, { passed: 0, failed: 1, skipped: 0 });
  assert.match(output, /✖ .*old\.mjs: upgrade\n.*was skipped: this clone lacks a commit/);
});

test('run-tests: a member of a batch that cannot load fails with its name and reason, and the next one runs', (t) => {
  const { output, tally } = runTestsOn(t, {
    'batch.mjs': `await test.suite('first.test.ts', () => import('./missing.js'));
      await test.suite('second.test.ts', () => void test('runs', () => {}));`,
  });
  assert.deepEqual(tally, { passed: 1, failed: 1, skipped: 0 });
  assert.match(output, /✖ .*batch\.mjs: first\.test\.ts\n.*missing\.js/);
});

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
  assert.match(output, /all 2 files\n\nFailed:\n\n✖ .*mixed\.mjs: inner\n/, 'the failure is repeated at the end');
});

test('run-tests: a verbose run prints the diagnostics of a test below its name', (t) => {
  const files = { 'search.mjs': "test('search', (t) => t.diagnostic('seed 7'));" };
  assert.match(run(prepare(t, files, () => ({ verbose: true }))).output, /✔ search .*\n {2}seed 7\n\[1 of 1 files/);
  assert.doesNotMatch(runTestsOn(t, files).output, /seed 7/);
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

test('run-tests: records the processor time of a file with that of its children, and starts long files first', (t) => {
  const work = 'while (process.cpuUsage().user < 5e5);';
  const prepared = prepare(t, {
    'short.mjs': "test('short', { skip: true });",
    'long.mjs': `
      import { spawnSync } from 'node:child_process';
      test('long', () => void spawnSync(process.execPath, ['-e', '${work}']));`,
  });
  assert.match(run(prepared).output, /slowest files\n(.*\.mjs\n){2}.*all 2 files/);
  const path = join(prepared.dir, 'dist/test-times.tsv');
  const [, wall, processor, name = ''] = /^(.*)\t(.*)\t(.*long\.mjs)$/m.exec(readFileSync(path, 'utf8')) ?? [];
  assert.ok(Number(processor) >= 0.5 && Number(wall) > 0, `${wall} ${processor}`);

  writeFileSync(path, `60\t1\t${name}\n`);
  writeFileSync(join(prepared.dir, 'long.mjs'), "throw new Error('first');");
  assert.match(run(prepared).output, /Error: first[^]*short: skipped/);
});

test('run-tests: a run that continues leaves out only the files that have passed', (t) => {
  const prepared = prepare(t, {
    'good.mjs': "test('fine', () => undefined);",
    'bad.mjs': "test('bad', () => assert.fail());",
    'skipped.mjs': "test('left out', { skip: true });",
  });
  const all = { passed: 1, failed: 1, skipped: 1 };
  assert.deepEqual(run(prepared).tally, all);
  const { output, tally } = run(prepared, 'resume');
  assert.deepEqual(tally, { ...all, passed: 0 });
  assert.match(output, /^1 of 3 files have passed before/);
  assert.deepEqual(run(prepared).tally, all);
});

test('run-tests: files that run alone start one by one, and the others after them and after the other work', (t) => {
  const text = "console.log('begins'); test('fine', () => undefined);";
  const files = { 'a.mjs': text, 'b.mjs': text, 'c.mjs': text };
  const options: Options = (paths) => ({ alone: paths.slice(0, 2), perCore: { always: 9, most: 9 }, verbose: true });
  const [events = ''] = run(prepare(t, files, options)).output.split('slowest');
  const order = events.match(/begins|\w(?=\.mjs)|work/g)?.join(' ');
  assert.equal(order, 'begins a begins b work begins c');
});

test('run-tests: a file with a setup gets its variables, and its failure names the command', (t) => {
  const text = "test('engine', () => assert.equal(process.env.ENGINE, undefined));";
  const setup = { variables: { ENGINE: 'new' }, label: 'on new', command: 'npm run again' };
  const options: Options = ([first = '']) => ({ setups: { [first]: setup } });
  const { output, tally } = run(prepare(t, { 'a.mjs': text, 'b.mjs': text }, options));
  assert.deepEqual(tally, { passed: 1, failed: 1, skipped: 0 });
  assert.match(output, /✖ .*a\.mjs: engine\n[^]*To repeat it: npm run again\n[^]*a\.mjs on new\n/);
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
