/** Every acknowledged number is read later, unless the operator has accepted its loss. */
import type { Millis } from '../../lib/clock.js';
import { formatCount } from '../../lib/format.js';
import { groupBy } from '../../lib/group-by.js';
import type { ContainerRun } from '../backend.js';
import type { CallRecord, History, Interval, Site } from '../history.js';
import { listConsents, type Consent } from './consents.js';
import {
  AFTERMATH,
  describeRun,
  findData,
  formatCommand,
  formatTime,
  getLife,
  hasFault,
  isAbsent,
  isRefused,
  listSiteRuns,
  overlaps,
} from './facts.js';
import { findUnrecognizableSharing } from './servers.js';
import type { Violation } from './violation.js';

/** A call that has succeeded, with the container that has its data. A clustered store has no single one. */
interface Answer extends CallRecord {
  readonly run: ContainerRun | undefined;
}

/** A confirmed number that a later read lacks. */
interface Miss {
  readonly write: Answer;
  readonly read: Answer;
}

/** What a consent was used for. */
interface Switch {
  readonly consent: Consent;
  /** The start of the server with the other data. Undefined: the site has not switched. */
  readonly at: Millis | undefined;
}

const toBit = ({ request }: CallRecord): bigint => (request.type === 'add' ? 1n << BigInt(request.number) : 0n);

export function checkDurability(history: History, site: Site): Violation[] {
  // From then on, two servers may destroy the data.
  const until = findUnrecognizableSharing(history, site);
  const runs = new Map<string | undefined, ContainerRun>(history.runs.map((run) => [run.id, run]));
  const answers = history.calls
    .filter((call) => call.site === site.name && call.outcome === 'ok' && call.end < until)
    .map((call) => ({ ...call, run: runs.get(call.server) }));
  const reads = answers.filter(({ numbers }) => numbers !== undefined);
  const switches = listConsents(history, site).map((consent) => ({
    consent,
    at: findSwitchTime(history, consent, reads),
  }));
  const losses = findMisses(answers, (miss) => isStaleRead(history, switches, miss)).filter(
    (miss) =>
      !switches.some((each) => isAccepted(history, each, miss)) &&
      !isUnknowable(history, site, miss) &&
      !isRedirected(history, site, miss),
  );
  const damaged = answers.filter(({ damage }) => damage).slice(0, 1);
  return [
    ...reportLosses(history, site, losses),
    ...damaged.map(({ end, damage }): Violation => ({
      rule: 'damaged database',
      site,
      at: end,
      message: `${site.name}: ${damage}`,
    })),
  ];
}

/** Returns each number with the first read that lacks it, apart from the reads that `isIgnored` accepts. */
function findMisses(answers: readonly Answer[], isIgnored: (miss: Miss) => boolean): Miss[] {
  const unconfirmed = answers.filter(({ request }) => request.type === 'add').sort((a, b) => b.end - a.end);
  const [owed, misses] = [new Set<Answer>(), [] as Miss[]];
  let owedBits = 0n;
  for (const read of answers) {
    if (read.numbers === undefined) continue;
    for (let write = unconfirmed.at(-1); write && write.end < read.start; write = unconfirmed.at(-1)) {
      owed.add(write);
      owedBits |= toBit(write);
      unconfirmed.pop();
    }
    const missingBits = owedBits & ~read.numbers;
    for (const write of missingBits === 0n ? [] : owed) {
      if ((toBit(write) & missingBits) === 0n || isIgnored({ write, read })) continue;
      misses.push({ write, read: findEarliestMiss(answers, { write, read }, isIgnored) });
      owed.delete(write);
      owedBits &= ~toBit(write);
    }
  }
  return misses;
}

/** A held read may be answered after reads that began later, and by a later server. */
function findEarliestMiss(answers: readonly Answer[], miss: Miss, isIgnored: (miss: Miss) => boolean): Answer {
  const { write } = miss;
  const lacksNumber = (read: Answer): boolean =>
    read.numbers !== undefined && write.end < read.start && (read.numbers & toBit(write)) === 0n;
  return answers
    .filter((read) => read.end < miss.read.end && lacksNumber(read) && !isIgnored({ write, read }))
    .reduce((a, b) => (b.end < a.end ? b : a), miss.read);
}

/** The switch is to the last server that has started during the command, or else to the first one after it. */
function findSwitchTime(history: History, consent: Consent, reads: readonly Answer[]): Millis | undefined {
  const couldNotStop = ({ run, start }: Answer): boolean => {
    const before = { start: start - AFTERMATH, end: start };
    if (!run || run.start >= consent.start) return false;
    return hasFault(history, run.host, before) || isAbsent(history, run.host, before);
  };
  // Once the site has answered after a finished command, later servers have nothing to do with it.
  const settled = consent.isUnfinished
    ? undefined
    : reads.find((read) => read.start > consent.end + AFTERMATH && !couldNotStop(read));
  const starts = reads
    .flatMap(({ run }) => (run && consent.allows(run) ? run.start : []))
    .filter((start) => start >= consent.start && start <= (settled?.end ?? Infinity))
    .sort((a, b) => a - b);
  return starts.findLast((start) => start <= consent.end) ?? starts[0];
}

/** A server that has been replaced answers until it can be stopped. Its old answers lose nothing. */
function isStaleRead(history: History, switches: readonly Switch[], { read, write }: Miss): boolean {
  const [reader, writer] = [read.run, write.run];
  if (!reader || !writer || reader.start >= writer.start) return false;
  // A start-first update to another directory has two servers for a while. The newer one's answers count.
  if (findData(reader)?.directory !== findData(writer)?.directory && read.start < getLife(writer).end) return true;
  const since = { start: writer.start, end: read.end };
  const isReplaced = switches.some(({ at = 0 }) => reader.start < at && at <= writer.start);
  return isReplaced || hasFault(history, reader.host, since) || isAbsent(history, reader.host, since);
}

function isAccepted(history: History, { consent, at }: Switch, { read, write }: Miss): boolean {
  const [reader, writer] = [read.run, write.run];
  // What one member of a store has lost may show only much later, when another is away.
  if (!reader || !writer) return consent.start <= read.end && write.start <= consent.end + AFTERMATH;
  if (at === undefined || writer.start >= at || reader.start < consent.start) return false;
  if (write.start <= Math.max(at, consent.end)) return reader.start <= at;
  // The replaced server has gone on confirming numbers.
  const isUnreachable =
    hasFault(history, writer.host, consent, ['cut', 'power-loss']) || hasFault(history, reader.host, consent, ['cut']);
  return consent.isExplicit || isUnreachable;
}

/** A new swarm cannot know of data on a host that has not joined it, unless its own hosts have a copy of that data. */
function isUnknowable(history: History, site: Site, { read, write }: Miss): boolean {
  const [reader, writer] = [read.run, write.run];
  const directory = reader && findData(reader)?.directory;
  // Later swarms go on with the copy that this server has begun.
  const first = reader && history.runs.find((run) => findData(run)?.directory === directory);
  const time = first && writer && first.start > writer.start ? first.start : (reader?.start ?? read.end);
  const founding = history.commands.findLast(
    ({ args: [verb], outcome, start }) =>
      (verb === 'init' || verb === 'restore') && outcome !== 'failed' && start < time,
  );
  if (!founding || write.end > founding.end) return false;
  const wasOutside = ({ host }: ContainerRun): boolean =>
    isAbsent(history, host, { start: founding.end + 1, end: time });
  if (!reader || !writer)
    return listSiteRuns(history, site, 'NEEDED_BY').some((run) => run.start < write.end && wasOutside(run));
  const hasCopy = history.runs.some((run) => run.start < founding.start && findData(run)?.directory === directory);
  return !hasCopy && wasOutside(writer);
}

/** A rollback of the site alone may make it call another database that the operator has left running. */
function isRedirected(history: History, site: Site, { read, write }: Miss): boolean {
  const [reader, writer] = [read.run, write.run];
  if (!reader || !writer || reader.service === writer.service) return false;
  const services = listSiteRuns(history, site, 'SITE').map(({ service }) => service);
  const isRunning = ({ service }: ContainerRun, during: Interval): boolean =>
    history.runs.some((run) => run.service === service && overlaps(getLife(run), during));
  const rollback = history.commands.findLast(
    (command) =>
      command.start < read.end &&
      formatCommand(command).startsWith('service rollback ') &&
      !isRefused(command) &&
      services.some((service) => command.args.includes(service)),
  );
  const areSeparate = findData(reader)?.directory !== findData(writer)?.directory;
  return rollback !== undefined && areSeparate && [reader, writer].every((run) => isRunning(run, rollback));
}

/** Reports each pair of a server that has confirmed numbers and a server that lacks them, once. */
function reportLosses(history: History, site: Site, losses: readonly Miss[]): Violation[] {
  const pairs = groupBy(losses, ({ read, write }) => `${write.server} ${read.server}`);
  return [...pairs.values()].flatMap((misses) =>
    misses.slice(0, 1).map(({ read, write }): Violation => {
      const [reader, writer] = [read.run, write.run];
      const first = `the first at ${formatTime(history, write.end)}${writer ? ` by ${describeRun(writer)}` : ''}`;
      const message = `${reader ? describeRun(reader) : site.name} lacks ${formatCount(misses.length, 'confirmed number')}, ${first}`;
      return { rule: 'lost numbers', site, at: read.end, message, reader, writer, read, write };
    }),
  );
}
