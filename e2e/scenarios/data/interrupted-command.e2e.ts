// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { postgresImage } from '../../images/postgres.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from './postgres-stack.js';

test('a command that is interrupted in the container of PostgreSQL causes no crash recovery', async (t) => {
  const cluster = await clusterWith(t, [postgresImage()], () => Cluster.up(t, 1, 1));
  if (!cluster) return;
  const check = 'pg_isready -h 127.0.0.1 && if [ -e /tmp/tries ]; then echo >>/tmp/tries; sleep 1000 | cat; fi';
  await cluster.swarm(
    ...['service', 'create', '--name', 'db', '--env', 'POSTGRES_PASSWORD=open', '--no-resolve-image'],
    ...['--ready-cmd', check, '--ready-timeout=2s', 'postgres:15'],
  );
  const { id } = (await cluster.containers('h1', 'db'))[0]!;
  const shell = (script: string) => cluster.lab.must('h1', ['sh', '-c', script]);
  await shell(`docker exec ${id} touch /tmp/tries`);
  const tries = async () => (await shell(`docker exec ${id} cat /tmp/tries`)).length;
  await until('two checks were interrupted', async () => (await tries()) > 2, { everyMs: 500 });
  assert.doesNotMatch(await shell(`docker logs ${id} 2>&1`), /terminating any other active server processes/);
});
