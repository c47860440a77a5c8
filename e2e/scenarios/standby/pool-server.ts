import { createServer } from 'node:http';
import pg from 'pg';

/* A web app with the default pool of `pg`: no timeouts, no keepalives. GET /SECONDS runs a query that takes so long. */

const pool = new pg.Pool();
pool.on('error', ({ message }) => console.error(message)); // of an idle connection

createServer(({ url = '' }, response) => {
  pool.query('SELECT pg_sleep($1)', [Number(url.slice(1))]).then(
    () => response.end(),
    (error: unknown) => response.writeHead(500).end(String(error)),
  );
}).listen(80);
