// Tier: rest
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { MEASURES } from '../../../model/usage/use.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import type { Probed } from './samples-probe.js';

const MIB = 2 ** 20;
/** Holds 30 MiB, writes 4 MiB past the cache, sends a few packets, and then keeps its processor busy. */
const WORK = `dd if=/dev/zero of=/dev/shm/held bs=1M count=30; dd if=/dev/zero of=/data/file bs=1M count=4 conv=fsync
ping -c 2 -W 1 10.77.0.1; while :; do :; done`;

test('samples: the kernel’s counters of tasks are those of docker stats', async (t) => {
  const cluster = await Cluster.up(t, 1);
  const create = async (name: string, ...flags: string[]): Promise<string> => {
    const settings = ['--limit-cpu', '0.1', '--mount', 'type=volume,target=/data', ...flags];
    await cluster.swarm('service', 'create', '--name', name, ...settings, 'busybox', 'sh', '-c', WORK);
    return must((await cluster.containers('h1', name))[0], name).id;
  };
  const ids = [await create('own'), await create('shared', '--network', 'host')];
  const probe = async (): Promise<Probed> => {
    const program = [process.execPath, join(import.meta.dirname, 'samples-probe.js')];
    const { stdout, stderr } = await cluster.lab.exec('h1', [...program, ...ids]);
    assert.equal(stderr, '');
    return JSON.parse(stdout) as Probed;
  };
  await until('the tasks hold their memory', async () =>
    (await probe()).containers.every(({ before }) => (before.memory ?? 0) > 30 * MIB),
  );

  const { host, containers } = await probe();
  t.diagnostic(JSON.stringify({ host, containers }));
  for (const { before, read, after } of containers) {
    assert.ok(read.cpu && read.memory);
    for (const measure of MEASURES) {
      const [least, most, value] = [before[measure] ?? 0, after[measure] ?? 0, read[measure] ?? 0];
      const told = `${measure}: ${value}, but the engine says ${least} and ${most}`;
      if (measure === 'memory') assert.ok(Math.abs(value - most) < 5 * MIB, told);
      else if (measure === 'read' || measure === 'written') assert.ok(value <= most && value >= least / 3, told); // the engine counts each layer of a disk
      else assert.ok(least <= value && value <= most, told);
    }
  }
  assert.deepEqual(
    containers.map(({ read }) => read.sent !== undefined),
    [true, false],
  );
  assert.ok(host.use?.cpu && host.use.memory && host.use.sent !== undefined && host.engine_disk?.total);
});
