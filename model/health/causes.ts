/**
 * Root cause analysis for alerts and `swarm status`. Traces each problem that the health rules have found to its cause,
 * such as a lost node, a dependency that is down or the last deploy.
 *
 * A problem's `rule.code` names the rule that found it, and `rule.topic` the aspect of its subject that several rules
 * may share. For example, "lost" is a node that is down or does not answer, "tasks" a lack of tasks, "visitors" a
 * firewall that blocks the reverse proxy, "paths" the network between nodes, "data" an uncertain location of a volume's
 * data, and "split" two diverged copies of a volume.
 */
import { parseTime, type Millis } from '../../lib/clock.js';
import { mapInSteps, type PausableWork } from '../../lib/slices.js';
import type { Service } from '../../proto/types.js';
import { usesService } from '../disruption/dependents.js';
import { STACK_LABEL } from '../labels.js';
import { FAULT_CODES } from '../node/faults.js';
import { isRevisionInProgress } from '../revision/stack-history.js';
import { wasTakenDown } from '../service/stopped.js';
import { listNodeIndependentVolumeNames } from '../volume/names.js';
import { isLockedOutByClock } from './clocks.js';
import { findExternalCause, toExternalCauseKey, isServiceStranded, type ExternalCause } from './external-cause.js';
import { listTasksLostWithNode } from './nodes.js';
import { getLastChangeKey, isRolloutOutcome } from './change-keys.js';
import { isDuringStop, listRelatedStops } from './planned-stops.js';
import { toSubjectKey, type HealthContext, type HealthProblem } from './problem.js';
import type { HealthScan } from './rules.js';
import { isOnLostNode, type ServiceHealth } from './slots.js';

/** Nodes that are lost within this time count as one event. */
const SIMULTANEOUS_LOSS_MS: Millis = 30_000;
/**
 * A service that starts failing within these times is attributed to the loss of a node that it may need, or to a
 * deploy.
 */
const AFTER_LOSS_MS: Millis = 2 * 60_000;
const AFTER_DEPLOY_MS: Millis = 15 * 60_000;
/** The clients of a service may fail this long before the managers notice that the service is gone. */
const DETECTION_LAG_MS: Millis = 15_000;
/** The rule topics "too few tasks" and "tasks fail". In one service, they are two stages of the same failure. */
export const TASK_TOPICS = ['tasks', 'failures'];
/**
 * The rule codes of node problems that keep tasks from starting there, and of those that break the node's network
 * paths.
 */
const START_BLOCKING_CODES = ['disk_exhausted', 'runtime_unavailable', 'engine_rules_missing'];
const NETWORK_BREAKING_CODES = ['route_diverted', 'firewall_refused'];
/**
 * A "fault" is a problem that a node reports about itself. By the rule code of a fault: the codes of that node's other
 * problems that would explain it.
 */
const FAULT_CAUSES: Record<string, readonly string[]> = {
  network_failed: [...START_BLOCKING_CODES, 'former_swarm'],
  daemon_failing: ['manager_unreachable', 'disk_exhausted'],
};

export interface TracedProblem extends HealthProblem {
  /** The problem that explains this one, then the problem that explains that one, and so on to the root cause. */
  causeChain: readonly HealthProblem[];
  /** The event outside the service that explains the problem, if any. */
  external: ExternalCause | undefined;
  /**
   * The key of the root cause: a problem of a node or a backup, an external cause, or the last change of a service or
   * stack.
   */
  cause: string;
}

/** Finds the cause of each problem. Root causes come first in the result. */
export function* traceProblems(scan: HealthScan, context: HealthContext): PausableWork<TracedProblem[]> {
  const tracer = new CauseTracer(scan, context);
  const traced = yield* mapInSteps(scan.problems, (problem) => tracer.trace(problem));
  return traced.sort((a, b) => a.causeChain.length - b.causeChain.length);
}

class CauseTracer {
  readonly #scan: HealthScan;
  readonly #context: HealthContext;
  readonly #bySubject: ReadonlyMap<string, readonly HealthProblem[]>;
  /** One problem for each lost node, earliest first. */
  readonly #nodeLosses: readonly HealthProblem[];
  readonly #lossByNode: ReadonlyMap<string, HealthProblem>;
  /**
   * The problem "too few tasks" (a shortage) of each "stranded" service: one that has no running task because its node
   * or its data is unavailable.
   */
  readonly #strandedShortages: readonly HealthProblem[];
  readonly #stoppedServices: readonly Service[];
  readonly #scopesByLoss = new Map<HealthProblem, ReadonlySet<string>>();

  constructor(scan: HealthScan, context: HealthContext) {
    this.#scan = scan;
    this.#context = context;
    this.#bySubject = Map.groupBy(
      scan.problems.filter((problem) => !isCertificateProblem(problem)),
      ({ subject }) => toSubjectKey(subject),
    );
    const lost = Map.groupBy(scan.problems.filter(isNodeLoss), ({ key }) => key);
    this.#nodeLosses = [...lost.values()].flatMap((problems) => problems.slice(0, 1)).sort((a, b) => a.since - b.since);
    this.#lossByNode = new Map(this.#nodeLosses.map((loss) => [loss.subject.id, loss]));
    const states = [...scan.services.values()];
    this.#strandedShortages = states.flatMap((state) => {
      const shortage = this.#findTaskShortage(state.service.id);
      return shortage && isServiceStranded(state, context) ? [shortage] : [];
    });
    this.#stoppedServices = states.map(({ service }) => service).filter(wasTakenDown);
  }

  trace(problem: HealthProblem): TracedProblem {
    const chain = [problem];
    for (let next = this.#findExplanation(problem); next && !chain.includes(next); next = this.#findExplanation(next))
      chain.push(next);
    const root = chain.at(-1) ?? problem;
    const external = this.#findExternalCause(root) ?? this.#findPlannedStop(root);
    const cause = external ? toExternalCauseKey(external) : this.#getOwnCauseKey(root);
    return { ...problem, causeChain: chain.slice(1), external, cause };
  }

  #findExternalCause(problem: HealthProblem): ExternalCause | undefined {
    const { subject, rule } = problem;
    const state = subject.kind === 'service' ? this.#scan.services.get(subject.id) : undefined;
    if (!state || ![...TASK_TOPICS, 'requests'].includes(rule.topic)) return undefined;
    const own = findExternalCause(state, this.#context);
    // An unschedulable task does not explain why other tasks fail.
    if (own && (rule.topic === 'tasks' || own.kind === 'cannot_start')) return own;
    const service = this.#stoppedServices.find(
      (other) =>
        this.#failedSoonAfter(problem, other, parseTime(other.updated_at)) && this.#mayNeed(state.service, other),
    );
    return service && { kind: 'stopped', service };
  }

  /**
   * A service with the same image and no data of its own is mostly a worker, or a job such as a migration that users run
   * by scaling it.
   */
  #mayNeed({ spec }: Service, { spec: other }: Service): boolean {
    const [own, others] = [spec.task_template.container_spec, other.task_template.container_spec];
    const hasOwnData = others.mounts.some(({ source }) => !own.mounts.some((mount) => mount.source === source));
    return own.image !== others.image || hasOwnData || usesService(spec, other, this.#context.view.services);
  }

  /** Tasks may crash, or fail their checks, while a service that they need is stopped. */
  #findPlannedStop({ subject, rule, since, plannedStop }: HealthProblem): ExternalCause | undefined {
    const service = subject.kind === 'service' ? this.#scan.services.get(subject.id)?.service : undefined;
    if (!service || !TASK_TOPICS.includes(rule.topic) || rule.code === 'out_of_memory')
      return plannedStop && { kind: 'planned_stop', ...plannedStop };
    const stop = listRelatedStops(service, this.#context).find(
      (each) =>
        each.service.id !== service.id &&
        this.#getLastChangeTime(service) < each.from - DETECTION_LAG_MS &&
        [since, this.#context.now].every((time) => isDuringStop(time, each)),
    );
    return stop && { kind: 'planned_stop', ...stop };
  }

  /**
   * Whether the problem's service, without having been changed, began to fail soon after `other` went away at the time
   * `at`, and may depend on `other`.
   */
  #failedSoonAfter({ subject, since, rule }: HealthProblem, other: Service, at: Millis): boolean {
    const service = this.#scan.services.get(subject.id)?.service;
    if (!service || service === other || rule.code === 'out_of_memory') return false;
    if (
      since < at - DETECTION_LAG_MS ||
      since > at + AFTER_LOSS_MS ||
      this.#getLastChangeTime(service) >= at - DETECTION_LAG_MS
    )
      return false;
    return listScopes(service).some((scope) => listScopes(other).includes(scope));
  }

  #findStrandedDependency(problem: HealthProblem): HealthProblem | undefined {
    return this.#strandedShortages.find(({ subject, since }) => {
      const other = this.#scan.services.get(subject.id)?.service;
      return other !== undefined && this.#failedSoonAfter(problem, other, since);
    });
  }

  #getLastChangeTime({ id }: Service): Millis {
    const last = this.#context.view.serviceRevisions.byService(id).at(-1);
    return last ? parseTime(last.created_at) : -Infinity;
  }

  /** Returns the problem that directly explains `problem`, if any. */
  #findExplanation(problem: HealthProblem): HealthProblem | undefined {
    const { kind, id } = problem.subject;
    const disk =
      problem.rule.code === 'manager_unreachable' ? this.#findNodeProblem(id, ['disk_exhausted']) : undefined;
    if (disk) return disk;
    const firstUnresponsive = problem.rule.code === 'nodes_silent' ? this.#findFirstSimilar(problem) : undefined;
    if (firstUnresponsive) return firstUnresponsive;
    if (isNodeLoss(problem)) {
      const clock = this.#findClockLockout(id);
      if (clock) return clock;
      const own = this.#findNodeLoss(id) ?? problem;
      const first = this.#nodeLosses.find(
        ({ since, subject }) => own.since - since <= SIMULTANEOUS_LOSS_MS && !this.#findClockLockout(subject.id),
      );
      return first === own ? undefined : first;
    }
    // Several failed proxies nearly always have one cause, such as an image that cannot be pulled.
    if (problem.rule.topic === 'proxy') return this.#findFirstSimilar(problem);
    // Hosts that need the same firewall command were set up alike. A different command must not be hidden.
    if (problem.rule.topic === 'visitors')
      return this.#findFirstSimilar(problem, ({ advice }) => advice === problem.advice);
    // One firewall or router can break the network paths of many nodes.
    if (problem.rule.topic === 'paths') return this.#findNetworkPathFault(id) ?? this.#findFirstSimilar(problem);
    if (isHostFault(problem)) return this.#explainHostFault(problem);
    // A certificate authority that is down affects all sites in the same way.
    if (isCertificateProblem(problem)) return this.#findFirstSimilarCertificate(problem);
    // These volumes wait for nodes that do not answer, and those are the same nodes for all volumes. Every other data
    // problem has its own remedy, which must not be hidden.
    if (problem.rule.code === 'volume_unanswered') return this.#findFirstSimilar(problem);
    if (isDataProblem(problem)) return problem.rule.topic === 'split' ? this.#findDataProblem(id) : undefined;
    if (isBlockedFailover(problem)) return this.#findDataProblem(id);
    if (problem.rule.topic === 'standby')
      return this.#findNodeLoss(this.#context.view.volumes.get(id)?.standby?.node_id ?? '');
    if (kind === 'volume')
      return this.#findDataProblem(id) ?? this.#findNodeLoss(this.#context.view.volumes.get(id)?.node_id ?? '');
    if (problem.rule.topic === 'commit') return this.#findFailedReleaseOfCommit(id);
    if (kind === 'stack')
      return isRolloutOutcome(problem) ? this.#findLossDuringDeploy(problem) : this.#findLossBlockingBackup(problem);
    const state = kind === 'service' ? this.#scan.services.get(id) : undefined;
    if (!state) return undefined;
    const shortage = problem.rule.topic === 'requests' && state.up === 0 ? this.#findTaskShortage(id) : undefined;
    if (shortage) return shortage;
    const direct =
      problem.rule.topic === 'tasks' ? (this.#findVolumeProblem(state) ?? this.#findLossOfTasks(id)) : undefined;
    if (direct) return direct;
    const runtime = problem.rule.topic === 'tasks' ? this.#findRuntimeFault(state) : undefined;
    if (runtime) return runtime;
    const external = this.#findExternalCause(problem);
    if (external?.kind === 'gone') return this.#findNodeLoss(external.nodeId);
    if (external?.kind === 'cannot_start') return this.#findNodeProblem(external.node.id, START_BLOCKING_CODES);
    if (external) return undefined;
    return (
      this.#findFailedDependency(state.service) ??
      this.#findPrecedingLoss(problem, state.service) ??
      this.#findStrandedDependency(problem)
    );
  }

  /** Returns the problem of a wrong clock that locks the node out: the node's own clock, or this manager's. */
  #findClockLockout(nodeId: string): HealthProblem | undefined {
    const { view, samples } = this.#context;
    const clock = [nodeId, samples.clocks?.ownId ?? '']
      .flatMap((id) => this.#bySubject.get(toSubjectKey({ kind: 'node', id })) ?? [])
      .find(({ rule }) => rule.topic === 'clock');
    const node = view.nodes.get(nodeId);
    return clock && node && isLockedOutByClock(node, this.#context) ? clock : undefined;
  }

  #findNodeProblem(id: string, codes: readonly string[]): HealthProblem | undefined {
    return this.#bySubject.get(toSubjectKey({ kind: 'node', id }))?.find(({ rule }) => codes.includes(rule.code));
  }

  /**
   * Returns the problem that explains a broken network path of the node. The probes of a path can only guess at the
   * cause, but a node at either end may report it. A path is skipped if small packets still get through (`carried` is
   * the largest size that does).
   */
  #findNetworkPathFault(id: string): HealthProblem | undefined {
    const broken = this.#context.view.nodes.get(id)?.description?.paths?.broken ?? [];
    const ends = broken.flatMap(({ node_id, carried }) => (carried > 0 ? [] : [id, node_id]));
    return ends.flatMap((end) => this.#findNodeProblem(end, NETWORK_BREAKING_CODES) ?? [])[0];
  }

  /** Hosts are usually set up alike, so one mistake shows on many of them. */
  #explainHostFault(problem: HealthProblem): HealthProblem | undefined {
    const cause = this.#findNodeProblem(problem.subject.id, FAULT_CAUSES[problem.rule.code] ?? []);
    if (cause) return cause;
    const first = this.#scan.problems.find((other) => isSameFault(other, problem));
    return first === problem ? undefined : first;
  }

  #findFirstSimilar(
    problem: HealthProblem,
    isAlike: (other: HealthProblem) => boolean = () => true,
  ): HealthProblem | undefined {
    const first = this.#scan.problems.find((other) => other.rule === problem.rule && isAlike(other));
    return first === problem ? undefined : first;
  }

  #findFirstSimilarCertificate(problem: HealthProblem): HealthProblem | undefined {
    const first = this.#scan.problems.find(({ rule, detail }) => rule === problem.rule && detail === problem.detail);
    return first === problem ? undefined : first;
  }

  /** Returns the problem that makes the location of a volume's data uncertain. */
  #findDataProblem(id: string): HealthProblem | undefined {
    return this.#bySubject.get(toSubjectKey({ kind: 'volume', id }))?.find(({ rule }) => rule.topic === 'data');
  }

  #findBlockedFailover(id: string): HealthProblem | undefined {
    return this.#bySubject.get(toSubjectKey({ kind: 'volume', id }))?.find(isBlockedFailover);
  }

  /** Returns the problem of a volume for which a task of the service waits. */
  #findVolumeProblem({ service, slots }: ServiceHealth): HealthProblem | undefined {
    const names = slots.flatMap(({ state, task }) =>
      state === 'awaits_data' ? listNodeIndependentVolumeNames(task) : [],
    );
    return names
      .flatMap((name) => [...this.#context.view.volumes.byName(name)])
      .filter(({ services }) => services.includes(service.spec.name))
      .flatMap(({ id }) => this.#findDataProblem(id) ?? this.#findBlockedFailover(id) ?? [])[0];
  }

  #findFailedReleaseOfCommit(stack: string): HealthProblem | undefined {
    if (!this.#context.view.stackFollows.get(stack)?.attempt?.revision) return undefined;
    return this.#bySubject.get(toSubjectKey({ kind: 'stack', id: stack }))?.find(isRolloutOutcome);
  }

  #findTaskShortage(serviceId: string): HealthProblem | undefined {
    return this.#listServiceProblems(serviceId).find(({ rule }) => rule.topic === 'tasks');
  }

  #findNodeLoss(nodeId: string): HealthProblem | undefined {
    return this.#lossByNode.get(nodeId);
  }

  /** Finds a lost node that has a slot's task, had its last scheduled task, or has its data. */
  #findLossOfTasks(serviceId: string): HealthProblem | undefined {
    for (const { state, task, tasks } of this.#scan.services.get(serviceId)?.slots ?? []) {
      if (state !== 'lost' && state !== 'awaits_data') continue;
      const last = tasks.findLast((candidate) => isOnLostNode(candidate, this.#context));
      const loss = this.#findNodeLoss(task.data_node_id) ?? this.#findNodeLoss(last?.node_id ?? '');
      if (loss) return loss;
    }
    return undefined;
  }

  /** Finds a node that cannot start containers, and on which a slot's task waits or was last scheduled. */
  #findRuntimeFault({ slots }: ServiceHealth): HealthProblem | undefined {
    return slots
      .filter(({ state }) => state === 'starting' || state === 'slow' || state === 'no_place')
      .map(({ task, tasks }) => task.node_id || tasks.findLast(({ node_id }) => node_id !== '')?.node_id)
      .flatMap((nodeId) => this.#findNodeProblem(nodeId ?? '', ['runtime_unavailable']) ?? [])[0];
  }

  #findFailedDependency({ spec }: Service): HealthProblem | undefined {
    for (const { service: name } of spec.depends_on) {
      const id = this.#context.view.services.byName(name)?.id ?? '';
      const problem = this.#listServiceProblems(id).find(({ rule }) => rule.topic !== 'update');
      if (problem && this.#scan.services.get(id)?.up === 0) return problem;
    }
    return undefined;
  }

  /**
   * Finds a node that was lost shortly before the problem. Most services do not declare their dependencies, but these
   * are likely in the same stack or network.
   */
  #findPrecedingLoss({ since }: HealthProblem, service: Service): HealthProblem | undefined {
    const changedAt = this.#getLastChangeTime(service);
    const scopes = listScopes(service);
    return this.#nodeLosses.find((loss) => {
      if (since < loss.since - SIMULTANEOUS_LOSS_MS || since > loss.since + AFTER_LOSS_MS) return false;
      return changedAt <= loss.since && scopes.some((scope) => this.#getAffectedScopes(loss).has(scope));
    });
  }

  /** Returns the scopes (see `listScopes`) of the services that had tasks on a lost node. */
  #getAffectedScopes(loss: HealthProblem): ReadonlySet<string> {
    const cached = this.#scopesByLoss.get(loss);
    if (cached) return cached;
    const { nodes, services } = this.#context.view;
    const node = nodes.get(loss.subject.id);
    const tasks = node?.status.state === 'down' ? listTasksLostWithNode(node, this.#context) : [];
    const scopes = new Set(tasks.flatMap(({ service_id }) => services.get(service_id) ?? []).flatMap(listScopes));
    this.#scopesByLoss.set(loss, scopes);
    return scopes;
  }

  #findLossDuringDeploy({ subject }: HealthProblem): HealthProblem | undefined {
    const services = this.#scan.stacks.get(subject.id)?.services ?? [];
    const isFailing = services.some(({ id }) =>
      this.#listServiceProblems(id).some(({ rule }) => rule.topic === 'failures'),
    );
    return isFailing
      ? undefined
      : services.flatMap(
          ({ id }) =>
            this.#findLossOfTasks(id) ?? this.#strandedShortages.filter((shortage) => shortage.subject.id === id),
        )[0];
  }

  /** A stack cannot be backed up as a whole while the node of one of its volumes is lost. */
  #findLossBlockingBackup({ subject, rule }: HealthProblem): HealthProblem | undefined {
    if (rule.topic !== 'backup') return undefined;
    const volumes = [...this.#context.view.volumes.values()].filter(({ stacks }) => stacks.includes(subject.id));
    return volumes.flatMap(({ node_id }) => this.#findNodeLoss(node_id) ?? [])[0];
  }

  /**
   * Returns the cause key of a problem that nothing else explains. A service's problem is attributed to its stack's
   * last deploy if that is recent, running or has failed, and otherwise to the service's last change. A revision with
   * the cause "found" only records an existing state, and is no deploy.
   */
  #getOwnCauseKey(problem: HealthProblem): string {
    const { subject, key } = problem;
    if (isCertificateProblem(problem)) return key;
    if (subject.kind !== 'service') return isRolloutOutcome(problem) ? getLastChangeKey(subject, this.#context) : key;
    const { spec, stack_revision: serviceDeploy = 0 } = this.#scan.services.get(subject.id)?.service ?? {};
    const stack = this.#scan.stacks.get(spec?.labels[STACK_LABEL] ?? '');
    const deploy = stack?.history.findLast(({ cause }) => cause !== 'found');
    if (!deploy || this.#isChangedSince(subject.id, deploy.created_at)) return getLastChangeKey(subject, this.#context);
    const since = Math.min(...this.#listServiceProblems(subject.id).map((other) => other.since));
    const hasFailed = deploy.state === 'failed' && deploy.number === serviceDeploy;
    const isCausedByDeploy =
      hasFailed || isRevisionInProgress(deploy) || since <= parseTime(deploy.ended_at) + AFTER_DEPLOY_MS;
    return getLastChangeKey(isCausedByDeploy ? { kind: 'stack', id: deploy.stack } : subject, this.#context);
  }

  /**
   * Whether the service was updated after `time` other than by a deploy. Rollbacks are ignored: they may be part of a
   * deploy.
   */
  #isChangedSince(serviceId: string, time: string): boolean {
    const history = this.#context.view.serviceRevisions.byService(serviceId);
    const last = history.findLast(({ cause }) => cause === 'updated' || cause === 'auto_updated');
    return last !== undefined && last.stack_revision === 0 && last.created_at > time;
  }

  #listServiceProblems(serviceId: string): readonly HealthProblem[] {
    return this.#bySubject.get(toSubjectKey({ kind: 'service', id: serviceId })) ?? [];
  }
}

const isDataProblem = ({ rule }: HealthProblem): boolean => rule.topic === 'data' || rule.topic === 'split';
/** Whether a database cannot fail over to its standby, which is a second PostgreSQL server that replicates it. */
export const isBlockedFailover = ({ rule }: HealthProblem): boolean => rule.code === 'failover_blocked';
const isHostFault = ({ rule }: HealthProblem): boolean => FAULT_CODES.some((code) => code === rule.code);
/** Compares the texts without their titles, because a title names the node. */
const isSameFault = (a: HealthProblem, b: HealthProblem): boolean =>
  a.rule === b.rule && a.advice === b.advice && a.text.slice(a.title.length) === b.text.slice(b.title.length);
const isNodeLoss = ({ rule }: HealthProblem): boolean => rule.topic === 'lost';
/** A certificate problem may last for weeks, and says nothing about the tasks of its service. */
const isCertificateProblem = ({ rule }: HealthProblem): boolean => rule.topic === 'https';

/** Returns the scopes in which a service may have undeclared dependencies: itself, its stack and its networks. */
function listScopes({ id, spec }: Service): string[] {
  const stack = spec.labels[STACK_LABEL];
  const networks = spec.task_template.networks.map(({ target }) => `network/${target}`);
  return [`service/${id}`, ...(stack === undefined ? [] : [`stack/${stack}`]), ...networks];
}
