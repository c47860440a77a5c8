/** Checks that this host's Node.js is supported, and still gets security fixes. */
import { DAY, parseTime, type Millis } from '../lib/clock.js';
import type { HostCheckFinding, NodejsInfo } from './check-types.js';
import { isSupportedNodejs, OLDEST_NODEJS } from './nodejs-version.js';
import { isOurRuntime } from './runtime-file.js';

/** The last day of each release line, from schedule.json in nodejs/Release. Later lines count as maintained. */
const END_OF_LIFE_DATES: Partial<Record<number, string>> = {
  26: '2029-04-30',
  27: '2030-04-30',
};
/** The check names the date this long before it, which leaves time to plan the change. */
const NOTICE_PERIOD: Millis = 90 * DAY;

function hasEnded(line: number, time: Millis): boolean {
  const lastDay = END_OF_LIFE_DATES[line];
  return lastDay !== undefined && time >= parseTime(`${lastDay}T00:00:00Z`) + DAY;
}

export function checkNodejs(nodejs: NodejsInfo, now: Millis): HostCheckFinding {
  const subject = 'node.js';
  const found = `Node.js ${nodejs.version}`;
  const fix = adviseOnNodejs(nodejs, now);
  if (!isSupportedNodejs(nodejs.version))
    return { subject, level: 'poor', found: `${found}, but ${OLDEST_NODEJS} is needed`, fix };
  const line = parseInt(nodejs.version);
  if (!hasEnded(line, now + NOTICE_PERIOD)) return { subject, level: 'good', found };
  if (isFromDistribution(nodejs))
    return { subject, level: 'good', found: `${found} of this distribution, which is in charge of its security fixes` };
  if (hasEnded(line, now))
    return { subject, level: 'poor', found: `${found}, which no longer gets security fixes`, fix };
  return { subject, level: 'good', found: `${found}, which gets security fixes until ${END_OF_LIFE_DATES[line]}` };
}

/** A distribution maintains its own build after the Node.js project has stopped. */
const isFromDistribution = ({ path, hasSharedOpenssl }: NodejsInfo): boolean =>
  hasSharedOpenssl && path.startsWith('/usr/bin/');

function adviseOnNodejs({ path }: NodejsInfo, now: Millis): string {
  const isEnding = hasEnded(OLDEST_NODEJS, now + NOTICE_PERIOD);
  const release = isEnding ? 'the latest LTS release of Node.js' : `Node.js ${OLDEST_NODEJS}`;
  return isOurRuntime(path)
    ? `name an archive of ${release} in $SWARM_NODEJS when you upgrade swarm-ts`
    : `install ${release} for the whole system, then install swarm-ts again`;
}
