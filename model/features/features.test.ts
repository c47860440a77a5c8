import assert from 'node:assert/strict';
import test from 'node:test';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { FeatureDetector } from './features.js';

const features = new FeatureDetector([
  { name: 'sticky', level: 1, indicators: ['ServiceSpec.sticky'] },
  { name: 'sctp', level: 3, indicators: ['PortConfig.protocol=sctp'] },
  { name: 'swap', level: 2, indicators: ['ResourceRequirements.swap_bytes', 'ResourceRequirements.memory_swappiness'] },
  { name: 'labels', level: 2, indicators: ['ServiceSpec.labels'] },
  { name: 'constraints', level: 2, indicators: ['Placement.constraints'] },
  { name: 'autoscale', level: 2, indicators: ['ServiceSpec.autoscale'] },
]);
const namesIn = (spec: ServiceSpecInput, level = 0): string[] =>
  features.findUsedAbove(level, 'CreateServiceRequest', { spec }).map(({ name }) => name);

const rows: [ServiceSpecInput, string[]][] = [
  [{}, []],
  [{ sticky: false, labels: {}, task_template: { placement: { constraints: [] }, resources: {} } }, []],
  [{ endpoint_spec: { ports: [{ protocol: 'udp' }, {}] } }, []],
  [{ sticky: true, endpoint_spec: { ports: [{}, { protocol: 'sctp' }] } }, ['sctp', 'sticky']],
  [{ task_template: { resources: { swap_bytes: 0 } } }, ['swap']],
  [{ task_template: { resources: { swap_bytes: 1, memory_swappiness: 1 } } }, ['swap']],
  [{ labels: { a: '' } }, ['labels']],
  [{ task_template: { placement: { constraints: ['a==b'] } } }, ['constraints']],
  [{ autoscale: {} }, ['autoscale']],
];

test('features: what is set is found at any depth, in complete and in incomplete messages', () => {
  for (const [spec, names] of rows) {
    assert.deepEqual(namesIn(spec), names, JSON.stringify(spec));
    assert.deepEqual(namesIn(makeServiceSpec(spec)), names, JSON.stringify(spec));
  }
});

test('features: only those above the level count', () => {
  const spec = { sticky: true, autoscale: {} };
  assert.deepEqual(
    [0, 1, 2, 3].map((level) => namesIn(spec, level)),
    [['autoscale', 'sticky'], ['autoscale'], [], []],
  );
});
