/** Backups on the swarm's own nodes are there after the loss of one host, and never cost an app a write. */
import { type CommandRecord, type FaultRecord, type History } from '../history.js';
import { AFTERMATH, formatCommand, formatTime, foundsSwarm, listRunning, overlaps } from './facts.js';
import type { Violation } from './violation.js';

/** `status` advises an empty start only if nothing is left, so that advice breaks an earlier promise of a backup. */
export const checkPromisedBackups = (history: History): Violation[] =>
  history.commands.flatMap((command): Violation[] => {
    const [, volume] = /^volume use .*--empty (?:.* )?([^\s-]\S*)/.exec(formatCommand(command)) ?? [];
    const losses = history.faults.filter(({ isPermanent, start }) => isPermanent && start < command.start);
    const [loss] = losses;
    if (volume === undefined || !command.isAdvised || !loss || losses.length > 1) return [];
    const report = history.reports.findLast(({ at }) => at < loss.start);
    const risk = report?.risks.find((each) => each.volume === volume);
    if (!report || risk?.protection !== 'backup' || risk.savedUntil === undefined) return [];
    if (!hasVolume(history, loss, volume) || hasOtherCause(history, loss, report.at, command)) return [];
    const promise = `status said at ${formatTime(history, report.at)} that ${volume} had a backup`;
    const message = `${promise}, but after the loss of ${loss.host} it advises "swarm ${formatCommand(command)}"`;
    return [{ rule: 'missing backup', at: command.start, message, command }];
  });

const hasVolume = (history: History, { host, start }: FaultRecord, volume: string): boolean =>
  listRunning(history, start - 1).some(
    (run) => run.host === host && run.mounts.some(({ source }) => source === volume),
  );

/** The promise is about the loss of one host. A holder that is away is a second fault. */
function hasOtherCause(history: History, loss: FaultRecord, promisedAt: number, advised: CommandRecord): boolean {
  const since = { start: promisedAt - AFTERMATH, end: advised.start };
  const lately = { start: advised.start - AFTERMATH, end: advised.start };
  return (
    history.faults.some((fault) => fault !== loss && fault.type !== 'full-disk' && overlaps(fault, lately)) ||
    history.absences.some((absence) => absence.host !== loss.host && overlaps(absence, since))
  );
}

/** Freeing less than this would not help. */
const NEGLIGIBLE_SHARE = 0.005;

export const checkFailedWrites = (history: History): Violation[] =>
  (history.failedWrites ?? [])
    .filter(({ at, backupShare }) => backupShare >= NEGLIGIBLE_SHARE && !mayHoldOnlyCopy(history, at))
    .map(({ at, host, backupShare }) => {
      const message = `a write on ${host} has failed while backups had ${Math.ceil(100 * backupShare)}% of its disk`;
      return { rule: 'crowded disk', at, message };
    });

/**
 * While a host is away, it is either the holder, which cannot act, or its data may have no other copy. A swarm that was
 * founded anew may not know whose the backups are.
 */
function mayHoldOnlyCopy({ faults, absences, commands }: History, at: number): boolean {
  const lately = { start: at - AFTERMATH, end: at };
  const outages = faults.filter(({ type }) => type !== 'full-disk' && type !== 'kill-container');
  return (
    [...outages, ...absences].some((each) => overlaps(each, lately)) ||
    commands.some((command) => command.start < at && foundsSwarm(command))
  );
}
