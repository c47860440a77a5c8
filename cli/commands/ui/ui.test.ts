import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import type { PassThrough } from 'node:stream';
import test, { type TestContext } from 'node:test';
import { SystemClock } from '../../../lib/clock.js';
import { SystemRandom } from '../../../lib/random.js';
import { Host } from '../../../node/testing/hosts.js';
import { closed, Visitor } from '../../../web/server/testing/visitor.js';
import type { Io } from '../../app.js';
import { FakeSwarm } from '../../testing/fake-swarm.js';
import { noTerminal } from '../../testing/no-terminal.js';

/** Commands run against a whole daemon. The fake only provides their surroundings. */
async function setUp(t: TestContext, options?: Parameters<Host['start']>[0]) {
  const [fake, host] = [await FakeSwarm.start(), await (await Host.make(t)).start(options)];
  t.after(() => fake.stop());
  const env = { SWARM_HOST: `unix://${host.socket}`, SWARM_AUTHOR: 'ana', SUDO_USER: 'ana' };
  const surroundings = { env, clock: new SystemClock(), random: new SystemRandom() };
  const swarm = (words: string, io: Partial<Io> = {}) => fake.swarm(words.split(' '), { ...surroundings, ...io });
  const ui = (words: string, io?: Partial<Io>) => swarm(`ui ${words}`, io);
  return { fake, host, env, swarm, ui };
}

test('ui: it prints only links, one more for Enter, and serves until Ctrl-C although its input has ended', async (t) => {
  const { fake, host, env, ui } = await setUp(t, { dockerApi: true });
  assert.match((await ui('--port 0')).err, /^Error: This node is not a swarm manager. Use "swarm init"/);
  await host.init();

  const [terminal, printed] = [await noTerminal(), new EventEmitter()];
  const nextLink = async (): Promise<string> => String(await once(printed, 'out'));
  const running = ui('--port 0 --role view', {
    env: { ...env, SSH_CONNECTION: '192.0.2.1 50000 192.0.2.2 2222' },
    terminal: () => Promise.resolve(terminal),
    out: (text) => void printed.emit('out', text),
  });
  const first = await nextLink();
  assert.match(first, /^http:\/\/127\.0\.0\.1:\d+\/#token=[\w-]{43}\n$/);
  const next = nextLink();
  (terminal.input as PassThrough).end('\n');
  const { origin, port } = new URL(first);
  const visitor = new Visitor(origin);
  await visitor.signIn(await next);
  const tab = await visitor.openTab(await visitor.signIn(first));
  await assert.rejects(tab.ask('access', {}), { code: 'PAGE_ROLE_REFUSED' });

  fake.interrupt();
  const { code, err } = await running;
  await closed(tab);
  assert.equal(code, 0);
  assert.ok(err.includes(`ssh -N -L ${port}:127.0.0.1:${port} -p 2222 ana@192.0.2.2\n`), err);
});

test('ui: a link is made, listed and revoked, and wrong requests say what to do', async (t) => {
  const { host, swarm } = await setUp(t);
  await host.init();
  const taken = createServer().listen(0, '127.0.0.1');
  t.after(() => taken.close());
  await once(taken, 'listening');
  const link = 'access add bob --ui --role view --url https://swarm.test';
  for (const [words, message] of [
    [`ui --port ${(taken.address() as AddressInfo).port}`, /Choose another with --port/],
    ['ui --port 65536', /0 to 65535/],
    ['ui --role root', /one of view, admin/],
    ['ui tokn', /"swarm ui" takes no command/],
    ['access add bob --ui', /--role/],
    ['access add bob --ui --role view', /no manager serves the web UI over the network.*--ui 0\.0\.0\.0:2443/],
    ['access add bob --ui --role view --url http://swarm.test', /with https/],
    ['access add bob --role view --url https://swarm.test', /--url.*--ui/],
    [`${link} --expires 0`, /a duration such as/],
    [`${link} --expires 365d`, /1s to 90d/],
    ['access revoke bob', /bob.* not found/],
  ] as const) {
    const { code, err } = await swarm(words);
    assert.match(err, message);
    assert.equal(code, 1, words);
  }

  const { out, err } = await swarm(`${link} --expires 7d`, { hasColours: true });
  assert.match(out, /^https:\/\/swarm\.test\/#token=[\w-]{43}\n$/);
  assert.match(err, /█.*signs in bob for 7d, with the role view/s);
  assert.match((await swarm(link)).err, /^[^█]*signs in bob for 30d/);
  assert.match((await swarm('access ls')).out, /^ID .*\n(\w+ +bob +view +link .*\n){2}$/);
  assert.equal((await swarm('access revoke bob')).code, 0);
  assert.equal((await swarm('access ls -q')).out, '');
});
