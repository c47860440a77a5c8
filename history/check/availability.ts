/** Without a fault, a request fails only if the operator was told so, or has asked for it. */
import { isDeepStrictEqual } from 'node:util';
import { EXIT_CONVERTED } from '../../e2e/history/app/numbers.js';
import { SECOND, type Millis } from '../../lib/clock.js';
import { MOVING_IMAGE, type ContainerRun } from '../backend.js';
import {
  getOutput,
  type CallRecord,
  type CommandRecord,
  type History,
  type Interval,
  type Site,
  type StatusReport,
} from '../history.js';
import {
  AFTERMATH,
  changesSwarm,
  findData,
  isRefused,
  formatCommand,
  formatTime,
  getLife,
  hasMetNewerData,
  hasSpareHost,
  isPostgres,
  isReadOnly,
  isStatelessSite,
  isStopRequested,
  isUnfinished,
  listSiteRuns,
  overlaps,
  RESTART_TIME,
} from './facts.js';
import type { Violation } from './violation.js';

/** Failures that are further apart belong to different outages. */
const GAP: Millis = 10 * SECOND;
/** A task gets no requests a little before it stops, and a command's line may reach the operator a little late. */
const TOLERANCE: Millis = 5 * SECOND;
const INITIALIZATION_TIME: Millis = 15 * SECOND;

const SERVICES_LINE = /^\s*(?:Warning: )?Downtime: (?:each of )?(\S+(?:, \S+)*) is down (.*)/;
const SITES_LINE =
  /^\s*(?:Warning: )?Downtime: requests to (.+?) (?:wait for up to (\d+) s|fail)(?: during a backup)?, since they need (.+?)(?:\. |\.?$)/;
/** The action waits for a node, so that its outage may come long after the command. */
const DEFERRED = /once a paused or drained node is active again/;
/** The outages of these end only by another command. */
const LASTING_OUTAGE = /^node update /;
const LASTING_LINE = / is down until /;
const BACKUP_LINE = / during a backup\b/;

/** The problems in `status` that wait for a person, since each way out may give up data. */
const DECISIONS = ['awaits_data', 'older_data', 'volume_missing', 'volume_replaced'];

const limit = ({ start, end }: Interval, deadline: Millis): Interval => ({ start, end: Math.min(end, deadline) });

/** A `Downtime:` line that names a site. It counts until the site serves again after its command. */
interface Announcement extends Interval {
  /** Those that the line gives as its reason. */
  readonly services: readonly string[];
  /** For how long requests wait instead of failing. */
  readonly hold: Millis;
}

export class SiteTimeline {
  readonly calls: readonly CallRecord[];
  readonly #history: History;
  readonly #site: Site;

  constructor(history: History, site: Site) {
    this.#history = history;
    this.#site = site;
    this.calls = history.calls.filter((call) => call.site === site.name);
  }

  #listAnnouncements(): Announcement[] {
    return this.#history.commands.flatMap((command) =>
      command.lines.flatMap(({ at, text }) => {
        const line = this.#parseLine(text);
        if (!line || isRefused(command)) return [];
        if (this.#canMoveAway(command, line.services))
          return command.args.includes('--deadline') ? { ...line, start: at, end: command.end + RESTART_TIME } : [];
        const times = [{ start: at, end: this.#findAnnouncedEnd(command) }];
        if ((isUnfinished(command) && command.outcome !== 'failed') || DEFERRED.test(getOutput(command)))
          times.push(...line.services.flatMap((service) => this.#findReplacement(service, at)));
        if (formatCommand(command).startsWith('volume use ') && BACKUP_LINE.test(text))
          times.push(...line.services.flatMap((service) => this.#findBackupPause(service, at)));
        return times.map((time) => ({ ...time, ...line }));
      }),
    );
  }

  /** Whether the command is a drain that a stateless site must serve through, since these services have no data. */
  #canMoveAway(command: CommandRecord, services: readonly string[]): boolean {
    const lately = { start: command.start - AFTERMATH, end: command.end };
    return (
      formatCommand(command).startsWith('node update --availability drain ') &&
      isStatelessSite(this.#history, this.#site) &&
      !services.some((service) => this.#hasData(service)) &&
      hasSpareHost(this.#history, command.args.at(-1) ?? '', lately)
    );
  }

  #hasData(service: string): boolean {
    return this.#history.runs.some((run) => run.service === service && findData(run));
  }

  /** A host that reboots takes no requests, as the manual says. */
  isRebooting(call: CallRecord): boolean {
    return this.#history.commands.some(
      (each) =>
        formatCommand(each) === `node reboot --yes ${call.host}` &&
        overlaps(limit(this.extend(each), each.end + RESTART_TIME), call),
    );
  }

  /** Returns the times in which a request may fail. Each ends when the site serves again, or else at its deadline. */
  listExcuses(): Interval[] {
    const { commands, faults, start } = this.#history;
    const services = [...this.#listServices('SITE'), ...this.#listServices('NEEDED_BY')];
    const broken = listSiteRuns(this.#history, this.#site, 'SITE').filter((run) => this.#isBroken(run));
    const isMaintenance = (command: CommandRecord, state: 'on' | 'off'): boolean =>
      formatCommand(command) === `route maintenance ${state} ${this.#site.name}` && command.outcome !== 'failed';
    const excuseCommand = (command: CommandRecord, deadline: Millis): Interval => limit(this.extend(command), deadline);
    return [
      limit({ start, end: this.#findRecovery(start) }, this.#findRepairDeadline(start)),
      ...faults.map((fault) =>
        limit({ start: fault.start, end: this.#findRecovery(fault.end + AFTERMATH) }, this.#findFaultDeadline(fault)),
      ),
      ...broken
        .map(getLife)
        .map(({ start, end }) => limit({ start, end: this.#findRecovery(end) }, this.#findRepairDeadline(start))),
      ...commands
        .filter(({ args }) => args[0] === 'join')
        .map((join) => ({ start: join.start, end: this.#findAnnouncedEnd(join) })),
      ...commands.filter(changesSwarm).map((command) => excuseCommand(command, this.#findRepairDeadline(command.end))),
      ...commands
        .filter((command) => isMaintenance(command, 'on'))
        .map((command) => {
          const off = commands.find(
            (each) => each.start >= command.end && isMaintenance(each, 'off') && each.outcome === 'ok',
          );
          return excuseCommand(command, (off?.end ?? Infinity) + RESTART_TIME);
        }),
      ...services.flatMap((service) =>
        commands
          .filter((command) => isStopRequested(command, service))
          .map((command) => limit(this.#extendStop(service, command), this.#findStartDeadline(service, command))),
      ),
      ...this.#listUnawaitedStarts(),
      ...this.#listAutomaticUpdates(),
      ...this.#listAnnouncements().map((line) => ({ ...line, start: line.start + line.hold - TOLERANCE })),
    ].filter((excuse) => excuse.start <= excuse.end);
  }

  /** With `x-auto-update`, the stack file asks for each such restart, and for the backup before it. */
  #listAutomaticUpdates(): Interval[] {
    const runs = listSiteRuns(this.#history, this.#site, 'SITE').filter(({ image }) => image.startsWith(MOVING_IMAGE));
    return runs
      .filter((run, index) => index > 0 && run.image !== runs[index - 1]?.image)
      .map(({ start }) => limit({ start: start - RESTART_TIME, end: this.#findRecovery(start) }, start + RESTART_TIME));
  }

  /** With `service_started`, the stack file asks that the site go on to a new database before that is initialized. */
  #listUnawaitedStarts(): Interval[] {
    const { stack } = this.#site;
    const databases = listSiteRuns(this.#history, this.#site, 'NEEDED_BY').filter(isPostgres);
    return this.#history.commands.flatMap(({ lines, stackFile = '' }) =>
      lines.flatMap(({ at, text }) => {
        const name = new RegExp(`^Creating service ${stack}_(\\S+)$`).exec(text)?.[1];
        if (!stackFile.replaceAll(/\s/g, '').includes(`"${name}":{"condition":"service_started"}`)) return [];
        const first = databases.find((run) => run.service === `${stack}_${name}` && run.start >= at - TOLERANCE);
        return first ? { start: first.start, end: first.start + INITIALIZATION_TIME } : [];
      }),
    );
  }

  /** Returns the time from the start of a command until the site serves again after it. */
  extend(command: CommandRecord): Interval {
    const isPending = isUnfinished(command) || changesSwarm(command) || command.args[1] === 'maintenance';
    return { start: command.start, end: this.#findRecovery(command.end + (isPending ? AFTERMATH : 0)) };
  }

  /**
   * While an update replaces the containers that call a removed service, only some requests fail. So a few successes in
   * a row show a recovery only once those containers have ended.
   */
  #extendStop(service: string, stop: CommandRecord): Interval {
    const { start, end } = this.extend(stop);
    const isCaller = ({ env }: ContainerRun): boolean =>
      [env['DATABASE_HOST'], env['API_HOST']].some((name) => `${this.#site.stack}_${name}` === service);
    const isAbsent = (during: Interval): boolean =>
      !this.#history.runs.some((run) => run.service === service && overlaps(getLife(run), during));
    const callerEnds = listSiteRuns(this.#history, this.#site, 'SITE')
      .filter(isCaller)
      .map(getLife)
      .filter((life) => life.start <= end && end < life.end && life.end < Infinity)
      .filter((life) => isAbsent({ start: end, end: life.end }))
      .map((life) => Math.min(life.end, this.#findRepairDeadline(stop.start)));
    return { start, end: Math.max(end, ...callerEnds) };
  }

  /** An outage that only a person can end is over soon after the next deploy that succeeds, of a release that works. */
  #findRepairDeadline(after: Millis): Millis {
    const broken = listSiteRuns(this.#history, this.#site, 'SITE').filter((run) => this.#isBroken(run));
    const deploy = this.#history.commands.find(
      (command) =>
        command.start >= after &&
        formatCommand(command).startsWith('stack deploy ') &&
        command.args.includes(this.#site.stack) &&
        !isUnfinished(command) &&
        !broken.some((run) => overlaps(getLife(run), { start: command.end, end: command.end + RESTART_TIME })),
    );
    return (deploy?.end ?? Infinity) + RESTART_TIME;
  }

  /** A stop is over soon after the service has a container again. */
  #findStartDeadline(service: string, stop: CommandRecord): Millis {
    const next = this.#history.runs.find((run) => run.service === service && run.start > stop.end);
    return (next?.start ?? Infinity) + RESTART_TIME;
  }

  /** The swarm recovers from a fault by itself, unless `status` asks a person to decide about data that the site has. */
  #findFaultDeadline({ end }: Interval): Millis {
    const deadline = end + RESTART_TIME;
    const { reports } = this.#history;
    const hasDatabase = this.#listServices('NEEDED_BY').some((service) => this.#hasData(service));
    const concernsData = (service = ''): boolean =>
      !isStatelessSite(this.#history, this.#site) || (hasDatabase && !this.#listServices('SITE').includes(service));
    const needsDecision = ({ problems }: StatusReport): boolean =>
      problems.some(({ rule, labels }) => DECISIONS.includes(rule) && concernsData(labels['service']));
    const report = reports.findLast(({ at }) => at <= deadline);
    if (!report || !needsDecision(report)) return deadline;
    return (reports.find((each) => each.at > report.at && !needsDecision(each))?.at ?? Infinity) + RESTART_TIME;
  }

  /** Returns what a line says about the site. Without routes, a service's own line stands for its published ports. */
  #parseLine(text: string): Pick<Announcement, 'services' | 'hold'> | undefined {
    const { name, address } = this.#site;
    const own = this.#listServices('SITE');
    const names = 'port' in address ? own.map((service) => `the published ports of ${service}`) : [name];
    const [, sites = '', seconds = 0, needed = ''] = SITES_LINE.exec(text) ?? [];
    if (sites.split(', ').some((site) => names.includes(site)))
      return { services: needed.split(', '), hold: Number(seconds) * SECOND };
    const [, down = '', when = ''] = SERVICES_LINE.exec(text) ?? [];
    const services = down.split(', ').filter((service) => own.includes(service));
    const isNamed = 'port' in address && services.length > 0 && !when.startsWith('during each backup');
    return isNamed ? { services, hold: 0 } : undefined;
  }

  /** An outage that a finished command has announced ends soon after it. */
  #findAnnouncedEnd(command: CommandRecord): Millis {
    const isLasting = LASTING_OUTAGE.test(formatCommand(command)) || LASTING_LINE.test(getOutput(command));
    const isBounded = !isUnfinished(command) && !isLasting;
    const deadline = isBounded ? command.end + RESTART_TIME : this.#findRepairDeadline(command.end);
    return Math.min(this.extend(command).end, deadline);
  }

  /** Returns the time around the next replacement of the service's task. The managers may get to that much later. */
  #findReplacement(service: string, after: Millis): Interval[] {
    const runs = this.#history.runs.filter((run) => run.service === service);
    const next = runs.find(({ start }) => start > after);
    const stop = Math.min(...runs.map((run) => getLife(run).end).filter((end) => end > after));
    if (!next || stop > next.start) return [];
    return [limit({ start: stop - TOLERANCE, end: this.#findRecovery(next.start) }, next.start + RESTART_TIME)];
  }

  /**
   * The backup after `volume use` begins once the service runs again. Returns the time around the first restart since
   * then that has changed nothing.
   */
  #findBackupPause(service: string, after: Millis): Interval[] {
    const runs = this.#history.runs.filter((run) => run.service === service && run.start > after);
    const isRestart = (run: ContainerRun, next: ContainerRun | undefined): boolean =>
      next?.host === run.host && isDeepStrictEqual([next.env, next.mounts], [run.env, run.mounts]);
    const stopped = runs.find((run, index) => isRestart(run, runs[index + 1]));
    return stopped ? this.#findReplacement(service, stopped.start) : [];
  }

  /**
   * It has a defect, fails once or is too old for its data, or a rollback of its service alone has made it call a service that the
   * operator has removed.
   */
  #isBroken(container: ContainerRun): boolean {
    const { env, start } = container;
    const { commands, runs } = this.#history;
    const isRemovedSince = (first: ContainerRun, service: string): boolean => {
      const last = commands.findLast((command) => command.start < first.start && !isReadOnly(command));
      const hasRun = runs.some(
        (run) => run.service === service && overlaps(getLife(run), { start: first.start, end: start }),
      );
      const isRollback = last !== undefined && formatCommand(last).startsWith('service rollback ');
      return isRollback && !hasRun && commands.some((each) => each.end < first.start && isStopRequested(each, service));
    };
    // A restart keeps the version that the rollback has brought back.
    const sameVersion = runs.filter(
      (run) => run.service === container.service && run.start <= start && isDeepStrictEqual(run.env, env),
    );
    const isRemoved = (name: string | undefined): boolean =>
      name !== undefined && sameVersion.some((first) => isRemovedSince(first, `${this.#site.stack}_${name}`));
    const hasFailed = hasMetNewerData(container) || container.exitCode === EXIT_CONVERTED;
    return 'DEFECT' in env || hasFailed || [env['DATABASE_HOST'], env['API_HOST']].some(isRemoved);
  }

  #listServices(role: 'SITE' | 'NEEDED_BY'): string[] {
    return [...new Set(listSiteRuns(this.#history, this.#site, role).map(({ service }) => service))];
  }

  /** Returns the start of the first calls after `time` that have succeeded in a row, two for each host. */
  #findRecovery(time: Millis): Millis {
    let streak: CallRecord[] = [];
    for (const call of this.calls) {
      if (call.start < time) continue;
      streak = call.outcome === 'ok' ? [...streak, call] : [];
      if (streak.length === 2 * this.#history.hosts.length) return Math.max(time, streak[0]?.end ?? time);
    }
    return Infinity;
  }
}

export function checkAvailability(history: History, site: Site): Violation[] {
  const timeline = new SiteTimeline(history, site);
  const excuses = timeline.listExcuses();
  const failures = timeline.calls.filter(
    (call) => call.outcome !== 'ok' && !excuses.some((excuse) => overlaps(excuse, call)) && !timeline.isRebooting(call),
  );
  const outages: CallRecord[][] = [];
  for (const call of failures) {
    const outage = outages.at(-1);
    const last = outage?.at(-1);
    const isSame = last && call.start - last.start <= GAP && findCause(history, last) === findCause(history, call);
    if (outage && isSame) outage.push(call);
    else outages.push([call]);
  }
  return outages.flatMap((calls) => {
    const [first] = calls;
    if (!first) return [];
    const failure = `${first.status || 'no answer'} through ${first.host} (${first.error})`;
    const command = findCause(history, first);
    const after = command ? ` after "swarm ${formatCommand(command)}" at ${formatTime(history, command.start)}` : '';
    const message = `${calls.length} requests to ${site.name} fail${after}, the first with ${failure}`;
    return { rule: 'unannounced failures', site, at: first.end, message, calls };
  });
}

/** Returns the last command before the call's end that may have changed something. */
const findCause = ({ commands }: History, call: CallRecord): CommandRecord | undefined =>
  commands.findLast((command) => command.start <= call.end && !isReadOnly(command));
