import assert from 'node:assert/strict';
import test from 'node:test';
import { findCommandAction } from './command-actions.js';

test('advice: a command gets a button only if that does exactly the same', () => {
  assert.deepEqual(findCommandAction('swarm service rollback --to 3 shop_web')?.action, {
    kind: 'roll-back',
    service: 'shop_web',
    revision: 3,
  });
  for (const command of [
    'swarm stack rollback --yes shop',
    'swarm stack start STACK',
    'swarm stack start shop blog',
    'swarm node update --availability drain --deadline 0s h1',
  ])
    assert.equal(findCommandAction(command), undefined, command);
});
