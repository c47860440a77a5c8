/** What `status` promises of a backup on the swarm's own nodes holds after the loss of one host. */
import { type CommandRecord, type FaultRecord, type History } from '../history.js';
import { AFTERMATH, formatCommand, formatTime, listRunning, overlaps } from './facts.js';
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

/** The promise is about the loss of one host. A holder that is away, or whose disk fills, is a second fault. */
function hasOtherCause(history: History, loss: FaultRecord, promisedAt: number, advised: CommandRecord): boolean {
  const since = { start: promisedAt - AFTERMATH, end: advised.start };
  const lately = { start: advised.start - AFTERMATH, end: advised.start };
  return (
    history.faults.some((fault) => fault !== loss && overlaps(fault, fault.type === 'full-disk' ? since : lately)) ||
    history.absences.some((absence) => absence.host !== loss.host && overlaps(absence, since))
  );
}
