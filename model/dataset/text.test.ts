import assert from 'node:assert/strict';
import test from 'node:test';
import { makeDatasetUse } from '../../proto/blank.js';
import { makeVolume } from '../../proto/objects.js';
import { describeOlderData } from './text.js';

const createUse = (volume: string) => ({
  ...makeDatasetUse({ service: 'db', target: '/data', node_name: 'h2' }),
  ...{ volume, path: '/', device: '', data_folder: '', database: '' },
});

test('a volume that a move or a restore has filled is not called unwritten', () => {
  const describeWith = (generation: number): string => {
    const volumes = { byName: (name: string) => [makeVolume({ name, generation: name === 'a' ? generation : 1 })] };
    const [older, newer] = [createUse('a'), createUse('b')];
    const mount = { ...older, source: 'a', isWritable: true };
    return describeOlderData({ view: { nodes: new Map(), volumes } }, { service: 'db', mount, older, newer });
  };
  assert.match(describeWith(1), /volume a on h2 \(not written by a task\)/);
  assert.match(describeWith(2), /volume a on h2 \(not written since its last move or restore\)/);
});
