/**
 * A description of each health rule, for users who want to know which alerts they can get. In these texts, a node is
 * "silent" if it sends no heartbeats, and a "release" is a deployed version of a stack. `x-standby` gives a PostgreSQL
 * database a standby server. "Project files" are the files that a deploy uploads for services to mount, and a "zone" is
 * a DNS zone.
 */
import { formatSpan } from '../../lib/format.js';
import { limits } from '../../lib/limits.js';
import { NEARLY_FULL_RATIO } from '../usage/disks.js';
import type { DescribedRule } from './described-rule.js';
import { formatPercent } from './nodes.js';
import { MOST_FAIL_RATE } from './requests.js';
import { SOME_FAIL_RATE } from './stop-errors.js';
import { HEALTH_RULES } from './rules.js';
import { START_TIMEOUT_MS } from './slots.js';
import { CRASH_LOOP_MIN, SHORT_LIFE_MS } from './tasks.js';
import type { AlertTimes } from './times.js';

type RuleGroup = keyof typeof HEALTH_RULES;

const DESCRIPTIONS: Record<(typeof HEALTH_RULES)[RuleGroup][number]['code'], string> = {
  clock_wrong: 'the clock of a node differs from the others, or from the dates of their certificates',
  node_down: 'a node does not answer, unless it is a worker that is drained or has left',
  nodes_silent: 'most nodes are silent, so none whose host answers is marked down',
  manager_unreachable: 'the other managers cannot reach a manager',
  runtime_unavailable: 'a node cannot start containers',
  engine_rules_missing: 'the firewall rules of an engine were flushed, so its containers cannot reach outside',
  route_diverted: 'a policy rule of a host, such as that of a VPN, takes the traffic of overlay networks',
  firewall_refused: 'the firewall of a host refuses the rules that overlay networks need',
  network_failed: 'a node cannot set up an overlay network, or its name server',
  daemon_failing: 'swarmd cannot serve its --api, --ui or --metrics, change its role, or update project files',
  host_check_failed: 'a host lacks a program, a module or a setting that a node needs',
  former_swarm: 'containers of a former swarm still run on a host',
  journal_damaged: 'a node has lost records of the volumes and folders that services have written to',
  node_copied: 'a clone of a host claims to be its node, and is refused',
  path_broken: 'a node cannot reach the tasks of another node that is up, or loses large packets to them',
  node_unreachable: 'a node does not answer, but is not marked down yet',
  proxy_failed: 'the proxy of a node has failed',
  proxy_outdated: 'the proxy of a node serves an outdated configuration',
  proxy_blocked: 'the firewall of a node keeps visitors from its proxy',
  disk_exhausted: 'a disk of a node is full',
  disk_full: `a node uses more than ${formatPercent(NEARLY_FULL_RATIO)} of a disk`,
  log_unlimited: 'the log of a task is large, and has no limit',
  node_notice: 'a manager reports that its disk has too little room',
  drain_blocked: 'a task stays on a drained node, since it can run on no other',
  memory_full: `a node uses more than ${formatPercent(NEARLY_FULL_RATIO)} of its memory`,
  certificate_overdue: 'a node has not renewed its certificate in time',
  image_missing: 'a node lacks the image of a service that never pulls it, and no manager can supply it',
  out_of_memory: 'the kernel has killed a task that ran out of memory',
  oom_kills: 'the kernel has killed a process of a task for lack of memory, and the task has survived',
  crash_loop: `${CRASH_LOOP_MIN} tasks in a row have failed, each within ${formatSpan(SHORT_LIFE_MS)} of its start`,
  job_failed: 'a job has given up, or keeps failing',
  older_data: 'after a recovery of the managers, a task would start on older data than its service has written',
  directory_conflict: 'two servers have one data directory, so one of them waits, or both run',
  awaits_data: 'a task cannot run where its volume is',
  no_task: 'no task of a service is ready',
  too_few_tasks: `some tasks have failed, are lost, are not ready, or have not started within ${formatSpan(START_TIMEOUT_MS)}`,
  update_blocked: 'an update has waited a minute for a node or a quorum member',
  task_pending: 'no node fits a task',
  most_requests_fail: `${formatPercent(MOST_FAIL_RATE)} or more of the requests to a service get a 5xx response`,
  some_requests_fail: `${formatPercent(SOME_FAIL_RATE)} or more of the requests to a service get a 5xx response`,
  update_paused: 'a new version has failed, and its update is paused',
  update_rolled_back: 'a new version has failed, and was rolled back',
  site_certificate_expired: 'the certificate of a route has expired',
  site_certificate_overdue: 'the certificate of a route was not renewed in time, or a secret with one expires soon',
  site_certificate_missing: 'a route has no certificate',
  deploy_failed: 'a deploy has failed',
  deploy_faulty: 'a release has started, but its tasks crash or its routes answer with errors',
  deploy_half_aborted: 'one service of a deploy was rolled back, and others still have the new version',
  deploy_rolled_back: 'a deploy has failed, and was rolled back',
  commit_failed: 'the newest commit of a followed branch could not be built or deployed',
  commit_awaits_consent: 'the newest commit of a followed branch needs the consent of a user',
  commit_waits: 'the newest commit of a followed branch waits, such as during a pause',
  branch_unreachable: 'a followed branch cannot be fetched',
  volume_unanswered: 'after a recovery of the managers, a node that may have the data of a volume has not answered',
  volume_replaced: 'the only known copies of a volume were replaced by one on a node that is not in the swarm',
  volume_missing: 'the true copy of a volume was removed, or another volume has taken its place',
  volume_bypassed: 'a service was scaled up, and none of its tasks runs on the data that it had before',
  volume_split: 'another copy of a volume may have data that the one in use lacks',
  failover_blocked: 'the primary of a database is lost, and no standby can take over',
  database_unprotected: 'a database with x-standby has no standby in sync that can take over',
  logical_slots_at_risk: 'a database with x-standby has logical replication slots, which a promotion drops',
  stale_copies: `a database with x-standby has ${limits.standby_stale_copies} or more stale copies`,
  volume_shadowed: 'a VOLUME of the image lies inside a named volume, and takes the data that is meant for it',
  volume_restored: 'a volume was restored automatically in the last hour, after its node had been removed',
  volume_copy_left: 'a failover has left a copy, or a volume is split that is unused or may start without its data',
  restore_failed: 'a volume could not be restored',
  restore_unfinished: 'the restore of a stack has ended halfway, and has left it stopped',
  backup_damaged: 'a check has found a backup damaged',
  database_replaced: 'a volume has a new PostgreSQL database in place of the one that was backed up',
  backup_gap: 'a part of the WAL of a database is lost, and no base backup has followed yet',
  backup_base_missing: 'a database was restored or has gone back in time, and no base backup has followed yet',
  backup_log_behind: 'the WAL of a database is not being archived',
  backup_suspect: 'the last backup of a stack or volume is empty, or much smaller than the last good one',
  backup_partial: 'the last backup set of a stack lacks a volume that could not be backed up',
  backup_removed: 'a volume has lost its last default backup, usually to a full disk, and gets no new one',
  backup_failed: 'a backup has failed',
  backup_overdue: 'a backup is overdue',
  restore_test_failed: 'the test of a restore has failed',
  restore_test_overdue: 'the test of a restore is overdue',
  backup_password_shared: "the managers' backups have a password that workers get, or need for volumes",
  dns_stale: 'an address at which no proxy works cannot be taken out of DNS',
  dns_denied: 'the provider of a zone does not accept its credential',
  dns_failing: 'the provider of a zone does not answer, or answers with errors',
  dns_name_failed: 'the records of a name cannot be written',
  network_overlap: 'the subnet of a network overlaps with a route of a node',
  network_full: `more than ${formatPercent(NEARLY_FULL_RATIO)} of the addresses of a network are in use`,
};

/** `delay` is the cluster's base delay for alerts. Each rule's `waits` is a multiple of it. */
export const describeRules = ({ delay }: AlertTimes): DescribedRule[] =>
  (Object.keys(HEALTH_RULES) as RuleGroup[]).flatMap((group) =>
    HEALTH_RULES[group].map(({ code, severity, waits }) => ({
      code,
      group,
      severity,
      text: DESCRIPTIONS[code],
      waits: waits === 0 ? 'no time' : formatSpan(waits * delay),
    })),
  );
