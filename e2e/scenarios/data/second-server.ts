/** Ordinary commands that would start a second PostgreSQL on the files of a running one. */
import assert from 'node:assert/strict';
import type { chapters } from '../chapters.js';
import type { Cluster } from '../cluster.js';
import { DatabaseProject, definePostgres, findAdvice, locateVolume, PGDATA } from './database-project.js';

type Chapter = ReturnType<typeof chapters>;

async function assertNeverStarted(cluster: Cluster, ...services: string[]): Promise<void> {
  for (const service of services)
    for (const { name } of cluster.lab.hosts) assert.deepEqual(await cluster.containers(name, service), []);
}

export async function renameDatabase(cluster: Cluster, chapter: Chapter): Promise<void> {
  const project = new DatabaseProject(cluster, 'books');
  const volume = locateVolume('books_db');
  const nameService = (name: string) =>
    project.writeFile({ services: { [name]: definePostgres('db') }, volumes: { db: {} } });
  let server = '';

  await chapter('a deploy that renames the database without --prune is refused', async () => {
    await nameService('db');
    await project.type('swarm stack deploy');
    server = await project.verifyAndWrite(volume, 'books_db');
    await nameService('postgres');
    assert.match(await project.assertRefused('swarm stack deploy', 'VOLUME_HAS_SERVER'), /books_db.*--prune/);
    await assertNeverStarted(cluster, 'books_postgres');
    assert.equal(await project.verifyAndWrite(volume, 'books_db'), server);
  });

  await chapter('a one-off task with the same image and volume runs beside the server', async () => {
    const dump = await project.type('swarm run --env PGPASSWORD=open books_db pg_dump -h db -U postgres --inserts');
    assert.deepEqual(dump.match(/(?<=VALUES \()\d+/g)?.map(Number), project.confirmed);
  });

  await chapter('with --prune, the renamed database has every confirmed row', async () => {
    await project.type('swarm stack deploy --prune');
    server = await project.verifyAndWrite(volume, 'books_postgres');
  });

  await chapter('a second replica of the database is refused, by a scale and by a deploy', async () => {
    const refusal = /several servers on the files of the volume books_db/;
    assert.match(await project.type('! swarm service scale books_postgres=2'), refusal);
    const postgres = { ...definePostgres('db'), scale: 2 };
    await project.writeFile({ services: { postgres }, volumes: { db: { 'x-shared': true } } });
    assert.match(await project.assertRefused('swarm stack deploy', 'VOLUME_HAS_SERVER'), refusal);
    assert.equal(await project.verifyAndWrite(volume, 'books_postgres'), server);
  });

  const others = ['by-swarm', 'by-docker'];
  await chapter('second servers that no plan has refused wait, even while the first one restarts', async () => {
    const flags = `--detach --no-resolve-image --mount source=books_db,target=${PGDATA}`;
    await project.type(`docker tag postgres:15 postgres:15.1
      swarm service create ${flags} --name by-swarm postgres:15.1
      docker -H unix:///run/swarm/docker.sock service create ${flags} --name by-docker postgres:15`);
    for (const name of others) await project.assertWaits(name, 'pending', 'directory_in_use');
    await project.type(`docker kill ${server}`);
    assert.notEqual(await project.verifyAndWrite(volume, 'books_postgres'), server);
    await assertNeverStarted(cluster, ...others);
  });

  await chapter('as the status says, one of the two takes over once the first server is removed', async () => {
    const status = await project.waitForStatus(/once books_postgres is removed/);
    await project.type('swarm service rm books_postgres');
    const findRunning = () => others.find((name) => cluster.running(name).length > 0);
    await cluster.until('one of them runs', () => findRunning() !== undefined);
    const [winner = '', loser = ''] = findRunning() === others[0] ? others : others.toReversed();
    await project.verifyAndWrite(volume, winner);
    await assertNeverStarted(cluster, loser);
    await project.type(findAdvice(status, `swarm service rm ${loser}`));
  });
}

export async function deployStagingBesideProduction(cluster: Cluster, chapter: Chapter): Promise<void> {
  const project = new DatabaseProject(cluster, 'live');
  const directory = `${project.folder}/db`;

  await chapter("staging is refused on production's host folder, also through a symbolic link", async () => {
    await project.writeFile({ services: { db: definePostgres('./db') } });
    await project.type('mkdir db; swarm stack deploy');
    const server = await project.verifyAndWrite(directory, 'live_db');
    const linked = new DatabaseProject(cluster, 'linked');
    await linked.type(`cp ${project.folder}/compose.yaml .; ln -s ${directory} db`);
    for (const each of [project, linked])
      assert.match(
        await each.assertRefused('swarm stack deploy -c compose.yaml staging', 'VOLUME_HAS_SERVER'),
        /live_db/,
      );
    await assertNeverStarted(cluster, 'staging_db');
    assert.equal(await project.verifyAndWrite(directory, 'live_db'), server);
  });
}
