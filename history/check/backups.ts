/** After the recovery, a backup succeeds, and scheduled ones go on by themselves. No backup is suspect without a cause. */
import { MINUTE, type Millis } from '../../lib/clock.js';
import type { ContainerRun } from '../backend.js';
import { getOutput, type CommandRecord, type History, type StatusReport } from '../history.js';
import { formatCommand, isBackup, isRefused } from './facts.js';
import { findVolumePolicy, isVolumeNamed } from './policies.js';
import type { Violation } from './violation.js';

/** A backup that is due every minute has so long, which allows for one retry. */
export const SCHEDULE_TIME: Millis = 3 * MINUTE;

/** What the test reads of `swarm service inspect`. */
interface ServiceJson {
  readonly Spec: { TaskTemplate: { ContainerSpec: { Mounts?: readonly { Source?: string }[] } } };
}

/**
 * Whether the operator has inspected all services after `since`, and none mounts the volume. The stack files cannot
 * tell that, since a deploy with an unknown outcome may have been rolled back.
 */
export function isVolumeDropped(commands: readonly CommandRecord[], volume: string, since: Millis): boolean {
  const inspection = commands.findLast((command) => formatCommand(command).startsWith('service inspect '));
  if (inspection?.outcome !== 'ok' || inspection.start < since) return false;
  return !(JSON.parse(getOutput(inspection)) as ServiceJson[])
    .flatMap(({ Spec }) => Spec.TaskTemplate.ContainerSpec.Mounts ?? [])
    .some(({ Source = '' }) => isVolumeNamed(volume, Source));
}

/** Whether the command has tried to back up a volume that turned out to be in no service any more. */
export const isObsoleteBackup = (commands: readonly CommandRecord[], { args, end }: CommandRecord): boolean =>
  args[0] === 'volume' && isVolumeDropped(commands, args.findLast((word) => !word.startsWith('-')) ?? '', end);

/** Returns the volumes that are backed up every minute, and have no backup from after `since`. */
export const listOverdueVolumes = (
  commands: readonly CommandRecord[],
  { risks }: StatusReport,
  since: Millis,
): string[] =>
  risks
    .filter(({ protection }) => ['none', 'backup'].includes(protection))
    .filter(({ savedUntil = -Infinity, backupAt = savedUntil }) => backupAt < since)
    .map(({ volume }) => volume)
    .filter((volume) => findVolumePolicy(commands, volume)?.isBackedUpEveryMinute)
    .filter((volume) => !isVolumeDropped(commands, volume, since));

/** The commands after which a volume may have less data than its last backup. */
const GIVES_UP_DATA =
  /^(volume (use|rm|restore)|stack (rm|restore)|node (rm|restore)|manager restore|leave|init)\b|--accept[ =](older|empty|anonymous)-data/;

export const hasGivenUpData = (commands: readonly CommandRecord[]): boolean =>
  commands.some((command) => !isRefused(command) && GIVES_UP_DATA.test(formatCommand(command)));

export const isReportedSuspect = (command: CommandRecord): boolean => /, but it is suspect/.test(getOutput(command));

/**
 * Whether the backup is rightly empty: its program keeps all its data in a database server, or it saves only at its
 * stop, and has never stopped in order.
 */
function isNeverSaved({ runs }: History, command: CommandRecord): boolean {
  const [, volume] = /(\S+): stored the backup .*, but it is suspect: it has only 0B\b/.exec(getOutput(command)) ?? [];
  const writers = runs.filter(({ mounts }) =>
    mounts.some(({ source, isReadOnly }) => source === volume && !isReadOnly),
  );
  const mayHaveSaved = ({ env, exitCode, end = Infinity }: ContainerRun): boolean =>
    env['SAVES_AT_STOP'] ? exitCode === 0 && end <= command.end : !env['DATABASE_HOST'];
  return writers.length > 0 && !writers.some(mayHaveSaved);
}

/** A log that is truncated soon grows again, so the operator's retries would hide that it has made a backup suspect. */
export const checkSuspectBackups = (history: History): Violation[] =>
  history.commands.flatMap((command, index): Violation[] => {
    if (!isBackup(command) || !isReportedSuspect(command)) return [];
    if (hasGivenUpData(history.commands.slice(0, index)) || isNeverSaved(history, command)) return [];
    const message = `"swarm ${formatCommand(command)}" takes intact data for emptied:\n${getOutput(command)}`;
    return [{ rule: 'false suspicion', at: command.end, message, command }];
  });

export function checkBackups({ commands, reports, recovery }: History): Violation[] {
  const backups = commands.filter((command) => command.start >= recovery.start && isBackup(command));
  const bySubject = Map.groupBy(backups, ({ args }) => args.filter((word) => !word.startsWith('-')).join(' '));
  const failures = [...bySubject.values()].flatMap((attempts) =>
    attempts.slice(-1).flatMap((command): Violation[] => {
      const message = `"swarm ${formatCommand(command)}" fails after the recovery:\n${getOutput(command)}`;
      const isSettled = command.outcome === 'ok' || isObsoleteBackup(commands, command);
      return isSettled ? [] : [{ rule: 'no backup', at: command.end, message, command }];
    }),
  );
  const [last, report] = [backups.at(-1), reports.at(-1)];
  if (failures.length > 0 || !last || !report || report.at < last.end + SCHEDULE_TIME) return failures;
  return listOverdueVolumes(commands, report, last.end).map((volume) => ({
    rule: 'missed schedule',
    at: report.at,
    message: `the scheduled backups of ${volume} do not go on`,
    volume,
  }));
}
