/** The step `loss` of ../postgres.ts. */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../e2e/lab/run.js';
import { HOME, MANAGER, type Shop } from './shop.js';

const LOST_S = 1;
const RESTORE_S = 60;
const MIB_PER_SCALE = 14.9;

/** psql prints a row only when its commit is confirmed. */
const WRITE = String.raw`INSERT INTO orders DEFAULT VALUES RETURNING n, at \watch 0.01`;

interface Row {
  n: number;
  /** In seconds, by the database's clock. */
  at: number;
}

const rowOf = (line: string): Row => {
  const [n = NaN, at = NaN] = line.split('|').map(Number);
  return { n, at };
};

function onLines(stream: Readable | null, use: (line: string) => void): void {
  if (stream) createInterface({ input: stream }).on('line', (line) => line !== '' && use(line));
}

/** Returns whether both aims are met. */
export async function measureLoss(shop: Shop, { seconds, mib }: { seconds: number; mib: number }): Promise<boolean> {
  await shop.fill('ours', Math.ceil(mib / MIB_PER_SCALE));
  await shop.sql('ours', 'CREATE TABLE orders (n serial, at float8 DEFAULT extract(epoch FROM clock_timestamp()))');
  const size = await shop.sql('ours', 'SELECT pg_size_pretty(pg_database_size(current_database()))');
  await shop.untilStored();
  const began = performance.now();
  await shop.swarm('volume', 'backup', 'shop_ours');
  console.log(`the base backup of ${size} took ${((performance.now() - began) / 1000).toFixed(1)} s`);

  const confirmed = await writeUntilLoss(shop, seconds);
  const took = await restore(shop);
  const restored = rowOf(await shop.sql('ours', 'SELECT max(n), max(at) FROM orders'));
  if (Number(await shop.sql('ours', 'SELECT count(*) FROM orders')) !== restored.n) throw new Error('rows are missing');
  const [rows, lost] = [Math.max(0, confirmed.n - restored.n), Math.max(0, confirmed.at - restored.at)];
  console.log(`lost: ${rows} of ${confirmed.n} confirmed rows, which is ${lost.toFixed(3)} s (aim: ${LOST_S} s)`);
  console.log(`${size} take writes again ${took.toFixed(1)} s after the command (aim: ${RESTORE_S} s)`);
  return lost <= LOST_S && took <= RESTORE_S;
}

/** Returns the last confirmed row. */
async function writeUntilLoss(shop: Shop, seconds: number): Promise<Row> {
  const { lab } = shop;
  const inTools = (script: string, ...args: string[]) =>
    shop.inContainer(MANAGER, 'tools', 'sh', '-c', script, 'sh', ...args);
  const writer = lab.start(MANAGER, await inTools('printf "%s\\n" "$1" | psql --host ours -qAt', WRITE));
  // It runs for longer than the host does.
  const load = lab.start(MANAGER, await inTools(`pgbench --host ours --client 4 --time ${2 * seconds + 60}`));
  let last: Row | undefined;
  onLines(writer.stdout, (line) => (last = rowOf(line)));
  await sleep(seconds * 1000);
  if (writer.exitCode !== null || load.exitCode !== null) throw new Error('a client has ended before the loss');
  await lab.powerOff(HOME);
  const isDown = async (): Promise<boolean> =>
    (await shop.swarm('node', 'inspect', '--format', '{{.Status.State}}', HOME)).trim() === 'down';
  await until(`${HOME} is down`, isDown, { everyMs: 500 });
  // Neither connects again.
  for (const client of [writer, load]) client.kill();
  if (!last) throw new Error('no row was confirmed');
  return last;
}

/** Prints each step when it begins. Returns the seconds until a client has written. */
async function restore(shop: Shop): Promise<number> {
  const began = performance.now();
  const seconds = (): number => (performance.now() - began) / 1000;
  const note = (text: string): void => console.log(`${seconds().toFixed(1).padStart(7)} s  ${text}`);
  const command = shop.lab.start(MANAGER, ['swarm', 'volume', 'restore', '--yes', 'shop_ours']);
  let step = '';
  const onLine = (line: string): void => {
    const next = line.replace(/ \([^(]*\)$/, ''); // without its progress
    if (next !== step) note((step = next));
  };
  for (const stream of [command.stdout, command.stderr]) onLines(stream, onLine);
  await once(command, 'close');
  if (command.exitCode !== 0) throw new Error('the restore has failed');
  await shop.untilAnswers('ours', 'CREATE TABLE IF NOT EXISTS served ()');
  note('a client has written');
  return seconds();
}
