// Tier: rest
/** 0.15.0 writes project folders and a backup set, and this version takes them over. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { FEATURE_LEVEL } from '../../../lib/version.js';
import { releaseOf } from '../../lab/release.js';
import { until } from '../../lab/run.js';
import { available } from '../available.js';
import { chapters } from '../chapters.js';
import { siteWithFolders } from '../compose/site.js';

test('the folders and sets of a78100d7 open whole', async (t) => {
  const old = await available(t, releaseOf('a78100d7'));
  const site = old && (await siteWithFolders(t, old));
  if (!site) return;
  const { cluster, type, inApp } = site;
  const { lab } = cluster;
  const chapter = chapters(t);
  const files = () => inApp('cat src/index app.ini files/settings files/tls.key files/uploads/photo | xargs');
  await type('echo psst >files/tls.key; swarm stack deploy');
  await inApp('echo cat >files/uploads/photo');
  await until('it knows of the write', async () => /Backups.*\.\/files/i.test(await type('swarm stack plan')));
  await type('swarm stack backup site');

  await chapter('the upgrade restarts nothing, nor does a deploy by either command', async () => {
    const containers = () => lab.must('h1', ['docker', 'ps', '--quiet']);
    const before = await containers();
    lab.install('h1');
    await lab.kill('h1', 'swarmd', 'SIGTERM');
    await lab.startSwarmd('h1');
    await until('the level has risen', async () =>
      (await cluster.trySwarm('info')).stdout.includes(`Feature Level: ${FEATURE_LEVEL}`),
    );
    await type('swarm stack deploy');
    lab.install('h2');
    await type('rm files/tls.key; swarm stack deploy');
    assert.equal(await containers(), before);
  });

  await chapter('edits arrive, and a rollback reaches the old revision', async () => {
    await type('echo v2 | tee src/index app.ini files/settings; swarm stack deploy');
    assert.equal(await files(), 'v2 v2 v2 psst cat');
    await type('swarm stack rollback site');
    assert.equal(await files(), 'v1 v1 v1 psst cat');
  });

  await chapter('the old set brings each folder back, and takes edits', async () => {
    await inApp('echo defaced | tee src/index files/uploads/photo');
    await type('swarm stack restore --replace site');
    assert.equal(await files(), 'v1 v1 v1 psst cat');
    await type('swarm stack deploy');
    assert.equal(await files(), 'v2 v2 v2 psst cat');
  });
});
