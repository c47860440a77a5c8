// Tier: rest
/** What a task has written survives ordinary commands. The engine's containers say what is there. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { containerOf, containersOf, runIn } from './containers.js';
import { siteWithFolders } from './site.js';

const ALL = 'find . -type f -exec md5sum {} + | sort';

test('writable folders under deploys, rollbacks and restores', async (t) => {
  const site = await siteWithFolders(t);
  if (!site) return;
  const { cluster, type, inApp } = site;
  const { lab } = cluster;
  const chapter = chapters(t);

  await chapter('a deploy from a fresh clone keeps the uploads and keys that git ignores', async () => {
    const first = await type(
      'mkdir ../ci; cp -a . ../ci/site; echo old >files/uploads/photo0; echo psst >files/tls.key; swarm stack deploy',
    );
    assert.match(first, /Warning: the upload of \.\/files .*git ignores.*tls\.key, uploads\/photo0/);
    await inApp('echo new >files/uploads/photo1');
    await type('echo v2 | tee files/settings ../ci/site/files/settings; cd ../ci/site; swarm stack deploy');
    assert.equal(await inApp('cd files; cat settings tls.key uploads/* | xargs'), 'v2 psst old new');
  });

  await chapter('a fetched upload survives the rollback of its deploy, and a real deletion is named', async () => {
    await type('swarm cp site_app:/m/files/uploads/photo1 files/uploads/; echo v1 >files/extra; swarm stack deploy');
    assert.match(await type('rm files/extra; swarm stack rollback site'), /Warning: this deletes extra from \.\/files/);
    assert.equal(await inApp('ls files | xargs; cat files/uploads/photo1'), 'settings tls.key uploads\nnew');
  });

  await chapter('after a failed hook, the old task reads the old files', async () => {
    const task = await containerOf(lab, ['h1'], 'site_app');
    const areBack = () =>
      until('the files are back', async () => (await inApp('cat src/* app.ini | xargs')) === 'v1 true v1');
    for (const flag of ['--rollback-on-failure', '']) {
      // The hook fails only if it sees the new files. The set before a migration would stop the task.
      await type(`echo v2 | tee src/index app.ini; echo '! grep v2 /m/app.ini' >src/migrate
        ! swarm stack deploy --no-backup ${flag}`);
      await areBack();
    }
    // This is the advice of `swarm status`. On the old files, the hook would pass.
    await type('! swarm service update --force site_app-pre-deploy');
    await areBack();
    assert.deepEqual(await containerOf(lab, ['h1'], 'site_app'), task);
    await type('echo true >src/migrate; swarm stack deploy');
    assert.equal(await inApp('cat src/index app.ini | xargs'), 'v2 v2');
  });

  await chapter('a restore mends a defaced site, and sets the damage aside', async () => {
    await inApp('echo own >files/settings');
    const before = await inApp(ALL);
    await type('swarm stack backup site');
    await inApp('echo defaced | tee src/index src/plugin app.ini files/uploads/photo1');
    const told = await type('swarm stack restore --yes --target vault site');
    assert.equal(await inApp(ALL), before);
    const [aside = told] = /site_project\.src\.old-[\d-]+/.exec(told) ?? [];
    assert.match(
      await lab.must('h1', ['docker', 'run', '--rm', '-v', `${aside}:/v`, 'busybox', 'cat', '/v/plugin']),
      /defaced/,
    );
  });

  await chapter("later edits arrive, and the plan's advice leaves the file to the app", async () => {
    const told = await type(
      'echo v3 | tee src/index files/settings files/new files/uploads/photo1; swarm stack deploy',
    );
    assert.equal(await inApp('cat src/index files/settings files/new files/uploads/photo1 | xargs'), 'v3 own v3 new');
    await type(/run "(swarm .*?)", and restart/.exec(told)?.[1] ?? assert.fail(told));
    assert.equal(await inApp('echo more >>files/settings; xargs <files/settings'), 'v3 more');
  });

  await chapter('a file has one time on all replicas, also after an update', async () => {
    const times = async () =>
      Promise.all((await containersOf(lab, ['h1'], 'site_web')).map((one) => runIn(lab, one, 'stat -c %y /w/page')));
    const [time] = await times();
    await type('swarm service update --env-add A=1 site_web');
    assert.deepEqual(await times(), [time, time]);
  });
});
