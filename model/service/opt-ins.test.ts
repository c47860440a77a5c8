import assert from 'node:assert/strict';
import test from 'node:test';
import { hasCode } from '../../lib/errors.js';
import { makeTask } from '../../proto/objects.js';
import { listRequiredOptIns, parseAllowFlag } from './opt-ins.js';

test('opt-ins: --allow accepts names with commas, and may be repeated; the order is always the same', () => {
  assert.deepEqual(parseAllowFlag('gpus, devices'), ['devices', 'gpus']);
  assert.deepEqual(parseAllowFlag('privileged', parseAllowFlag('gpus,gpus')), ['privileged', 'gpus']);
});

test('opt-ins: an unknown name is refused, and the error lists the right ones', () => {
  for (const text of ['', 'root', 'devices,', 'Devices']) {
    assert.throws(
      () => parseAllowFlag(text),
      (error) =>
        hasCode(error, 'INVALID_FIELD') && /some of privileged, devices, gpus, host-namespaces/.test(String(error)),
      text,
    );
  }
});

test('opt-ins: a plain container needs none, and others may need several', () => {
  const needed = (container_spec: object) =>
    listRequiredOptIns(makeTask({ spec: { container_spec } }).spec.container_spec);
  assert.deepEqual(needed({ ipc_mode: 'private', cgroupns_mode: 'private' }), []);
  assert.deepEqual(needed({ privileged: true, pid_mode: 'host' }), ['privileged', 'host-namespaces']);
});
