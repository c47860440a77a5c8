/** The program `app` of the history test. ../README.md lists its variables. */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { openMemoryStore } from './memory.js';
import type { Answer, NumberStore } from './numbers.js';
import { callPeer, openQuorumStore, PORT } from './peers.js';
import { convertData } from './schema.js';
import { SqliteStore } from './sqlite.js';
import { readVersions, writeScratchFiles } from './stateless.js';

const EXIT_LATER_MS = 3_000;
const JOB_MS = 1_000;
const { START_DELAY_MS, DEFECT, API_HOST, DATABASE_HOST, STORE_HOSTS, DATA_DIR, DATA_BY_HOSTNAME, PEER_HOSTS } =
  process.env;
const { UPLOAD_DIR, SAVES_AT_STOP, COMPACTS_LOG, KEY_FILE, SCRATCH_FILES, CODE_DIR, VERSION = '1' } = process.env;
const folder = DATA_DIR && join(DATA_DIR, DATA_BY_HOSTNAME ? hostname() : '');
let unmetPeers = PEER_HOSTS?.split(',');

async function openStore(): Promise<NumberStore | undefined> {
  // Loading `pg` doubles the processor time of a start.
  if (DATABASE_HOST) return (await import('./postgres.js')).openPostgresStore(DATABASE_HOST);
  if (STORE_HOSTS) return openQuorumStore(STORE_HOSTS.split(','));
  if (!folder) return undefined;
  if (SAVES_AT_STOP) return openMemoryStore(folder);
  return new SqliteStore(folder, UPLOAD_DIR ?? join(folder, 'uploads'), COMPACTS_LOG !== undefined);
}

async function checkHealth(): Promise<Answer> {
  if (unmetPeers) await Promise.any(unmetPeers.map((peer) => callPeer(peer, 'GET', '/api')));
  unmetPeers = undefined;
  return {};
}

function queryStore(store: NumberStore | undefined, path: string): Promise<Answer> | undefined {
  if (path === '/numbers') return store?.read();
  if (path === '/check') return store?.check();
  const [, number] = /^\/numbers\/(\d+)$/.exec(path) ?? [];
  return number === undefined ? undefined : store?.add(Number(number));
}

/** Returns undefined for an unknown path. */
async function answer(store: NumberStore | undefined, path: string): Promise<Answer | undefined> {
  if (path === '/health') return checkHealth();
  if (path === '/save') {
    store?.save?.();
    return {};
  }
  if (DEFECT === 'errors') throw new Error('this release answers with errors');
  if (API_HOST) await callPeer(API_HOST, 'GET', '/api');
  if (path === '/api') return {};
  if (!SCRATCH_FILES) return queryStore(store, path);
  writeScratchFiles(SCRATCH_FILES.split(','));
  return { ...(await queryStore(store, path)), ...readVersions(CODE_DIR, Number(VERSION)) };
}

if (folder) convertData(folder, Number(VERSION));
if (DEFECT === 'exit') process.exit(1);
if (KEY_FILE && !/^key \d+\n$/.test(readFileSync(KEY_FILE, 'utf8'))) throw new Error(`${KEY_FILE} has no key`);

const server = createServer();
process.on('SIGTERM', () => server.close(() => process.exit(0)));
await sleep(Number(START_DELAY_MS ?? 0));

if (process.argv[2] === 'worker') setInterval(() => undefined, 2 ** 30);
else if (process.argv[2] === 'job') await sleep(JOB_MS);
else {
  const store = await openStore();
  server.on('request', ({ url = '' }, response) => {
    const send = (status: number, body: string): void => {
      // A connection that is kept alive would delay the exit.
      response.writeHead(status, server.listening ? {} : { connection: 'close' }).end(body);
    };
    answer(store, url).then(
      (found) => (found ? send(200, JSON.stringify(found)) : send(404, 'no such page')),
      (error: unknown) => send(500, String(error)),
    );
  });
  server.listen(PORT);
}
if (DEFECT === 'exit-later') setTimeout(() => process.exit(1), EXIT_LATER_MS);
