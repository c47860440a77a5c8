import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, realpathSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import test, { afterEach, beforeEach } from 'node:test';
import { FakeSwarm } from './testing/fake-swarm.js';

let fake: FakeSwarm;
beforeEach(async () => (fake = await FakeSwarm.start()));
afterEach(() => fake.stop());

test('--host: for a socket of the Docker API, the error says what it is, and names the control socket', async (t) => {
  await fake.serveDocker((_, response) => response.end());
  mkdirSync(join(fake.dir, 'read-only'));
  const readOnly = createServer((_, response) => response.end());
  t.after(() => readOnly.close());
  await once(readOnly.listen(join(fake.dir, 'read-only/docker.sock')), 'listening');
  const sockets = { 'docker.sock': 'a socket', 'read-only/docker.sock': 'the read-only socket' };
  for (const [path, what] of Object.entries(sockets))
    for (const words of [['node', 'ls'], ['info'], ['events'], ['init'], ['service', 'logs', 'web']]) {
      const host = `unix://${join(fake.dir, path)}`;
      const { code, err } = await fake.swarm(['-H', host, ...words]);
      assert.equal(code, 1);
      assert.ok(err.startsWith(`Error: ${host} is ${what} of the Docker API`), `${words.join(' ')}: ${err}`);
      assert.ok(err.endsWith(`use --host unix://${realpathSync(fake.dir)}/swarm.sock\n`), err);
    }
});

test('init: names the socket of the Docker API only if no other program answers there', async () => {
  let status = 200;
  await fake.serveDocker((_, response) => response.writeHead(status).end('{}'));
  assert.match((await fake.swarm(['init'])).err, /^The docker command works with this swarm too/m);
  status = 503; // as from an engine that is in no swarm
  const { code, err } = await fake.swarm(['init']);
  assert.equal(code, 0);
  assert.match(err, /^Warning: another program answers at unix:.*\/docker\.sock, so swarmd cannot serve/m);
});
