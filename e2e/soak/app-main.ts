import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

/*
 * The command `shop` of the soak. Like most web apps, it has the default pool of `pg`, without timeouts or keepalives.
 * An order is confirmed only after its commit, by the app's version and the order's id.
 */

/** No fault of the plan keeps the database away for so long. */
const HUNG_MS = 90_000;
const TASK_OUTPUT = '/proc/1/fd/1';

const read = (path: string): string => readFileSync(path, 'utf8').trim();
const [version = '', defect] = read('/app/release').split(' ');
const [command, marker] = process.argv.slice(2);

const pool = new pg.Pool({ connectionString: process.env['DATABASE_URL'] });
pool.on('error', ({ message }) => console.error(message)); // of an idle connection
let hasHung = false;

/** The soak refuses any version but a released one, so a suffix reports what a visitor could not see. */
function versionServed(): string {
  const texts = read('/texts/version');
  if (texts !== version) return `${version}-with-texts-of-${texts}`;
  return hasHung ? `${version}-with-a-hung-connection` : version;
}

async function takeOrder(id: string): Promise<string> {
  if (defect === 'errors') throw new Error('this release answers with errors');
  const watchdog = setTimeout(() => (hasHung = true), HUNG_MS);
  await pool.query('INSERT INTO orders VALUES ($1)', [id]).finally(() => clearTimeout(watchdog));
  return `${versionServed()} ${id}`;
}

async function shipOrders(): Promise<void> {
  const { rows } = await pool.query<{ id: string }>('UPDATE orders SET shipped = true WHERE NOT shipped RETURNING id');
  await appendFile('/receipts/all', rows.map(({ id }) => `${id}\n`).join(''));
}

if (command === 'web') {
  if (defect === 'crash') throw new Error('this release crashes');
  createServer(({ url = '' }, response) => {
    takeOrder(url.slice(1)).then(
      (confirmation) => response.end(confirmation),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  }).listen(8080);
} else if (command === 'worker') {
  for (;;) {
    await shipOrders().catch(console.error);
    await sleep(5_000);
  }
} else if (command === 'migrate') {
  if (defect === 'migration') throw new Error('this migration fails');
  await pool.query('CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY, shipped boolean DEFAULT false)');
  await pool.end();
} else if (command === 'flood') {
  for (let second = 0; second < 15; second++) {
    await appendFile(
      TASK_OUTPUT,
      randomBytes(300_000)
        .toString('base64')
        .replace(/.{2000}/g, '$&\n'),
    );
    await sleep(1_000);
  }
  await appendFile(TASK_OUTPUT, `${marker}\n`);
} else throw new Error('usage: shop web|worker|migrate|flood MARKER');
