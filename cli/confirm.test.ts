import assert from 'node:assert/strict';
import test from 'node:test';
import { assertEvery } from '../lib/testing/every.js';
import { App } from './app.js';
import { buildFullProgram } from './program.js';
import { FakeSwarm } from './testing/fake-swarm.js';
import { listSpellings } from './testing/spellings.js';

test('every command with an action accepts -y and --yes', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const spellings = listSpellings(await buildFullProgram(new App(fake.io())));
  const isGroup = (name: string): boolean => spellings.some(([other]) => other.startsWith(`${name} `));
  const commands = spellings.filter(([name]) => !isGroup(name) && !name.endsWith(' help'));
  assertEvery(commands, ([, flags]) => flags.includes('-y') && flags.includes('--yes'));
  assert.equal((await fake.swarm(['node', 'ls', '--yes'])).code, 0);
});

test('--yes and --force answer the question, and with the value false they do not', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const countQuestions = async (...flags: string[]): Promise<number> => {
    let questions = 0;
    const readLine = (): Promise<string> => Promise.resolve(String(++questions));
    const { code } = await fake.swarm(['network', 'prune', ...flags], { readLine });
    assert.equal(code, questions, flags.join());
    return questions;
  };
  for (const flag of ['-y', '--yes', '-f', '--force', '--force=true'])
    assert.equal(await countQuestions(flag), 0, flag);
  for (const flag of ['--yes=false', '--force=false']) assert.equal(await countQuestions(flag), 1, flag);
  assert.equal(await countQuestions(), 1);
});
