/** Prints outcomes. */
import { MANAGERS } from '../../e2e/fleet/managers.js';
import type { Millis } from '../../lib/clock.js';
import { formatShortList } from '../../lib/short-list.js';
import type { Case } from './cases.js';
import { isFaulty, type Events, type Harm, type LimitPhases, type Outcome } from './measure.js';
import { sum } from './nodes.js';
import type { Reading } from './probe.js';
import type { Step } from './steps.js';
import type { Mark } from './stopwatch.js';

export interface Result {
  size: Case;
  outcomes: Outcome[];
  /** Whether all steps have run, and none was faulty. */
  holds: boolean;
}

type Quantity = Exclude<keyof Reading, 'isFirst' | 'profile'>;
type Readings = (outcome: Outcome) => Reading[];

const TURN_AIM: Millis = 100;
const ENDINGS_SHOWN = 4;

export const seconds = (time: Millis): string => `${(time / 1000).toFixed(1)} s`;
const millis = (time: Millis): string => `${Math.round(time)} ms`;
export const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0)} MB`;
const formatCount = (count: number): string => (Number.isNaN(count) ? 'not counted' : String(count));
const most = (numbers: readonly number[]): number => Math.max(0, ...numbers);

export const ofManagers = ({ readings }: Outcome): Reading[] => MANAGERS.flatMap((host) => readings.get(host) ?? []);
const ofFleet = ({ readings }: Outcome): Reading[] =>
  [...readings].flatMap(([host, reading]) => (MANAGERS.includes(host) ? [] : [reading]));

/** Aligns the first column to the left, and the others to the right. */
export function aligned(rows: readonly (readonly string[])[]): string[] {
  const width = (column: number): number => most(rows.map((row) => row[column]?.length ?? 0));
  return rows.map((row) =>
    row.map((cell, column) => (column === 0 ? cell.padEnd(width(0)) : cell.padStart(width(column)))).join('   '),
  );
}

function costs(readings: readonly Reading[]): string[] {
  if (readings.length === 0) return ['no reading'];
  const all = (key: Quantity): number[] => readings.map((reading) => reading[key]);
  return [
    ...[seconds(sum(all('processor'))), seconds(sum(all('children')))],
    ...[megabytes(sum(all('memoryBytes'))), megabytes(sum(all('sentBytes')))],
    ...[millis(most(all('turn'))), millis(most(all('turnProcessor')))],
  ];
}

const markInWords = ({ what, after, aim }: Mark): string =>
  `${what} ${seconds(after)}${aim === undefined ? '' : ` (aim ${seconds(aim)})`}`;

const formatList = (what: string, all: readonly string[]): string =>
  `${what} ${all.length}${all.length > 0 ? ` (${formatShortList(all, 3)})` : ''}`;

const formatHarm = ({ down, twice, sessionsLost }: Harm): string =>
  `${formatList('live nodes down', down)}, ${formatList('started twice', twice)}, healthy sessions lost ${formatCount(sessionsLost)}`;

function formatPhases({ liftedAfter, hasRecovered, sessions, during, after }: LimitPhases): string[] {
  const state = hasRecovered ? 'recovered' : `NOT recovered, ${sessions} sessions`;
  return [
    `with the limit, until ${seconds(liftedAfter)} (${state}): ${formatHarm(during)}`,
    `after the limit: ${formatHarm(after)}`,
  ];
}

function eventsInWords(events: Events): string[] {
  const { elected, deadDown, sessionsBegun, endings, phases } = events;
  const when = deadDown.length > 0 ? ` (after ${seconds(most(deadDown))})` : '';
  const frequent = Object.entries(endings).sort(([, a], [, b]) => b - a);
  return [
    `${formatList('elections', elected)}, dead nodes down ${deadDown.length}${when}, sessions begun ${sessionsBegun}`,
    ...(phases ? formatPhases(phases) : [formatHarm(events)]),
    ...frequent.slice(0, ENDINGS_SHOWN).map(([why, count]) => `${count} × ended: ${why}`),
  ];
}

export function printStep(size: Case, outcome: Outcome): void {
  const { step, marks, span, readings, leader, events, failure } = outcome;
  const row = (host: string): string[] => {
    const reading = readings.get(host);
    const title = host === leader ? `${host} (leads)` : host;
    return reading ? [title, ...costs([reading]), String(events?.sessions.get(host) ?? '')] : [title, 'no reading'];
  };
  const lines = [
    ...(failure === undefined ? [] : [`FAILED: ${failure}`]),
    ...(events ? eventsInWords(events) : []),
    ...aligned([
      [`in ${seconds(span)}`, 'processor', 'children', 'memory', 'sent', 'longest turn', 'on a core', 'sessions'],
      ...MANAGERS.map(row),
      ['the fleet', ...costs(ofFleet(outcome))],
    ]),
  ];
  console.log(`${size.name} ${step}: ${marks.map(markInWords).join(', ')}`.trimEnd());
  for (const line of lines) console.log(`    ${line}`);
}

function timeOf(outcome: Outcome | undefined): string {
  if (!outcome) return '';
  const last = outcome.marks.at(-1);
  const time = outcome.failure === undefined ? (last ? seconds(last.after) : '-') : 'failed';
  return isFaulty(outcome) ? `! ${time}` : time;
}

export function printTable(results: readonly Result[], steps: readonly Step[]): void {
  const row = (title: string, cell: (outcomes: Outcome[]) => string): string[] => [
    title,
    ...results.map(({ outcomes }) => cell(outcomes)),
  ];
  const count = (title: string, of: (events: Events) => number): string[] =>
    row(title, (outcomes) => String(sum(outcomes.map(({ events }) => (events ? of(events) : 0)))));
  const highest = (title: string, from: Readings, key: Quantity, inWords: (value: number) => string): string[] =>
    row(title, (outcomes) => inWords(most(outcomes.flatMap(from).map((each) => (each.isFirst ? 0 : each[key])))));
  const named = (name: string, outcomes: Outcome[]): Outcome[] => outcomes.filter(({ step }) => step === name);
  const inCreate = (title: string, from: Readings): string[] =>
    row(`create: processor time and bytes of ${title}`, (outcomes) => {
      const readings = named('create', outcomes).flatMap(from);
      const total = (key: Quantity): number => sum(readings.map((reading) => reading[key]));
      return readings.length > 0 ? `${seconds(total('processor'))}, ${megabytes(total('sentBytes'))}` : '';
    });
  const verdictOf = ({ holds, size }: Result): string => (holds ? 'yes' : size.isRequired ? 'NO' : 'no (a try)');
  const rows = [
    ['nodes × tasks on each', ...results.map(({ size }) => size.name)],
    ...steps.map(({ name }) => row(name, (outcomes) => timeOf(named(name, outcomes)[0]))),
    count('elections (the kill causes one)', ({ elected }) => elected.length),
    count('live nodes marked down', ({ down }) => down.length),
    count('tasks started twice', ({ twice }) => twice.length),
    row('kill: healthy sessions lost', (outcomes) =>
      named('kill', outcomes)
        .map(({ events }) => (events ? formatCount(events.sessionsLost) : ''))
        .join(),
    ),
    inCreate('the leader', ({ readings, leader }) => [readings.get(leader) ?? []].flat()),
    inCreate('all managers', ofManagers),
    inCreate('the fleet', ofFleet),
    highest('most memory of a manager', ofManagers, 'memoryBytes', megabytes),
    highest('longest turn of a manager', ofManagers, 'turn', millis),
    highest(`… on a core (aim ${millis(TURN_AIM)})`, ofManagers, 'turnProcessor', millis),
    highest('longest turn of the fleet', ofFleet, 'turn', millis),
    ['holds', ...results.map(verdictOf)],
  ];
  console.log(`\n${aligned(rows).join('\n')}`);
}
