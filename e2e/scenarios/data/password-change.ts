/** A running database gets a new password variable, before and after its user has changed the password in it. */
import assert from 'node:assert/strict';
import type { chapters } from '../chapters.js';
import type { Cluster } from '../cluster.js';
import { DatabaseProject, definePostgres, locateVolume } from './database-project.js';

const REFUSED = /the database refuses it/;

export async function changePostgresPassword(cluster: Cluster, chapter: ReturnType<typeof chapters>): Promise<void> {
  const project = new DatabaseProject(cluster, 'vault');
  const waitForServer = () => project.waitForServer(locateVolume('vault_db'), 'vault_db');
  const alter = (password: string) =>
    project.type('swarm exec -i vault_db psql -U clerk', `ALTER USER clerk PASSWORD '${password}'`);
  const writeFile = (password: object, secrets: string[] = []) =>
    project.writeFile({
      services: { db: { ...definePostgres('db'), environment: { POSTGRES_USER: 'clerk', ...password }, secrets } },
      volumes: { db: {} },
      secrets: Object.fromEntries(secrets.map((name) => [name, { file: name }])),
    });

  await chapter('a new password is refused until the database has it, although its socket trusts all', async () => {
    await writeFile({ POSTGRES_PASSWORD: '${PW}' });
    await project.type('swarm stack env set vault PW=first; swarm stack deploy');
    const server = await waitForServer();
    const change = `swarm stack env set vault 'PW=se$cond "one"'`;
    const refusal = await project.assertRefused(change, 'DATABASE_PASSWORD');
    assert.match(refusal, REFUSED);
    assert.doesNotMatch(refusal, /first|cond/);
    assert.match(await project.type('swarm stack plan'), /Stack vault: \d+ unchanged/, 'nothing is stored');
    assert.equal(await waitForServer(), server);
    await alter('se$cond "one"');
    await project.type(change);
    assert.notEqual(await waitForServer(), server);
    assert.match(await project.assertRefused('swarm stack rollback vault', 'DATABASE_PASSWORD'), REFUSED);
  });

  await chapter('so is a password in a secret', async () => {
    await writeFile({ POSTGRES_PASSWORD_FILE: '/run/secrets/password' }, ['password']);
    await project.type('echo third >password');
    assert.match(await project.assertRefused('swarm stack deploy', 'DATABASE_PASSWORD'), REFUSED);
    await alter('third');
    await project.type('swarm stack deploy; swarm stack rm --volumes vault');
  });
}

/** `service` runs MariaDB, and its root has the password "open". Afterwards that is another one. */
export async function changeMariadbPassword(cluster: Cluster, service: string): Promise<void> {
  const update = ['service', 'update', '--detach', '--env-add', 'MARIADB_ROOT_PASSWORD=closed', service];
  assert.match((await cluster.trySwarm(...update)).stderr, REFUSED);
  const statement = "ALTER USER root@'%' IDENTIFIED BY 'closed'";
  await cluster.swarm('exec', service, 'mariadb', '--password=open', '-e', statement);
  await cluster.swarm(...update);
}
