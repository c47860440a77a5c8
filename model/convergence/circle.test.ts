import assert from 'node:assert/strict';
import test from 'node:test';
import type { ContainerSpecInput } from '../../proto/gen/swarm/v1/ContainerSpec.js';
import { makeServiceSpec } from '../../proto/objects.js';
import { findCircle } from './circle.js';

const find = (services: Record<string, ContainerSpecInput>): string[] =>
  findCircle(
    Object.entries(services).map(([name, container_spec]) =>
      makeServiceSpec({ name: `s_${name}`, task_template: { container_spec, networks: [{ aliases: [name] }] } }),
    ),
  );
const checks = (host: string): ContainerSpecInput => ({ healthcheck: { test: ['CMD', 'wget', `http://${host}/`] } });

test('a circle has the services that name each other, and none that only calls into it', () => {
  const ring = { a: checks('b'), b: checks('m3'), c: { ...checks('a'), hostname: 'm3' } };
  assert.deepEqual(find({ ...ring, web: checks('a') }), ['s_a', 's_b', 's_c']);
  const minio = { args: ['server', 'http://minio{1...2}/data{1...2}'] };
  assert.deepEqual(find({ minio1: minio, minio2: minio }), ['s_minio1', 's_minio2']);
  assert.deepEqual(find({ a: checks('b'), b: checks('b') }), []);
  assert.deepEqual(find({ a: checks('1.tasks.b'), b: checks('1.tasks.a') }), []);
});
