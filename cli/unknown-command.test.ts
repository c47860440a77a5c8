import assert from 'node:assert/strict';
import test from 'node:test';
import { FakeSwarm } from './testing/fake-swarm.js';
import { COMMAND_EQUIVALENTS } from './unknown-command.js';

test('for a command that has another name here, the error suggests ours, which exists', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const { code, err } = await fake.swarm(['node', 'drain', 'n1']);
  assert.deepEqual(
    [code, err],
    [
      1,
      'error: unknown command \'drain\'\nDid you mean "swarm node update --availability drain NODE"?\nRun it with --help for more information.\n',
    ],
  );
  for (const [word, meant] of COMMAND_EQUIVALENTS) {
    assert.ok((await fake.swarm([...word.split(' '), 'x'])).err.includes(`"${meant}"`), word);
    const argv = meant.replace('NODE', 'n1').replace('SERVICE', 'web').replace('IMAGE', 'busybox').split(' ').slice(1);
    const { err } = await fake.swarm([...argv, '--help']);
    assert.doesNotMatch(err, /^error:/i, meant);
  }
});

test('a misspelled command suggests one of its own group, or of docker, and never one that changes other things', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const advice = async (...argv: string[]) => (await fake.swarm(argv)).err.split('\n')[1];
  assert.equal(await advice('service', 'remov', 'web'), 'Did you mean "swarm service rm"?');
  assert.equal(await advice('network', 'delete', 'front'), 'Did you mean "swarm network rm"?');
  assert.equal(await advice('volume', 'delete', 'db'), 'Did you mean "swarm volume rm"?');
  assert.equal(await advice('volume', 'create', 'db'), `Did you mean "docker volume create", on the volume's node?`);
  assert.equal(await advice('ui', 'ls'), 'Did you mean "swarm access ls"?');
  assert.equal(await advice('api', 'cert', 'ann'), 'Did you mean "swarm access add NAME --role admin --out NAME"?');
  assert.equal(await advice('down', 'shop'), 'Did you mean "swarm stack rm"?');
  assert.match((await advice('volume', 'copy')) ?? '', /^"swarm volume" has these commands: backup, .*, cp, .*, use$/);
  assert.equal(
    await advice('inspect', 'web'),
    `Did you mean ${['node', 'service', 'network', 'secret', 'config', 'task', 'volume', 'backup-target', 'context'].map((noun) => `"swarm ${noun} inspect"`).join(' or ')}?`,
  );
});
