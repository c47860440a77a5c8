// Tier: promises
// Software: current
// Promise: Tasks stay with their data
// Failure: an update replaces a task that has kept its data in an anonymous volume
import assert from 'node:assert/strict';
import test from 'node:test';
import { must } from '../../../lib/assert.js';
import { folder as directory, layerOf, text } from '../../images/layer.js';
import { loadImage } from '../../images/load.js';
import { base } from '../../images/programs.js';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { folder } from '../folder.js';
import { assertLoneSqliteFileRefused } from './lone-sqlite-file.js';

test('data in an anonymous volume is announced, named by status, and kept after its task', async (t) => {
  const cluster = await Cluster.up(t, 1, 1, 1, {}, ['--task-history-limit', '1']);
  const chapter = chapters(t);
  const write = folder(t);
  const defaults = ['data', 'defaults'].flatMap((path) => [directory(path), text(`${path}/readme`, 'from the image')]);
  const layers = [await layerOf([...(await base()), ...defaults])];
  await loadImage(cluster.lab, { name: 'notes', config: { Volumes: { '/data': {}, '/defaults': {} } }, layers });

  const deploy = async (release: number, { volumes = '', labels = '', accepts = false } = {}): Promise<string> => {
    const file = write(
      'compose.yaml',
      'services:',
      '  app:',
      '    image: notes',
      "    command: [sh, -c, 'chown -R nobody /defaults; echo x > /cache/page; exec sleep 1000000']",
      '    stop_signal: SIGKILL',
      `    environment: [RELEASE=${release}]`,
      `    volumes: [/cache, ${volumes}]`,
      `    deploy: { update_config: { monitor: 100ms }, labels: [${labels}] }`,
      'volumes: { data: {} }',
    );
    const { code, stdout, stderr } = await cluster.trySwarm(
      'stack',
      'deploy',
      '-c',
      file,
      ...(accepts ? ['--accept', 'anonymous-data'] : []),
      'notes',
    );
    assert.equal(code, 0, stderr);
    return stdout + stderr;
  };
  const labels = 'swarm.cache-volumes=/cache';
  const onEngine = async () => (await cluster.lab.must('h1', ['docker', 'volume', 'ls', '-q'])).trim().split('\n');
  let first: string[] = [];
  let kept = '';

  await chapter('the first deploy says so, and an unchanged one does not', async () => {
    const said = await deploy(1, { labels });
    assert.match(said, /new anonymous volume at \/data \(a VOLUME of its image\), \/defaults \(a VOLUME/);
    assert.doesNotMatch(await deploy(1, { labels }), /Warning|Note|Downtime/);
    first = await onEngine();
    assert.equal(first.length, 3);
  });

  await chapter(
    'status names what the task has written, but neither the cache nor the files of the image',
    async () => {
      await cluster.swarm('exec', 'notes_app', 'sh', '-c', 'echo precious > /data/note');
      let status = '';
      await until('status names the volume', async () =>
        (status = await cluster.swarm('status')).includes('anonymous'),
      );
      assert.match(status, /^No problems, but .*Risks:.*without that data: notes_app at \/data \(9 ?B on h1\)\./s);
    },
  );

  await chapter('an update asks, and afterwards only that volume outlasts the container', async () => {
    await assert.rejects(deploy(2, { labels }), /--accept anonymous-data/);
    assert.equal(await cluster.swarm('exec', 'notes_app', 'cat', '/data/note'), 'precious\n');
    const said = await deploy(2, { labels, accepts: true });
    assert.match(
      said,
      /start without the data \(9 ?B\) in the anonymous volume at \/data, which stays on h1 for 7 days/,
    );
    assert.doesNotMatch(said, /\/defaults|\/cache/);
    assert.equal(await cluster.swarm('exec', 'notes_app', 'ls', '/data'), 'readme\n');
    await until('the old container is removed', async () => (await cluster.containers('h1')).length === 1);
    const left = async () => (await onEngine()).filter((name) => first.includes(name));
    await until('two of its volumes are removed', async () => (await left()).length <= 1);
    kept = must((await left())[0], 'a kept volume');
    assert.match(await cluster.swarm('volume', 'ls'), new RegExp(`${kept} .* kept \\(/data, until .*\\) +notes_app`));
  });

  await chapter('a copy into a named volume brings the data back', async () => {
    await cluster.swarm('volume', 'cp', `h1:${kept}`, 'h1:notes_data');
    await deploy(2, { labels, volumes: 'data:/data' });
    assert.equal(await cluster.swarm('exec', 'notes_app', 'cat', '/data/note'), 'precious\n');
  });

  await chapter('a SQLite file that is mounted without its log is refused', () =>
    assertLoneSqliteFileRefused(t, cluster),
  );
});
