/**
 * Root cause analysis for alerts and `swarm status`. Traces each problem that the health rules have found to its cause,
 * such as a lost node, a dependency that is down or the last deploy, and groups the problems that share a cause. An
 * incident is the stored record of such a group, for which an alert was raised.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { groupBy } from '../../lib/group-by.js';
import { mapInSteps, type Steps } from '../../lib/slices.js';
import type { Incident, Service } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { FAULT_CODES } from '../node/faults.js';
import { isUnderWay } from '../revision/stack-history.js';
import { wantsNoTasks } from '../service/stopped.js';
import { volumeNamesOf } from '../volume/names.js';
import { isLockedOut } from './clocks.js';
import { externalCauseOf, externalKeyOf, isStranded, type ExternalCause } from './external-cause.js';
import { tasksLostWith } from './nodes.js';
import { changeKeyOf, isOutcome } from './occasions.js';
import { keyOf, type Facts, type Problem } from './problem.js';
import type { Survey } from './rules.js';
import { isOnLostNode, type ServiceState } from './slots.js';

/** Nodes that are lost within this time count as one event. */
const TOGETHER: Millis = 30_000;
/**
 * A service that starts failing within these times is attributed to the loss of a node that it may need, or to a
 * deploy.
 */
const AFTER_LOSS: Millis = 2 * 60_000;
const AFTER_DEPLOY: Millis = 15 * 60_000;
/** The clients of a service may fail this long before the managers notice that the service is gone. */
const NOTICED: Millis = 15_000;
/** The rule topics "too few tasks" and "tasks fail". In one service, they are two stages of the same failure. */
const STAGES = ['tasks', 'failures'];
/**
 * The rule codes of node problems that keep tasks from starting there, and of those that break the node's network
 * paths.
 */
const STOP_STARTS = ['disk_exhausted', 'runtime_unavailable', 'engine_rules_missing'];
const BREAK_PATHS = ['route_diverted', 'firewall_refused'];
/** For each fault of a node, the other problems of that node that would explain it. */
const BEHIND_FAULT: Record<string, readonly string[]> = {
  network_failed: STOP_STARTS,
  daemon_failing: ['manager_unreachable', 'disk_exhausted'],
};

export interface Traced extends Problem {
  /** The problem that explains this one, then the problem that explains that one, and so on to the root cause. */
  behind: readonly Problem[];
  /** The event outside the service that explains the problem, if any. */
  external: ExternalCause | undefined;
  /**
   * The key of the root cause: a problem of a node or a backup, an external cause, or the last change of a service or
   * stack.
   */
  cause: string;
}

/** All problems that share one cause. */
export interface Trouble {
  /** Undefined if no incident has been opened for the group yet. */
  incident: Incident | undefined;
  /** Root causes come first. */
  problems: readonly Traced[];
}

/** Finds the cause of each problem. Root causes come first in the result. */
export function* trace(found: Survey, facts: Facts): Steps<Traced[]> {
  const tracer = new Tracer(found, facts);
  const traced = yield* mapInSteps(found.problems, (problem) => tracer.trace(problem));
  return traced.sort((a, b) => a.behind.length - b.behind.length);
}

/**
 * Groups problems by cause. A problem stays with its incident, even when its cause is gone or no longer evident. Every
 * open incident gets a group, even if it currently has no problems.
 */
export function troublesOf(traced: readonly Traced[], facts: Facts): Trouble[] {
  const incidents = [...facts.view.incidents.values()];
  const byProblem = new Map(incidents.flatMap((one) => one.problems.map((key) => [key, one] as const)));
  const byCause = groupBy(
    incidents.flatMap((incident) => incident.causes.map((cause) => ({ cause, incident }))),
    ({ cause }) => cause,
  );
  // A service's problems that have no other cause belong together, even if the preceding deploy is long past.
  const byService = new Map<string, Incident>();
  for (const { subject, key, cause } of traced) {
    const incident = byProblem.get(key);
    if (incident && subject.kind === 'service' && cause === changeKeyOf(subject, facts)) byService.set(cause, incident);
  }
  const groups = groupBy(traced, (problem) => {
    const root = problem.behind.at(-1) ?? problem;
    const ofCause = (byCause.get(problem.cause) ?? []).map(({ incident }) => incident);
    // Each database that cannot fail over has its own remedy, which an earlier incident of several databases would
    // hide.
    if (isBlockedFailover(root)) return ofCause.at(-1) ?? problem.cause;
    const known = [problem, ...problem.behind].find(({ key }) => byProblem.has(key));
    if (known) return byProblem.get(known.key) ?? problem.cause;
    if (isOutcome(root)) return ofCause.at(-1) ?? problem.cause;
    const related = [...ofCause, byService.get(problem.cause) ?? []].flat();
    return related.find((incident) => isPartOf(incident, root, facts)) ?? problem.cause;
  });
  return [
    ...incidents.map((incident) => ({ incident, problems: groups.get(incident) ?? [] })),
    ...[...groups].flatMap(([key, problems]) => (typeof key === 'string' ? [{ incident: undefined, problems }] : [])),
  ];
}

/**
 * A problem that begins after an incident was reported, and that the incident does not explain, is a new failure. It
 * needs its own alert.
 */
function isPartOf({ problems, created_at }: Incident, { subject, rule, since }: Problem, { times }: Facts): boolean {
  if (since <= parseTime(created_at) + times.delay) return true;
  return STAGES.includes(rule.topic) && STAGES.some((topic) => problems.includes(keyOf(subject, topic)));
}

class Tracer {
  readonly #found: Survey;
  readonly #facts: Facts;
  readonly #bySubject: ReadonlyMap<string, readonly Problem[]>;
  /** One problem for each lost node, earliest first. */
  readonly #losses: readonly Problem[];
  readonly #lossByNode: ReadonlyMap<string, Problem>;
  /** One problem for each service that has no task because of its node or its data. */
  readonly #stranded: readonly Problem[];
  readonly #stopped: readonly Service[];
  readonly #reach = new Map<Problem, ReadonlySet<string>>();

  constructor(found: Survey, facts: Facts) {
    this.#found = found;
    this.#facts = facts;
    this.#bySubject = groupBy(
      found.problems.filter((problem) => !isOfCertificate(problem)),
      ({ subject }) => keyOf(subject),
    );
    const lost = groupBy(found.problems.filter(isLoss), ({ key }) => key);
    this.#losses = [...lost.values()].flatMap((problems) => problems.slice(0, 1)).sort((a, b) => a.since - b.since);
    this.#lossByNode = new Map(this.#losses.map((loss) => [loss.subject.id, loss]));
    const states = [...found.services.values()];
    this.#stranded = states.flatMap((state) => {
      const lack = this.#lackOfTasks(state.service.id);
      return lack && isStranded(state, facts) ? [lack] : [];
    });
    this.#stopped = states.map(({ service }) => service).filter(wantsNoTasks);
  }

  trace(problem: Problem): Traced {
    const chain = [problem];
    for (let next = this.#explanationOf(problem); next && !chain.includes(next); next = this.#explanationOf(next))
      chain.push(next);
    const root = chain.at(-1) ?? problem;
    const external = this.#externalCauseOf(root);
    const cause = external ? externalKeyOf(external) : this.#ownCauseOf(root);
    return { ...problem, behind: chain.slice(1), external, cause };
  }

  #externalCauseOf(problem: Problem): ExternalCause | undefined {
    const { subject, rule } = problem;
    const state = subject.kind === 'service' ? this.#found.services.get(subject.id) : undefined;
    if (!state || ![...STAGES, 'requests'].includes(rule.topic)) return undefined;
    const own = externalCauseOf(state, this.#facts);
    // An unschedulable task does not explain why other tasks fail.
    if (own && (rule.topic === 'tasks' || own.kind === 'cannot_start')) return own;
    const service = this.#stopped.find((other) => this.#follows(problem, other, parseTime(other.updated_at)));
    return service && { kind: 'stopped', service };
  }

  /**
   * Whether the problem's service, without having been changed, began to fail soon after `other` went away at the time
   * `at`, and may depend on `other`.
   */
  #follows({ subject, since, rule }: Problem, other: Service, at: Millis): boolean {
    const service = this.#found.services.get(subject.id)?.service;
    if (!service || service === other || rule.code === 'out_of_memory') return false;
    if (since < at - NOTICED || since > at + AFTER_LOSS || this.#changedAt(service) >= at - NOTICED) return false;
    return circlesOf(service).some((circle) => circlesOf(other).includes(circle));
  }

  #strandedBefore(problem: Problem): Problem | undefined {
    return this.#stranded.find(({ subject, since }) => {
      const other = this.#found.services.get(subject.id)?.service;
      return other !== undefined && this.#follows(problem, other, since);
    });
  }

  #changedAt({ id }: Service): Millis {
    const last = this.#facts.view.serviceRevisions.byService(id).at(-1);
    return last ? parseTime(last.created_at) : -Infinity;
  }

  /** Returns the problem that directly explains `problem`, if any. */
  #explanationOf(problem: Problem): Problem | undefined {
    const { kind, id } = problem.subject;
    const disk = problem.rule.code === 'manager_unreachable' ? this.#ofNode(id, ['disk_exhausted']) : undefined;
    if (disk) return disk;
    const firstSilent = problem.rule.code === 'nodes_silent' ? this.#firstWith(problem) : undefined;
    if (firstSilent) return firstSilent;
    if (isLoss(problem)) {
      const clock = this.#clockAgainst(id);
      if (clock) return clock;
      const own = this.#lossOf(id) ?? problem;
      const first = this.#losses.find(
        ({ since, subject }) => own.since - since <= TOGETHER && !this.#clockAgainst(subject.id),
      );
      return first === own ? undefined : first;
    }
    // Several failed proxies nearly always have one cause, such as an image that cannot be pulled.
    if (problem.rule.topic === 'proxy') return this.#firstWith(problem);
    // Hosts that need the same firewall command were set up alike. A different command must not be hidden.
    if (problem.rule.topic === 'visitors') return this.#firstWith(problem, ({ advice }) => advice === problem.advice);
    // One firewall or router can break the paths of many nodes.
    if (problem.rule.topic === 'paths') return this.#obstacleToPathsOf(id) ?? this.#firstWith(problem);
    if (isHostFault(problem)) return this.#behindFault(problem);
    // A certificate authority that is down affects all sites in the same way.
    if (isOfCertificate(problem)) return this.#firstCertificateWith(problem);
    // The same nodes are missing for all volumes. Every other data problem has its own remedy, which must not be
    // hidden.
    if (problem.rule.code === 'volume_unanswered') return this.#firstWith(problem);
    if (isDoubt(problem)) return problem.rule.topic === 'split' ? this.#doubtAbout(id) : undefined;
    if (isBlockedFailover(problem)) return this.#doubtAbout(id);
    if (problem.rule.topic === 'standby') return this.#lossOf(this.#facts.view.volumes.get(id)?.standby?.node_id ?? '');
    if (kind === 'volume') return this.#doubtAbout(id) ?? this.#lossOf(this.#facts.view.volumes.get(id)?.node_id ?? '');
    if (kind === 'stack') return isOutcome(problem) ? this.#lossDuringDeploy(problem) : this.#lossOfSet(problem);
    const state = kind === 'service' ? this.#found.services.get(id) : undefined;
    if (!state) return undefined;
    const lack = problem.rule.topic === 'requests' && state.up === 0 ? this.#lackOfTasks(id) : undefined;
    if (lack) return lack;
    const direct = problem.rule.topic === 'tasks' ? (this.#volumeProblemOf(state) ?? this.#lossOfTasks(id)) : undefined;
    if (direct) return direct;
    const runtime = problem.rule.topic === 'tasks' ? this.#findRuntimeFault(state) : undefined;
    if (runtime) return runtime;
    const external = this.#externalCauseOf(problem);
    if (external?.kind === 'gone') return this.#lossOf(external.nodeId);
    if (external?.kind === 'cannot_start') return this.#ofNode(external.node.id, STOP_STARTS);
    if (external) return undefined;
    return (
      this.#failedDependency(state.service) ?? this.#lossBefore(problem, state.service) ?? this.#strandedBefore(problem)
    );
  }

  /** Returns the problem of a wrong clock that locks the node out: the node's own clock, or this manager's. */
  #clockAgainst(nodeId: string): Problem | undefined {
    const { view, measured } = this.#facts;
    const clock = [nodeId, measured.clocks?.ownId ?? '']
      .flatMap((id) => this.#bySubject.get(keyOf({ kind: 'node', id })) ?? [])
      .find(({ rule }) => rule.topic === 'clock');
    const node = view.nodes.get(nodeId);
    return clock && node && isLockedOut(node, this.#facts) ? clock : undefined;
  }

  #ofNode(id: string, codes: readonly string[]): Problem | undefined {
    return this.#bySubject.get(keyOf({ kind: 'node', id }))?.find(({ rule }) => codes.includes(rule.code));
  }

  /**
   * Path probes can only guess at a cause. A node at either end may report the cause, unless small packets still get
   * through.
   */
  #obstacleToPathsOf(id: string): Problem | undefined {
    const broken = this.#facts.view.nodes.get(id)?.description?.paths?.broken ?? [];
    const ends = broken.flatMap(({ node_id, carried }) => (carried > 0 ? [] : [id, node_id]));
    return ends.flatMap((end) => this.#ofNode(end, BREAK_PATHS) ?? [])[0];
  }

  /** Hosts are usually set up alike, so one mistake shows on many of them. */
  #behindFault(problem: Problem): Problem | undefined {
    const cause = this.#ofNode(problem.subject.id, BEHIND_FAULT[problem.rule.code] ?? []);
    if (cause) return cause;
    const first = this.#found.problems.find((other) => isSameFault(other, problem));
    return first === problem ? undefined : first;
  }

  #firstWith(problem: Problem, isAlike: (other: Problem) => boolean = () => true): Problem | undefined {
    const first = this.#found.problems.find((other) => other.rule === problem.rule && isAlike(other));
    return first === problem ? undefined : first;
  }

  #firstCertificateWith(problem: Problem): Problem | undefined {
    const first = this.#found.problems.find(({ rule, detail }) => rule === problem.rule && detail === problem.detail);
    return first === problem ? undefined : first;
  }

  /** Returns the problem that makes the location of a volume's data uncertain. */
  #doubtAbout(id: string): Problem | undefined {
    return this.#bySubject.get(keyOf({ kind: 'volume', id }))?.find(({ rule }) => rule.topic === 'data');
  }

  #blockedFailoverOf(id: string): Problem | undefined {
    return this.#bySubject.get(keyOf({ kind: 'volume', id }))?.find(isBlockedFailover);
  }

  /** Returns the problem of a volume for which a task of the service waits. */
  #volumeProblemOf({ service, slots }: ServiceState): Problem | undefined {
    const names = slots.flatMap(({ state, task }) => (state === 'awaits_data' ? volumeNamesOf(task) : []));
    return names
      .flatMap((name) => [...this.#facts.view.volumes.byName(name)])
      .filter(({ services }) => services.includes(service.spec.name))
      .flatMap(({ id }) => this.#doubtAbout(id) ?? this.#blockedFailoverOf(id) ?? [])[0];
  }

  #lackOfTasks(serviceId: string): Problem | undefined {
    return this.#problemsOf(serviceId).find(({ rule }) => rule.topic === 'tasks');
  }

  #lossOf(nodeId: string): Problem | undefined {
    return this.#lossByNode.get(nodeId);
  }

  /** Finds a lost node that has a slot's task, had its last scheduled task, or has its data. */
  #lossOfTasks(serviceId: string): Problem | undefined {
    for (const { state, task, tasks } of this.#found.services.get(serviceId)?.slots ?? []) {
      if (state !== 'lost' && state !== 'awaits_data') continue;
      const last = tasks.findLast((one) => isOnLostNode(one, this.#facts));
      const loss = this.#lossOf(task.data_node_id) ?? this.#lossOf(last?.node_id ?? '');
      if (loss) return loss;
    }
    return undefined;
  }

  /** Finds a node that cannot start containers, and on which a slot's task waits or was last scheduled. */
  #findRuntimeFault({ slots }: ServiceState): Problem | undefined {
    return slots
      .filter(({ state }) => state === 'starting' || state === 'slow' || state === 'no_place')
      .map(({ task, tasks }) => task.node_id || tasks.findLast(({ node_id }) => node_id !== '')?.node_id)
      .flatMap((nodeId) => this.#ofNode(nodeId ?? '', ['runtime_unavailable']) ?? [])[0];
  }

  #failedDependency({ spec }: Service): Problem | undefined {
    for (const { service: name } of spec.depends_on) {
      const id = this.#facts.view.services.byName(name)?.id ?? '';
      const problem = this.#problemsOf(id).find(({ rule }) => rule.topic !== 'update');
      if (problem && this.#found.services.get(id)?.up === 0) return problem;
    }
    return undefined;
  }

  /**
   * Finds a node that was lost shortly before the problem. Most services do not declare their dependencies, but these
   * are likely in the same stack or network.
   */
  #lossBefore({ since }: Problem, service: Service): Problem | undefined {
    const changedAt = this.#changedAt(service);
    const circles = circlesOf(service);
    return this.#losses.find((loss) => {
      if (since < loss.since - TOGETHER || since > loss.since + AFTER_LOSS) return false;
      return changedAt <= loss.since && circles.some((circle) => this.#reachOf(loss).has(circle));
    });
  }

  /** Returns the scopes (see `listScopes`) of the services that had tasks on a lost node. */
  #reachOf(loss: Problem): ReadonlySet<string> {
    const known = this.#reach.get(loss);
    if (known) return known;
    const { nodes, services } = this.#facts.view;
    const node = nodes.get(loss.subject.id);
    const tasks = node?.status.state === 'down' ? tasksLostWith(node, this.#facts) : [];
    const reach = new Set(tasks.flatMap(({ service_id }) => services.get(service_id) ?? []).flatMap(circlesOf));
    this.#reach.set(loss, reach);
    return reach;
  }

  #lossDuringDeploy({ subject }: Problem): Problem | undefined {
    const services = this.#found.stacks.get(subject.id)?.services ?? [];
    const isFailing = services.some(({ id }) => this.#problemsOf(id).some(({ rule }) => rule.topic === 'failures'));
    return isFailing
      ? undefined
      : services.flatMap(
          ({ id }) => this.#lossOfTasks(id) ?? this.#stranded.filter((lack) => lack.subject.id === id),
        )[0];
  }

  /** A stack cannot be backed up as a whole while the node of one of its volumes is lost. */
  #lossOfSet({ subject, rule }: Problem): Problem | undefined {
    if (rule.topic !== 'backup') return undefined;
    const volumes = [...this.#facts.view.volumes.values()].filter(({ stacks }) => stacks.includes(subject.id));
    return volumes.flatMap(({ node_id }) => this.#lossOf(node_id) ?? [])[0];
  }

  #ownCauseOf(problem: Problem): string {
    const { subject, key } = problem;
    if (isOfCertificate(problem)) return key;
    if (subject.kind !== 'service') return isOutcome(problem) ? changeKeyOf(subject, this.#facts) : key;
    const { spec, stack_revision: madeBy = 0 } = this.#found.services.get(subject.id)?.service ?? {};
    const stack = this.#found.stacks.get(spec?.labels[STACK_LABEL] ?? '');
    const deploy = stack?.history.findLast(({ cause }) => cause !== 'found');
    if (!deploy || this.#isChangedSince(subject.id, deploy.created_at)) return changeKeyOf(subject, this.#facts);
    const since = Math.min(...this.#problemsOf(subject.id).map((one) => one.since));
    const hasFailed = deploy.state === 'failed' && deploy.number === madeBy;
    const isOfDeploy = hasFailed || isUnderWay(deploy) || since <= parseTime(deploy.ended_at) + AFTER_DEPLOY;
    return changeKeyOf(isOfDeploy ? { kind: 'stack', id: deploy.stack } : subject, this.#facts);
  }

  /**
   * Whether the service was updated after `time` other than by a deploy. Rollbacks are ignored: they may be part of a
   * deploy.
   */
  #isChangedSince(serviceId: string, time: string): boolean {
    const history = this.#facts.view.serviceRevisions.byService(serviceId);
    const last = history.findLast(({ cause }) => cause === 'updated' || cause === 'auto_updated');
    return last !== undefined && last.stack_revision === 0 && last.created_at > time;
  }

  #problemsOf(serviceId: string): readonly Problem[] {
    return this.#bySubject.get(keyOf({ kind: 'service', id: serviceId })) ?? [];
  }
}

const isDoubt = ({ rule }: Problem): boolean => rule.topic === 'data' || rule.topic === 'split';
const isBlockedFailover = ({ rule }: Problem): boolean => rule.code === 'failover_blocked';
const isHostFault = ({ rule }: Problem): boolean => FAULT_CODES.some((code) => code === rule.code);
/** Compares the texts without their titles, because a title names the node. */
const isSameFault = (a: Problem, b: Problem): boolean =>
  a.rule === b.rule && a.advice === b.advice && a.text.slice(a.title.length) === b.text.slice(b.title.length);
const isLoss = ({ rule }: Problem): boolean => rule.topic === 'lost';
/** A certificate problem may last for weeks, and says nothing about the tasks of its service. */
const isOfCertificate = ({ rule }: Problem): boolean => rule.topic === 'https';

/** Returns the scopes in which a service may have undeclared dependencies: itself, its stack and its networks. */
function circlesOf({ id, spec }: Service): string[] {
  const stack = spec.labels[STACK_LABEL];
  const networks = spec.task_template.networks.map(({ target }) => `network/${target}`);
  return [`service/${id}`, ...(stack === undefined ? [] : [`stack/${stack}`]), ...networks];
}
