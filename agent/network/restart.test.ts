import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../lib/assert.js';
import { nextTurn } from '../../lib/clock.js';
import { changesOf, node, WEB } from '../testing/network.js';

test('restart: the stored names are answered before any program of the host has ended', async (t) => {
  const { open, host, names, listening } = node(t);
  const first = await open();
  first.update(changesOf(WEB), 'full');
  await first.waitUntilSettled();
  await first.close();

  let resume = (): void => undefined;
  host.paused = new Promise((resolve) => (resume = resolve));
  const opening = open();
  while (!listening.has('10.0.1.1')) await nextTurn();
  const { networks } = must(names.table.findClient('10.0.1.11', '10.0.1.1'), 'the local task');
  assert.deepEqual(names.table.findAddresses({ stack: '', networks }, 'web'), ['10.0.1.2']);
  resume();
  await (await opening).close();
});
