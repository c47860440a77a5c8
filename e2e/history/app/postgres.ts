/** Numbers in PostgreSQL, with a new connection for each request, as PHP apps have. */
import pg from 'pg';
import { findContainerId, type Answer, type NumberStore } from './numbers.js';

const LOGIN = { user: 'postgres', password: 'secret', database: 'postgres', connectionTimeoutMillis: 30_000 };
/** The SQLSTATEs of a table that another request has created at the same time. */
const CREATED_TWICE = /^(23505|42P07|42710)$/;
/** The SQLSTATEs of corrupt data, and of a missing file. */
const CORRUPT = /^(XX...|58P01)$/;

const hasState = (error: unknown, states: RegExp): error is pg.DatabaseError =>
  error instanceof pg.DatabaseError && states.test(error.code ?? '');

async function withConnection(host: string, work: (client: pg.Client) => Promise<Answer>): Promise<Answer> {
  const client = new pg.Client({ host, ...LOGIN });
  client.on('error', ({ message }) => console.error(message)); // the current or the next query fails too
  await client.connect();
  try {
    const { rows } = await client.query<{ mounts: string; found: string | null }>(
      "SELECT pg_read_file('/proc/self/mountinfo') AS mounts, to_regclass('numbers') AS found",
    );
    if (!rows[0]?.found) await createTable(client);
    return { container: findContainerId(rows[0]?.mounts ?? ''), ...(await work(client)) };
  } finally {
    client.end().catch(console.error);
  }
}

async function createTable(client: pg.Client): Promise<void> {
  try {
    await client.query('CREATE TABLE IF NOT EXISTS numbers (number integer PRIMARY KEY)');
  } catch (error) {
    if (!hasState(error, CREATED_TWICE)) throw error;
  }
}

/** The transaction is never committed, so the extension does not stay. */
async function findDamage(client: pg.Client): Promise<string> {
  try {
    await client.query('BEGIN; CREATE EXTENSION IF NOT EXISTS amcheck');
    const { rows } = await client.query<{ msg: string }>("SELECT msg FROM verify_heapam('numbers')");
    await client.query("SELECT bt_index_check('numbers_pkey', heapallindexed => true)");
    return rows.map(({ msg }) => msg).join('; ');
  } catch (error) {
    if (hasState(error, CORRUPT)) return error.message;
    throw error;
  }
}

export const openPostgresStore = (host: string): NumberStore => ({
  add: (number) =>
    withConnection(host, async (client) => {
      await client.query('INSERT INTO numbers VALUES ($1) ON CONFLICT DO NOTHING', [number]);
      return {};
    }),
  read: () =>
    withConnection(host, async (client) => {
      const { rows } = await client.query<{ number: number }>('SELECT number FROM numbers');
      return { numbers: rows.map(({ number }) => number) };
    }),
  check: () => withConnection(host, async (client) => ({ damage: await findDamage(client) })),
});
