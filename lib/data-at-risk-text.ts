/** Words for what the loss of a volume's host would cost. `swarm status` and the web UI share them. */
import { MINUTE, parseTime, type Millis } from './clock.js';
import { formatSpan } from './format.js';
import { groupBy } from './group-by.js';
import { formatShortList } from './short-list.js';

export const DATA_AT_RISK_TITLE = 'The loss of its host would cost a volume';

const SOURCES = { backup: 'last backup', wal: 'WAL archive', standby: 'lagging standby' };

interface VolumeRisk {
  volume: string;
  protection: keyof typeof SOURCES | 'none' | 'synchronous' | 'peers';
  saved_until: string;
}

function describeCost({ protection, saved_until }: VolumeRisk, now: Millis): string {
  if (protection === 'none') return 'everything (no backup)';
  if (protection === 'synchronous') return 'nothing (synchronous standby)';
  if (protection === 'peers') return 'nothing (peers in its quorum group)';
  if (saved_until === '') return `an unknown span of writes (${SOURCES[protection]})`;
  const age = now - parseTime(saved_until);
  return `${age < MINUTE ? 'under a minute' : formatSpan(age)} of writes (${SOURCES[protection]})`;
}

/** Returns one line for each cost, in the order of `risks`, with up to `maxNames` volumes. */
export const describeDataAtRisk = (risks: readonly VolumeRisk[], now: Millis, maxNames?: number): string[] =>
  [...groupBy(risks, (risk) => describeCost(risk, now))].map(
    ([cost, group]) =>
      `${cost}: ${formatShortList(
        group.map(({ volume }) => volume),
        maxNames,
      )}`,
  );
