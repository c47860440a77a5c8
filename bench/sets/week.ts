/**
 * Measures the repository of a busy PostgreSQL after a week of default backups, at a tenth of the scale: 100 MiB and one
 * write a second stand for 1 GiB and ten. The rows are hexadecimal text, which compresses to about half.
 *
 * All 604,800 writes are real, with a checkpoint after each 300. The time is not: restic gets it as an option. Of each
 * day's 96 backups, the last three are made, and the daily ones and the last two are kept.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { resticProgram } from '../../e2e/images/restic.js';
import { until } from '../../e2e/lab/run.js';
import { formatBytes } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import type { MethodsBench } from './methods.js';

const ROWS = 400_000;
const WRITES_PER_CHECKPOINT = 300;
const CHECKPOINTS_PER_BACKUP = 3;
const BACKUPS_PER_DAY = 96;
const DATA = '/run/week';
const NOTE = Array.from({ length: 6 }, () => 'md5(random()::text)').join(' || ');
/** The default sizes of the WAL, at the same scale. */
const SERVER = '-c fsync=off -c min_wal_size=8MB -c max_wal_size=100MB';

const formatUpdate = (count: number, id: string): string =>
  `UPDATE t SET note = ${NOTE} WHERE id = ANY (ARRAY(SELECT (${id})::int FROM generate_series(1, ${count})));`;
const WORKLOADS = {
  'recent rows': `INSERT INTO t (note) SELECT ${NOTE} FROM generate_series(1, ${0.1 * WRITES_PER_CHECKPOINT});
    ${formatUpdate(0.9 * WRITES_PER_CHECKPOINT, `currval('t_id_seq') - random() * ${ROWS / 100}`)}`,
  'random rows': formatUpdate(WRITES_PER_CHECKPOINT, `1 + random() * ${ROWS - 1}`),
};

export async function measureWeek(bench: MethodsBench): Promise<boolean> {
  for (const [name, writes] of Object.entries(WORKLOADS)) {
    const { data, upload, end, peak } = await runWeek(bench, writes);
    const describe = (bytes: number): string => `${formatBytes(bytes)} (${(bytes / data).toFixed(1)} times)`;
    console.log(`${name}: ${formatBytes(data)} of data. The last backup has added ${describe(upload)}`);
    console.log(`  the repository has ${describe(end)} after the week, and had at most ${describe(peak)}`);
    console.log(
      `  with a private copy on the same disk, that needs ${describe((peak + data) / limits.held_disk_share)}`,
    );
  }
  return true;
}

async function runWeek({ shell, home }: MethodsBench, writes: string) {
  const restic = `${await resticProgram()} --quiet --cache-dir cache -p password -r week`;
  const measure = async (path: string): Promise<number> => Number(await shell(`du -sB1 ${path} | cut -f1`));
  const runSql = (sql: string): Promise<string> => {
    writeFileSync(join(home, 'week.sql'), sql);
    return shell('docker exec -i week psql -q -v ON_ERROR_STOP=1 -h 127.0.0.1 -U postgres <week.sql');
  };
  await shell(`docker run -d --name week --network none -v ${DATA}:/var/lib/postgresql/data \
    -e POSTGRES_HOST_AUTH_METHOD=trust -e POSTGRES_INITDB_ARGS=--wal-segsize=2 postgres:15 postgres ${SERVER}`);
  await until('the database runs', () =>
    runSql('').then(
      () => true,
      () => false,
    ),
  );
  await runSql(`CREATE TABLE t (id serial PRIMARY KEY, note text);
    INSERT INTO t (note) SELECT ${NOTE} FROM generate_series(1, ${ROWS}); VACUUM ANALYZE t;`);
  await shell(`${restic} init`);
  const sizes = { upload: 0, end: 0, peak: 0 };
  for (let day = 1; day <= 7; day++) {
    for (const [index, time] of ['23:15', '23:30', '23:45'].entries()) {
      const checkpoints = CHECKPOINTS_PER_BACKUP * (index === 0 ? BACKUPS_PER_DAY - 2 : 1);
      await runSql(`${`${writes} CHECKPOINT;`.repeat(checkpoints)} ${index === 0 ? 'VACUUM t;' : ''}`);
      await shell(
        `docker pause week; ${restic} backup --time '2020-01-0${day} ${time}:00' ${DATA}; docker unpause week`,
      );
      const before = await measure('week');
      await shell(`${restic} forget --prune --keep-last 2 --keep-daily 7`);
      Object.assign(sizes, {
        upload: before - sizes.end,
        peak: Math.max(sizes.peak, before),
        end: await measure('week'),
      });
    }
  }
  const data = await measure(DATA);
  await shell(`docker rm -f week; rm -rf week cache ${DATA}`);
  return { data, ...sizes };
}
