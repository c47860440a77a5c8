import assert from 'node:assert/strict';
import test from 'node:test';
import { nextTurn } from '../../lib/clock.js';
import type { PreloadLayersRequest, NodeLoadResult } from '../../model/image/layers.js';
import { LayerPreloader } from './preloader.js';

function setUp() {
  const asked: string[] = [];
  let settle: (ends: NodeLoadResult[] | Promise<never>) => void;
  async function* preload({ count, nodes }: PreloadLayersRequest): AsyncGenerator<NodeLoadResult> {
    asked.push(`${count} to ${nodes.join()}`);
    yield* await new Promise<NodeLoadResult[]>((resolve) => (settle = resolve));
  }
  const preloader = new LayerPreloader({ preload }, { image: 'web:1', config: '{}', nodes: ['a', 'b'] });
  const offer = async (...counts: number[]): Promise<void> => {
    for (const count of counts) {
      preloader.offer(count);
      await nextTurn();
    }
  };
  const answer: typeof settle = (ends) => settle(ends);
  return { preloader, asked, offer, answer };
}

test('preloader: one request at a time, with the last offer, for the nodes that have not failed', async () => {
  const { preloader, asked, offer, answer } = setUp();
  await offer(0, 1, 2, 3);
  answer([{ node: 'a' }, { node: 'b', error: 'no space left' }]);
  await nextTurn();
  await offer(4);
  const finished = preloader.finish();
  assert.equal(await Promise.race([finished, nextTurn().then(() => 'waits')]), 'waits');
  answer([{ node: 'a' }]);
  await finished;
  assert.deepEqual(asked, ['1 to a,b', '3 to a']);
});

test('preloader: a manager that refuses is asked once, and the upload goes on', async () => {
  const { preloader, asked, offer, answer } = setUp();
  await offer(1);
  answer(Promise.reject(new Error('page not found')));
  await offer(2, 3);
  await preloader.finish();
  assert.deepEqual(asked, ['1 to a,b']);
});
