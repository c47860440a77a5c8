/** The limits of a consent: which numbers must survive although the operator has accepted a loss. */
import { MINUTE, SECOND, type Millis } from '../../lib/clock.js';
import type { ContainerRun } from '../backend.js';
import {
  getOutput,
  type CallRecord,
  type CommandRecord,
  type FaultRecord,
  type History,
  type VolumeRisk,
} from '../history.js';
import type { Consent, Fallback } from './consents.js';
import {
  AFTERMATH,
  formatCommand,
  formatTime,
  getLife,
  isAbsent,
  isBackup,
  isPlannedAs,
  isReadOnly,
  isRefused,
  isUnfinished,
  listData,
  toBit,
  overlaps,
} from './facts.js';
import type { LossRule } from './violation.js';

/** A number that a site has had. */
export interface OwedNumber {
  readonly confirmedAt: Millis;
  /** Later than `confirmedAt` if the site has lost the number, and got it back. */
  readonly heldSince: Millis;
  /** Unset for a clustered store. */
  readonly server: ContainerRun | undefined;
}

export interface BrokenPromise {
  readonly rule: LossRule;
  /** Continues a sentence on the loss. */
  readonly reason: string;
}

const RESTORED_SET = /: backup set \S+ of (\S+)/;
const SUBSTITUTE = /lacks the volume (.+), which gets its backup of (\S+) instead/g;
const OFFERED_SET = /--set (\w+)[^"]*".*\. That gives up (?:under a minute|(\d+) (second|minute)s?) of writes/g;

/** Returns undefined if the consent covers the loss of the number. */
export function findBrokenPromise(history: History, consent: Consent, number: OwedNumber): BrokenPromise | undefined {
  if (wasAnnouncedAsSetAside(history, consent, number)) return undefined;
  const { fallback } = consent;
  const backupStart =
    findSubstituteTime(consent, number) ?? (fallback ? findBackupStart(history, consent, fallback) : -Infinity);
  if (number.heldSince < backupStart)
    return { rule: 'incomplete restore', reason: `the backup began at ${formatTime(history, backupStart)} or later` };
  const promise = fallback && findPromise(history, consent, fallback, number.server);
  if (promise && number.heldSince < promise.at && number.confirmedAt < promise.savedUntil) {
    const saved = `${fallback.volume} was saved until ${formatTime(history, promise.savedUntil)}`;
    return { rule: 'false promise', reason: `status said at ${formatTime(history, promise.at)} that ${saved}` };
  }
  const offer = findOffer(history, consent.command);
  if (offer && number.heldSince < offer.savedUntil) {
    const loss = `the writes since ${formatTime(history, offer.savedUntil)} at most`;
    return {
      rule: 'false promise',
      reason: `status said at ${formatTime(history, offer.at)} that this gives up ${loss}`,
    };
  }
  return undefined;
}

/** Returns what `status` has last said that the restore of this set gives up. It rounds that time. */
function findOffer(
  { commands }: History,
  restore: CommandRecord | undefined,
): { at: Millis; savedUntil: Millis } | undefined {
  const offers = commands
    .filter(({ args, end }) => args[0] === 'status' && end <= (restore?.start ?? -Infinity))
    .flatMap((status) => [...getOutput(status).matchAll(OFFERED_SET)].map((match) => ({ at: status.start, match })));
  const offer = offers.findLast(({ match: [, id = ''] }) => restore?.args.includes(id));
  if (!offer) return undefined;
  const [, , count, unit] = offer.match;
  const span = count === undefined ? MINUTE : (Number(count) + 0.5) * (unit === 'minute' ? MINUTE : SECOND);
  return { at: offer.at, savedUntil: offer.at - span };
}

/**
 * Whether `status` has offered this restore as the way back to a former database, and the number is of the new one.
 * The time in that advice is when the new database was first seen, which may be after its first writes.
 */
function wasAnnouncedAsSetAside({ commands }: History, { command }: Consent, { server }: OwedNumber): boolean {
  const time = findRequestedTime(command);
  if (!command || time === undefined || !server) return false;
  if (time < server.start || time > getLife(server).end) return false;
  const advice = `${command.args.join(' ')}", which sets aside all that was written to the new database`;
  return commands.some((each) => each.end <= command.start && getOutput(each).includes(advice));
}

/** A restore with `--at` gives up the later writes, however much is saved. It owes all earlier ones. */
function findRequestedTime(command: CommandRecord | undefined): Millis | undefined {
  const time = Date.parse(command?.args.find((_, index, args) => args[index - 1] === '--at') ?? '');
  return Number.isNaN(time) ? undefined : time;
}

/** Returns the time of the earlier backup that the plan of a partial set has named for the number's data. */
function findSubstituteTime({ command }: Consent, { server }: OwedNumber): Millis | undefined {
  if (!command || !server) return undefined;
  const [, , time] =
    getOutput(command)
      .matchAll(SUBSTITUTE)
      .find(([, name = '']) => listData(server).some((mount) => isPlannedAs(server, mount, name))) ?? [];
  return time === undefined ? undefined : Date.parse(time);
}

/** Returns a time at or before which the restored backup began. A standby begins as a clone of all the data. */
function findBackupStart({ commands, runs }: History, { start, command }: Consent, fallback: Fallback): Millis {
  if (fallback.source === 'standby')
    return Math.min(
      start,
      ...runs.filter(({ service }) => service.startsWith('swarm-standby-')).map((run) => run.start),
    );
  const { stack, volume, oldest = -Infinity } = fallback;
  // Only a volume can be restored to any time. A stack gets the last set before it.
  const requestedTime = findRequestedTime(command);
  if (requestedTime !== undefined && volume !== undefined) return requestedTime;
  const coversData = ({ args }: CommandRecord): boolean => args.includes(args[0] === 'stack' ? stack : (volume ?? ''));
  // The set from before an upgrade need not be the last.
  const candidates = command?.args.includes('--set') || requestedTime !== undefined ? [] : commands;
  const requested = candidates.findLast(
    (each) => each.end <= start && isBackup(each) && !isUnfinished(each) && coversData(each),
  );
  const [, setTime] = RESTORED_SET.exec(command ? getOutput(command) : '') ?? [];
  return Math.max(requested?.start ?? -Infinity, setTime === undefined ? -Infinity : Date.parse(setTime), oldest);
}

/** Returns the last statement of `status` on the data that the volume has got. A lost volume is no longer listed. */
function findPromise(
  { reports, faults }: History,
  { start, command }: Consent,
  { volume, source }: Fallback,
  server: ContainerRun | undefined,
): { at: Millis; savedUntil: Millis } | undefined {
  // A standby keeps what it had when `status` has last counted on it.
  const isListed = (risk: VolumeRisk): boolean =>
    risk.volume === volume && (source !== 'standby' || ['standby', 'synchronous'].includes(risk.protection));
  const report = reports.findLast(({ at, risks }) => at <= start && risks.some(isListed));
  const risk = report?.risks.find(isListed);
  if (!report || !risk || findRequestedTime(command) !== undefined) return undefined;
  const { at } = report;
  const savedUntil = risk.protection === 'synchronous' ? at : (risk.savedUntil ?? -Infinity);
  if (source === 'standby' || risk.protection === 'backup' || risk.protection === 'wal') return { at, savedUntil };
  // The promise is about the loss of one host, and a second fault may take the standby too.
  const hasSecondFault = faults.some(
    (fault) => fault.host !== server?.host && overlaps(fault, { start: at - AFTERMATH, end: start }),
  );
  return source === 'backup' || hasSecondFault ? undefined : { at, savedUntil };
}

/** Finds the advised command that has started the reader, though better advice could have kept what the writer had. */
export function findHarmfulAdvice(
  history: History,
  { server: writer }: OwedNumber,
  write: CallRecord,
  read: CallRecord,
): BrokenPromise | undefined {
  const reader = history.runs.find(({ id }) => id === read.server);
  if (!writer || !reader) return undefined;
  const command = history.commands.findLast((each) => each.start <= reader.start && !isReadOnly(each));
  if (!command?.isAdvised || isRefused(command) || reader.start > command.end + AFTERMATH) return undefined;
  if (!isAvailable(history, writer.host, command.start) || hasForked(history, writer, write, read)) return undefined;
  return { rule: 'harmful advice', reason: `status advised "swarm ${formatCommand(command)}"` };
}

/**
 * Whether the number was given up by advice, but only while its host was away. Later advice that merely lets the site
 * start on the chosen data does not cause that loss.
 */
export function wasGivenUpWhileAway(history: History, consents: readonly Consent[], { server }: OwedNumber): boolean {
  const advised = consents.filter(({ command }) => command?.isAdvised);
  return (
    server !== undefined &&
    advised.length > 0 &&
    advised.every(({ start }) => !isAvailable(history, server.host, start))
  );
}

/** Whether `status` could know the host's data. A recovery begins only when the managers have heard of all hosts. */
function isAvailable(history: History, host: string, at: Millis): boolean {
  const lately = { start: at >= history.recovery.start ? at : at - AFTERMATH, end: at };
  const hidesHost = (fault: FaultRecord): boolean => fault.host === host || !fault.isPermanent;
  return (
    !isAbsent(history, host, lately) && !history.faults.some((fault) => hidesHost(fault) && overlaps(fault, lately))
  );
}

/** Whether the read has numbers of another server that the writer's copy never had. Then each choice gives some up. */
function hasForked({ calls }: History, writer: ContainerRun, write: CallRecord, read: CallRecord): boolean {
  let [own, others] = [0n, 0n];
  for (const call of calls) {
    const { site, outcome, server, end, numbers = 0n } = call;
    if (site !== read.site || outcome !== 'ok' || end >= read.end) continue;
    if (server === writer.id || (numbers & toBit(write)) !== 0n) own |= numbers | toBit(call);
    else if (server !== read.server) others |= toBit(call);
  }
  return ((read.numbers ?? 0n) & others & ~own) !== 0n;
}
