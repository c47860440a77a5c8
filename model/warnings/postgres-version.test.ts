import assert from 'node:assert/strict';
import test from 'node:test';
import { makeServiceSpec } from '../../proto/objects.js';
import { named, risks } from './testing/cluster.js';

const database = (image: string, mounts = [named('db', '/var/lib/postgresql/data')], env: string[] = []) =>
  makeServiceSpec({ name: 'db', task_template: { container_spec: { image, mounts, env } } });
const change = (from: string, to: string) => risks(database(to), { before: database(from) });

test('another major version of PostgreSQL on the same data is a question', async () => {
  for (const [from, to] of [
    ['postgres:15@sha256:a', 'docker.io/library/postgres:16.2-alpine'],
    ['postgis/postgis:15-3.4', 'pgvector/pgvector:0.8.0-pg16'],
    ['timescale/timescaledb:latest-pg15', 'timescale/timescaledb:2.17.2-pg16-oss'],
  ] as const)
    assert.match(
      await change(from, to),
      /^INCOMPATIBLE_DATA db: PostgreSQL 16 cannot read data that version 15 .* a new volume: /,
    );
  assert.match(
    await change('postgres:15', 'registry.example:5000/postgres:16'),
    /^INCOMPATIBLE_DATA db: if the tags name major versions/,
  );
  assert.match(await change('postgres:15', 'postgres:18'), /a new volume, mounted at \/var\/lib\/postgresql:/);
  const moved = (image: string) => database(image, [named('db', '/pg')], ['PGDATA=/pg/data']);
  assert.match(await risks(moved('postgres:16'), { before: moved('postgres:15') }), /cannot read/);
});

test('so is a new image whose tag names no version', async () => {
  assert.match(await change('postgres:latest@sha256:a', 'postgres:latest@sha256:b'), /names no major version/);
  assert.equal(await change('postgres:latest@sha256:a', 'postgres:17@sha256:a'), '');
});

test('a minor version, another program and a client are none', async () => {
  assert.equal(await change('postgres:15.1', 'postgres:15.8-bookworm'), '');
  assert.equal(await change('postgrest/postgrest:11', 'postgrest/postgrest:12'), '');
  const client = (image: string) => database(image, [named('dumps', '/dumps')]);
  assert.doesNotMatch(await risks(client('postgres:16'), { before: client('postgres:15') }), /cannot read/);
});

test('a change between Alpine and Debian, which sort text differently, is a question', async () => {
  for (const [alpine, debian] of [
    ['postgres:17-alpine', 'postgres:17'],
    ['postgres:17.2-alpine3.21@sha256:a', 'pgvector/pgvector:pg17'],
    ['timescale/timescaledb:latest-pg17', 'postgis/postgis:17-3.5'],
    ['postgres:alpine', 'postgres'],
  ] as const) {
    assert.match(await change(alpine, debian), /INCOMPATIBLE_DATA .* with musl .* has glibc .* REINDEX/);
    assert.match(await change(debian, alpine), /with glibc .* has musl .* REINDEX/);
  }
  for (const image of ['postgres:17.5-alpine', 'timescale/timescaledb:latest-pg17', 'postgres:16', 'postgres@sha256:a'])
    assert.doesNotMatch(await change('postgres:17-alpine', image), /REINDEX/);
});
