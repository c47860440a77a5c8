import type { Tally } from './sweep.js';
import type { Outcome } from './simulate.js';

/** Renders the broken rule, with the command that replays it. Returns "" if there is none. */
export function renderOutcome({ seed, world, failure }: Outcome, seconds: number): string {
  if (!failure) return '';
  const again = `npm run sim -- --clusters --world ${world} --seed ${seed} --seconds ${seconds} --trace`;
  return `cluster ${seed} broke the rule "${failure.rule}" at ${failure.at.toFixed(0)} ms: ${failure.message}\n  ${again}`;
}

export function renderTally({ seeds, failed, counts }: Tally): string {
  const events = Object.entries(counts)
    .sort(([a], [b]) => a.localeCompare(b, 'en'))
    .map(([name, count]) => `${name} ${count.toLocaleString('en-US')}`);
  const which = failed.length > 0 ? ` (${failed.join(', ')})` : '';
  return `${seeds.toLocaleString('en-US')} clusters, ${failed.length} failed${which}; ${events.join(', ')}`;
}
