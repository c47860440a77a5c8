import assert from 'node:assert/strict';
import test from 'node:test';
import { toOwnListeners } from '../../model/node/listeners.js';
import { computeOwnPortEntries } from './own-ports.js';
import { entryKey } from './kernel-entries.js';

test('own ports: a node keeps each listener at its address, and a worker only those that it opens', () => {
  const listeners = toOwnListeners({
    '--api': { host: '0.0.0.0', port: 2376 },
    '--ui': { host: '10.0.0.1', port: 2443 },
    '--metrics': { host: 'FD00:0::1', port: 9323 },
  });
  const ofWorker = [
    entryKey.element('own_ports_at', '10.0.0.1', 'tcp', 2443),
    entryKey.element('own_ports_at6', 'fd00::1', 'tcp', 9323),
  ];
  const ofManager = [
    entryKey.element('own_ports', 'tcp', 2377),
    entryKey.element('own_ports', 'tcp', 2376),
    ...ofWorker,
  ];
  assert.deepEqual([...computeOwnPortEntries(undefined, listeners).keys()], ofWorker);
  assert.deepEqual([...computeOwnPortEntries(2377, listeners).keys()], ofManager);
});
