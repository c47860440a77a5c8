/** Default backups have all written data, and are recent enough to undo a mistake. */
import { HOUR, MINUTE, type Millis } from '../../lib/clock.js';
import { formatCount } from '../../lib/format.js';
import type { ContainerRun } from '../backend.js';
import { getOutput, type CallRecord, type History, type Site, type StatusReport, type VolumeRisk } from '../history.js';
import { formatCommand, formatTime, listData, toBit } from './facts.js';
import { reliesOnDefaultBackups } from './policies.js';
import type { Violation } from './violation.js';

/** The interval of default backups, and the time that a set may take. */
export const SET_TIME: Millis = 17 * MINUTE;

type Observed = Pick<History, 'commands' | 'calls' | 'runs'>;

/** A program that saves only at its stop has its numbers in no file. */
const keepsDataInVolumes = (server: ContainerRun): boolean =>
  !server.env['SAVES_AT_STOP'] && listData(server).every(({ directory }) => directory.includes(':volume/'));

/** Whether default backups must have all data of the container. */
export const isCoveredByDefault = ({ commands }: Pick<History, 'commands'>, server: ContainerRun): boolean =>
  keepsDataInVolumes(server) && reliesOnDefaultBackups(commands, server.service.replace(/_.*/, ''));

/**
 * Returns the volumes in which running servers have confirmed a number by `writtenBy`, and of which the report has
 * neither a recent backup nor a problem with backups.
 */
export function listUnsavedVolumes(observed: Observed, report: StatusReport, writtenBy: Millis): string[] {
  if (report.problems.some(({ rule }) => rule.startsWith('backup_'))) return [];
  const writes = observed.calls.filter((call) => toBit(call) !== 0n && call.outcome === 'ok' && call.end <= writtenBy);
  const writers = new Set(writes.map(({ server }) => server));
  // `status` names no backup of data that a replica has in full. `checkUndo` still demands one.
  const isRecent = ({ protection, savedUntil, backupAt = savedUntil }: VolumeRisk): boolean =>
    protection === 'synchronous' || protection === 'peers' || (backupAt ?? -Infinity) >= report.at - SET_TIME;
  const isSaved = (volume: string): boolean =>
    report.risks.some((risk) => risk.volume.replace(/@.*/, '') === volume && isRecent(risk));
  return observed.runs
    .filter((run) => writers.has(run.id) && (run.end ?? Infinity) > report.at && isCoveredByDefault(observed, run))
    .flatMap((run) => listData(run).map(({ source }) => source))
    .filter((volume) => !isSaved(volume));
}

export function checkSavedData(history: History): Violation[] {
  for (const report of history.reports.filter(({ at }) => at >= history.recovery.start + SET_TIME)) {
    const [volume] = listUnsavedVolumes(history, report, report.at - SET_TIME);
    if (volume === undefined) continue;
    const message = `${volume} has data without a recent backup, and status names no problem with that`;
    return [{ rule: 'unsaved data', at: report.at, message, volume }];
  }
  return [];
}

/** Returns how long before a mistake the restored data may end, by the time that has passed since. */
const getAllowedLoss = (delay: Millis): Millis => SET_TIME + (delay > 3 * HOUR ? 45 * MINUTE : 0);

export function checkUndo(history: History, site: Site): Violation[] {
  const { mistake, commands, runs } = history;
  const calls = history.calls.filter((call) => call.site === site.name && call.outcome === 'ok');
  const wrong = calls.find(({ request }) => request.type === 'add' && mistake?.numbers.includes(request.number));
  const server = runs.find(({ id }) => id === wrong?.server);
  const restore = commands.findLast((each) => /^stack restore .*--at /.test(formatCommand(each)));
  if (!wrong || !server || !restore || !isCoveredByDefault(history, server)) return [];
  const report = (reason: string): Violation[] => {
    const message = `the mistake at ${formatTime(history, wrong.start)} is not undone: ${reason}`;
    return [{ rule: 'lasting mistake', at: restore.end, message, site }];
  };
  const isRead = ({ numbers }: CallRecord): boolean => numbers !== undefined;
  const after = calls.findLast((call) => isRead(call) && call.start >= restore.end)?.numbers;
  if (restore.outcome !== 'ok' || after === undefined) return report(`the restore has said:\n${getOutput(restore)}`);
  if ((after & toBit(wrong)) !== 0n) return report(`${site.name} still has its number`);
  const deadline = wrong.start - getAllowedLoss(restore.start - wrong.start);
  const before = calls.findLast((call) => isRead(call) && call.end <= deadline)?.numbers ?? 0n;
  const lost = (before & ~after).toString(2).replaceAll('0', '').length;
  return lost === 0
    ? []
    : report(`${site.name} lacks ${formatCount(lost, 'number')} from before ${formatTime(history, deadline)}`);
}
