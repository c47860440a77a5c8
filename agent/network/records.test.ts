import assert from 'node:assert/strict';
import test from 'node:test';
import * as fc from 'fast-check';
import { computeRecordsBefore, createDirtyRecords, NetworkRecordIndex } from './records.js';
import { changesOf, endpointRecord, networkRecord, serviceRecord } from '../testing/network.js';

const key = fc.constantFrom('t1', 't2', 't3');
const changes = fc.record({
  endpoints: fc.array(fc.tuple(key, fc.constantFrom('10.0.1.11', '10.0.1.12', undefined)), { maxLength: 4 }),
  services: fc.array(fc.tuple(key, fc.constantFrom('10.0.1.2', '', undefined)), { maxLength: 3 }),
});

test('records: `before` returns the state before the changes', async () => {
  const property = fc.property(
    fc.array(changes, { maxLength: 3 }),
    fc.array(changes, { maxLength: 6 }),
    (first, then) => {
      const records = new NetworkRecordIndex();
      const told = ({ endpoints, services }: (typeof first)[number], dirty = createDirtyRecords()) =>
        records.apply(
          changesOf({
            update_networks: [networkRecord('a', 1)],
            update_endpoints: endpoints.flatMap(([task, at]) =>
              at === undefined ? [] : endpointRecord(task, 'web', 'a', at),
            ),
            remove_endpoints: endpoints.flatMap(([task, at]) => (at === undefined ? `${task}/a` : [])),
            update_services: services.flatMap(([name, at]) => (at === undefined ? [] : serviceRecord(name, 'a', at))),
            remove_services: services.flatMap(([name, at]) => (at === undefined ? `${name}/a` : [])),
          }),
          'increment',
          dirty,
        );
      for (const each of first) told(each);
      const was = { endpoints: new Map(records.endpoints), services: new Map(records.services) };
      // Some changes are being applied while the others arrive.
      const [underWay, due] = [createDirtyRecords(), createDirtyRecords()];
      then.forEach((each, i) => told(each, i < then.length / 2 ? underWay : due));
      const { endpoints, services } = computeRecordsBefore(records, [underWay, due]);
      assert.deepEqual(
        { endpoints: new Map([...endpoints].sort()), services: new Map([...services].sort()) },
        {
          endpoints: new Map([...was.endpoints].sort()),
          services: new Map([...was.services].sort()),
        },
      );
    },
  );
  await fc.assert(property);
});
