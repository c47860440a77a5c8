import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { decodeVote, keepLatestVotes, QUEUE, getProcessingListKey } from './ballot.js';
import { createTable, openDatabase, storeVotes } from './database.js';
import { createQueue, type VoteQueue } from './queue.js';

/*
 * The service `worker`: moves votes from Redis into the database. It first moves them to a processing list of its own,
 * and deletes that list only when they are stored. If a worker is killed in between, its replacement in the same slot
 * finds the list and stores the votes again.
 */

const BATCH_SIZE = 500;
/**
 * After the first vote, the worker waits this long for more, because storing many costs hardly more than storing one.
 */
const BATCH_MS = 100;
/** How long the worker waits for a vote before it checks whether it should stop. */
const IDLE_S = 2;
const QUEUE_TIMEOUT_MS = 10_000;
const RETRY_MS = 500;
/** This file is touched before each batch, for the health check. */
const HEARTBEAT_FILE = '/tmp/alive';

const processingList = getProcessingListKey(process.env['SLOT'] || hostname());
let isStopping = false;

/**
 * Waits for votes and stores them, or stores the votes that a failed batch has left. Returns the number of stored
 * votes.
 */
async function processBatch(queue: VoteQueue, database: pg.Pool): Promise<number> {
  let entries = await queue.lRange(processingList, 0, -1);
  if (entries.length === 0) {
    if ((await queue.blMove(QUEUE, processingList, 'RIGHT', 'LEFT', IDLE_S)) === null) return 0;
    await sleep(BATCH_MS);
    const more = Math.min(await queue.lLen(QUEUE), BATCH_SIZE - 1);
    await Promise.all(Array.from({ length: more }, () => queue.lMove(QUEUE, processingList, 'RIGHT', 'LEFT')));
    entries = await queue.lRange(processingList, 0, -1);
  }
  const votes = entries.map(decodeVote).filter((vote) => vote !== undefined);
  if (votes.length < entries.length)
    console.error(`${entries.length - votes.length} entries of the queue are no votes`);
  if (votes.length > 0) await storeVotes(database, keepLatestVotes(votes));
  await queue.del(processingList);
  return votes.length;
}

async function runWorker(): Promise<void> {
  const queue = createQueue(QUEUE_TIMEOUT_MS);
  const database = openDatabase();
  await queue.connect();
  let hasTable = false;
  while (!isStopping) {
    writeFileSync(HEARTBEAT_FILE, '');
    try {
      if (!hasTable) await createTable(database);
      hasTable = true;
      const written = await processBatch(queue, database);
      if (written > 0) console.log(`wrote ${written} ${written === 1 ? 'vote' : 'votes'}`);
    } catch (error) {
      console.error(`trying again: ${error instanceof Error ? error.message : String(error)}`);
      await sleep(RETRY_MS);
    }
  }
  await queue.close();
  await database.end();
}

process.once('SIGTERM', () => (isStopping = true));
await runWorker();
process.exit();
