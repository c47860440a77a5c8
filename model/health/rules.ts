/**
 * The table of all health rules, which feed alerts and `swarm status`. A new rule needs a function, a row here, and a
 * description in catalog.ts.
 *
 * Rules with the same `topic` are stages of one problem. `waits` is how long a problem must last before an alert, in
 * multiples of the alert delay. Within a table, and from table to table, the most informative rule comes first: its
 * problem leads the alert.
 */
import { groupBy } from '../../lib/group-by.js';
import { eachInSteps, mapInSteps, type Steps } from '../../lib/slices.js';
import type { BackupTarget, DnsZone, Network, Node, Volume } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { nodeName } from '../node/name.js';
import { deployedStacks } from '../revision/stack-history.js';
import { stackBackupProblems } from '../stack/backup-health.js';
import { managersBackupProblems, volumeBackupProblems } from '../volume/backup-health.js';
import { namesIn, volumeRef } from '../volume/refs.js';
import { isStandby } from '../volume/standby.js';
import { backupRule, type BackupState } from './backups.js';
import { findBlockedUpdate } from './blocked-update.js';
import { clockWrong } from './clocks.js';
import { findDirectoryConflict, findOlderDataWait } from './directories.js';
import { diskExhausted, diskFull, logUnlimited, nodeNotice } from './disks.js';
import { dnsDenied, dnsFailing, dnsNameFailed, dnsStale } from './dns.js';
import { drainBlocked } from './drains.js';
import { hostFault } from './host-faults.js';
import { imageMissing } from './images.js';
import { networkFull, networkUses, type NetworkUse } from './networks.js';
import {
  certificateOverdue,
  findMostSilent,
  managerUnreachable,
  memoryFull,
  nodeCopied,
  nodeDown,
  nodeUnreachable,
} from './nodes.js';
import { problemKeyOf } from './occasions.js';
import { oomKills } from './oom-kills.js';
import { pathBroken } from './paths.js';
import type { Facts, Problem, Rule, Subject } from './problem.js';
import { findBlockedProxy, proxyRule } from './proxies.js';
import { isOfRehearsal } from './rehearsals.js';
import {
  deployFailed,
  deployFaulty,
  deployHalfAborted,
  deployRolledBack,
  updatePaused,
  updateRolledBack,
  type StackState,
} from './releases.js';
import { MOST_FAIL, requestsFail, SOME_FAIL } from './requests.js';
import { sharedPassword } from './shared-password.js';
import { siteCertificateRule as site } from './site-certificates.js';
import { stateOf, type ServiceState } from './slots.js';
import { databaseUnprotected, failoverBlocked, logicalSlotsAtRisk, staleCopiesPiledUp } from './standby.js';
import { networkOverlap, subnetOverlaps, type Overlap } from './subnet-overlaps.js';
import { awaitsData, crashLoop, jobFailed, noTask, outOfMemory, taskPending, tooFewTasks } from './tasks.js';
import { doubtRule, preciousSplit, shadowedVolume } from './volumes.js';

const NODE_RULES = [
  { code: 'clock_wrong', topic: 'clock', severity: 'warning', waits: 4, find: clockWrong },
  { code: 'node_down', topic: 'lost', severity: 'critical', waits: 1, find: nodeDown },
  { code: 'nodes_silent', topic: 'lost', severity: 'critical', waits: 1, find: findMostSilent },
  { code: 'manager_unreachable', topic: 'lost', severity: 'critical', waits: 1, find: managerUnreachable },
  {
    code: 'runtime_unavailable',
    topic: 'runtime',
    severity: 'critical',
    waits: 1,
    find: hostFault('runtime_unavailable'),
  },
  {
    code: 'engine_rules_missing',
    topic: 'engine',
    severity: 'critical',
    waits: 1,
    find: hostFault('engine_rules_missing'),
  },
  { code: 'route_diverted', topic: 'routing', severity: 'critical', waits: 1, find: hostFault('route_diverted') },
  { code: 'firewall_refused', topic: 'firewall', severity: 'warning', waits: 1, find: hostFault('firewall_refused') },
  { code: 'network_failed', topic: 'networks', severity: 'warning', waits: 4, find: hostFault('network_failed') },
  { code: 'daemon_failing', topic: 'daemon', severity: 'warning', waits: 4, find: hostFault('daemon_failing') },
  { code: 'host_check_failed', topic: 'host', severity: 'warning', waits: 20, find: hostFault('host_check_failed') },
  { code: 'node_copied', topic: 'clone', severity: 'warning', waits: 4, find: nodeCopied },
  { code: 'path_broken', topic: 'paths', severity: 'critical', waits: 1, find: pathBroken },
  { code: 'node_unreachable', topic: 'link', severity: 'warning', waits: 4, find: nodeUnreachable },
  { code: 'proxy_failed', topic: 'proxy', severity: 'critical', waits: 2, find: proxyRule('failed') },
  { code: 'proxy_outdated', topic: 'proxy', severity: 'warning', waits: 4, find: proxyRule('outdated') },
  { code: 'proxy_blocked', topic: 'visitors', severity: 'warning', waits: 4, find: findBlockedProxy },
  { code: 'disk_exhausted', topic: 'disk', severity: 'critical', waits: 0, find: diskExhausted },
  { code: 'disk_full', topic: 'disk', severity: 'warning', waits: 20, find: diskFull },
  { code: 'log_unlimited', topic: 'disk', severity: 'warning', waits: 20, find: logUnlimited },
  { code: 'node_notice', topic: 'disk', severity: 'warning', waits: 20, find: nodeNotice },
  { code: 'memory_full', topic: 'memory', severity: 'warning', waits: 20, find: memoryFull },
  { code: 'certificate_overdue', topic: 'certificate', severity: 'warning', waits: 20, find: certificateOverdue },
  { code: 'drain_blocked', topic: 'drain', severity: 'warning', waits: 10, find: drainBlocked },
] as const satisfies readonly Rule<Node>[];

const SERVICE_RULES = [
  { code: 'image_missing', topic: 'image', severity: 'warning', waits: 4, find: imageMissing },
  { code: 'out_of_memory', topic: 'failures', severity: 'critical', waits: 1, find: outOfMemory },
  { code: 'crash_loop', topic: 'failures', severity: 'critical', waits: 1, find: crashLoop },
  { code: 'job_failed', topic: 'failures', severity: 'warning', waits: 1, find: jobFailed },
  { code: 'older_data', topic: 'tasks', severity: 'critical', waits: 1, find: findOlderDataWait },
  { code: 'directory_conflict', topic: 'tasks', severity: 'critical', waits: 1, find: findDirectoryConflict },
  { code: 'awaits_data', topic: 'tasks', severity: 'critical', waits: 1, find: awaitsData },
  { code: 'no_task', topic: 'tasks', severity: 'critical', waits: 1, find: noTask },
  { code: 'too_few_tasks', topic: 'tasks', severity: 'warning', waits: 4, find: tooFewTasks },
  { code: 'update_blocked', topic: 'tasks', severity: 'warning', waits: 4, find: findBlockedUpdate },
  { code: 'task_pending', topic: 'tasks', severity: 'warning', waits: 10, find: taskPending },
  { code: 'oom_kills', topic: 'memory', severity: 'warning', waits: 1, find: oomKills },
  { code: 'update_paused', topic: 'update', severity: 'critical', waits: 1, find: updatePaused },
  { code: 'update_rolled_back', topic: 'update', severity: 'warning', waits: 1, find: updateRolledBack },
  { code: 'most_requests_fail', topic: 'requests', severity: 'critical', waits: 2, find: requestsFail(MOST_FAIL) },
  { code: 'some_requests_fail', topic: 'requests', severity: 'warning', waits: 4, find: requestsFail(SOME_FAIL) },
  { code: 'site_certificate_expired', topic: 'https', severity: 'critical', waits: 1, find: site('expired') },
  { code: 'site_certificate_overdue', topic: 'https', severity: 'warning', waits: 20, find: site('overdue') },
  { code: 'site_certificate_missing', topic: 'https', severity: 'warning', waits: 20, find: site('pending') },
] as const satisfies readonly Rule<ServiceState>[];

const STACK_RULES = [
  { code: 'deploy_failed', topic: 'deploy', severity: 'critical', waits: 1, find: deployFailed },
  { code: 'deploy_faulty', topic: 'deploy', severity: 'warning', waits: 1, find: deployFaulty },
  { code: 'deploy_half_aborted', topic: 'deploy', severity: 'warning', waits: 1, find: deployHalfAborted },
  { code: 'deploy_rolled_back', topic: 'deploy', severity: 'warning', waits: 1, find: deployRolledBack },
] as const satisfies readonly Rule<StackState>[];

const VOLUME_RULES = [
  { code: 'volume_unanswered', topic: 'data', severity: 'critical', waits: 1, find: doubtRule('unanswered') },
  { code: 'volume_missing', topic: 'data', severity: 'critical', waits: 1, find: doubtRule('missing') },
  { code: 'volume_bypassed', topic: 'data', severity: 'critical', waits: 1, find: doubtRule('bypassed') },
  { code: 'volume_split', topic: 'split', severity: 'critical', waits: 1, find: preciousSplit },
  { code: 'failover_blocked', topic: 'standby', severity: 'critical', waits: 1, find: failoverBlocked },
  { code: 'database_unprotected', topic: 'standby', severity: 'warning', waits: 10, find: databaseUnprotected },
  { code: 'logical_slots_at_risk', topic: 'slots', severity: 'warning', waits: 10, find: logicalSlotsAtRisk },
  { code: 'stale_copies', topic: 'stale', severity: 'warning', waits: 10, find: staleCopiesPiledUp },
  { code: 'volume_shadowed', topic: 'mount', severity: 'warning', waits: 1, find: shadowedVolume },
  { code: 'volume_copy_left', topic: 'split', severity: 'warning', waits: 1, find: doubtRule('split') },
] as const satisfies readonly Rule<Volume>[];

const BACKUP_RULES = [
  { code: 'restore_failed', topic: 'restore', severity: 'critical', waits: 1, find: backupRule('not restored') },
  { code: 'backup_damaged', topic: 'damage', severity: 'critical', waits: 1, find: backupRule('damaged') },
  { code: 'database_replaced', topic: 'database', severity: 'critical', waits: 0, find: backupRule('replaced') },
  { code: 'backup_gap', topic: 'gap', severity: 'warning', waits: 0, find: backupRule('gap') },
  { code: 'backup_base_missing', topic: 'gap', severity: 'warning', waits: 20, find: backupRule('no base') },
  { code: 'backup_log_behind', topic: 'log', severity: 'warning', waits: 1, find: backupRule('log not stored') },
  { code: 'backup_suspect', topic: 'size', severity: 'warning', waits: 1, find: backupRule('suspect') },
  { code: 'backup_failed', topic: 'backup', severity: 'warning', waits: 1, find: backupRule('failed') },
  { code: 'backup_overdue', topic: 'backup', severity: 'warning', waits: 1, find: backupRule('overdue') },
  { code: 'restore_test_failed', topic: 'test', severity: 'warning', waits: 1, find: backupRule('test failed') },
  { code: 'restore_test_overdue', topic: 'test', severity: 'warning', waits: 1, find: backupRule('test overdue') },
] as const satisfies readonly Rule<BackupState>[];

const TARGET_RULES = [
  { code: 'backup_password_shared', topic: 'password', severity: 'warning', waits: 20, find: sharedPassword },
] as const satisfies readonly Rule<BackupTarget>[];

const NETWORK_RULES = [
  { code: 'network_full', topic: 'addresses', severity: 'warning', waits: 20, find: networkFull },
] as const satisfies readonly Rule<NetworkUse>[];

const OVERLAP_RULES = [
  { code: 'network_overlap', topic: 'subnet', severity: 'warning', waits: 20, find: networkOverlap },
] as const satisfies readonly Rule<Overlap>[];

const DNS_RULES = [
  { code: 'dns_stale', topic: 'provider', severity: 'critical', waits: 1, find: dnsStale },
  { code: 'dns_denied', topic: 'provider', severity: 'warning', waits: 4, find: dnsDenied },
  { code: 'dns_failing', topic: 'provider', severity: 'warning', waits: 20, find: dnsFailing },
  { code: 'dns_name_failed', topic: 'names', severity: 'warning', waits: 20, find: dnsNameFailed },
] as const satisfies readonly Rule<DnsZone>[];

export const RULES = {
  nodes: NODE_RULES,
  services: SERVICE_RULES,
  stacks: STACK_RULES,
  volumes: VOLUME_RULES,
  backups: [...BACKUP_RULES, ...TARGET_RULES],
  networks: [...NETWORK_RULES, ...OVERLAP_RULES],
  dns: DNS_RULES,
};

export interface Survey {
  /** In the order of the rules. */
  problems: Problem[];
  /** By service id. The stacks are keyed by name. */
  services: ReadonlyMap<string, ServiceState>;
  stacks: ReadonlyMap<string, StackState>;
}

const subjectOfNetwork = ({ id, spec }: Network): Subject => ({ kind: 'network', id, name: spec.name });
const subjectOfTarget = ({ id, spec }: BackupTarget): Subject => ({ kind: 'backup_target', id, name: spec.name });

/**
 * Runs all rules. The generator yields between steps, so each subject is evaluated in the state that it has at its
 * step.
 */
export function* survey(facts: Facts): Steps<Survey> {
  const { view, now } = facts;
  // A service must be read in the same step as its tasks.
  const states = yield* mapInSteps(view.services.values(), ({ id }) => {
    const service = view.services.get(id);
    return service && stateOf(service, facts);
  });
  const services = states.filter((state) => state !== undefined);
  const members = groupBy(view.services.values(), ({ spec }) => spec.labels[STACK_LABEL]);
  const stacks = yield* mapInSteps(deployedStacks(view.stackRevisions), (name): StackState => ({
    name,
    history: view.stackRevisions.byStack(name),
    services: members.get(name) ?? [],
  }));
  const volumes = yield* mapInSteps(view.volumes.values(), (volume) => ({
    subject: { kind: 'volume', id: volume.id, name: volume.id } as const,
    of: `volume ${volume.id}`,
    problems: volumeBackupProblems(
      volume,
      now,
      volumeRef(volume, [...view.volumes.byName(volume.name)], namesIn(view)),
    ),
    changedAt: volume.updated_at,
  }));
  const sets = yield* mapInSteps(view.stackBackups.values(), (record) => ({
    subject: { kind: 'stack', id: record.id, name: record.id } as const,
    of: `stack ${record.id}`,
    problems: stackBackupProblems(record, members.get(record.id) ?? [], now),
    changedAt: record.updated_at,
  }));
  const targets = [...view.backupTargets.values()].map((target) => ({
    subject: subjectOfTarget(target),
    of: `the managers to ${target.spec.name}`,
    problems: managersBackupProblems(target, now),
    changedAt: target.updated_at,
  }));
  const problems: Problem[] = [];
  function* apply<About>(
    rules: readonly Rule<About>[],
    all: readonly About[],
    subjectOf: (about: About) => Subject,
  ): Steps {
    for (const rule of rules) {
      yield* eachInSteps(all, (about) => {
        const finding = rule.find(about, facts);
        if (!finding) return;
        const subject = subjectOf(about);
        if (isOfRehearsal(subject, view)) return;
        const key = problemKeyOf(subject, rule, facts);
        const since = Math.min(finding.since, facts.sinceOf?.({ key, rule }) ?? now, now);
        problems.push({ ...finding, since, rule, subject, key });
      });
    }
  }
  yield* apply(NODE_RULES, [...view.nodes.values()], (node) => ({ kind: 'node', id: node.id, name: nodeName(node) }));
  // A standby database that does not run is not an outage. The rules for its volume report it.
  const judged = services.filter(({ service }) => !isStandby(service.spec.labels));
  yield* apply(SERVICE_RULES, judged, ({ service: { id, spec } }) => ({ kind: 'service', id, name: spec.name }));
  yield* apply(STACK_RULES, stacks, ({ name }) => ({ kind: 'stack', id: name, name }));
  yield* apply(VOLUME_RULES, [...view.volumes.values()], ({ id }) => ({ kind: 'volume', id, name: id }));
  yield* apply<BackupState & { subject: Subject }>(
    BACKUP_RULES,
    [...sets, ...volumes, ...targets],
    ({ subject }) => subject,
  );
  yield* apply(TARGET_RULES, [...view.backupTargets.values()], subjectOfTarget);
  const networks = yield* networkUses(view);
  yield* apply(NETWORK_RULES, networks, ({ network }) => subjectOfNetwork(network));
  yield* apply(OVERLAP_RULES, yield* subnetOverlaps(view), ({ network }) => subjectOfNetwork(network));
  yield* apply(DNS_RULES, [...view.dnsZones.values()], ({ id, spec }) => ({ kind: 'dns_zone', id, name: spec.name }));
  return {
    problems,
    services: new Map(services.map((state) => [state.service.id, state])),
    stacks: new Map(stacks.map((stack) => [stack.name, stack])),
  };
}
