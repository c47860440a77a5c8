// Tier: rest
import assert from 'node:assert/strict';
import test from 'node:test';
import { Registry } from '../../lab/registry.js';
import { Cluster } from '../cluster.js';
import { SmallDisk } from '../small-disk.js';

const LOOP = ['sh', '-c', 'trap "exit 0" TERM; sleep 100000 & wait'];

test('a pull that lacks room removes old images, although more than 15% of the disk is free', async (t) => {
  const cluster = await Cluster.up(t, 2, 1);
  const { lab } = cluster;
  const disk = await SmallDisk.on(lab, 'h2', 100);
  const { addr } = await Registry.start(lab, 'h1', { login: false });
  const push = async (name: string, mebibytes: number): Promise<string> => {
    const script = `head -c ${mebibytes}M /dev/urandom >/run/random; id=$(docker create busybox)
      docker cp /run/random $id:/; docker commit $id ${addr}/${name} >&2; docker push ${addr}/${name}`;
    return `${addr}/${name}@${/digest: (\S+)/.exec(await lab.must('h1', ['sh', '-ec', script]))?.[1]}`;
  };
  for (const name of ['a', 'b', 'c', 'd']) await lab.must('h2', ['docker', 'pull', await push(name, 17)]);
  const image = await push('new', 20);
  await lab.startSwarmd('h2');
  await cluster.join('h2', await cluster.token());
  assert.match((await lab.exec('h2', ['docker', 'pull', image])).stderr, /no space left/);
  assert.ok((await disk.free()) > 15 * 2 ** 20);
  const flags = ['--constraint', 'node.hostname==h2', '--restart-condition', 'none'];
  await cluster.swarm('service', 'create', '--name', 'web', ...flags, image, ...LOOP);
  assert.equal(cluster.running('web').length, 1);
});
