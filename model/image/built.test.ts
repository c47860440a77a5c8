import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatBuiltRepository, isBuiltImageOfStack } from './built.js';

test('built images: each stack has names of its own, also if images do not allow its name', () => {
  assert.equal(formatBuiltRepository('my_shop', 'web-1'), 'swarm.internal/my_shop/web-1');
  assert.match(formatBuiltRepository('My_-Shop', '_'), /^swarm\.internal\/my-shop\.[0-9a-f]{16}\/x\.[0-9a-f]{16}$/);
  const stacks = ['shop', 'Shop', 'SHOP', 'shop_', 'shop-'];
  for (const stack of stacks) {
    const owners = stacks.filter((other) => isBuiltImageOfStack(other, `${formatBuiltRepository(stack, 'Web.v2')}:1`));
    assert.deepEqual(owners, [stack]);
  }
});

test('built images: only a whole name with a tag belongs to a stack', () => {
  for (const rest of ['web', 'web:', 'web:1\n', 'web:1@sha256:ab', '../db/web:1', 'a/b:1', 'web:1/json'])
    assert.equal(isBuiltImageOfStack('shop', `swarm.internal/shop/${rest}`), false, rest);
  assert.equal(isBuiltImageOfStack('shop', 'swarm-internal/shop/web:1'), false);
});
