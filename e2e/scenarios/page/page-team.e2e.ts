// Tier: rest
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import test, { type TestContext } from 'node:test';
import { SIGN_IN_PATH } from '../../../web/protocol/messages.js';
import { bearer, closed, Visitor } from '../../../web/server/testing/visitor.js';
import type { Lab } from '../../lab/lab.js';
import { PATIENCE_S, patiently } from '../../lab/patience.js';
import { until } from '../../lab/run.js';
import { browserProblem, launchBrowser } from '../../page/browser.js';
import { Tab } from '../../page/tab.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';

const PORT = 2443;
const FLAGS = ['--ui', `0.0.0.0:${PORT}`];
const HOSTS = ['h1', 'h2', 'h3'] as const;

/** Forwards a port of this machine to the page of a host, as `ssh -L` does. Returns its origin. */
async function forward(t: TestContext, lab: Lab, host: string): Promise<string> {
  const relay = `const net = require('net');
    net.createServer((a) => {
      const b = net.connect(${PORT}, '${lab.address(host)}');
      require('stream').pipeline(a, b, a, () => a.destroy());
    }).listen('/run/swarm/relay.sock')`;
  await lab.startProgram(host, 'relay', [process.execPath, '-e', relay]);
  const server = createServer((near) => {
    const far = connect(join(dirname(lab.controlSocket(host)), 'relay.sock'));
    near.on('error', () => far.destroy()).pipe(far);
    far.on('error', () => near.destroy()).pipe(near);
  });
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('the page for a team: three managers serve it over TLS', { skip: browserProblem() }, async (t) => {
  const chapter = chapters(t);
  const cluster = await Cluster.up(t, 3, 0);
  const { lab } = cluster;
  for (const host of HOSTS) await lab.startSwarmd(host, FLAGS);
  await cluster.form(3, 3);
  const ca = await cluster.swarm('ca');
  const visitorOf = async (host: string): Promise<Visitor> => new Visitor(await forward(t, lab, host), { ca });
  const [h1, h2, h3] = [await visitorOf('h1'), await visitorOf('h2'), await visitorOf('h3')];
  const answers = (visitor: Visitor, text: RegExp) =>
    until(`the page answers ${text}`, async () =>
      text.test((await visitor.ask('GET', '/').catch(() => null))?.body ?? ''),
    );
  for (const visitor of [h1, h2, h3]) await answers(visitor, /<html/);
  const invite = (name: string, role = 'admin') => cluster.swarm('access', 'add', '--ui', name, '--role', role);
  let ana = '';

  await chapter(
    'a link works once, also at two managers at the same time, and then every manager accepts it',
    async () => {
      const link = await invite('ana');
      assert.ok(link.startsWith(`https://${lab.address('h1')}:${PORT}/#token=`), link);
      const tries = await Promise.allSettled([h2.signIn(link), h3.signIn(link)]);
      const tokens = tries.flatMap((each) => (each.status === 'fulfilled' ? each.value : []));
      assert.equal(tokens.length, 1);
      ana = tokens.join();
      for (const visitor of [h1, h2, h3]) await (await visitor.openTab(ana)).ask('picture', {});
    },
  );

  await chapter('revoking closes the tabs at every manager, and the timeline tells it all', async () => {
    const bob = await h1.signIn(await invite('bob', 'view'));
    const tabs = await Promise.all([h1, h2, h3].map((visitor) => visitor.openTab(bob)));
    await cluster.on('h2', 'access', 'revoke', 'bob');
    await patiently('the tabs close', Promise.all(tabs.map(closed)));
    assert.equal((await h3.ask('GET', SIGN_IN_PATH, bearer(bob))).status, 401);
    const told = await cluster.on('h3', 'timeline', '--since', '1h');
    for (const words of ['invited bob to the web UI', 'bob signed in to the web UI', 'ended a sign-in of bob'])
      assert.ok(told.includes(words), `${words} in ${told}`);
  });

  await chapter('a browser signs in, and opens a terminal on another node under its name', async () => {
    const sleeper = ['--constraint', 'node.hostname==h3', '--init', 'busybox', 'sleep', '1d'];
    await cluster.swarm('service', 'create', '--name', 'box', ...sleeper);
    const browser = await launchBrowser();
    t.after(() => browser.close());
    const context = { ignoreHTTPSErrors: true };
    const tab = await Tab.create(browser, {
      origin: h2.origin,
      patience: PATIENCE_S * 1000,
      onFault: assert.fail,
      context,
    });
    await tab.open(await cluster.swarm('access', 'add', '--ui', 'cleo', '--role', 'admin', '--url', h2.origin));
    await tab.open('/access');
    await tab.sees('this browser');
    await tab.check();
    await tab.open('/logs?service=box');
    await tab.page.getByRole('combobox', { name: 'Task' }).selectOption({ label: 'box.1' });
    await tab.page.getByRole('button', { name: 'Terminal', exact: true }).click();
    await tab.sees('built-in shell');
    const timeline = () => cluster.swarm('timeline', '--since', '1h');
    await until('the timeline has the visit', async () => /cleo ran a command in/.test(await timeline()));
    await tab.close();
  });

  await chapter('a client that stays silent is cut off', async () => {
    const slow = connect(Number(new URL(h1.origin).port), '127.0.0.1');
    await patiently('the connection closes', once(slow.resume(), 'close'));
  });

  await chapter('a manager that becomes a worker closes its tabs, and says why', async () => {
    const tab = await h3.openTab(ana);
    await cluster.swarm('node', 'demote', 'h3');
    await patiently('the tab closes', closed(tab));
    await answers(h3, /it is not a manager/);
    assert.match((await cluster.tryOn('h3', 'ui')).stderr, /not a swarm manager/);
  });

  await chapter(
    'without a majority, a manager accepts a sign-in even after a restart, and swarm ui starts',
    async () => {
      await lab.kill('h2', 'swarmd');
      await lab.kill('h1', 'swarmd', 'SIGTERM');
      await lab.startSwarmd('h1', FLAGS);
      await answers(h1, /<html/);
      const picture = await (await h1.openTab(ana)).ask('picture', {}, ({ nodes }) => nodes);
      assert.equal(picture.nodes?.put.length, 3);
      assert.equal((await h1.ask('GET', SIGN_IN_PATH, bearer('unknown'))).status, 503);

      const ui = lab.start('h1', ['swarm', 'ui']);
      assert.ok(ui.stdout);
      assert.match(String(await patiently('a link', once(ui.stdout, 'data'))), /^http:\/\/127\.0\.0\.1:2378\/#token=/);
      const second = lab.start('h1', ['swarm', 'ui']);
      assert.ok(second.stdout);
      assert.match(String(await patiently('a link', once(second.stdout, 'data'))), /^http:\/\/127\.0\.0\.1:(?!2378\/)/);
      for (const child of [ui, second]) child.kill();
      await lab.startSwarmd('h2', FLAGS);
      await cluster.agreed(['h1', 'h2']);
    },
  );

  await chapter('a locked manager says so, and serves the page again when it is unlocked', async () => {
    await cluster.on('h2', 'update', '--autolock=true');
    const key = await cluster.on('h2', 'unlock-key', '--quiet');
    await lab.kill('h2', 'swarmd', 'SIGTERM');
    await lab.startSwarmd('h2', FLAGS);
    await answers(new Visitor(h2.origin, { rejectUnauthorized: false }), /Run "swarm unlock"/);
    assert.match((await cluster.tryOn('h2', 'ui')).stderr, /swarm unlock/);
    await lab.swarm('h2', ['unlock'], { input: key });
    await answers(h2, /<html/);
    await h2.openTab(ana);
  });
});
