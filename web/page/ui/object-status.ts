/**
 * The status colour ("tone") and label ("word") of services, nodes and tasks. Problems come from the health rules in
 * model/health, which report them in groups with a common cause. A service's `up` counts its tasks that run and get
 * traffic, or a job's completed tasks, out of `wanted`.
 */
import type { NodeSummary, TaskDisplayPhase, ServiceSummary } from '../../protocol/picture.js';
import {
  listNodeTasks,
  listServiceTasks,
  listProblemGroups,
  listNodeProblemGroups,
  type ProblemSubjectKind,
  type ReportedProblemGroup,
} from '../link/cluster.js';
import type { DisplayStatus, StatusTone } from './tone.js';

export const getProblemTone = ({ severity }: ReportedProblemGroup): StatusTone =>
  severity === 'critical' ? 'bad' : 'warn';

/** The status label for each health rule, by the rule's code. */
export const RULE_LABELS: Record<string, string> = {
  clock_wrong: 'Clock wrong',
  node_down: 'Down',
  nodes_silent: 'Not responding',
  node_unreachable: 'Unreachable',
  manager_unreachable: 'Unreachable',
  runtime_unavailable: 'Runtime down',
  engine_rules_missing: 'Firewall flushed',
  route_diverted: 'Traffic diverted',
  firewall_refused: 'Rules refused',
  network_failed: 'Network failed',
  daemon_failing: 'Daemon fails',
  host_check_failed: 'Check failed',
  former_swarm: 'Old containers',
  journal_damaged: 'Damaged journal',
  node_copied: 'Cloned',
  path_broken: 'Path broken',
  disk_exhausted: 'Disk full',
  log_unlimited: 'Log without limit',
  disk_full: 'Disk nearly full',
  node_notice: 'Disk nearly full',
  drain_blocked: 'Drain blocked',
  memory_full: 'Memory nearly full',
  certificate_overdue: 'Certificate overdue',
  proxy_failed: 'Proxy failed',
  proxy_outdated: 'Proxy outdated',
  proxy_blocked: 'Proxy blocked',
  image_missing: 'Image missing',
  out_of_memory: 'Out of memory',
  oom_kills: 'OOM kills',
  crash_loop: 'Crashing',
  job_failed: 'Failed',
  older_data: 'Older data',
  directory_conflict: 'Directory conflict',
  awaits_data: 'Waits for data',
  no_task: 'Down',
  too_few_tasks: 'Too few tasks',
  update_blocked: 'Update blocked',
  task_pending: 'Unschedulable',
  most_requests_fail: 'Requests fail',
  some_requests_fail: 'Some requests fail',
  update_paused: 'Update paused',
  update_rolled_back: 'Rolled back',
  site_certificate_expired: 'Certificate expired',
  site_certificate_overdue: 'Certificate overdue',
  site_certificate_missing: 'No certificate',
  deploy_failed: 'Deploy failed',
  deploy_faulty: 'Faulty release',
  deploy_half_aborted: 'Partly rolled back',
  deploy_rolled_back: 'Rolled back',
  commit_failed: 'Commit failed',
  commit_awaits_consent: 'Waits for consent',
  commit_waits: 'Commit waits',
  branch_unreachable: 'Cannot fetch',
  restore_unfinished: 'Restore failed',
  volume_unanswered: 'Waits for nodes',
  volume_replaced: 'Latest data missing',
  volume_missing: 'Data missing',
  failover_blocked: 'Cannot fail over',
  database_unprotected: 'Unprotected',
  logical_slots_at_risk: 'Slots at risk',
  stale_copies: 'Old copies',
  volume_shadowed: 'Wrong mount path',
  volume_bypassed: 'Data not in use',
  volume_split: 'Split',
  volume_restored: 'Restored',
  volume_copy_left: 'Split',
  restore_failed: 'Restore failed',
  backup_damaged: 'Backup damaged',
  backup_gap: 'Gap in backups',
  backup_base_missing: 'No base backup',
  database_replaced: 'Database replaced',
  backup_log_behind: 'WAL archive behind',
  backup_suspect: 'Backup suspect',
  backup_partial: 'Backup partial',
  backup_failed: 'Backup failed',
  backup_removed: 'Backup removed',
  backup_overdue: 'Backup overdue',
  restore_test_failed: 'Test failed',
  restore_test_overdue: 'Test overdue',
  backup_password_shared: 'Password shared',
  network_overlap: 'Subnet overlaps',
  network_full: 'Nearly full',
  dns_stale: 'Stale DNS record',
  dns_denied: 'Credential refused',
  dns_failing: 'Provider failing',
  dns_name_failed: 'DNS update failed',
};

/** Returns the status for the object's most severe problem, or undefined if it has no problem. */
export function findProblemStatus(
  kind: ProblemSubjectKind,
  name: string,
  groups = listProblemGroups(kind, name),
): DisplayStatus | undefined {
  const [group] = groups;
  const rule = group?.problems.find(({ labels }) => labels[kind] === name)?.rule ?? '';
  return group && { tone: getProblemTone(group), word: RULE_LABELS[rule] ?? 'Needs attention' };
}

/** Like `findProblemStatus`, but considers only some rules, such as those about a node's disks. */
export function findProblemStatusByRule(
  kind: ProblemSubjectKind,
  name: string,
  isRelevantRule: (rule: string) => boolean,
): DisplayStatus | undefined {
  const groups = listProblemGroups(kind, name).flatMap((group) => {
    const problems = group.problems.filter(({ rule, labels }) => labels[kind] === name && isRelevantRule(rule));
    return problems.length > 0 ? { ...group, problems } : [];
  });
  return findProblemStatus(kind, name, groups);
}

const ACTIVITY_STATUSES: Record<ServiceSummary['activity'], DisplayStatus | undefined> = {
  none: undefined,
  stopped: { tone: 'idle', word: 'Stopped' },
  updating: { tone: 'busy', word: 'Updating' },
  rolling_back: { tone: 'busy', word: 'Rolling back' },
  paused: { tone: 'warn', word: 'Update paused' },
  canary: { tone: 'busy', word: 'Trying canaries' },
};

export const isJob = ({ mode }: Pick<ServiceSummary, 'mode'>): boolean => mode.endsWith('_job');

export function getServiceStatus(service: ServiceSummary): DisplayStatus {
  const { name, activity, up, wanted } = service;
  const problemOrActivityStatus = findProblemStatus('service', name) ?? ACTIVITY_STATUSES[activity];
  if (problemOrActivityStatus) return problemOrActivityStatus;
  if (isJob(service)) return getJobStatus(service);
  if (up < wanted) return TASK_PHASE_STATUSES.starting;
  return wanted === 0 ? { tone: 'idle', word: 'No tasks' } : TASK_PHASE_STATUSES.running;
}

function getJobStatus({ id, up, wanted }: ServiceSummary): DisplayStatus {
  if (wanted > 0 && up >= wanted) return TASK_PHASE_STATUSES.done;
  return listServiceTasks(id).length > 0 ? { tone: 'busy', word: 'Working' } : { tone: 'idle', word: 'Not done yet' };
}

export function getNodeStatus(node: NodeSummary): DisplayStatus {
  const { id, name, isUp, availability } = node;
  const problemStatus = findProblemStatus('node', name, listNodeProblemGroups(node));
  if (problemStatus) return problemStatus;
  // A node that is down without a reported problem has left the cluster, or was drained before.
  if (!isUp) return { tone: 'idle', word: 'Down' };
  if (availability === 'active') return { tone: 'good', word: 'Ready' };
  if (availability === 'pause') return { tone: 'idle', word: 'Paused' };
  const hasTasksLeft = listNodeTasks(id).some(({ phase }) => phase !== 'done' && phase !== 'failed');
  return hasTasksLeft ? { tone: 'busy', word: 'Draining' } : { tone: 'idle', word: 'Drained' };
}

export const TASK_PHASE_STATUSES: Record<TaskDisplayPhase, DisplayStatus> = {
  running: { tone: 'good', word: 'Running' },
  starting: { tone: 'busy', word: 'Starting' },
  waiting: { tone: 'warn', word: 'Waiting' },
  unready: { tone: 'warn', word: 'Not ready' },
  draining: { tone: 'idle', word: 'Draining' },
  stopping: { tone: 'idle', word: 'Stopping' },
  done: { tone: 'idle', word: 'Done' },
  failed: { tone: 'bad', word: 'Failed' },
  lost: { tone: 'bad', word: 'Node down' },
};

const TONE_RANKS: Record<StatusTone, number> = { bad: 0, warn: 1, busy: 2, good: 3, idle: 4 };

/** Sorts the statuses that most need attention first. */
export const compareByUrgency = (a: { tone: StatusTone }, b: { tone: StatusTone }): number =>
  TONE_RANKS[a.tone] - TONE_RANKS[b.tone];
