import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { testCipher } from '../../raft/testing/cipher.js';
import { SimClock } from '../clock.js';
import { silentLog } from '../log.js';
import { SealedDb } from './sealed-db.js';
import { SegmentSeries, type SegmentLayout } from './segments.js';
import { HistoryStore } from './store.js';

/** A head is a letter, repeated once for each byte of its segment. */
const LAYOUT: SegmentLayout<string> = {
  headPrefix: 'head/',
  contentPrefix: 'content/',
  codec: { encode: (head) => Buffer.from(head), decode: (bytes) => Buffer.from(bytes).toString() },
  getId: (head) => head.charAt(0),
  getBytes: (head) => head.length,
  listContentKeys: (head) => [`content/${head.charAt(0)}`],
};

async function setUp(t: TestContext) {
  const dir = await mkdtemp(join(tmpdir(), 'swarm-history-'));
  let reportLoss = (): void => undefined;
  const store = new HistoryStore({
    openDb: (onLost) => {
      reportLoss = onLost;
      return new SealedDb({ dir, cipher: testCipher(), clock: new SimClock(), log: silentLog, onLost });
    },
    load: (db) => SegmentSeries.load(db, LAYOUT),
    onLost: () => undefined,
  });
  t.after(() => store.db.close().then(() => rm(dir, { recursive: true })));
  const keys = async (): Promise<string[]> => (await store.db.read({ limit: 100 })).map(([key]) => key);
  return { store, keys, reportLoss };
}

const put = (segments: SegmentSeries<string>, head: string): Promise<void> =>
  segments.put(head, [[`content/${head.charAt(0)}`, Buffer.from(head)]]);

test('history: segments stay in order, and the oldest go with their content', async (t) => {
  const { store, keys } = await setUp(t);
  await store.use(async (segments) => {
    for (const head of ['cc', 'a', 'b', 'bbb']) await put(segments, head);
    assert.deepEqual(segments.heads, ['a', 'bbb', 'cc']);
    assert.deepEqual(
      [6, 5, 4, 0].map((most) => segments.countExcessSegments(most)),
      [0, 1, 2, 3],
    );
    await segments.deleteOldest(2);
  });
  assert.deepEqual(await keys(), ['content/c', 'head/c']);
  assert.deepEqual((await SegmentSeries.load(store.db, LAYOUT)).heads, ['cc']);
});

test('history: work that began before a loss writes nothing, and the index is loaded again', async (t) => {
  const { store, keys, reportLoss } = await setUp(t);
  await store.use((segments) => {
    reportLoss();
    return put(segments, 'a');
  });
  assert.deepEqual(await keys(), []);
  assert.deepEqual(await store.use(({ heads }) => heads), []);
});
