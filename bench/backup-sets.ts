import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { loadImage } from '../e2e/images/load.js';
import { postgresImage } from '../e2e/images/postgres.js';
import { resticImage, resticProgram } from '../e2e/images/restic.js';
import { sqliteImage } from '../e2e/images/sqlite.js';
import { Lab } from '../e2e/lab/lab.js';
import { until } from '../e2e/lab/run.js';
import { measureLargeDatabase } from './sets/database.js';
import { measureDefaultBackups } from './sets/default.js';
import { compareMethods } from './sets/methods.js';
import { measureWeek } from './sets/week.js';

/*
 * Measures the pause of a stack's backup, and its restore on a new cluster:
 * `npm run bench:sets -- --mib 1024 --files 10000 --rounds 3`.
 *
 * The app has the files, notes the time every 20 ms, and serves a page from PostgreSQL. Its pause is the longest gap in
 * these notes. The restore counts from the command to the first page. Beside it, restic restores the same snapshots
 * one after the other, and the disk is synced.
 *
 * Before that, it compares the methods of backups (sets/methods.ts), and measures the size of a week of default backups
 * (sets/week.ts). Their times come last (sets/default.ts), also for a PostgreSQL of `--mib` under writes
 * (sets/database.ts). `--only` with `methods`, `week`, `set`, `default` or `database` runs one part. Exit code 1 if an aim is missed. The machine must be idle.
 */

const PAUSE_S = 3;
const RESTORE_RATIO = 2;
const ROWS = 500_000;

const { values } = parseArgs({
  options: {
    mib: { type: 'string', default: '1024' },
    files: { type: 'string', default: '10000' },
    only: { type: 'string' },
    postgres: { type: 'string', default: '15' },
    rounds: { type: 'string', default: '3' },
  },
});
const [bytes, files, rounds] = [Number(values.mib) * 2 ** 20, Number(values.files), Number(values.rounds)];

const FILL = `cd "$(docker volume inspect -f '{{.Mountpoint}}' shop_files)"
  for d in $(seq 100); do mkdir $d; head -c ${Math.floor(bytes / 100)} /dev/urandom | split -a 6 -d -b ${Math.ceil(bytes / files)} - $d/; done
  sync`;
const APP = `mkdir -p /www/cgi-bin; cd /www
  printf '#!/bin/sh\\necho; psql -h db -U postgres -Atc "SELECT max(n) FROM orders"' >cgi-bin/page; chmod +x cgi-bin/page
  httpd -p 80
  while :; do read -r now rest </proc/uptime; echo $$now >>/files/notes; usleep 20000; done`;
const STACK = {
  'x-backup': { to: 'vault', schedule: '@never' },
  services: {
    web: {
      image: 'postgres:15',
      init: true,
      command: ['sh', '-c', APP],
      environment: { PGPASSWORD: 'open' },
      ports: ['8080:80'],
      volumes: ['files:/files'],
    },
    db: { image: 'postgres:15', environment: { POSTGRES_PASSWORD: 'open' }, volumes: ['db:/var/lib/postgresql/data'] },
  },
  volumes: { files: {}, db: {} },
};

async function seconds(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return (performance.now() - began) / 1000;
}

const home = mkdtempSync(join(tmpdir(), 'swarm-bench-'));
let lab: Lab;
const shell = (host: string, script: string): Promise<string> =>
  lab.must(host, ['bash', '-ec', `cd ${home}; ${script}`]);

/** Default backups have their own parts, and would run in the middle of these measurements. */
async function newCluster(host: string): Promise<void> {
  await lab.startSwarmd(host);
  await shell(
    host,
    `swarm init --default-backups=false --advertise-addr ${lab.address(host)}; swarm backup-target create --password-file password --recovery-key-file key vault ${home}/vault`,
  );
}

async function measurePause(): Promise<number> {
  const notes = async (): Promise<number[]> =>
    (await shell('h1', 'swarm exec shop_web cat /files/notes')).trim().split('\n').map(Number);
  const { length } = await notes();
  const took = await seconds(() => shell('h1', 'swarm stack backup shop'));
  const times = (await notes()).slice(length);
  const pause = Math.max(...times.map((time, at) => time - (times[at - 1] ?? time)));
  console.log(`backup: ${took.toFixed(1)} s, of which the writer has paused for ${pause.toFixed(2)} s`);
  return pause;
}

async function measureRestore(): Promise<number> {
  const began = performance.now();
  const command = lab.start('h2', ['swarm', 'stack', 'restore', 'shop']);
  for (const output of [command.stdout, command.stderr])
    output?.on('data', (lines: Buffer) =>
      console.log(`  ${((performance.now() - began) / 1000).toFixed(1)} s: ${lines.toString().split('\n')[0]}`),
    );
  const visit = `until [ "$(curl -s --noproxy '*' -m 1 http://127.0.0.1:8080/cgi-bin/page)" = ${ROWS} ]; do [ $SECONDS -lt 280 ]; sleep 0.25; done`;
  return seconds(() => shell('h2', visit));
}

/** Returns whether the aims are met. */
async function measureSet(): Promise<boolean> {
  await shell('h1', 'swarm stack deploy --resolve-image never shop');
  const orders = `CREATE TABLE orders (n int PRIMARY KEY, note text); INSERT INTO orders SELECT n, md5(n::text) FROM generate_series(1, ${ROWS}) n`;
  await until(
    'the database has its rows',
    async () =>
      (await lab.exec('h1', ['swarm', 'exec', 'shop_web', 'psql', '-h', 'db', '-U', 'postgres', '-c', orders])).code ===
      0,
  );
  await shell('h1', FILL);
  const pauses: number[] = [];
  while (pauses.length < rounds) pauses.push(await measurePause());
  await lab.powerOff('h1');

  const plain = `for name in shop_files shop_db _archive.shop_db; do ${await resticProgram()} --no-cache -p password -r vault/*/$name restore latest --target out; done; sync`;
  const restic = await seconds(() => shell('h2', plain));
  await newCluster('h2');
  const ours = await measureRestore();
  console.log(
    `restore: the site serves after ${ours.toFixed(1)} s. restic alone needs ${restic.toFixed(1)} s: ${(ours / restic).toFixed(2)} times`,
  );
  return Math.max(...pauses) <= PAUSE_S && ours <= RESTORE_RATIO * restic;
}

const isSkipped = (part: string): boolean => (values.only ?? part) !== part;

/** Returns whether the aims are met. */
async function measureWithTarget(): Promise<boolean> {
  lab = await Lab.up({ name: `sets-${process.pid}`, hosts: 2, owned: true });
  try {
    for (const image of [await postgresImage(), await sqliteImage(), await resticImage()]) await loadImage(lab, image);
    await newCluster('h1');
    const bench = { shell: (script: string) => shell('h1', script), home, rounds };
    const areAimsMet = [
      isSkipped('methods') || (await compareMethods(bench)),
      isSkipped('week') || (await measureWeek(bench)),
      isSkipped('set') || (await measureSet()),
    ];
    return !areAimsMet.includes(false);
  } finally {
    await lab.down();
  }
}

try {
  mkdirSync(join(home, 'vault'));
  for (const [name, text] of Object.entries({
    password: 'a password',
    key: 'a recovery key for the benchmark',
    'compose.yaml': JSON.stringify(STACK),
  }))
    writeFileSync(join(home, name), text);
  const areAimsMet = [
    ['default', 'database'].includes(values.only ?? '') || (await measureWithTarget()),
    isSkipped('default') || (await measureDefaultBackups({ home, bytes, files })),
    isSkipped('database') || (await measureLargeDatabase({ home, bytes, rounds, version: Number(values.postgres) })),
  ];
  process.exitCode = Number(areAimsMet.includes(false));
} finally {
  rmSync(home, { recursive: true });
}
