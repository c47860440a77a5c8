import assert from 'node:assert/strict';
import test from 'node:test';
import { decoded } from '../../testing/dispatcher.js';
import { encodeAssignments, splitAssignments } from './assignment-messages.js';
import { networkChangesCodec } from './networks/record-log.js';

const position = { source: 's', index: 9, groups: ['7'], network_ids: ['7'] };

/** Returns what an agent reads of so many records, which have 100 bytes each. */
function sent(kind: 'full' | 'increment', records: number) {
  const keys = Array.from({ length: records }, (_, i) => `${i}`.padStart(98, '0'));
  const fields = keys.map((key) => networkChangesCodec.encode({ remove_endpoints: [key] }));
  const assigned = {
    ...{
      update_tasks: [],
      remove_task_ids: [],
      networks: { fields, packed: [], onlyAdds: false, position, keepsScope: true, resumes: true },
    },
    ...{ update_secrets: [], remove_secret_ids: [], update_configs: [], remove_config_ids: [] },
  };
  const read = splitAssignments(kind, assigned, 1_000).flatMap(
    (one, at) => decoded(encodeAssignments(one, at)).assignments ?? [],
  );
  assert.deepEqual(
    read.flatMap(({ networks }) => networks?.remove_endpoints),
    keys,
  );
  return read.map(({ kind, network_position, resumes_networks }) => [kind, network_position, resumes_networks]);
}

test('network records are split into messages by their size, and only the last one has a position', () => {
  assert.deepEqual(sent('full', 15), [
    ['part', null, false],
    ['full', position, true],
  ]);
  assert.deepEqual(sent('increment', 15), [
    ['increment', null, false],
    ['increment', position, false],
  ]);
});

test('an increment repeats only the index of a position, and none is sent without changes', () => {
  assert.deepEqual(sent('increment', 10), [
    ['increment', { source: '', index: 9, groups: [], network_ids: [] }, false],
  ]);
  assert.deepEqual(sent('increment', 0), []);
});
