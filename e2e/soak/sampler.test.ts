import assert from 'node:assert/strict';
import test from 'node:test';
import type { Sample } from './gauges.js';
import { Sampler } from './sampler.js';

const measure = (host: string): Promise<Sample[]> =>
  Promise.resolve([{ at: 0, gauge: 'files', host, life: 1, value: 30 }]);
const fail = (): Promise<Sample[]> => Promise.reject(new Error('no swarmd'));
const createSampler = (read: typeof measure): Sampler => new Sampler(read, { samples: [], errors: [] });

test('soak sampler: only the host of a fault is skipped, until it is repaired', async () => {
  const sampler = createSampler(measure);
  const endFault = sampler.beginFault('h2');
  for (const host of ['h2', 'h1']) await sampler.sample(host);
  endFault();
  await sampler.sample('h2');
  assert.deepEqual(
    sampler.measurements.samples.map(({ host }) => host),
    ['h1', 'h2'],
  );
});

test('soak sampler: a fault during a measurement drops its samples and its error', async () => {
  for (const sampler of [createSampler(measure), createSampler(fail)]) {
    const sampling = sampler.sample('h2');
    sampler.beginFault('h2')();
    await sampling;
    assert.deepEqual(sampler.measurements, { samples: [], errors: [] });
  }
});

test('soak sampler: an error without a fault is kept', async () => {
  const sampler = createSampler(fail);
  await sampler.sample('h1');
  assert.deepEqual(sampler.measurements.errors, ['h1 cannot be measured: no swarmd']);
});
