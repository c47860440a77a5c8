import assert from 'node:assert/strict';
import test from 'node:test';
import type { Role } from '../protocol/messages.js';
import { callHandlers } from './calls.js';
import { testFront } from './testing/front.js';
import { testPage } from './testing/page.js';

/**
 * The least role for each call. It repeats the rows on purpose, so that no role is set or changed in passing. A call for
 * `view` must change nothing, and send nothing that model/access/visible-keys.ts would remove.
 */
const ROLES: Readonly<Record<string, Role>> = {
  access: 'admin',
  'action.plan': 'deploy',
  'action.run': 'deploy',
  'alerts.channels': 'view',
  'alerts.rules': 'view',
  'deploy.archive': 'deploy',
  'deploy.check': 'deploy',
  'deploy.patch': 'deploy',
  'deploy.plan': 'deploy',
  'deploy.run': 'deploy',
  'deploy.stored': 'deploy',
  follows: 'view',
  logCounts: 'view',
  logFollow: 'view',
  logPage: 'view',
  logRemoved: 'view',
  network: 'view',
  networks: 'view',
  'networks.addresses': 'view',
  'node.details': 'view',
  'node.tasks.use': 'view',
  'node.volumes': 'view',
  'nodes.use': 'view',
  picture: 'view',
  routes: 'view',
  'service.details': 'view',
  'service.revisions': 'view',
  'service.tasks': 'view',
  'sets.status': 'view',
  'sets.stored': 'view',
  'stack.changes': 'view',
  'stack.diff': 'view',
  'stack.progress': 'view',
  'stack.revisions': 'view',
  'stack.variables': 'view',
  'stack.secrets': 'view',
  'stack.shares': 'view',
  'stack.tiers': 'view',
  'stacks.last': 'view',
  'stacks.removed': 'view',
  'task.details': 'view',
  'task.why': 'view',
  terminal: 'admin',
  'timeline.before': 'view',
  'timeline.charts': 'view',
  'timeline.story': 'view',
  volume: 'view',
  'volume.backups': 'view',
  volumes: 'view',
};

test('calls: each has the role that this test states, and none works without a sign-in', async (t) => {
  assert.deepEqual(Object.keys(callHandlers).sort(), Object.keys(ROLES).sort(), 'state the role of each call in ROLES');
  const { backend, openTab } = await testPage(t);
  const { visitor, invite } = await testFront(t, backend);

  for (const role of ['view', 'deploy', 'admin'] as const) {
    const tab = await (role === 'deploy' ? openTab(role) : visitor.openTab(await visitor.signIn(invite(role))));
    // No call takes null. So one that has passed the check of the role fails at the next check, and does nothing.
    for (const [name, needed] of Object.entries(ROLES)) {
      const code = [role, 'view'].includes(needed) || role === 'admin' ? 'PAGE_REQUEST_INVALID' : 'PAGE_ROLE_REFUSED';
      await assert.rejects(tab.callAny(name, null).all(), { code }, `${name} with the role ${role}`);
    }
    for (const name of ['getUnlockKey', '__proto__', 'constructor'])
      await assert.rejects(tab.callAny(name, {}).all(), { code: 'METHOD_REFUSED' });
  }

  // Only a socket carries calls.
  for (const token of [undefined, 'unknown']) await assert.rejects(visitor.openTab(token), /401$/);
  for (const name of Object.keys(ROLES)) assert.equal((await visitor.ask('POST', `/${name}`)).status, 404);
});
