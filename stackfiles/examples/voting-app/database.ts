/** The PostgreSQL access of the example voting app. */
import { readFileSync } from 'node:fs';
import pg from 'pg';
import type { VoteCounts, CastVote } from './ballot.js';

const QUERY_TIMEOUT_MS = 3000;
const UNDEFINED_TABLE = '42P01'; // PostgreSQL's error code for a missing table

/** Opens connections to the database when they are needed. The password is in the file of the mounted secret. */
export function openDatabase(): pg.Pool {
  const pool = new pg.Pool({
    host: process.env['DB_HOST'] ?? 'db',
    user: 'voting',
    database: 'voting',
    password: () => readFileSync(process.env['DB_PASSWORD_FILE'] ?? '/run/secrets/db_password', 'utf8').trim(),
    max: 4,
    connectionTimeoutMillis: QUERY_TIMEOUT_MS,
    query_timeout: QUERY_TIMEOUT_MS,
    keepAlive: true,
  });
  pool.on('error', (error) => console.error(`database: ${error.message}`)); // an idle connection failed
  return pool;
}

export async function createTable(pool: pg.Pool): Promise<void> {
  await pool.query(
    `CREATE TABLE IF NOT EXISTS votes (voter text PRIMARY KEY, choice text NOT NULL, at bigint NOT NULL)`,
  );
}

/**
 * Stores votes of different voters. A vote is ignored if it is stored already, or if a later vote of the same voter is.
 */
export async function storeVotes(pool: pg.Pool, votes: readonly CastVote[]): Promise<void> {
  const columns = [votes.map(({ voter }) => voter), votes.map(({ choice }) => choice), votes.map(({ at }) => at)];
  await pool.query(
    `INSERT INTO votes (voter, choice, at) SELECT * FROM unnest($1::text[], $2::text[], $3::bigint[])
     ON CONFLICT (voter) DO UPDATE SET choice = excluded.choice, at = excluded.at WHERE votes.at < excluded.at`,
    columns,
  );
}

/** Returns the current counts. They are zero until the first worker has created the table. */
export async function countVotes(pool: pg.Pool): Promise<VoteCounts> {
  const counts: VoteCounts = { a: 0, b: 0 };
  try {
    const { rows } = await pool.query<{ choice: string; count: number }>(
      'SELECT choice, count(*)::int AS count FROM votes GROUP BY choice',
    );
    for (const { choice, count } of rows) if (choice === 'a' || choice === 'b') counts[choice] = count;
  } catch (error) {
    if ((error as pg.DatabaseError).code !== UNDEFINED_TABLE) throw error;
  }
  return counts;
}
