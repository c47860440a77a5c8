/**
 * Measures the default backups of a PostgreSQL that is too large to freeze, beside a volume of uploads. pgbench commits 20
 * transactions a second, and logs how long each has taken. Then the host loses power, and both volumes are restored on
 * the other one.
 */
import { writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { loadImage } from '../../e2e/images/load.js';
import { postgresFolders, postgresImage } from '../../e2e/images/postgres.js';
import { resticImage } from '../../e2e/images/restic.js';
import { Lab } from '../../e2e/lab/lab.js';
import { until } from '../../e2e/lab/run.js';

const WAIT_MS = 500;
const RATE = 20;
const BASELINE_MS = 30_000;
/** What each step of pgbench's scale adds. */
const SCALE_BYTES = 15 * 2 ** 20;
const BALANCED = `SELECT (SELECT sum(abalance) FROM pgbench_accounts) = (SELECT sum(delta) FROM pgbench_history)`;
const COMMITS = 'SELECT count(*) FROM pgbench_history';
const UPLOADS = `swarm exec shop_web sh -c 'cd /uploads; cat * | md5sum'`;

export interface DatabaseBench {
  home: string;
  bytes: number;
  rounds: number;
  /** Of PostgreSQL. */
  version: number;
}

function buildStack(version: number): object {
  const image = `postgres:${version}`;
  const client = { image, init: true, command: ['sleep', '1d'], stop_signal: 'SIGKILL' };
  const environment = { PGHOST: 'db', PGUSER: 'postgres', PGPASSWORD: 'open' };
  return {
    services: {
      db: { image, environment: { POSTGRES_PASSWORD: 'open' }, volumes: [`db:${postgresFolders(version).volume}`] },
      web: { ...client, environment, volumes: ['uploads:/uploads'] },
      // It has no volume, so no freeze stops its clock.
      load: { ...client, environment },
    },
    volumes: { db: {}, uploads: {} },
  };
}

/** Returns whether the aim is met. Throws if a set or the restore is not good. */
export async function measureLargeDatabase(bench: DatabaseBench): Promise<boolean> {
  const lab = await Lab.up({ name: `database-${process.pid}`, hosts: 2, owned: true });
  try {
    return await measure(lab, bench);
  } finally {
    await lab.down();
  }
}

async function measure(lab: Lab, { home, bytes, rounds, version }: DatabaseBench): Promise<boolean> {
  const shell = async (script: string): Promise<string> =>
    (await lab.must('h1', ['bash', '-ec', `cd ${home}; ${script}`])).trim();
  const sql = (query: string): Promise<string> => shell(`swarm exec shop_load psql -qAtc "${query}"`);
  const awaitDatabase = () =>
    until('the database answers', async () => {
      const argv = ['swarm', 'exec', 'shop_load', 'psql', '-c', 'SELECT 1'];
      return (await lab.exec('h1', argv)).code === 0;
    });

  writeFileSync(join(home, 'database.json'), JSON.stringify(buildStack(version)));
  for (const image of [await postgresImage(version), await resticImage()]) await loadImage(lab, image);
  await Promise.all(['h1', 'h2'].map((host) => lab.startSwarmd(host)));
  await shell(`swarm init --availability drain --advertise-addr ${lab.address('h1')}`);
  await lab.swarm('h2', [
    'join',
    '--token',
    await shell('swarm join-token --quiet worker'),
    `${lab.address('h1')}:2377`,
  ]);
  await shell('swarm update --default-backups=false; swarm stack deploy --resolve-image never -c database.json shop');
  await shell('swarm node update --availability active h1');
  await awaitDatabase();
  await shell(`swarm exec shop_load pgbench --initialize --init-steps dtgvp --scale ${Math.ceil(bytes / SCALE_BYTES)}`);
  await sql('CREATE UNLOGGED TABLE sessions AS SELECT 1');
  await sql('CHECKPOINT');
  console.log(`PostgreSQL ${version} has ${await sql(`SELECT pg_size_pretty(pg_database_size('postgres'))`)}`);

  // pgbench buffers its log, so each phase has a run of its own, which ends when its sessions are terminated.
  const measureWait = async (what: string, work: () => Promise<unknown>): Promise<number> => {
    const pgbench = `cd /tmp; rm -f pgbench_log*; pgbench --no-vacuum --client 4 --rate ${RATE} --time 86400 --progress 10 --log; cat pgbench_log*`;
    const logging = shell(`swarm exec shop_load sh -c '${pgbench}'`);
    const began = performance.now();
    await work();
    const seconds = (performance.now() - began) / 1000;
    await sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'pgbench'`);
    const waits = [...(await logging).matchAll(/^\d+ \d+ (\d+) /gm)].map(([, micros]) => Number(micros) / 1000);
    if (waits.length === 0) throw new Error('pgbench has logged no transaction');
    const longest = waits.reduce((a, b) => Math.max(a, b));
    const load = `load average ${loadavg()[0]?.toFixed(1)}`;
    console.log(
      `${what}: ${seconds.toFixed(0)} s, ${waits.length} commits, the slowest in ${longest.toFixed(0)} ms (${load})`,
    );
    return longest;
  };
  await measureWait('no backup', () => sleep(BASELINE_MS));

  const waits: number[] = [];
  let committed = 0;
  for (let round = 1; round <= rounds; round++) {
    await shell(
      `swarm exec shop_web sh -c 'for n in $(seq 100); do head -c 100000 /dev/urandom >/uploads/${round}-$n; done'`,
    );
    committed = Number(await sql(COMMITS));
    const backUp = async (): Promise<void> => {
      await shell('swarm update --default-backups');
      const output = await shell('swarm stack backup shop 2>&1');
      if (!/stored the backup set .* in 2 volumes\.?$/im.test(output))
        throw new Error(`the set is not good: ${output}`);
    };
    waits.push(await measureWait(`set ${round}`, backUp));
  }
  console.log(await shell('swarm volume backups; du -sh /var/lib/docker/swarm-backups'));

  const uploads = await shell(UPLOADS);
  await lab.powerOff('h2');
  await until('the host is down', async () => /h2 .*down/i.test(await shell('swarm node ls')));
  const began = performance.now();
  console.log(await shell('swarm node restore --yes h2'));
  await awaitDatabase();
  console.log(`the restore, until the database answers: ${((performance.now() - began) / 1000).toFixed(0)} s`);
  if ((await sql(BALANCED)) !== 't' || Number(await sql(COMMITS)) < committed)
    throw new Error('the restored database lacks commits');
  if ((await shell(UPLOADS)) !== uploads) throw new Error('the restored uploads differ');
  return Math.max(...waits) <= WAIT_MS;
}
