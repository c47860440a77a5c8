/** A team's app on PostgreSQL. Without arguments it serves its notes, and with `migrate` it brings the schema up to date. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import pg from 'pg';

const { DATABASE_URL, SESSION_KEY = '', BANNER } = process.env;
const migrations = readFileSync('/schema/migrations.sql', 'utf8').trim().split('\n');
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on('error', console.error);

async function migrate(): Promise<void> {
  await pool.query('CREATE TABLE IF NOT EXISTS runs (schema int); CREATE TABLE IF NOT EXISTS applied ()');
  await pool.query('INSERT INTO runs VALUES ($1)', [migrations.length]);
  const applied = (await pool.query('SELECT FROM applied')).rows.length;
  // Alembic refuses that too.
  if (applied > migrations.length) throw new Error('the schema is newer than this release');
  for (const statement of migrations.slice(applied))
    await pool.query(`${statement}; INSERT INTO applied DEFAULT VALUES`);
  await pool.end();
}

async function page(note: string): Promise<string> {
  if (note !== '') await pool.query('INSERT INTO notes (text) VALUES ($1)', [note]);
  const { rows } = await pool.query<object>('SELECT array(SELECT text FROM notes) AS notes, array(TABLE runs) AS runs');
  const key = createHash('sha256').update(SESSION_KEY).digest('hex');
  return JSON.stringify({ ...rows[0], release: migrations.length, banner: BANNER, key });
}

if (process.argv[2] === 'migrate') await migrate();
else {
  process.on('SIGTERM', () => process.exit());
  createServer(({ url = '/' }, response) => {
    page(url.slice(1)).then(
      (text) => response.end(text),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  }).listen(8080);
}
