import assert from 'node:assert/strict';
import test from 'node:test';
import { listenersAt } from '../../model/node/listeners.js';
import { ownPortsPart } from './own-ports.js';
import { entry } from './program.js';

test('own ports: a node keeps each listener at its address, and a worker only those that it opens', () => {
  const listeners = listenersAt({
    '--api': { host: '0.0.0.0', port: 2376 },
    '--ui': { host: '10.0.0.1', port: 2443 },
    '--metrics': { host: 'FD00:0::1', port: 9323 },
  });
  const ofWorker = [entry.element('own_ports_at', '10.0.0.1', 2443), entry.element('own_ports_at6', 'fd00::1', 9323)];
  const ofManager = [entry.element('own_ports', 2377), entry.element('own_ports', 2376), ...ofWorker];
  assert.deepEqual([...ownPortsPart(undefined, listeners).keys()], ofWorker);
  assert.deepEqual([...ownPortsPart(2377, listeners).keys()], ofManager);
});
