/** What happens in a soak, as data. It depends only on the seed and the length. */
import { must } from '../../lib/assert.js';
import { MINUTE, SECOND, type Millis } from '../../lib/clock.js';
import { formatWait } from '../../lib/format.js';
import { SeededRandom, type Random } from '../../lib/random.js';

export const MANAGERS = ['h1', 'h2', 'h3'];
export const WORKER = 'h4';
export const NODES = [...MANAGERS, WORKER];
/** Stands for the host that has the primary when the fault begins. */
export const PRIMARY = "the primary's host";

/** What is wrong with a release. app.ts has the app that acts on it. */
export type Defect = 'none' | 'migration' | 'crash' | 'errors';

/** What the shop's owner does. */
export type Work = { kind: 'release'; defect: Defect } | { kind: 'backup' | 'flood' | 'switchover' };

/** What breaks. `table`: the orders' table is away, so that requests fail while every task is healthy. */
export type Target = { part: 'swarmd' | 'engine' | 'host'; host: string } | { part: 'table' };
export type Fault = Target & { after: Millis; lasts: Millis };

/** Its work and its fault happen at the same time. The next round begins only when the shop is back. */
export interface Round {
  /** Its earliest start, from the start of the run. */
  at: Millis;
  work?: Work;
  fault?: Fault;
}

export interface Plan {
  length: Millis;
  /** A manager and the worker, without the database. They are hit only near the end, since a restart hides a leak. */
  longLived: string[];
  rounds: Round[];
}

/** The part of the run in which the long-lived hosts are left alone. */
export const LONG_LIFE = 0.85;

/** Draws a round without its start. `host`: one that may be hit. */
type Card = (draw: { random: Random; host: string }) => Omit<Round, 'at'>;

const between = (random: Random, least: number, most: number): Millis =>
  (least + random.int(most - least + 1)) * SECOND;
const oneOf = <T>(random: Random, all: readonly T[]): T => must(all[random.int(all.length)], 'one of them');

const work =
  (work: Work): Card =>
  () => ({ work });
/** Some faults end before the node counts as down, and some after. */
const kill =
  (part: 'swarmd' | 'engine' | 'host'): Card =>
  ({ random, host }) => ({ fault: { part, host, after: 0, lasts: between(random, 1, 40) } });
/** The times are those in which the work is usually under way. */
const killDuring =
  (work: Work, seconds: number): Card =>
  ({ random, host }) => {
    const part = oneOf(random, ['swarmd', 'engine', 'host'] as const);
    return { work, fault: { part, host, after: between(random, 1, seconds), lasts: between(random, 1, 30) } };
  };

const GOOD: Work = { kind: 'release', defect: 'none' };
const primaryDies: Card = () => ({ fault: { part: 'host', host: PRIMARY, after: 0, lasts: 2 * MINUTE } });
const tableIsAway: Card = () => ({ fault: { part: 'table', after: 0, lasts: 100 * SECOND } });

/** Every run begins so: the daemons load what they load on demand, and even a short run has an outage. */
const OPENING = [work(GOOD), work({ kind: 'flood' }), work({ kind: 'backup' }), primaryDies];

/** It is shuffled and played to its end, again and again. So no seed leaves a kind of round out. */
const DECK = [
  ...OPENING,
  ...(['migration', 'crash', 'errors'] as const).map((defect) => work({ kind: 'release', defect })),
  ...(['swarmd', 'engine', 'host'] as const).map(kill),
  killDuring(GOOD, 20),
  killDuring({ kind: 'backup' }, 5),
  killDuring({ kind: 'flood' }, 15),
  work({ kind: 'switchover' }),
  tableIsAway,
];

function shuffled<T>(random: Random, all: readonly T[]): T[] {
  const left = [...all];
  return all.flatMap(() => left.splice(random.int(left.length), 1));
}

/** Returns the time that a round and the recovery after it take on a quiet machine. */
function timeFor({ work, fault }: Omit<Round, 'at'>): Millis {
  const isBroken = work?.kind === 'release' && work.defect !== 'none';
  return (isBroken ? 90 : 45) * SECOND + (fault ? fault.after + fault.lasts : 0);
}

export function planOf(seed: number, length: Millis): Plan {
  const random = new SeededRandom(seed);
  // h1 is the first leader, so it is hit early.
  const longLived = [oneOf(random, MANAGERS.slice(1)), WORKER];
  const others = NODES.filter((host) => !longLived.includes(host));
  const cards = [...OPENING];
  const rounds: Round[] = [];
  for (let at = 0; ;) {
    if (cards.length === 0) cards.push(...shuffled(random, DECK));
    const host = oneOf(random, at < length * LONG_LIFE ? others : longLived);
    const round = { at, ...must(cards.shift(), 'a card')({ random, host }) };
    at += timeFor(round);
    if (at > length) return { length, longLived, rounds };
    rounds.push(round);
  }
}

const WORK_WORDS = {
  none: 'a release',
  migration: 'a release whose migration fails',
  crash: 'a release that crashes',
  errors: 'a release that answers with errors',
  backup: 'a backup and its restore',
  flood: 'a flood of log lines',
  switchover: 'a switchover',
};

export function describeRound({ work, fault }: Round): string {
  const done = work && WORK_WORDS[work.kind === 'release' ? work.defect : work.kind];
  if (!fault) return done ?? 'nothing';
  const what =
    fault.part === 'table'
      ? 'the table of orders is away'
      : `${fault.part === 'host' ? fault.host : `${fault.part} of ${fault.host}`} is dead`;
  return `${done ? `${done}, and after ${formatWait(fault.after)} ` : ''}${what} for ${formatWait(fault.lasts)}`;
}
