// Tier: rest
/**
 * Draws what happens to a database from a seed. After each restore, the rows must be those of the client's own ledger.
 * For a long run: `SWARM_LEDGER_RESTORES=200 SWARM_LEDGER_SEED=7 npm run e2e -- postgres-ledger`.
 */
import test from 'node:test';
import { SeededRandom } from '../../../lib/random.js';
import { chapters } from '../chapters.js';
import { Cluster } from '../cluster.js';
import { Shop } from './postgres-shop.js';
import { RandomHistory } from './random-history.js';

const SEED = Number(process.env['SWARM_LEDGER_SEED'] ?? 1);
const RESTORES = Number(process.env['SWARM_LEDGER_RESTORES'] ?? 0);
const VERSION = process.env['SWARM_LEDGER_POSTGRES'] === '18' ? 18 : 15;

type Step = [name: string, take: (history: RandomHistory) => Promise<void>];

/** Each run has these once. A longer one goes on with draws from ALL. */
const FIRST: Step[] = [
  ['settings are changed by SQL, and old backups expire', (history) => history.changeSettings()],
  ['a snapshot is put back, and overtakes the archive', (history) => history.putSnapshotBack(true)],
  ['the database goes back to a moment', (history) => history.goBack()],
  ['the host is lost just after a restore', (history) => history.goBackAndLoseHost()],
  ['the host is lost just after a flush of the WAL', (history) => history.flushAndLoseHost()],
];
const ALL: Step[] = [
  ...FIRST,
  ['a snapshot is put back', (history) => history.putSnapshotBack(false)],
  ['the host is lost', (history) => history.loseHost()],
  ['the database crashes', (history) => history.crash()],
  ...Array<Step>(3).fill(['a copy gets the latest rows', (history) => history.copyLatest()]),
  ...Array<Step>(15).fill(['a copy gets those of a moment', (history) => history.copyMoment()]),
];

test(`postgres ledger: each restore has exactly the rows of the moment that it names (seed ${SEED})`, async (t) => {
  const shop = await Shop.open(t, VERSION, () => Cluster.up(t, 3));
  if (!shop) return;
  const random = new SeededRandom(SEED);
  const history = new RandomHistory(shop, random);
  const chapter = chapters(t);
  await history.begin();
  let hasPassed = true;
  for (const deck = [...FIRST]; hasPassed && (deck.length > 0 || history.restores < RESTORES);) {
    const [name, take] = deck.length > 0 ? deck.splice(random.int(deck.length), 1)[0]! : ALL[random.int(ALL.length)]!;
    hasPassed = false;
    await chapter(`after ${history.restores} restores, ${name}`, async () => {
      await history.write();
      await take(history);
      hasPassed = true;
    });
  }
  t.diagnostic(`${history.restores} restores`);
});
