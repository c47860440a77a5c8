import assert from 'node:assert/strict';
import test from 'node:test';
import { FakeSwarm } from './testing/fake-swarm.js';
import { OPTION_EQUIVALENTS } from './unknown-option.js';

test('an option of docker run, or of another command, suggests the one that does the same here', async (t) => {
  const fake = await FakeSwarm.start();
  t.after(() => fake.stop());
  const said = async (line: string) => (await fake.swarm(line.split(' '))).err.split('\n').slice(0, 2).join(' ');
  assert.equal(
    await said('service update --env A=1 web'),
    "error: unknown option '--env' (Did you mean --env-add?)",
    'and not --env-rm, which removes the variable',
  );
  assert.match(await said('service update -p 80:80 web'), /\(Did you mean --publish-add\?\)/);
  assert.match(await said('node update --label zone=a n1'), /\(Did you mean --label-add\?\)/);
  assert.match(await said('service create --env-add A=1 nginx'), /\(Did you mean --env\?\)/);
  assert.match(
    await said('service create --volume=data:/data nginx'),
    /mean --mount type=volume,source=NAME,target=PATH, or type=bind for a folder/,
  );
  assert.match(await said('service create --replica 2 nginx'), /\(Did you mean --replicas\?\)/, "commander's own");

  assert.match(await said('stack deploy shop.yml shop'), /^error: too many .* \(Did you mean -c shop\.yml shop\?\)/);
  assert.match(await said('stack deploy -c a.yml b.yml c.yml shop'), /mean -c a\.yml -c b\.yml -c c\.yml shop\?/);
  assert.doesNotMatch(await said('stack deploy shop two'), /Did you mean/);

  const help =
    (await fake.swarm(['service', 'create', '--help'])).out + (await fake.swarm(['stack', 'deploy', '--help'])).out;
  for (const ours of Object.values(OPTION_EQUIVALENTS)) assert.match(help, new RegExp(`${ours.split(' ')[0]} <`), ours);
});
