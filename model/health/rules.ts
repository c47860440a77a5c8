/**
 * The table of all health rules, which feed alerts and `swarm status`. A new rule needs a function, a row here, and a
 * description in catalog.ts, which says what each code means.
 *
 * Rules with the same `topic` are stages of one problem. A "fault" is a problem that a node reports about itself.
 * `waits` is how long a problem must last before an alert, in multiples of the alert delay. Within a table, and from
 * table to table, the most informative rule comes first: its problem gives the alert its title.
 */
import { forEachInSteps, mapInSteps, type PausableWork } from '../../lib/slices.js';
import type { BackupTarget, DnsZone, Network, Node, StackFollow, Volume } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { getNodeName } from '../node/name.js';
import { listDeployedStacks } from '../revision/stack-history.js';
import { listStackBackupProblems, listUnfinishedRestoreProblems } from '../stack/backup-health.js';
import { listManagersBackupProblems, listVolumeBackupProblems } from '../volume/backup-health.js';
import { createNodeNameLookup, formatVolumeRef } from '../volume/refs.js';
import { getServedRoutes } from '../route/hosts.js';
import { isUpdating } from '../service/update-state.js';
import { isStandby } from '../volume/standby.js';
import { createBackupRule, type BackupHealthInput } from './backups.js';
import { findBlockedUpdate } from './blocked-update.js';
import { findWrongClock } from './clocks.js';
import { findDirectoryConflict, findOlderDataWait } from './directories.js';
import { findExhaustedDisk, findNearlyFullDisk, findUnlimitedLog, findNodeNotice } from './disks.js';
import { findDnsDenied, findDnsFailing, findFailedDnsNames, findStaleDnsAddresses } from './dns.js';
import { findBlockedDrain } from './drains.js';
import { findMissingEncryption } from './encryption.js';
import { findCommitAwaitingConsent, findFailedCommit, findUnreachableBranch, findWaitingCommit } from './follows.js';
import { createFaultRule } from './host-faults.js';
import { findMissingImage } from './images.js';
import { findFullNetwork, computeAddressUsage, type NetworkAddressUsage } from './networks.js';
import {
  findOverdueCertificate,
  findSilentMajority,
  findUnreachableManager,
  findFullMemory,
  findClonedNode,
  findNodeDown,
  findUnreachableNode,
} from './nodes.js';
import { buildProblemKey } from './change-keys.js';
import { findOomKills } from './oom-kills.js';
import { findBrokenPaths } from './paths.js';
import type { HealthContext, HealthProblem, HealthRule, HealthSubject } from './problem.js';
import { findBlockedProxy, createProxyRule } from './proxies.js';
import { belongsToRestoreTest } from './restore-tests.js';
import {
  findFailedDeploy,
  findFaultyDeploy,
  findHalfAbortedDeploy,
  findRolledBackDeploy,
  findPausedUpdate,
  findRolledBackUpdate,
  type StackHealthInput,
} from './releases.js';
import { MOST_FAIL_RATE, createErrorRateRule } from './requests.js';
import { findSharedPassword } from './shared-password.js';
import { createCertificateRule } from './site-certificates.js';
import { assessServiceHealth, type ServiceHealth } from './slots.js';
import {
  findUnprotectedDatabase,
  findBlockedFailover,
  findLogicalSlotsAtRisk,
  findExcessStaleCopies,
} from './standby.js';
import { SOME_FAIL_RATE } from './stop-errors.js';
import { buildOverlapFinding, findSubnetOverlaps, type HostRouteOverlap } from './subnet-overlaps.js';
import {
  findDataWait,
  findCrashLoop,
  findFailedJob,
  findServiceDown,
  findOutOfMemory,
  findPendingTasks,
  findTooFewTasks,
} from './tasks.js';
import { createDataLocationRule, findCriticalSplit, findRecentRestore, findShadowedVolume } from './volumes.js';

/** `path_broken` is about the network path between two nodes, and "the proxy" is a node's HTTP reverse proxy. */
const NODE_RULES = [
  { code: 'clock_wrong', topic: 'clock', severity: 'warning', waits: 4, find: findWrongClock },
  { code: 'node_down', topic: 'lost', severity: 'critical', waits: 1, find: findNodeDown },
  { code: 'nodes_silent', topic: 'lost', severity: 'critical', waits: 1, find: findSilentMajority },
  { code: 'manager_unreachable', topic: 'lost', severity: 'critical', waits: 1, find: findUnreachableManager },
  {
    code: 'runtime_unavailable',
    topic: 'runtime',
    severity: 'critical',
    waits: 1,
    find: createFaultRule('runtime_unavailable'),
  },
  {
    code: 'engine_rules_missing',
    topic: 'engine',
    severity: 'critical',
    waits: 1,
    find: createFaultRule('engine_rules_missing'),
  },
  { code: 'route_diverted', topic: 'routing', severity: 'critical', waits: 1, find: createFaultRule('route_diverted') },
  {
    code: 'firewall_refused',
    topic: 'firewall',
    severity: 'warning',
    waits: 1,
    find: createFaultRule('firewall_refused'),
  },
  {
    code: 'network_failed',
    topic: 'networks',
    severity: 'warning',
    waits: 4,
    find: (node, context) => createFaultRule('network_failed')(node, context) ?? findMissingEncryption(node, context),
  },
  { code: 'daemon_failing', topic: 'daemon', severity: 'warning', waits: 4, find: createFaultRule('daemon_failing') },
  {
    code: 'host_check_failed',
    topic: 'host',
    severity: 'warning',
    waits: 20,
    find: createFaultRule('host_check_failed'),
  },
  { code: 'former_swarm', topic: 'leftovers', severity: 'warning', waits: 4, find: createFaultRule('former_swarm') },
  {
    code: 'journal_damaged',
    topic: 'journal',
    severity: 'warning',
    waits: 1,
    find: createFaultRule('journal_damaged'),
  },
  { code: 'node_copied', topic: 'clone', severity: 'warning', waits: 4, find: findClonedNode },
  { code: 'path_broken', topic: 'paths', severity: 'critical', waits: 1, find: findBrokenPaths },
  { code: 'node_unreachable', topic: 'link', severity: 'warning', waits: 4, find: findUnreachableNode },
  { code: 'proxy_failed', topic: 'proxy', severity: 'critical', waits: 2, find: createProxyRule('failed') },
  { code: 'proxy_outdated', topic: 'proxy', severity: 'warning', waits: 4, find: createProxyRule('outdated') },
  { code: 'proxy_blocked', topic: 'visitors', severity: 'warning', waits: 4, find: findBlockedProxy },
  { code: 'disk_exhausted', topic: 'disk', severity: 'critical', waits: 0, find: findExhaustedDisk },
  { code: 'disk_full', topic: 'disk', severity: 'warning', waits: 20, find: findNearlyFullDisk },
  { code: 'log_unlimited', topic: 'disk', severity: 'warning', waits: 20, find: findUnlimitedLog },
  { code: 'node_notice', topic: 'disk', severity: 'warning', waits: 20, find: findNodeNotice },
  { code: 'memory_full', topic: 'memory', severity: 'warning', waits: 20, find: findFullMemory },
  { code: 'certificate_overdue', topic: 'certificate', severity: 'warning', waits: 20, find: findOverdueCertificate },
  { code: 'drain_blocked', topic: 'drain', severity: 'warning', waits: 10, find: findBlockedDrain },
] as const satisfies readonly HealthRule<Node>[];

const SERVICE_RULES = [
  { code: 'image_missing', topic: 'image', severity: 'warning', waits: 4, find: findMissingImage },
  { code: 'out_of_memory', topic: 'failures', severity: 'critical', waits: 1, find: findOutOfMemory },
  { code: 'crash_loop', topic: 'failures', severity: 'critical', waits: 1, find: findCrashLoop },
  { code: 'job_failed', topic: 'failures', severity: 'warning', waits: 1, find: findFailedJob },
  { code: 'older_data', topic: 'tasks', severity: 'critical', waits: 1, find: findOlderDataWait },
  { code: 'directory_conflict', topic: 'tasks', severity: 'critical', waits: 1, find: findDirectoryConflict },
  { code: 'awaits_data', topic: 'tasks', severity: 'critical', waits: 1, find: findDataWait },
  { code: 'no_task', topic: 'tasks', severity: 'critical', waits: 1, find: findServiceDown },
  { code: 'too_few_tasks', topic: 'tasks', severity: 'warning', waits: 4, find: findTooFewTasks },
  { code: 'update_blocked', topic: 'tasks', severity: 'warning', waits: 4, find: findBlockedUpdate },
  { code: 'task_pending', topic: 'tasks', severity: 'warning', waits: 10, find: findPendingTasks },
  { code: 'oom_kills', topic: 'memory', severity: 'warning', waits: 1, find: findOomKills },
  { code: 'update_paused', topic: 'update', severity: 'critical', waits: 1, find: findPausedUpdate },
  { code: 'update_rolled_back', topic: 'update', severity: 'warning', waits: 1, find: findRolledBackUpdate },
  {
    code: 'most_requests_fail',
    topic: 'requests',
    severity: 'critical',
    waits: 2,
    find: createErrorRateRule(MOST_FAIL_RATE),
  },
  {
    code: 'some_requests_fail',
    topic: 'requests',
    severity: 'warning',
    waits: 4,
    find: createErrorRateRule(SOME_FAIL_RATE),
  },
  {
    code: 'site_certificate_expired',
    topic: 'https',
    severity: 'critical',
    waits: 1,
    find: createCertificateRule('expired'),
  },
  {
    code: 'site_certificate_overdue',
    topic: 'https',
    severity: 'warning',
    waits: 20,
    find: createCertificateRule('overdue'),
  },
  {
    code: 'site_certificate_missing',
    topic: 'https',
    severity: 'warning',
    waits: 20,
    find: createCertificateRule('pending'),
  },
] as const satisfies readonly HealthRule<ServiceHealth>[];

/**
 * A deploy is "faulty" if it has started, but its tasks crash or answer with errors. It is "half aborted" if only some
 * of its services were rolled back.
 */
const STACK_RULES = [
  { code: 'deploy_failed', topic: 'deploy', severity: 'critical', waits: 1, find: findFailedDeploy },
  { code: 'deploy_faulty', topic: 'deploy', severity: 'warning', waits: 1, find: findFaultyDeploy },
  { code: 'deploy_half_aborted', topic: 'deploy', severity: 'warning', waits: 1, find: findHalfAbortedDeploy },
  { code: 'deploy_rolled_back', topic: 'deploy', severity: 'warning', waits: 1, find: findRolledBackDeploy },
] as const satisfies readonly HealthRule<StackHealthInput>[];

const FOLLOW_RULES = [
  { code: 'commit_failed', topic: 'commit', severity: 'warning', waits: 1, find: findFailedCommit },
  { code: 'commit_awaits_consent', topic: 'consent', severity: 'warning', waits: 0, find: findCommitAwaitingConsent },
  { code: 'commit_waits', topic: 'wait', severity: 'warning', waits: 1, find: findWaitingCommit },
  { code: 'branch_unreachable', topic: 'branch', severity: 'warning', waits: 30, find: findUnreachableBranch },
] as const satisfies readonly HealthRule<StackFollow>[];

/**
 * A local volume can have copies on several nodes, and tasks use one of them. These rules report that a node which may
 * have newer data has not answered ('unanswered'), that the data is 'missing', that all tasks use other copies
 * ('bypassed'), or that another copy may have data that the copy in use lacks ('split'). A volume is shadowed if a
 * VOLUME of the image takes the data that is meant for it.
 */
const VOLUME_RULES = [
  {
    code: 'volume_unanswered',
    topic: 'data',
    severity: 'critical',
    waits: 1,
    find: createDataLocationRule('unanswered'),
  },
  { code: 'volume_replaced', topic: 'data', severity: 'critical', waits: 1, find: createDataLocationRule('replaced') },
  { code: 'volume_missing', topic: 'data', severity: 'critical', waits: 1, find: createDataLocationRule('missing') },
  { code: 'volume_bypassed', topic: 'data', severity: 'critical', waits: 1, find: createDataLocationRule('bypassed') },
  { code: 'volume_split', topic: 'split', severity: 'critical', waits: 1, find: findCriticalSplit },
  { code: 'failover_blocked', topic: 'standby', severity: 'critical', waits: 1, find: findBlockedFailover },
  { code: 'database_unprotected', topic: 'standby', severity: 'warning', waits: 10, find: findUnprotectedDatabase },
  { code: 'logical_slots_at_risk', topic: 'slots', severity: 'warning', waits: 10, find: findLogicalSlotsAtRisk },
  { code: 'stale_copies', topic: 'stale', severity: 'warning', waits: 10, find: findExcessStaleCopies },
  { code: 'volume_shadowed', topic: 'mount', severity: 'warning', waits: 1, find: findShadowedVolume },
  { code: 'volume_restored', topic: 'restored', severity: 'warning', waits: 0, find: findRecentRestore },
  { code: 'volume_copy_left', topic: 'split', severity: 'warning', waits: 1, find: createDataLocationRule('split') },
] as const satisfies readonly HealthRule<Volume>[];

/**
 * A backup is 'suspect' if it is empty or much smaller than the last good one. For PostgreSQL, the "log" is the WAL, a
 * 'gap' is a lost part of it, and 'no base' means that a new base backup is needed.
 */
const BACKUP_RULES = [
  { code: 'restore_failed', topic: 'restore', severity: 'critical', waits: 1, find: createBackupRule('not restored') },
  {
    code: 'restore_unfinished',
    topic: 'restore',
    severity: 'critical',
    waits: 1,
    find: createBackupRule('half restored'),
  },
  { code: 'backup_damaged', topic: 'damage', severity: 'critical', waits: 1, find: createBackupRule('damaged') },
  { code: 'database_replaced', topic: 'database', severity: 'critical', waits: 0, find: createBackupRule('replaced') },
  { code: 'backup_gap', topic: 'gap', severity: 'warning', waits: 0, find: createBackupRule('gap') },
  { code: 'backup_base_missing', topic: 'gap', severity: 'warning', waits: 20, find: createBackupRule('no base') },
  { code: 'backup_log_behind', topic: 'log', severity: 'warning', waits: 1, find: createBackupRule('log not stored') },
  { code: 'backup_suspect', topic: 'size', severity: 'warning', waits: 1, find: createBackupRule('suspect') },
  { code: 'backup_partial', topic: 'partial', severity: 'warning', waits: 1, find: createBackupRule('partial') },
  { code: 'backup_removed', topic: 'backup', severity: 'critical', waits: 0, find: createBackupRule('removed') },
  { code: 'backup_failed', topic: 'backup', severity: 'warning', waits: 1, find: createBackupRule('failed') },
  { code: 'backup_overdue', topic: 'backup', severity: 'warning', waits: 1, find: createBackupRule('overdue') },
  { code: 'restore_test_failed', topic: 'test', severity: 'warning', waits: 1, find: createBackupRule('test failed') },
  {
    code: 'restore_test_overdue',
    topic: 'test',
    severity: 'warning',
    waits: 1,
    find: createBackupRule('test overdue'),
  },
] as const satisfies readonly HealthRule<BackupHealthInput>[];

const TARGET_RULES = [
  { code: 'backup_password_shared', topic: 'password', severity: 'warning', waits: 20, find: findSharedPassword },
] as const satisfies readonly HealthRule<BackupTarget>[];

const NETWORK_RULES = [
  { code: 'network_full', topic: 'addresses', severity: 'warning', waits: 20, find: findFullNetwork },
] as const satisfies readonly HealthRule<NetworkAddressUsage>[];

const OVERLAP_RULES = [
  { code: 'network_overlap', topic: 'subnet', severity: 'warning', waits: 20, find: buildOverlapFinding },
] as const satisfies readonly HealthRule<HostRouteOverlap>[];

const DNS_RULES = [
  { code: 'dns_stale', topic: 'provider', severity: 'critical', waits: 1, find: findStaleDnsAddresses },
  { code: 'dns_denied', topic: 'provider', severity: 'warning', waits: 4, find: findDnsDenied },
  { code: 'dns_failing', topic: 'provider', severity: 'warning', waits: 20, find: findDnsFailing },
  { code: 'dns_name_failed', topic: 'names', severity: 'warning', waits: 20, find: findFailedDnsNames },
] as const satisfies readonly HealthRule<DnsZone>[];

export const HEALTH_RULES = {
  nodes: NODE_RULES,
  services: SERVICE_RULES,
  stacks: [...STACK_RULES, ...FOLLOW_RULES],
  volumes: VOLUME_RULES,
  backups: [...BACKUP_RULES, ...TARGET_RULES],
  networks: [...NETWORK_RULES, ...OVERLAP_RULES],
  dns: DNS_RULES,
};

export interface HealthScan {
  /** In the order of the rules. */
  problems: HealthProblem[];
  /** By service id. The stacks are keyed by name. */
  services: ReadonlyMap<string, ServiceHealth>;
  stacks: ReadonlyMap<string, StackHealthInput>;
}

/**
 * Returns the ids of the services in which only a change of the store can begin a problem. In the others, the timeout
 * of a slot or an update, a certificate's expiry or failing requests can.
 */
export function listSettledServices({ services, problems }: HealthScan): Set<string> {
  const troubled = new Set(problems.map(({ subject }) => subject.id));
  const isSettled = ({ service, slots }: ServiceHealth): boolean =>
    slots.length === 0 && !isUpdating(service) && getServedRoutes(service).length === 0 && !troubled.has(service.id);
  return new Set(
    services
      .values()
      .filter(isSettled)
      .map(({ service }) => service.id),
  );
}

const toNetworkSubject = ({ id, spec }: Network): HealthSubject => ({ kind: 'network', id, name: spec.name });
const toTargetSubject = ({ id, spec }: BackupTarget): HealthSubject => ({ kind: 'backup_target', id, name: spec.name });

/**
 * Runs all rules. The generator yields between steps, so each subject is evaluated in the state that it has at its
 * step. The services in `skipped` get no rules.
 */
export function* runHealthRules(context: HealthContext, skipped?: ReadonlySet<string>): PausableWork<HealthScan> {
  const { view, now } = context;
  // A service must be read in the same step as its tasks.
  const serviceHealths = yield* mapInSteps(view.services.values(), ({ id }) => {
    const service = view.services.get(id);
    return service && assessServiceHealth(service, context);
  });
  const services = serviceHealths.filter((state) => state !== undefined);
  const servicesByStack = Map.groupBy(view.services.values(), ({ spec }) => spec.labels[STACK_LABEL]);
  const stacks = yield* mapInSteps(listDeployedStacks(view.stackRevisions), (name): StackHealthInput => ({
    name,
    history: view.stackRevisions.byStack(name),
    services: servicesByStack.get(name) ?? [],
  }));
  const volumeBackups = yield* mapInSteps(view.volumes.values(), (volume) => ({
    subject: { kind: 'volume', id: volume.id, name: volume.id } as const,
    of: `volume ${volume.id}`,
    problems: listVolumeBackupProblems(
      volume,
      now,
      formatVolumeRef(volume, [...view.volumes.byName(volume.name)], createNodeNameLookup(view)),
    ),
    changedAt: volume.updated_at,
  }));
  const stackBackups = yield* mapInSteps(view.stackBackups.values(), (record) => ({
    subject: { kind: 'stack', id: record.id, name: record.id } as const,
    of: `stack ${record.id}`,
    problems: [
      ...listUnfinishedRestoreProblems(record, servicesByStack.get(record.id) ?? [], view),
      ...listStackBackupProblems(record, servicesByStack.get(record.id) ?? [], now, view.cluster()),
    ],
    changedAt: record.updated_at,
  }));
  const managerBackups = [...view.backupTargets.values()].map((target) => ({
    subject: toTargetSubject(target),
    of: `the managers to ${target.spec.name}`,
    problems: listManagersBackupProblems(target, now),
    changedAt: target.updated_at,
  }));
  const problems: HealthProblem[] = [];
  function* applyRules<Input>(
    rules: readonly HealthRule<Input>[],
    inputs: readonly Input[],
    toSubject: (input: Input) => HealthSubject,
  ): PausableWork {
    // A step for each rule of each subject would cost more than the rules themselves.
    const found: HealthProblem[] = [];
    yield* forEachInSteps(inputs, (input) => {
      for (const rule of rules) {
        const finding = rule.find(input, context);
        if (!finding) continue;
        const subject = toSubject(input);
        if (belongsToRestoreTest(subject, view)) return;
        const key = buildProblemKey(subject, { rule, ...finding }, context);
        const since = Math.min(finding.since, context.findSince?.({ key, rule }) ?? now, now);
        found.push({ ...finding, since, rule, subject, key });
      }
    });
    problems.push(...rules.flatMap((rule) => found.filter((problem) => problem.rule === rule)));
  }
  yield* applyRules(NODE_RULES, [...view.nodes.values()], (node) => ({
    kind: 'node',
    id: node.id,
    name: getNodeName(node),
  }));
  // A standby database that does not run is not an outage. The rules for its volume report it.
  const checkedServices = services.filter(
    ({ service }) => !skipped?.has(service.id) && !isStandby(service.spec.labels),
  );
  yield* applyRules(SERVICE_RULES, checkedServices, ({ service: { id, spec } }) => ({
    kind: 'service',
    id,
    name: spec.name,
  }));
  yield* applyRules(STACK_RULES, stacks, ({ name }) => ({ kind: 'stack', id: name, name }));
  yield* applyRules(FOLLOW_RULES, [...view.stackFollows.values()], ({ id }) => ({ kind: 'stack', id, name: id }));
  yield* applyRules(VOLUME_RULES, [...view.volumes.values()], ({ id }) => ({ kind: 'volume', id, name: id }));
  yield* applyRules<BackupHealthInput & { subject: HealthSubject }>(
    BACKUP_RULES,
    [...stackBackups, ...volumeBackups, ...managerBackups],
    ({ subject }) => subject,
  );
  yield* applyRules(TARGET_RULES, [...view.backupTargets.values()], toTargetSubject);
  const networks = yield* computeAddressUsage(view);
  yield* applyRules(NETWORK_RULES, networks, ({ network }) => toNetworkSubject(network));
  yield* applyRules(OVERLAP_RULES, yield* findSubnetOverlaps(view), ({ network }) => toNetworkSubject(network));
  yield* applyRules(DNS_RULES, [...view.dnsZones.values()], ({ id, spec }) => ({
    kind: 'dns_zone',
    id,
    name: spec.name,
  }));
  return {
    problems,
    services: new Map(services.map((state) => [state.service.id, state])),
    stacks: new Map(stacks.map((stack) => [stack.name, stack])),
  };
}
