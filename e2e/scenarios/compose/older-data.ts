/** Recoveries, restores and rollbacks that would start PostgreSQL on older data than it has last written. */
import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import type { TestContext } from 'node:test';
import type { chapters } from '../chapters.js';
import type { Cluster } from '../cluster.js';
import { DatabaseProject, definePostgres, findAdvice, HOST, locateVolume, PGDATA } from '../data/database-project.js';
import { folder } from '../folder.js';
import { findBackupCommands } from '../backup-commands.js';

type Chapter = ReturnType<typeof chapters>;

/** On the host's own disk. */
const MANAGERS = '/var/lib/managers.backup';

/** Adds the target "vault". */
export async function addTarget(t: TestContext, cluster: Cluster): Promise<void> {
  const write = folder(t);
  const flags = [
    '--password-file',
    write('password', 'a long password'),
    '--recovery-key-file',
    write('key', 'another long text, for the secrets'),
  ];
  const { target } = await findBackupCommands(cluster);
  await cluster.swarm(...target, 'create', ...flags, 'vault', dirname(folder(t)('empty')));
}

/** The stack "shop", whose database begins in the host folder ./db. */
export class ConvertedShop extends DatabaseProject {
  readonly original = `${this.folder}/db`;
  readonly volume = locateVolume('shop_project.db');
  /** The number of confirmed rows in the original folder. */
  rowsInOriginal = 0;

  constructor(cluster: Cluster) {
    super(cluster, 'shop');
  }

  /** Backs up the managers and the stack while the database is in its folder. Then converts that, and writes more. */
  async deployAndConvert(): Promise<void> {
    const backup = { to: 'vault', schedule: '@never' };
    await this.writeFile({ 'x-backup': backup, services: { db: definePostgres('./db') } });
    await this.type('mkdir db; swarm stack deploy');
    await this.verifyAndWrite(this.original, 'shop_db');
    this.rowsInOriginal = this.confirmed.length;
    const backUpManagers = (await findBackupCommands(this.cluster)).managerBackup.join(' ');
    await this.type(
      `swarm stack backup shop; swarm ${backUpManagers} ${MANAGERS}; swarm stack deploy --convert-folders`,
    );
    await this.verifyAndWrite(this.volume, 'shop_db');
  }

  /** Follows the guide's steps for a former manager, which becomes a new node. */
  async leaveAndRestore(): Promise<void> {
    await this.type(
      `swarm leave --force; swarm manager restore --advertise-addr ${this.cluster.address(HOST)} ${MANAGERS}`,
    );
    await this.cluster.caughtUp();
    for (const { id, manager_status } of this.cluster.nodes)
      if (!manager_status) await this.type(`swarm node rm --force --yes ${id}`);
  }

  /** Returns the status, which must name both locations. */
  async assertHeld(): Promise<string> {
    await this.assertWaits('shop_db', 'pending', 'older_data');
    const status = await this.waitForStatus(/--accept older-data=/);
    this.assertNamesBoth(status);
    assert.deepEqual(await this.listServers(this.original), []);
    return status;
  }
  assertNamesBoth(text: string): void {
    for (const location of [this.original, 'shop_project.db']) assert.ok(text.includes(location), text);
  }
  async deployAndVerify(): Promise<void> {
    await this.type('swarm stack deploy');
    assert.deepEqual(await this.listServers(this.original), []);
    await this.verifyAndWrite(this.volume, 'shop_db');
  }
}

export async function recoverAfterConversion(cluster: Cluster, chapter: Chapter): Promise<void> {
  const shop = new ConvertedShop(cluster);
  const address = `--advertise-addr ${cluster.address(HOST)}`;
  const deleteState = async (): Promise<void> => {
    await cluster.lab.kill(HOST, 'swarmd');
    await shop.type('rm -r /var/lib/swarm');
    await cluster.lab.startSwarmd(HOST);
  };
  await shop.deployAndConvert();

  await chapter(
    'after "stack rm", a set from before the conversion is restored only after a confirmation',
    async () => {
      await shop.type('swarm stack rm shop');
      shop.assertNamesBoth(await shop.assertRefused('swarm stack restore --target vault shop', 'RESTORE_UNCONFIRMED'));
      await shop.deployAndVerify();
    },
  );

  await chapter('the state directory is lost: the restored manager holds the task until the next deploy', async () => {
    await deleteState();
    await shop.type(`swarm manager restore ${address} ${MANAGERS}`);
    await shop.assertHeld();
    await shop.deployAndVerify();
  });

  await chapter('so does a manager that has left, and is restored as a new node', async () => {
    await shop.leaveAndRestore();
    assert.match(await shop.assertHeld(), /deploy the current file/);
    await shop.deployAndVerify();
  });

  await chapter('a new swarm deploys the same file onto the volume', async () => {
    await shop.type(`swarm leave --force; swarm init ${address}`);
    await shop.writeFile({ services: { db: definePostgres('./db') } });
    await shop.deployAndVerify();
  });

  await chapter('so does a new swarm after the loss of the state directory', async () => {
    await deleteState();
    // A new swarm leaves the containers of another one alone. It may be the first to remove their unused network.
    await shop.type(`swarm init ${address}; docker stop $(docker ps --quiet)
      docker network rm shop_default || ! docker network inspect shop_default`);
    await shop.deployAndVerify();
  });

  await chapter('a user accepts the original folder, and no deploy hides the rows that follow', async () => {
    await shop.leaveAndRestore();
    await shop.type(findAdvice(await shop.assertHeld(), 'swarm service update --accept older-data='));
    shop.revertLedger(shop.rowsInOriginal);
    const server = await shop.verifyAndWrite(shop.original, 'shop_db');
    const refusal = await shop.assertRefused('swarm stack deploy', 'OLDER_DATA');
    shop.assertNamesBoth(refusal);
    assert.match(await shop.type(`${findAdvice(refusal, 'swarm volume cp')}; tar -tf FILE.tar`), /PG_VERSION/);
    await shop.type(`${findAdvice(refusal, 'swarm volume rm')}; swarm stack deploy`);
    assert.equal(await shop.verifyAndWrite(shop.original, 'shop_db'), server);
  });
}

export async function rollBackAcrossVolumes(cluster: Cluster, chapter: Chapter): Promise<void> {
  const project = new DatabaseProject(cluster, 'books');
  const [first, second] = [locateVolume('books_first'), locateVolume('books_second')];
  const deploy = async (volume: string, flags = ''): Promise<void> => {
    await project.writeFile({ services: { db: definePostgres(volume) }, volumes: { [volume]: {} } });
    await project.type(`swarm stack deploy ${flags}`);
  };

  await chapter('a rollback to the previous volume needs --accept-older-data', async () => {
    await deploy('first');
    await project.verifyAndWrite(first, 'books_db');
    const rowsInFirst = project.confirmed.length;
    await project.type('swarm exec books_db pg_dump -U postgres >dump.sql');
    await deploy('second', '--accept-empty-data');
    await project.waitForServer(second, 'books_db');
    await project.type('swarm exec -i books_db psql -U postgres -v ON_ERROR_STOP=1 <dump.sql');
    const server = await project.verifyAndWrite(second, 'books_db');

    const refusal = await project.assertRefused('swarm stack rollback books', 'OLDER_DATA');
    for (const text of [refusal, await project.type('! swarm service rollback books_db')])
      for (const words of ['books_first', 'books_second', '--accept older-data='])
        assert.ok(text.includes(words), text);
    assert.equal(await project.verifyAndWrite(second, 'books_db'), server);

    await project.type('swarm stack rollback --accept-older-data books');
    project.revertLedger(rowsInFirst);
    await project.verifyAndWrite(first, 'books_db');
  });
}

export async function deployBesidePlainContainer(cluster: Cluster, chapter: Chapter): Promise<void> {
  const project = new DatabaseProject(cluster, 'plain');
  const directory = `${project.folder}/db`;

  await chapter('a server of "docker run" keeps a task off its folder until it is stopped', async () => {
    await project.type(`mkdir db; ln -s db link
      docker run --detach --name by-hand --network none --env POSTGRES_PASSWORD=open -v $PWD/link:${PGDATA} postgres:15`);
    const server = await project.verifyAndWrite(directory, '');
    await project.writeFile({ services: { db: definePostgres('./db') } });
    await project.type('swarm stack deploy --detach');
    await project.assertWaits('plain_db', 'starting', 'directory_in_use');
    await project.waitForStatus(/plain_db.*by-hand/);
    assert.equal(await project.verifyAndWrite(directory, ''), server);
    await project.type('docker stop by-hand');
    await project.verifyAndWrite(directory, 'plain_db');
  });
}
