import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { loadImage } from '../e2e/images/load.js';
import { resticImage } from '../e2e/images/restic.js';
import { sqliteImage } from '../e2e/images/sqlite.js';
import { Lab } from '../e2e/lab/lab.js';
import { GUESTBOOK_SERVICE, readGuestbook, signGuestbook } from '../e2e/load/guestbook.js';
import { MINUTE, SECOND } from '../lib/clock.js';

/*
 * Measures the outage and the lost writes when the host of a site with SQLite and uploads loses power:
 * `npm run bench:host-loss -- --mib 200 --method freeze`.
 *
 * The volume is backed up every five minutes, and has `x-on-loss` with the shortest wait. A visitor on the manager's
 * host writes once a second, and this program notes each confirmed write. The power fails a second after a backup has
 * begun, so a whole interval is lost. Nobody types a command afterwards. Takes up to a quarter of an hour. Exit code 1
 * if an aim is missed. The machine must be idle.
 */

const OUTAGE_S = 240;
const LOST_S = 360;
const INTERVAL_MINUTES = 5;
/** The run fails if the site is not back after this time. */
const PATIENCE = 15 * MINUTE;

const { values } = parseArgs({
  options: { mib: { type: 'string', default: '200' }, method: { type: 'string', default: 'freeze' } },
});
const buildStack = (schedule: string): object => ({
  services: { web: GUESTBOOK_SERVICE },
  volumes: {
    data: {
      'x-backup': { to: 'vault', schedule, method: values.method },
      'x-on-loss': { action: 'restore', after: '3m' },
    },
  },
});
const FILL = `CREATE TABLE filler AS SELECT randomblob(1024 * 1024) FROM generate_series(1, ${Number(values.mib)})`;

const home = mkdtempSync(join(tmpdir(), 'swarm-bench-'));
const lab = await Lab.up({ name: `host-loss-${process.pid}`, hosts: 2, owned: true });
const shell = (script: string): Promise<string> => lab.must('h1', ['bash', '-ec', `cd ${home}; ${script}`]);
const note = (text: string): void => console.log(`${text} (load ${loadavg()[0]?.toFixed(1)})`);

/** When each entry was confirmed. */
const ledger = new Map<number, number>();
let lastEntry = 0;

/** Returns whether the write was confirmed. */
async function write(): Promise<boolean> {
  const entry = ++lastEntry;
  const isConfirmed = await signGuestbook(lab, 'h1', entry);
  if (isConfirmed) ledger.set(entry, Date.now());
  return isConfirmed;
}

async function writeUntil(time: number): Promise<void> {
  while (Date.now() < time) await Promise.all([write(), sleep(Math.min(SECOND, time - Date.now()))]);
}

async function deploy(schedule: string): Promise<void> {
  writeFileSync(join(home, 'compose.yaml'), JSON.stringify(buildStack(schedule)));
  await shell('swarm stack deploy --resolve-image never shop');
}

/** Starts the schedule at one of the next minutes, which saves waiting. Returns the time of its first backup. */
async function scheduleBackups(): Promise<number> {
  const first = Math.ceil((Date.now() + 20 * SECOND) / MINUTE) * MINUTE;
  await deploy(`${(first / MINUTE) % INTERVAL_MINUTES}-59/${INTERVAL_MINUTES} * * * *`);
  return first;
}

async function deployOnWorker(): Promise<void> {
  mkdirSync(join(home, 'vault'));
  writeFileSync(join(home, 'password'), 'a password');
  for (const image of [await sqliteImage(), await resticImage()]) await loadImage(lab, image);
  await Promise.all(['h1', 'h2'].map((host) => lab.startSwarmd(host)));
  await shell(`swarm init --availability pause --advertise-addr ${lab.address('h1')}`);
  const token = (await shell('swarm join-token --quiet worker')).trim();
  await lab.swarm('h2', ['join', '--token', token, `${lab.address('h1')}:2377`]);
  await shell(`swarm backup-target create --password-file password vault ${home}/vault`);
  await deploy('@never');
  await shell(`swarm node update --availability active h1
    swarm exec shop_web sqlite3 -cmd '.timeout 5000' /data/book.db '${FILL}'
    swarm volume backup shop_data`);
}

/** Returns the seconds until a write is confirmed again. */
async function measureOutage(): Promise<number> {
  const began = Date.now();
  await lab.powerOff('h2');
  note('the power has failed');
  while (!(await write())) {
    if (Date.now() - began > PATIENCE) throw new Error(`the site is not back: ${await shell('swarm status || true')}`);
    await sleep(SECOND / 2);
  }
  return (Date.now() - began) / SECOND;
}

try {
  await deployOnWorker();
  const interval = INTERVAL_MINUTES * MINUTE;
  const firstBackupAt = await scheduleBackups();
  await writeUntil(firstBackupAt + interval - 20 * SECOND);
  note(
    `${await shell('swarm volume inspect --pretty shop_data; swarm status')}${ledger.size} of ${lastEntry} writes were confirmed`,
  );
  await writeUntil(firstBackupAt + interval + SECOND);
  const failedAt = Date.now();
  const outage = await measureOutage();
  const restored = new Set(await readGuestbook(lab, 'h1'));
  const lost = [...ledger].filter(([entry]) => !restored.has(entry));
  const lostSeconds = (failedAt - (lost[0]?.[1] ?? failedAt)) / SECOND;
  note(`the site takes writes again after ${outage.toFixed(1)} s (aim: ${OUTAGE_S} s)`);
  console.log(
    `lost: ${lost.length} of ${ledger.size} confirmed writes, the last ${lostSeconds.toFixed(1)} s (aim: ${LOST_S} s)`,
  );
  process.exitCode = Number(outage > OUTAGE_S || lostSeconds > LOST_S);
} finally {
  await lab.down();
  rmSync(home, { recursive: true });
}
