import assert from 'node:assert/strict';
import test from 'node:test';
import { run } from './program.js';
import { nouns, swarmVerbs } from './registry.js';
import { FakeSwarm } from './testing/fake-swarm.js';

test('help: has an example, starts with the daily commands, and lists each command once', async (t) => {
  const swarm = await FakeSwarm.start();
  t.after(() => swarm.stop());
  let help = '';
  assert.equal(await run(['--help'], { ...swarm.io(), out: (text) => void (help += String(text)) }), 0);
  assert.match(help, /^Example[^]*^ {2}swarm stack deploy /m);
  const listed = [...help.slice(help.indexOf('Every day:')).matchAll(/^ {2}([a-z-]+) /gm)].map(([, name]) => name);
  assert.deepEqual(listed.slice(0, 3), ['stack', 'status', 'logs']);
  const visible = [...swarmVerbs, ...nouns].filter(({ isRare }) => !isRare).map(({ name }) => name);
  assert.deepEqual(listed.sort(), [...visible, 'help'].sort());
  assert.match(help, /^ {2}manager .*managers' state/m);
});

test('help: --all adds the rare commands', async (t) => {
  const swarm = await FakeSwarm.start();
  t.after(() => swarm.stop());
  const help = async (line: string): Promise<string> => (await swarm.swarm(line.split(' '))).out;
  assert.doesNotMatch(await help('network --help'), /^ {2}grow /m);
  assert.match(await help('network --help'), /"swarm network help --all"/);
  assert.match(await help('network help --all'), /^ {2}grow /m);
  assert.match(await help('help --all'), /^ {2}start-daemon /m);
});
