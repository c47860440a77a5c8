// Tier: rest
/** A small backup costs what its runs of restic and its containers cost. So their numbers must not grow unnoticed. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { DEFAULT_RESTIC_IMAGE } from '../../../model/volume/repository.js';
import { ResticRuns } from '../../backups/restic-runs.js';
import { postgresImage } from '../../images/postgres.js';
import { resticProgram } from '../../images/restic.js';
import { until } from '../../lab/run.js';
import { Cluster } from '../cluster.js';
import { clusterWith } from '../data/postgres-stack.js';
import { folder } from '../folder.js';
import { backUpPatiently } from './album.js';
import { clusterIdOf, Vault } from './vault.js';

const NEVER = { to: 'vault', schedule: '@never' };
const STACK = {
  'x-backup': NEVER,
  services: {
    app: {
      image: DEFAULT_RESTIC_IMAGE,
      init: true,
      entrypoint: ['sh', '-c', 'date >>/files/starts; exec sleep 1d'],
      volumes: ['files:/files'],
      deploy: { update_config: { monitor: '1s' } },
    },
  },
  volumes: { files: { 'x-backup': { ...NEVER, method: 'stop' } } },
};
const DATABASE = {
  services: {
    db: { image: 'postgres:15', environment: { POSTGRES_PASSWORD: 'open' }, volumes: ['db:/var/lib/postgresql/data'] },
  },
  volumes: { db: { 'x-backup': { ...NEVER, method: 'postgres' } } },
};

const CONFIRM = 'rewrite, forget --dry-run, forget';
const TWO_PASSES = `backup, snapshots, backup, ${CONFIRM}`;
const CREATE = 'snapshots, snapshots, init, backup';
const HELD = 'backup, rewrite, forget --dry-run';
const SET_RESTORE = ['snapshots, snapshots, dump, snapshots', 'restore'];

/** A command, and what restic runs for it in each container. */
const EXPECTED: [string, string[]][] = [
  ['volume backup shop_files', [`${CREATE}, backup, backup, ${CONFIRM}, check, prune`]],
  ['volume backup shop_files', [TWO_PASSES]],
  ['volume backups shop_files', ['snapshots']],
  ['volume restore --test shop_files', ['snapshots', 'restore']],
  ['volume restore --yes shop_files', ['snapshots', 'restore']],
  ['stack backup shop', ['snapshots', TWO_PASSES, `${CREATE}, backup, ${CONFIRM}, check, prune`]],
  ['stack backup shop', [`snapshots, backup, ${CONFIRM}`, TWO_PASSES]],
  ['stack backups shop', ['snapshots, snapshots']],
  ['stack restore --test shop', SET_RESTORE],
  ['stack restore --yes shop', SET_RESTORE],
];
const OF_ARCHIVE = {
  shipment: 'snapshots, backup',
  'base backup': `snapshots, backup, ${CONFIRM}`,
  restore: 'snapshots, snapshots, dump, dump',
  retention: 'snapshots, snapshots, forget --prune',
};

test('backups and restores start restic no more often than they must, and leave no container', async (t) => {
  const cluster = await clusterWith(t, [postgresImage()], () => Cluster.up(t, 1));
  if (!cluster) return;
  const { lab } = cluster;
  const deploy = (name: string, stack: object) =>
    cluster.swarm(
      'stack',
      'deploy',
      '--resolve-image',
      'never',
      '-c',
      folder(t)('stack.json', JSON.stringify(stack)),
      name,
    );
  const listContainers = () => lab.must('h1', ['docker', 'ps', '--quiet', '--filter', 'name=swarm-restic']);
  const runs = new ResticRuns(lab, 'h1');

  await t.test('a default set needs one container for each volume, and none if nothing has changed', async () => {
    await deploy('blog', { services: STACK.services, volumes: { files: {} } });
    const backUp = async (): Promise<string[]> => {
      await runs.take();
      await backUpPatiently(cluster, 'stack', 'backup', 'blog');
      return (await runs.take()).map((commands) => commands.join(', '));
    };
    await backUp();
    const backUpTwice = async (): Promise<string[][]> => {
      await cluster.swarm('exec', 'blog_app', 'touch', '/files/new');
      return [await backUp(), await backUp()];
    };
    const [expected, first] = [[[`${HELD}, ${HELD}`], []], await backUpTwice()];
    // A scheduled set may fall into one round, but not into two.
    assert.deepEqual(isDeepStrictEqual(first, expected) ? first : await backUpTwice(), expected);
    await cluster.swarm('stack', 'rm', '--volumes', 'blog');
  });

  const vault = new Vault(t);
  await vault.addAsOnlyTarget(cluster);
  await deploy('shop', STACK);
  await runs.take();
  for (const [command, expected] of EXPECTED)
    await t.test(command, async (t) => {
      await cluster.swarm(...command.split(' '));
      const containers = await runs.take();
      t.diagnostic(`${containers.flat().length} runs in ${containers.length} containers`);
      assert.deepEqual(
        containers.map((commands) => commands.join(', ')),
        expected,
      );
      await until('its containers are gone', async () => (await listContainers()) === '');
    });

  await t.test('a WAL archive, whose reconciliations run beside the commands', async (t) => {
    await deploy('pg', DATABASE);
    await until('the database is protected', async () =>
      (await cluster.volumes()).some(
        ({ operation, backup_status: { archive } }) => !operation && archive?.has_base && archive.stored_until !== '',
      ),
    );
    await cluster.swarm('volume', 'restore', '--test', 'pg_db');
    await cluster.swarm('volume', 'backup', 'pg_db');
    await until('repeated parts are removed', () => runs.has(/prune --max-repack-size/));
    const seen = (await runs.take()).map((commands) => commands.join(', '));
    t.diagnostic(seen.join(' | '));
    assert.deepEqual(
      Object.entries(OF_ARCHIVE).filter(([, commands]) => !seen.includes(commands)),
      [],
    );
  });

  await t.test("a removed stack's backups leave the target's disk, also after an interruption", async () => {
    const top = join(vault.address, await clusterIdOf(cluster));
    const listFilled = (): string[] =>
      readdirSync(top)
        .filter((name) =>
          ['data', 'snapshots'].some((part) =>
            readdirSync(join(top, name, part), { recursive: true, withFileTypes: true }).some((one) => one.isFile()),
          ),
        )
        .sort();
    const deleteBackups = (stack: string) => cluster.trySwarm('stack', 'backups', '--delete', '--yes', stack);
    assert.match((await deleteBackups('pg')).stderr, /it still exists/);
    await cluster.swarm('stack', 'rm', '--volumes', 'pg');

    // A user's restic that is killed leaves its lock, which ends the deletion between the base backups and the WAL.
    const restic = `${await resticProgram()} --no-cache -p vault.password -r ${top}/_archive.pg_db`;
    await cluster.swarm('stack', 'backups', '--delete', '--dry-run', 'pg');
    await vault.type(lab, 'h1', `${restic} backup --stdin-from-command -- sh -c 'kill -9 $PPID' || true`);
    assert.match((await deleteBackups('pg')).stderr, / is locked/);
    assert.ok(listFilled().includes('_archive.pg_db'));
    await vault.type(lab, 'h1', `${restic} unlock`);
    assert.match((await deleteBackups('pg')).stdout, /^- the remaining data and the WAL archive of the volume pg_db /);
    assert.deepEqual(listFilled(), ['_stack.shop', 'shop_files']);

    await cluster.swarm('stack', 'rm', '--detach=false', 'shop');
    assert.match((await deleteBackups('shop')).stdout, /^- 2 backup sets in /);
    assert.deepEqual(listFilled(), []);
    await cluster.swarm('stack', 'rollback', 'shop');
    await cluster.swarm('stack', 'backup', 'shop');
    assert.deepEqual(listFilled(), ['_stack.shop', 'shop_files']);
  });
});
