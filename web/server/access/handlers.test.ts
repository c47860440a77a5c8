import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { unary } from '../../../node/testing/hosts.js';
import { testFront } from '../testing/front.js';
import { testPage } from '../testing/page.js';
import { closed } from '../testing/visitor.js';

test("access: the view lists the sign-ins of swarm ui and the team's, and the action ends both", async (t) => {
  const { host, backend } = await testPage(t);
  const { visitor, invite } = await testFront(t, backend);
  const tab = await visitor.openTab(await visitor.signIn(invite()));
  const bob = await visitor.openTab(await visitor.signIn(invite('view', 'bob')));
  await unary(host.control, 'AddGrant', { name: 'cleo', role: 'admin' });

  const { holders } = await tab.ask('access', {});
  assert.deepEqual(
    holders.map(({ name, role, state, isOwn }) => [name, role, state, isOwn]),
    [
      ['ana', 'admin', 'local', true],
      ['bob', 'view', 'local', false],
      ['cleo', 'admin', 'invited', false],
    ],
  );
  const actionFor = (at: number) => ({ kind: 'end-sign-in', id: must(holders[at], 'a holder').id }) as const;
  assert.match((await tab.ask('action.plan', actionFor(0))).warnings.join(), /this browser is signed out/);

  const commands: string[] = [];
  for (const action of [actionFor(1), actionFor(2)]) {
    const { basis, command } = await tab.ask('action.plan', action);
    commands.push(command);
    await tab.ask('action.run', { action, basis });
    assert.ok((await tab.ask('action.plan', action)).isNothing);
  }
  assert.deepEqual(commands, ['', `swarm access revoke ${actionFor(2).id}`]);
  await closed(bob);
  assert.deepEqual((await unary(host.control, 'ListGrants', {})).grants, []);
});
