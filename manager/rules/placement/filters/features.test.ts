import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../../lib/assert.js';
import { FeatureDetector } from '../../../../model/features/features.js';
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
