/**
 * Measures the backups that a stack gets with nothing set up. A worker has the data, another one holds its backups, and
 * the manager relays them. Then the first worker loses power, and the data is restored on the manager's host.
 *
 * At last, the manager's link is narrowed, with a long queue as in a modem. A heartbeat would wait in that queue.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadImage } from '../../e2e/images/load.js';
import { resticImage } from '../../e2e/images/restic.js';
import { sqliteImage } from '../../e2e/images/sqlite.js';
import { Lab } from '../../e2e/lab/lab.js';
import { narrow } from '../../e2e/lab/links.js';
import { until } from '../../e2e/lab/run.js';
import { limits } from '../../lib/limits.js';

const LOST_S = 20 * 60;
const RESTORE_S = 60;
const LINK = { mbit: 20, queueMs: 2000 };
const STACK = {
  services: { web: { image: 'sqlite:3', init: true, command: ['sleep', '1d'], volumes: ['files:/files'] } },
  volumes: { files: {} },
};
const FOLDER = '/var/lib/docker/volumes/shop_files/_data';
const DIGEST = `cd ${FOLDER}; find . -type f -exec cksum {} + | sort | cksum`;

export interface DefaultBench {
  home: string;
  bytes: number;
  files: number;
}

/** Returns whether the aims are met. */
export async function measureDefaultBackups(bench: DefaultBench): Promise<boolean> {
  const lab = await Lab.up({ name: `default-${process.pid}`, hosts: 3, owned: true });
  try {
    return await measure(lab, bench);
  } finally {
    await lab.down();
  }
}

async function measure(lab: Lab, { home, bytes, files }: DefaultBench): Promise<boolean> {
  const shell = (host: string, script: string): Promise<string> =>
    lab.must(host, ['bash', '-ec', `cd ${home}; ${script}`]);
  const time = async (what: string, script: string): Promise<number> => {
    const began = performance.now();
    await shell('h1', script);
    const seconds = (performance.now() - began) / 1000;
    console.log(`${what}: ${seconds.toFixed(1)} s`);
    return seconds;
  };
  const fill = (host: string, folders: number, bytesEach: number): Promise<string> =>
    shell(
      host,
      `cd ${FOLDER}; for d in $(seq ${folders}); do rm -rf $d; mkdir $d
      head -c ${Math.floor(bytesEach)} /dev/urandom | split -a 6 -d -b ${Math.ceil(bytes / files)} - $d/; done; sync`,
    );
  const backUp = 'swarm stack backup shop';

  writeFileSync(join(home, 'default.json'), JSON.stringify(STACK));
  for (const image of [await sqliteImage(), await resticImage()]) await loadImage(lab, image);
  await Promise.all(['h1', 'h2', 'h3'].map((host) => lab.startSwarmd(host)));
  await shell('h1', `swarm init --availability drain --advertise-addr ${lab.address('h1')}`);
  const token = (await shell('h1', 'swarm join-token --quiet worker')).trim();
  const joinSwarm = (host: string) => lab.swarm(host, ['join', '--token', token, `${lab.address('h1')}:2377`]);
  await joinSwarm('h2');
  await shell('h1', 'swarm stack deploy --resolve-image never -c default.json shop');
  await joinSwarm('h3');
  await fill('h2', 100, bytes / 100);
  await time('the first backup', backUp);
  console.log(`  h3 holds ${(await shell('h3', 'du -sh /var/lib/docker/swarm-backups | cut -f1')).trim()}`);
  await fill('h2', 5, bytes / 100);
  const next = await time('a backup after 5% have changed', backUp);
  const lost = limits.default_backup_minutes * 60 + next;
  console.log(`  so a destroyed host costs at most ${(lost / 60).toFixed(1)} minutes of writes`);

  const digest = await shell('h2', DIGEST);
  await shell('h1', 'swarm node update --availability active h1; swarm node update --availability pause h3');
  await lab.powerOff('h2');
  await until('the host is down', async () => /h2 .*down/i.test(await shell('h1', 'swarm node ls')));
  const runs = 'until swarm exec shop_web true 2>/dev/null; do [ $SECONDS -lt 280 ]; sleep 0.25; done';
  const restore = await time('the restore, until the task runs', `swarm node restore --yes h2; ${runs}`);
  if ((await shell('h1', DIGEST)) !== digest) throw new Error('the restored files differ');

  await shell('h1', `swarm node update --availability active h3; ${backUp}`);
  await fill('h1', 1, 40e6);
  const readQueuedBytes = await narrow(lab, 'h1', LINK);
  let [isRunning, queued] = [true, 0];
  const narrowed = time(`a backup of 40 MB at ${LINK.mbit} Mbit/s`, backUp).finally(() => (isRunning = false));
  await Promise.all([
    narrowed,
    (async () => {
      while (isRunning) queued = Math.max(queued, await readQueuedBytes());
    })(),
  ]);
  console.log(
    `  other packets have waited at most ${Math.round(queued / (125 * LINK.mbit))} ms, in a queue of ${LINK.queueMs}`,
  );
  return lost <= LOST_S && restore < RESTORE_S;
}
