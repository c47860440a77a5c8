import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../../lib/assert.js';
import { FeatureDetector, knownFeatures } from '../../../../model/features/features.js';
import { makeNode, makeTask } from '../../../../proto/objects.js';
import { NodeInfo } from '../node-info.js';
import { createFeatureLevelFilter } from './features.js';

const filter = createFeatureLevelFilter(
  new FeatureDetector([
    { name: 'read_only', level: 1, indicators: ['ContainerSpec.read_only'] },
    { name: 'sctp', level: 2, indicators: ['PortConfig.protocol=sctp'] },
  ]),
);
const networks = { get: () => undefined, values: () => [] };
const nodeAt = (feature_level: number) => new NodeInfo(makeNode({ description: { feature_level } }));

test('features filter: a task goes only to nodes that know all its features', () => {
  assert.equal(filter(makeTask({}), networks), undefined);
  const task = makeTask({ spec: { container_spec: { read_only: true } }, ports: [{ protocol: 'sctp' }] });
  const demand = must(filter(task, networks), 'a demand');
  assert.deepEqual(
    [0, 1, 2, 3].map((level) => demand.fits(nodeAt(level))),
    [false, false, true, true],
  );
  assert.deepEqual(demand.listRejections(nodeAt(1)), [
    'its swarmd is too old for sctp: it has feature level 1, and needs level 2',
  ]);
  assert.equal(demand.explain(2), 'swarmd too old for sctp on 2 nodes');
});

test('features filter: older nodes run routed tasks, unless their check takes its port from the route', () => {
  const demand = (port: number) =>
    filter(makeTask({ route_ports: [80], spec: { ready: { path: '/', port } } }), networks);
  assert.equal(demand(80), undefined);
  assert.deepEqual(
    [6, 7].map((level) => demand(0)?.fits(nodeAt(level))),
    [false, true],
  );
});

test('features filter: older nodes get no task with the template of another program, which they would reject', () => {
  const demand = (value: string) => filter(makeTask({ spec: { container_spec: { env: [`A=${value}`] } } }), networks);
  assert.equal(demand('{{.Task.Slot}}'), undefined);
  assert.deepEqual(
    [11, 12].map((level) => demand('{{ year }}')?.fits(nodeAt(level))),
    [false, true],
  );
});

test('features filter: a confined task still goes to an older node, which may have its data', () => {
  const task = makeTask({ confinement: { holder: 'ci', stacks: ['shop'] } });
  assert.equal(createFeatureLevelFilter(knownFeatures)(task, networks), undefined);
});
