/**
 * Scripts outlive releases, so a command or flag is only removed for a reason that this file gives. The fixture has
 * what `listSpellings` returns for the program of 0.22.0 (2c51e60d4). Never remove anything from it.
 */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { App } from './app.js';
import { buildFullProgram } from './program.js';
import { FakeSwarm } from './testing/fake-swarm.js';
import { listSpellings } from './testing/spellings.js';

const FIXTURE = new URL('../../cli/testdata/commands-0.22.0.txt', import.meta.url);

/** A script that asks for older defaults must fail, since it would not get their behaviour. */
const REMOVED = ['swarm init --defaults=', 'swarm update --defaults='];

test('every command, alias and flag of 0.22.0 is still accepted', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const current = new Map(listSpellings(await buildFullProgram(new App(fake.io()))));
  const lines = readFileSync(FIXTURE, 'utf8').trim().split('\n');
  assert.ok(lines.length > 200);
  const missing = lines.flatMap((line) => {
    const [name = '', flags = ''] = line.split(':');
    const currentFlags = current.get(name);
    if (!currentFlags) return [name];
    return (flags.match(/\S+/g) ?? []).filter((flag) => !currentFlags.includes(flag)).map((flag) => `${name} ${flag}`);
  });
  assert.deepEqual(missing, REMOVED);
});
