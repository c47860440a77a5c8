/** No older version of the app starts on data that a newer one has converted, unless the operator has accepted that. */
import { MINUTE, type Millis } from '../../lib/clock.js';
import { getAppVersion, type ContainerRun } from '../backend.js';
import { getOutput, type CommandRecord, type History, type Site } from '../history.js';
import {
  describeRun,
  findData,
  formatCommand,
  foundsSwarm,
  hasMetNewerData,
  isRefused,
  listSiteRuns,
  overlaps,
} from './facts.js';
import { listGivenConsents } from './questions.js';
import type { Violation } from './violation.js';

/** The manual says that the offer of a way back ends when the service has worked for so long. */
export const OFFER_TIME: Millis = 5 * MINUTE;
/** For a container that has started to pass its checks. */
const SLACK: Millis = MINUTE / 4;

/** A restore gives up writes, so `status` does not go on offering one for a stack that works. */
export function checkOffers({ commands, calls, runs, faults }: History): Violation[] {
  return commands.flatMap((command): Violation[] => {
    const [offer] = /"swarm stack restore --set [^"]+"/.exec(getOutput(command)) ?? [];
    if (command.args[0] !== 'status' || offer === undefined) return [];
    const lately = { start: command.start - OFFER_TIME - SLACK, end: command.end };
    const isSteady =
      !runs.some(
        (run) => 'SITE' in run.env && [run.start, run.end ?? 0].some((at) => overlaps({ start: at, end: at }, lately)),
      ) && ![...faults, ...calls.filter(({ outcome }) => outcome !== 'ok')].some((each) => overlaps(each, lately));
    const message = `status offers ${offer}, though all sites have worked for minutes:\n${getOutput(command)}`;
    return isSteady ? [{ rule: 'false alarm', at: command.end, message, command }] : [];
  });
}

export function checkVersions(history: History, site: Site): Violation[] {
  const run = listSiteRuns(history, site, 'SITE').find(
    (each) => hasMetNewerData(each) && isUnasked(history, site, each),
  );
  if (!run) return [];
  const message = `${describeRun(run)} starts ${run.image} on data that a newer version has converted`;
  return [{ rule: 'older version', at: run.start, message, site }];
}

function isUnasked({ runs, commands }: History, { stack, key }: Site, run: ContainerRun): boolean {
  const newer = runs
    .filter(
      (other) => other.env['SITE'] === key && other.start <= run.start && getAppVersion(other) > getAppVersion(run),
    )
    .sort((a, b) => a.start - b.start);
  const last = newer.at(-1);
  // The operator has let another service, such as that of a second stack, use this data.
  if (!last || newer.some(({ service }) => service !== run.service)) return false;
  if (isUnknownImage(runs, run, last)) return false;
  const taken = commands.filter((command) => command.start <= run.start && !isRefused(command));
  const ofStack = taken.filter(({ args }) => args.includes(stack) || args.includes(run.service));
  const upgrade = ofStack.findLast((command) => command.start <= last.start && givesImage(command, last));
  const isRestored = ofStack.some((command) => formatCommand(command).startsWith('stack restore '));
  // The file has excluded shared storage from the sets.
  if (isRestored && findData(run)?.directory.startsWith('shared:')) return false;
  // A set may be from a time when the operator had accepted the older version.
  const upgradedAt = upgrade?.start ?? newer.find(({ image }) => image === last.image)?.start ?? -Infinity;
  const since = isRestored ? -Infinity : upgradedAt;
  const isConsent = (command: CommandRecord): boolean =>
    command.end >= since && listGivenConsents(command, 'earlier-image').length > 0;
  return !ofStack.some(isConsent) && !taken.some((command) => command.start >= since && returnsToEarlierState(command));
}

/** A tag that moves says nothing of the order of its images, so one that has not run before counts as the next. */
function isUnknownImage(runs: readonly ContainerRun[], run: ContainerRun, newer: ContainerRun): boolean {
  const getTag = ({ image }: ContainerRun): string => image.replace(/@.*/, '');
  const hasRunBefore = runs.some(
    ({ service, image, start }) => service === run.service && image === run.image && start <= newer.start,
  );
  return getTag(run) === getTag(newer) && !hasRunBefore;
}

const givesImage = ({ args, stackFile = '' }: CommandRecord, { image }: ContainerRun): boolean =>
  args.includes(image) || stackFile.includes(`"${image}"`);

/** These change only the data or only the specifications, so the operator has chosen how they fit together. */
const returnsToEarlierState = (command: CommandRecord): boolean =>
  foundsSwarm(command) || /^volume (restore|use) |^node restore/.test(formatCommand(command));
