import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { freePort } from '../../lib/testing/free-port.js';
import { parseWebUiFlags } from '../../model/access/web-ui-flags.js';
import { SIGN_IN_PATH } from '../../web/protocol/messages.js';
import { bearer, closed, Visitor } from '../../web/server/testing/visitor.js';
import { backup, Host, restore, unary, until } from '../testing/hosts.js';

test('team page: it follows the membership, and a restored backup brings back no sign-in', async (t) => {
  const addr = `127.0.0.1:${await freePort()}`;
  const page = must(parseWebUiFlags({ ui: addr, uiName: 'swarm.test' }), 'the settings');
  const host = await (await Host.make(t)).start({ page });
  const trusting = new Visitor(`https://${addr}`, { rejectUnauthorized: false });
  await until('it says why it has no page', async () => /not in a swarm/.test((await trusting.ask('GET', '/')).body));
  assert.equal((await trusting.ask('GET', '/')).status, 503);
  assert.match((await new Visitor(`http://${addr}`).ask('GET', '/')).body, /begin its address with https/);

  await host.init();
  const { root_ca } = await unary(host.control, 'GetCluster', {});
  const visitor = new Visitor(`https://${addr}`, { ca: must(root_ca, 'the root').certificate });
  const served = () => until('it serves the page', async () => (await visitor.ask('GET', '/')).status === 200);
  await served();
  assert.equal((await visitor.ask('GET', '/', { host: 'swarm.test' })).status, 200);
  const signIn = async (name: string): Promise<string> =>
    visitor.signIn((await unary(host.control, 'AddGrant', { name, role: 'admin' })).token);
  const [ana, bob] = [await signIn('ana'), await signIn('bob')];
  const [anasTab, bobsTab] = [await visitor.openTab(ana), await visitor.openTab(bob)];
  const { holders, origins } = await anasTab.ask('access', {}, (access) => access.origins.length > 0);
  assert.deepEqual(origins, [`https://swarm.test:${page.at.port}`]);
  assert.deepEqual(
    holders.map(({ state, isOwn }) => `${state} ${isOwn}`),
    ['team true', 'team false'],
  );

  const file = await backup(host);
  await unary(host.control, 'RevokeGrants', { ref: 'bob' });
  await closed(bobsTab);
  await unary(host.local, 'Leave', { force: true });
  await closed(anasTab);
  assert.equal((await visitor.ask('GET', SIGN_IN_PATH, bearer(ana))).status, 503);

  await restore(host, file);
  await served();
  for (const token of [ana, bob]) await assert.rejects(visitor.openTab(token), /401$/);
  await visitor.openTab(await signIn('ana'));
});
