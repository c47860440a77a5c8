import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { inBatches } from './test-batches.js';

/** Writes a compiled file for each text. Returns them, and what runs in their place. */
function batch(t: TestContext, texts: readonly string[]): { files: string[]; runs: string[] } {
  const root = mkdtempSync(join(tmpdir(), 'swarm-batches-'));
  t.after(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'dist/model'), { recursive: true });
  writeFileSync(join(root, 'package.json'), '{"type": "module"}');
  const files = texts.map((text, n) => {
    const path = join(root, `dist/model/${n}.test.js`);
    writeFileSync(path, text);
    return path;
  });
  return { files, runs: inBatches(files, root) };
}

/** Returns what a file prints to its standard output after "said". */
const listSaid = (path: string): string[] =>
  String(execFileSync(process.execPath, [path])).match(/(?<=^said ).*/gm) ?? [];

test('test-batches: each file runs once', (t) => {
  const numbers = Array.from({ length: 55 }, (_, n) => String(n));
  const { runs } = batch(
    t,
    numbers.map((n) => `console.log('said ${n}')`),
  );
  assert.equal(runs.length, 2);
  assert.deepEqual(runs.flatMap(listSaid), numbers);
});

test('test-batches: a file runs alone if it changes its process, but not if it only reads it', (t) => {
  const changes = [
    'process.chdir("/")',
    'process.env["TZ"] = "UTC"',
    'process.env["TZ"] ??= "UTC"',
    'delete process.env["TZ"]',
    'change(process.env)',
    't.mock.timers.enable()',
  ];
  const reads = ['process.getuid()', 'process.env["TZ"] === "UTC"', 'spawn(process.execPath, { ...process.env })'];
  const { files, runs } = batch(t, [...changes, ...reads]);
  assert.deepEqual(runs.slice(1), files.slice(0, changes.length));
});

test('test-batches: the hooks of a file apply to its own tests, and it ends before the next one loads', (t) => {
  const write = (name: string): string => `import { after, beforeEach, test } from 'node:test';
    const say = (what) => () => console.log('said ${name}: ' + what);
    say('loads')();
    beforeEach(say('prepares'));
    after(say('ends'));
    await new Promise(setImmediate);
    test('${name}', say('tests'));`;
  const steps = ['loads', 'prepares', 'tests', 'ends'];
  assert.deepEqual(batch(t, ['a', 'b'].map(write)).runs.map(listSaid), [
    ['a', 'b'].flatMap((name) => steps.map((step) => `${name}: ${step}`)),
  ]);
});
