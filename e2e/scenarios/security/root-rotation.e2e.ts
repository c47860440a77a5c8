// Tier: rest
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { join } from 'node:path';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { CHECKOUT } from '../../lab/programs.js';
import { patiently } from '../../lab/patience.js';
import { until } from '../../lab/run.js';
import { loadProbeImage } from '../../load/probe-image.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { ServiceUnderLoad } from '../under-load.js';

const NODES = ['h1', 'h2', 'h3', 'h4'];
const OLD_ROOT = join(CHECKOUT, 'dist/e2e/liar/old-root.js');

test('root rotation: no request fails, no container restarts, and the old root is useless afterwards', async (t) => {
  const cluster = await Cluster.up(t, 5, 4, 3); // h5 has no node
  const { lab } = cluster;
  await loadProbeImage(lab);
  await cluster.waitLongForNodes();
  const web = await ServiceUnderLoad.create(cluster, 'h5', ['--mode', 'global']);
  const chapter = chapters(t);
  const containers = () => Promise.all(NODES.map((host) => cluster.containers(host)));
  const before = await containers();
  const backup = folder(t)('swarm.backup');
  await cluster.swarm('manager', 'backup', backup);
  const token = await cluster.token();
  const digestOf = (text: string): string => must(/SWMTKN-1-(\w+)-/.exec(text)?.[1], 'the digest of a token');

  await chapter('under load, with a worker that is down for a while and a leader that is killed', () =>
    web.during('rotation', async () => {
      await lab.kill('h4', 'swarmd');
      const leader = await cluster.agreed(['h1', 'h2', 'h3']);
      const other = must(
        ['h1', 'h2', 'h3'].find((host) => host !== leader),
        'another manager',
      );
      const rotated = lab.exec(other, ['swarm', 'ca', '--rotate']);
      await until('it waits for h4 alone', async () => {
        const { stderr } = await lab.exec(other, ['swarm', 'ca']);
        return /rotated TLS certificates: +3\/4 nodes/.test(stderr) && /waiting for h4/.test(stderr);
      });
      await lab.kill(leader, 'swarmd');
      await Promise.all([leader, 'h4'].map((host) => lab.startSwarmd(host)));
      const { code, stdout, stderr } = await rotated;
      assert.equal(code, 0, stderr);
      assert.match(stdout, /^-----BEGIN CERTIFICATE-----/);
      assert.match(stderr, /rotated CA certificates: +4\/4 nodes/);
    }),
  );
  assert.deepEqual(await containers(), before);

  await chapter('managers refuse an old token, and what the old root signs today', async () => {
    await lab.startSwarmd('h5');
    assert.notEqual(digestOf(await cluster.token()), digestOf(token));
    assert.match((await cluster.tryJoin('h5', token)).stderr, /does not match fingerprint/);
    const addrs = ['h1', 'h2', 'h3'].map((host) => `${cluster.address(host)}:2377`);
    const printed = await lab.must('h5', [process.execPath, OLD_ROOT, backup, 'call', ...addrs]);
    const outcomes = printed
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, string>);
    const refused = { asked: 'CERTIFICATE_REFUSED', renewed: 'CERTIFICATE_REFUSED' };
    assert.deepEqual(
      outcomes,
      addrs.flatMap((addr) => ['manager', 'worker'].map((role) => ({ addr, role, ...refused }))),
    );
  });

  await chapter('nodes refuse a manager that the old root has signed', async () => {
    const addr = `${cluster.address('h5')}:2377`;
    const impostor = lab.start('h5', [process.execPath, OLD_ROOT, backup, 'serve', addr]);
    const ended = once(impostor, 'close');
    await patiently('the impostor listens', once(must(impostor.stdout, 'its output'), 'data'));
    for (const host of ['h3', 'h4']) {
      const { code, stderr } = await lab.exec(host, ['swarm', 'join', '--token', await cluster.token(), addr]);
      assert.equal(code, 1);
      assert.match(stderr, /cannot reach .*certificate/, host);
    }
    impostor.stdin?.end();
    await ended;
  });
});
