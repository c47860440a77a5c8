import assert from 'node:assert/strict';
import test from 'node:test';
import { STACK_LABEL } from '../../model/labels.js';
import { makeTask } from '../../proto/objects.js';
import { changesOf, endpointRecord, serviceRecord } from '../testing/network.js';
import { listMaskedNames } from './masked-names.js';
import { createDirtyRecords, NetworkRecordIndex } from './records.js';

test("masked names: those of a task's own stack outlast the limit, also before their tasks exist", () => {
  const records = new NetworkRecordIndex();
  const others = Array.from({ length: 1000 }, (_, index) => serviceRecord(`other-${index}`, 'a', ''));
  const update_services = [
    ...others,
    { ...serviceRecord('shop_es', 'a', ''), stack: 'shop', aliases: ['Search'], slot_hostname: 'es0#' },
    { ...serviceRecord('shop_far', 'b', ''), stack: 'shop' },
  ];
  const update_endpoints = [endpointRecord('t', 'mq', 'a', '10.0.1.5', { stack: 'shop', lasting_names: ['mq-1-3f'] })];
  records.apply(changesOf({ update_services, update_endpoints }), 'full', createDirtyRecords());
  const task = makeTask({ service_labels: { [STACK_LABEL]: 'shop' }, networks: [{ network_id: 'a' }] });
  const names = listMaskedNames(task, records, ['mail.example.com']);
  for (const name of ['Search', 'search', 'es03', 'mq-1-3f', 'mail.example.com', 'other-0'])
    assert.ok(names.includes(name), name);
  assert.deepEqual([names.includes('shop_far'), names.length], [false, 512]);
});
