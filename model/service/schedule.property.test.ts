// Tier: promises
import assert from 'node:assert/strict';
import test from 'node:test';
import { formatRfc3339, type Millis } from '../../lib/clock.js';
import { SeededRandom } from '../../lib/random.js';
import { computeNextScheduledTime } from './schedule.js';

const MINUTE = 60_000;
const DAY = 24 * 60 * MINUTE;

/** Days of changes that are past, so that all versions of Node.js know them. */
const CHANGES: Readonly<Record<string, readonly string[]>> = {
  'Europe/Vienna': ['2023-03-26', '2023-10-29'],
  'America/New_York': ['2023-03-12', '2023-11-05'],
  'America/St_Johns': ['2023-03-12', '2023-11-05'], // 3:30 from UTC
  'Pacific/Chatham': ['2023-04-01', '2023-09-23'], // at 2:45
  'Australia/Lord_Howe': ['2023-04-01', '2023-09-30'], // by half an hour
  'America/Caracas': ['2007-12-09', '2016-05-01'], // by half an hour, for good
  'Antarctica/Troll': ['2023-03-26', '2023-10-29'], // by two hours
  'America/Santiago': ['2023-04-02', '2023-09-03'], // at midnight
  'America/Havana': ['2023-03-12', '2023-11-05'], // midnight comes twice
  'Pacific/Apia': ['2011-12-30'], // by a whole day
};

interface Tick {
  at: Millis;
  /** What the zone's clocks show, as if it were UTC. */
  shown: Millis;
}

/** Returns every minute of the day, and of the days before and after it. */
function ticksAround(timeZone: string, day: string): Tick[] {
  const format = new Intl.DateTimeFormat('sv', { timeZone, dateStyle: 'short', timeStyle: 'short' });
  return Array.from({ length: (3 * DAY) / MINUTE }, (_, minute) => {
    const at = Date.parse(day) - DAY + minute * MINUTE;
    return { at, shown: Date.parse(`${format.format(at).replace(' ', 'T')}Z`) };
  });
}

interface Field {
  text: string;
  has: (value: number) => boolean;
}

/** Returns a field in any of its forms, for the values below `size`. Half of the values are below `often`. */
function anyField(random: SeededRandom, size: number, often: number): Field {
  const value = (): number => random.int(random.int(2) === 0 ? often : size);
  const [a, b, step] = [value(), value(), 2 + random.int(3)];
  const [low, high] = [Math.min(a, b), Math.max(a, b)];
  const isWithin = (n: number): boolean => n >= low && n <= high;
  const forms: Field[] = [
    { text: '*', has: () => true },
    { text: `*/${step}`, has: (n) => n % step === 0 },
    { text: `${a}`, has: (n) => n === a },
    { text: `${a},${b}`, has: (n) => n === a || n === b },
    { text: `${low}-${high}`, has: isWithin },
    { text: `${low}-${high}/${step}`, has: (n) => isWithin(n) && (n - low) % step === 0 },
    { text: `0,${low}-${high}`, has: (n) => n === 0 || isWithin(n) },
  ];
  return forms[random.int(forms.length)]!;
}

/** A model of a cron daemon, which looks at the clock once in a minute. */
function runsOf(ticks: readonly Tick[], isFixed: boolean, fits: (shown: Date) => boolean): Millis[] {
  let done = ticks[0]!.shown - MINUTE;
  const isDue = ({ shown }: Tick): boolean => {
    if (!isFixed) return fits(new Date(shown));
    let isAny = false;
    while (done < shown) if (fits(new Date((done += MINUTE)))) isAny = true;
    return isAny;
  };
  return ticks.filter(isDue).map(({ at }) => at);
}

for (const [zone, days] of Object.entries(CHANGES)) {
  test(`schedule: in ${zone}, the next time is that of a cron daemon, from any moment around a change`, () => {
    for (const day of days) {
      const ticks = ticksAround(zone, day);
      const change = ticks.find((tick, i) => i > 0 && tick.shown - ticks[i - 1]!.shown !== MINUTE);
      assert.ok(change, `the clocks change on ${day}`);
      for (let seed = 1; seed <= 60; seed++) {
        const random = new SeededRandom(seed);
        const [minute, hour] = [anyField(random, 60, 60), anyField(random, 24, 4)];
        const weekday = random.int(3) === 0 ? anyField(random, 7, 1) : { text: '*', has: () => true };
        const schedule = `CRON_TZ=${zone} ${minute.text} ${hour.text} * * ${weekday.text}`;
        const runs = runsOf(
          ticks,
          hour.text !== '*' && !minute.text.startsWith('*'),
          (at) => minute.has(at.getUTCMinutes()) && hour.has(at.getUTCHours()) && weekday.has(at.getUTCDay()),
        );
        const near = Array.from({ length: 8 }, () => change.at - 150 * MINUTE + random.int(300 * MINUTE));
        const following = (after: Millis): Millis | undefined => runs.find((run) => run > after);
        const moments: Millis[] = [
          ticks[0]!.at,
          change.at - 1,
          change.at,
          ...near,
          ...near.flatMap((at) => following(at) ?? []),
        ];
        for (const after of moments) {
          const [next, wanted] = [computeNextScheduledTime(schedule, after), following(after)];
          const what = `seed ${seed}: "${schedule}" after ${formatRfc3339(after)}`;
          if (wanted === undefined) assert.ok(next > ticks.at(-1)!.at, what);
          else assert.equal(formatRfc3339(next), formatRfc3339(wanted), what);
        }
      }
    }
  });
}
