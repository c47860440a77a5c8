/** No older version of the app starts on data that a newer one has converted, unless the operator has accepted that. */
import type { ContainerRun } from '../backend.js';
import type { CommandRecord, History, Site } from '../history.js';
import {
  describeRun,
  findData,
  formatCommand,
  foundsSwarm,
  hasMetNewerData,
  isRefused,
  listSiteRuns,
} from './facts.js';
import type { Violation } from './violation.js';

interface StackFile {
  readonly services: Readonly<Record<string, { deploy?: { update_config?: { failure_action?: string } } }>>;
}

const getVersion = ({ image }: ContainerRun): number => Number(/:(\d+)/.exec(image)?.[1] ?? 1);

export function checkVersions(history: History, site: Site): Violation[] {
  const run = listSiteRuns(history, site, 'SITE').find(
    (each) => hasMetNewerData(each) && isUnasked(history, site, each),
  );
  if (!run) return [];
  const message = `${describeRun(run)} starts ${run.image} on data that a newer version has converted`;
  return [{ rule: 'older version', at: run.start, message, site }];
}

function isUnasked({ runs, commands, isOutdated = false }: History, { stack, key }: Site, run: ContainerRun): boolean {
  const newer = runs
    .filter((other) => other.env['SITE'] === key && other.start <= run.start && getVersion(other) > getVersion(run))
    .sort((a, b) => a.start - b.start);
  const last = newer.at(-1);
  // The operator has let another service, such as that of a second stack, use this data.
  if (!last || newer.some(({ service }) => service !== run.service)) return false;
  const taken = commands.filter((command) => command.start <= run.start && !isRefused(command));
  const ofStack = taken.filter(({ args }) => args.includes(stack) || args.includes(run.service));
  const upgrade = ofStack.findLast((command) => command.start <= last.start && givesImage(command, last));
  const isRestored = ofStack.some((command) => formatCommand(command).startsWith('stack restore '));
  // No set has a host folder, and the upgrade has asked about that.
  if (isRestored && !findData(run)?.directory.includes(':volume/')) return false;
  // A set may be from a time when the operator had accepted the older version.
  const since = isRestored ? -Infinity : (upgrade?.start ?? -Infinity);
  const name = run.service.slice(stack.length + 1);
  // The previous release takes any request for a rollback as consent.
  const isConsent = (command: CommandRecord): boolean =>
    (command.start >= since && command.args.includes('--accept=earlier-image')) ||
    (isOutdated && (hasWrittenRollback(command, name) || (command.start >= since && asksForRollback(command))));
  return !ofStack.some(isConsent) && !taken.some((command) => command.start >= since && returnsToEarlierState(command));
}

const givesImage = ({ args, stackFile = '' }: CommandRecord, { image }: ContainerRun): boolean =>
  args.includes(image) || stackFile.includes(`"${image}"`);

const asksForRollback = (command: CommandRecord): boolean =>
  /^(stack|service) rollback |--rollback-on-failure/.test(formatCommand(command));

/** These change only the data or only the specifications, so the operator has chosen how they fit together. */
const returnsToEarlierState = (command: CommandRecord): boolean =>
  foundsSwarm(command) || /^volume (restore|use) |^node restore/.test(formatCommand(command));

const hasWrittenRollback = ({ stackFile }: CommandRecord, service: string): boolean =>
  stackFile !== undefined &&
  (JSON.parse(stackFile) as StackFile).services[service]?.deploy?.update_config?.failure_action === 'rollback';
