// Tier: rest
/** Data at paths that look like code or logs, and a migration of a built image, with default backups on one host. */
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../lab/run.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { DatabaseProject, HOST } from '../data/database-project.js';
import { clusterWith } from '../data/postgres-stack.js';

const LOGS = '/tmp/kraft-combined-logs';
const STORED_SET = /Stored the backup set (\w+)/;

const define = (script: string, volumes: string[], more: object): object => ({
  init: true,
  command: ['sh', '-c', `${script}; exec sleep 1d`],
  volumes,
  deploy: { update_config: { monitor: '1ms' } },
  ...more,
});

test('what a file names is data at any path, and a set comes before each migration', async (t) => {
  const cluster = await clusterWith(t, [], () => Cluster.up(t, 1));
  if (!cluster) return;
  const chapter = chapters(t);
  await cluster.lab.must(HOST, ['sh', '-ec', 'docker tag busybox app:1; docker tag busybox app:2']);
  const tagged = (version: number) => ({ image: `app:${version}`, pull_policy: 'never' });
  const untilWritten = (service: string, field: 'has_database_file' | 'change_epoch') =>
    until(`the node reports the files of ${service}`, () =>
      cluster.nodes.some(({ description }) =>
        description?.write_records.some((record) => record.service === service && record[field]),
      ),
    );

  await chapter('SQLite in a folder of the project gets a set, and no earlier image', async () => {
    const project = new DatabaseProject(cluster, 'site');
    const script = String.raw`printf 'SQLite format 3\0 and pages' >/var/www/html/site.db`;
    const writeFile = (version: number) =>
      project.writeFile({ services: { web: define(script, ['./site:/var/www/html'], tagged(version)) } });
    await writeFile(1);
    await project.type('mkdir site; echo hello >site/index.html; swarm stack deploy');
    await untilWritten('site_web', 'has_database_file');
    await writeFile(2);
    assert.match(await project.type('swarm stack deploy'), STORED_SET);
    await writeFile(1);
    await project.assertRefused('swarm stack deploy', 'EARLIER_IMAGE');
  });

  await chapter('a volume at a path for logs gets a set, asks about a typo, and holds no rollback', async () => {
    const project = new DatabaseProject(cluster, 'queue');
    const writeFile = (version: number, volume: string) =>
      project.writeFile({
        services: { broker: define(`date >>${LOGS}/0.log`, [`${volume}:${LOGS}`], tagged(version)) },
        volumes: { [volume]: {} },
      });
    await writeFile(1, 'events');
    await project.type('swarm stack deploy');
    await untilWritten('queue_broker', 'change_epoch');
    await writeFile(1, 'evnets');
    await project.assertRefused('swarm stack deploy', 'EMPTY_DATA');
    await writeFile(2, 'events');
    assert.match(await project.type('swarm stack deploy'), STORED_SET);
    await project.type('swarm stack rollback queue');
  });

  await chapter('the set before the migration of a built image undoes it', async () => {
    const project = new DatabaseProject(cluster, 'notes');
    const migration = { build: '.', 'x-pre-deploy': ['sh', '-c', 'cat /version >>/data/schema'] };
    await project.writeFile({ services: { app: define(':', ['data:/data'], migration) }, volumes: { data: {} } });
    const deploy = (version: number): Promise<string> =>
      project.type(
        `printf 'FROM busybox\\nCOPY version /\\n' >Dockerfile; echo ${version} >version; swarm stack deploy --build`,
      );
    const readSchema = () => project.type('swarm exec notes_app cat /data/schema');
    assert.doesNotMatch(await deploy(1), STORED_SET);
    const output = await deploy(2);
    assert.equal(await readSchema(), '1 2 ');
    await project.type(`swarm stack restore --yes --set ${STORED_SET.exec(output)?.[1] ?? assert.fail(output)} notes`);
    assert.equal(await readSchema(), '1 ');
  });
});
