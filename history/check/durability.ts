/** Every acknowledged number is read later, unless the operator has accepted its loss. */
import { SECOND, type Millis } from '../../lib/clock.js';
import { formatCount } from '../../lib/format.js';
import type { ContainerRun } from '../backend.js';
import type { CallRecord, FaultRecord, History, Site } from '../history.js';
import { hasDirectory, listConsents, type Consent } from './consents.js';
import {
  AFTERMATH,
  describeRun,
  findData,
  formatTime,
  foundsSwarm,
  getLife,
  hasFault,
  isAbsent,
  listData,
  listSiteRuns,
  overlaps,
  RESTART_TIME,
  toBit,
  UNFINISHED_WORK_TIME,
} from './facts.js';
import { findBrokenPromise, findHarmfulAdvice, wasGivenUpWhileAway, type BrokenPromise } from './promises.js';
import { mergeReplicas } from './replicas.js';
import { listUnpreventableSharing } from './servers.js';
import type { Violation } from './violation.js';

/** A real engine reports the end of a container a little late. */
const KILL_TOLERANCE: Millis = 2 * SECOND;

/** A call that has succeeded, with the container that has its data. A clustered store has no single one. */
interface Answer extends CallRecord {
  readonly run: ContainerRun | undefined;
}

/** A confirmed number that a later read lacks. */
interface Miss {
  readonly write: Answer;
  /** The answer since which the site has had the number: the write, or a read that has shown it again after a loss. */
  readonly proof: Answer;
  readonly read: Answer;
}

type Loss = Miss & BrokenPromise;

/** What a consent was used for. */
interface Switch {
  readonly consent: Consent;
  /** The start of the server with the other data. Undefined: the site has not switched. */
  readonly at: Millis | undefined;
}

/** A read has only numbers that a visitor has sent to this site. A failed add may have taken effect. */
export function checkReads({ calls, sites }: History, site: Site): Violation[] {
  // Two stacks may use one folder in turn.
  const names = sites.filter(({ key }) => key === site.key).map(({ name }) => name);
  const adds = calls.filter((call) => names.includes(call.site) && call.request.type === 'add').reverse();
  const reads = calls.filter((call) => call.site === site.name).sort((a, b) => a.end - b.end);
  let sent = 0n;
  for (const { numbers = 0n, end } of reads) {
    for (let add = adds.at(-1); add && add.start <= end; adds.pop(), add = adds.at(-1)) sent |= toBit(add);
    const invented = numbers & ~sent;
    if (invented === 0n) continue;
    const message = `${site.name} has the number ${invented.toString(2).length - 1}, which nobody has added`;
    return [{ rule: 'invented numbers', site, at: end, message }];
  }
  return [];
}

export function checkDurability(history: History, site: Site): Violation[] {
  const runs = new Map<string | undefined, ContainerRun>(mergeReplicas(history.runs).map((run) => [run.id, run]));
  const answers = history.calls
    .filter((call) => call.site === site.name && call.outcome === 'ok')
    .map((call) => ({ ...call, run: runs.get(call.server) }));
  const reads = answers.filter(({ numbers }) => numbers !== undefined);
  const consents = listConsents(history, site);
  const switches = consents.map((consent) => ({ consent, at: findSwitchTime(history, consent, reads) }));
  // Two servers may destroy what their directory has, but not what is written after one of them has ended.
  const sharing = listUnpreventableSharing(history, site);
  const losses = findMisses(answers, (miss) => isStaleRead(history, switches, miss))
    .filter(({ proof, read }) => !sharing.some(({ start, end }) => proof.start <= end && read.end >= start))
    .filter((miss) => !isUnknowable(history, site, miss) && !wasUnsaved(history, miss))
    .flatMap((miss) => judgeMiss(history, switches, miss));
  const damaged = answers.filter(
    ({ damage, run }) =>
      damage &&
      sharing.length === 0 &&
      !isMixedOnRequest(consents, run) &&
      !isUnmountedOnRequest(history, consents, run),
  );
  return [
    ...reportLosses(history, site, losses),
    ...damaged.slice(0, 1).map(({ end, damage, run }): Violation => ({
      rule: 'damaged database',
      site,
      server: run,
      at: end,
      message: `${site.name}: ${damage}`,
    })),
  ];
}

/** An edit that gives the site new storage stays the operator's choice, also if only advice lets the site start there. */
function isOperatorChoice({ command, fallback, allows }: Consent, { run }: Answer): boolean {
  return command ? !command.isAdvised : !fallback && run !== undefined && allows(run);
}

/** Returns no loss if a consent covers the miss. */
function judgeMiss(history: History, switches: readonly Switch[], miss: Miss): Loss[] {
  const { write, proof, read } = miss;
  const number = { confirmedAt: write.end, heldSince: proof.end, server: proof.run };
  const consents = switches.filter((each) => isDueToSwitch(each, miss)).map(({ consent }) => consent);
  const isOwnChoice =
    consents.some((consent) => isOperatorChoice(consent, read)) || wasGivenUpWhileAway(history, consents, number);
  const advice = !isOwnChoice && findHarmfulAdvice(history, number, write, read);
  if (advice) return [{ ...miss, ...advice }];
  const objections = consents.map((consent) => findBrokenPromise(history, consent, number));
  if (objections.includes(undefined)) return [];
  return [{ ...miss, ...(objections[0] ?? { rule: 'lost numbers', reason: '' }) }];
}

/**
 * Returns each number with the first read that lacks it, apart from the reads that `isIgnored` accepts. A number that a
 * later server has again is owed again.
 */
function findMisses(answers: readonly Answer[], isIgnored: (miss: Miss) => boolean): Miss[] {
  const unconfirmed = answers.filter(({ request }) => request.type === 'add').sort((a, b) => b.end - a.end);
  /** By the write: the proof of each number that is owed, and the read that has lacked each of the others. */
  const [owed, missed] = [new Map<Answer, Answer>(), new Map<Answer, Answer>()];
  const misses: Miss[] = [];
  let [owedBits, missedBits] = [0n, 0n];
  const owe = (write: Answer, proof: Answer): void => {
    owed.set(write, proof);
    missed.delete(write);
    [owedBits, missedBits] = [owedBits | toBit(write), missedBits & ~toBit(write)];
  };
  for (const read of answers) {
    const { numbers, run } = read;
    if (numbers === undefined) continue;
    for (let write = unconfirmed.at(-1); write && write.end < read.start; write = unconfirmed.at(-1)) {
      owe(write, write);
      unconfirmed.pop();
    }
    for (const [write, proof] of (owedBits & ~numbers) === 0n ? [] : owed) {
      const miss = { write, proof, read };
      if ((toBit(write) & numbers) !== 0n || proof.end >= read.start || isIgnored(miss)) continue;
      misses.push({ ...miss, read: findEarliestMiss(answers, miss, isIgnored) });
      owed.delete(write);
      missed.set(write, read);
      [owedBits, missedBits] = [owedBits & ~toBit(write), missedBits | toBit(write)];
    }
    for (const [write, lacking] of (missedBits & numbers) === 0n ? [] : missed)
      if ((toBit(write) & numbers) !== 0n && run && lacking.run && run.start > lacking.run.start) owe(write, read);
  }
  return misses;
}

/** A held read may be answered after reads that began later, and by a later server. */
function findEarliestMiss(answers: readonly Answer[], miss: Miss, isIgnored: (miss: Miss) => boolean): Answer {
  const { write, proof } = miss;
  const lacksNumber = (read: Answer): boolean =>
    read.numbers !== undefined && proof.end < read.start && (read.numbers & toBit(write)) === 0n;
  return answers
    .filter((read) => read.end < miss.read.end && lacksNumber(read) && !isIgnored({ ...miss, read }))
    .reduce((a, b) => (b.end < a.end ? b : a), miss.read);
}

/** Whether the managers may have been unable to stop the server shortly before this time. */
function isOutOfReach(history: History, { host }: ContainerRun, at: Millis): boolean {
  const lately = { start: at - RESTART_TIME, end: at };
  const hinders = (fault: FaultRecord): boolean =>
    !['kill-container', 'full-disk'].includes(fault.type) &&
    (fault.host === host || (history.managers.includes(fault.host) && !fault.isPermanent));
  return isAbsent(history, host, lately) || history.faults.some((fault) => hinders(fault) && overlaps(fault, lately));
}

const findDeadline = ({ end, isUnfinished }: Consent): Millis =>
  end + (isUnfinished ? UNFINISHED_WORK_TIME : AFTERMATH);

/** The switch is to the last server that has started during the command, or else to the first one after it. */
function findSwitchTime(history: History, consent: Consent, reads: readonly Answer[]): Millis | undefined {
  const deadline = findDeadline(consent);
  // Once the site has answered after the deadline, later servers have nothing to do with the consent.
  const settled = reads.find(
    ({ run, start }) => start > deadline && !(run && run.start < consent.start && isOutOfReach(history, run, start)),
  );
  const starts = reads
    .flatMap(({ run }) => (run && consent.allows(run) ? run.start : []))
    .filter((start) => start >= consent.start && start <= (settled?.end ?? Infinity))
    .sort((a, b) => a - b);
  return (consent.command && starts.findLast((start) => start <= consent.end)) ?? starts[0];
}

/** A server that has been replaced answers until it can be stopped. Its old answers lose nothing, unless they are final. */
function isStaleRead(history: History, switches: readonly Switch[], { read, proof }: Miss): boolean {
  const [reader, writer] = [read.run, proof.run];
  if (!reader || !writer || reader.start >= writer.start || read.start >= history.recovery.end) return false;
  if (isOutOfReach(history, reader, read.start)) return true;
  // A start-first update to another directory has two servers for a while. The newer one's answers count.
  // If the operator replaces the newer one in that time, the older one goes on until the next has started.
  const { end } = getLife(writer);
  const isSuperseded = switches.some(
    ({ consent, at = 0 }) => writer.start < at && consent.start <= end && end <= consent.end + AFTERMATH,
  );
  const isUpdate = findData(reader)?.directory !== findData(writer)?.directory && (read.start < end || isSuperseded);
  const isReplaced = switches.some(({ at = 0 }) => reader.start < at && at <= writer.start);
  return (isUpdate || isReplaced) && read.start <= writer.start + RESTART_TIME;
}

function isDueToSwitch({ consent, at }: Switch, { read, proof }: Miss): boolean {
  const [reader, writer] = [read.run, proof.run];
  // What one member of a store has lost may show only much later, when another is away.
  if (!reader || !writer) return consent.start <= read.end && proof.start <= consent.end + AFTERMATH;
  // The site calls another database, which has been running all along.
  if (reader.service !== writer.service && reader.start < consent.start && consent.command && !consent.fallback)
    return consent.allows(reader) && consent.start <= read.end && proof.start <= findDeadline(consent);
  if (at === undefined || writer.start >= at || reader.start < consent.start) return false;
  if (proof.start <= Math.max(at, consent.command?.end ?? at)) return reader.start <= at;
  // The replaced server has gone on confirming numbers.
  return consent.isExplicit;
}

/** A program that saves only at its stop loses what it has in memory when a fault kills it. */
function wasUnsaved(history: History, { write: { run }, proof }: Miss): boolean {
  if (!run?.env['SAVES_AT_STOP'] || run.end === undefined || proof.run !== run) return false;
  const moment = { start: run.end - KILL_TOLERANCE, end: run.end };
  return hasFault(history, run.host, moment, ['kill-container', 'kill-engine', 'power-loss']);
}

/** Rows and files do not match after the operator has replaced only one of a server's two directories. */
function isMixedOnRequest(consents: readonly Consent[], server: ContainerRun | undefined): boolean {
  if (!server || new Set(listData(server).map(({ source }) => source)).size < 2) return false;
  const restoresBoth = ({ command, fallback }: Consent): boolean =>
    fallback !== undefined &&
    (!command || fallback.volume === undefined) &&
    // No set has what is on shared storage, and `x-on-loss` restores only volumes.
    listData(server).every(({ directory }) =>
      command ? !directory.startsWith('shared:') : directory.includes(':volume/'),
    );
  return consents.some((consent) => consent.start < server.start && consent.allows(server) && !restoresBoth(consent));
}

/** Rows lack their files after the operator has agreed to run their database without the mount that has those files. */
function isUnmountedOnRequest(
  { runs }: History,
  consents: readonly Consent[],
  server: ContainerRun | undefined,
): boolean {
  const countSources = (run: ContainerRun): number => new Set(listData(run).map(({ source }) => source)).size;
  if (!server || countSources(server) > 1) return false;
  const earlier = runs.filter((run) => countSources(run) > 1 && findData(run)?.source === findData(server)?.source);
  const wasMounted = (name: string, before: Millis): boolean =>
    !hasDirectory(server, name) && earlier.some((run) => run.start < before && hasDirectory(run, name));
  return consents.some(
    ({ start, unmounted = [] }) => start < server.start && unmounted.some((name) => wasMounted(name, start)),
  );
}

/** A new swarm cannot know of data on a host that has not joined it, unless its own hosts have a copy of that data. */
function isUnknowable(history: History, site: Site, { read, proof: write }: Miss): boolean {
  const [reader, writer] = [read.run, write.run];
  const directory = reader && findData(reader)?.directory;
  // Later swarms go on with the copy that this server has begun.
  const first = reader && history.runs.find((run) => findData(run)?.directory === directory);
  const time = first && writer && first.start > writer.start ? first.start : (reader?.start ?? read.end);
  const founding = history.commands.findLast((command) => foundsSwarm(command) && command.start < time);
  if (!founding || write.end > founding.end) return false;
  const wasOutside = ({ host }: ContainerRun): boolean =>
    isAbsent(history, host, { start: founding.end + 1, end: time });
  if (!reader || !writer)
    return listSiteRuns(history, site, 'NEEDED_BY').some((run) => run.start < write.end && wasOutside(run));
  const hasCopy = history.runs.some((run) => run.start < founding.start && findData(run)?.directory === directory);
  return !hasCopy && wasOutside(writer);
}

/** Reports each pair of a server that has confirmed numbers and a server that lacks them, once for each rule. */
function reportLosses(history: History, site: Site, losses: readonly Loss[]): Violation[] {
  const pairs = Map.groupBy(losses, ({ read, proof, rule }) => `${proof.server} ${read.server} ${rule}`);
  return [...pairs.values()].flatMap((misses) =>
    misses.slice(0, 1).map(({ read, write, proof, rule, reason }): Violation => {
      const [reader, writer] = [read.run, proof.run];
      const first = `the first at ${formatTime(history, write.end)}${write.run ? ` by ${describeRun(write.run)}` : ''}`;
      const lack = `${reader ? describeRun(reader) : site.name} lacks ${formatCount(misses.length, 'confirmed number')}`;
      const message = `${lack}, ${first}${reason && `, though ${reason}`}`;
      return { rule, site, at: read.end, message, reader, writer, read, write };
    }),
  );
}
