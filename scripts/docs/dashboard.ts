/** The dashboard for Grafana. It needs only the metrics of the managers. */
import { bars, chart, DATASOURCE, laidOut, lanes, trouble, variable, type Panel, type Query } from './grafana.js';

const CLUSTER = 'job="$job"';
const STACK = `${CLUSTER}, stack=~"$stack"`;
const SERVICE = `${STACK}, service=~"$service"`;
const NODE = `${CLUSTER}, node=~"$node"`;

/** The state as the manager with the longest log knows it. So it is neither old nor missing without a majority. */
const stored = (by: string, selector: string): string =>
  `max by (${by}) (${selector} and on (instance) topk(1, swarm_raft_applied_index{${CLUSTER}}))`;
const ofService = (name: string): string => `max by (service) (${name}{${SERVICE}})`;
const ofNode = (name: string): string => `max by (node, node_id) (${name}{${NODE}})`;
const rate = (selector: string): string => `rate(${selector}[$__rate_interval])`;
const inRange = (by: string, selector: string): string => `round(sum by (${by}) (increase(${selector}[$__range])))`;
/** 0 while there is a leader, and unknown without one. */
const orZero = (expr: string): string => `${expr} or 0 * max(swarm_sessions{${CLUSTER}})`;

const quantile = (share: number, name: string, by = 'le', window = '$__rate_interval'): string =>
  `histogram_quantile(${share}, sum by (${by}) (rate(${name}_bucket{${CLUSTER}}[${window}])))`;
const quantiles = (name: string): Query[] => [
  [quantile(0.5, name), 'median'],
  [quantile(0.95, name), '95%'],
];
const both = (of: (name: string) => string, subject: string, names: Record<string, string>): Query[] =>
  Object.entries(names).map(([word, name]) => [of(name), `{{${subject}}} ${word}`]);

/** These two gauges have no label for the stack. */
const tasks = (kind: 'running' | 'desired'): string =>
  stored('service', `swarm_service_tasks_${kind}{${CLUSTER}} and on (service) swarm_service_info{${SERVICE}}`);
const MISSING = `${tasks('desired')} - ${tasks('running')}`;
const READY = stored('node, node_id', `swarm_node_ready{${NODE}}`);
const BACKUPS = stored('volume, target', `swarm_backup_last_success_timestamp_seconds{${CLUSTER}}`);

const HEALTH: Panel[] = [
  trouble('Managers without a leader', 'Of those that Prometheus reaches', `sum(1 - swarm_manager_quorum{${CLUSTER}})`),
  trouble('Nodes down', 'Drained ones too', `sum(1 - ${READY})`),
  trouble('Services short of tasks', 'Updates may cause this for a moment', `sum(${MISSING} > bool 0)`),
  trouble('Open incidents', '"swarm status" explains them', orZero(`sum(swarm_incidents_open{${CLUSTER}})`)),
  trouble('Failed tasks', 'In the time range', inRange('job', `swarm_tasks_failed_total{${SERVICE}}`), 'orange'),
  trouble(
    'Failing alert channels',
    '"swarm alert ls" has the reasons',
    orZero(`sum(swarm_alert_channel_failing{${CLUSTER}})`),
  ),
  chart('Incidents', 'none', [[`sum by (rule) (swarm_incidents_open{${CLUSTER}})`, '{{rule}}']], { noValue: 'none' }),
  chart('Missing tasks', 'none', [[`${MISSING} > 0`, '{{service}}']], { noValue: 'none' }),
  lanes(
    'Nodes',
    [READY, '{{node}}'],
    [
      ['down', 'red'],
      ['ready', 'green'],
    ],
  ),
];

const SERVICES: Panel[] = [
  chart('Running tasks', 'none', [[tasks('running'), '{{service}}']]),
  chart(
    'Starts per minute',
    'none',
    [[`60 * sum by (service) (${rate(`swarm_tasks_started_total{${SERVICE}}`)}) > 0`, '{{service}}']],
    { noValue: 'none' },
  ),
  chart(
    'Failures per minute',
    'none',
    [
      [
        `60 * sum by (service, reason) (${rate(`swarm_tasks_failed_total{${SERVICE}}`)}) > 0`,
        '{{service}}: {{reason}}',
      ],
    ],
    { noValue: 'none' },
  ),
  chart('Processors', 'none', [[ofService('swarm_service_cpu_cores'), '{{service}}']], { width: 12 }),
  chart('Memory', 'bytes', [[ofService('swarm_service_memory_bytes'), '{{service}}']], { width: 12 }),
  chart(
    'Network',
    'Bps',
    both(ofService, 'service', {
      in: 'swarm_service_network_receive_bytes_per_second',
      out: 'swarm_service_network_transmit_bytes_per_second',
    }),
    { width: 12 },
  ),
  chart('Time from creation to running', 's', quantiles('swarm_task_start_duration_seconds'), {
    description: 'Of all tasks in the cluster',
    width: 12,
  }),
];

const requests = (name: string): string => `sum by (service) (${rate(`swarm_service_${name}_total{${SERVICE}}`)})`;

const REQUESTS: Panel[] = [
  chart('Requests per second', 'none', [[requests('requests'), '{{service}}']], { noValue: 'no routes' }),
  chart('Errors', 'percentunit', [[`${requests('request_errors')} / (${requests('requests')} > 0)`, '{{service}}']], {
    limit: 0.05,
    description: 'The share of answers from 500 to 599',
    noValue: 'no requests',
  }),
  chart(
    'Time to answer',
    's',
    [
      [
        `max by (service, canary) (swarm_service_request_latency_seconds{${SERVICE}})`,
        '{{service}} (canary: {{canary}})',
      ],
    ],
    { description: 'The mean of a minute', noValue: 'no requests' },
  ),
];

const NODES: Panel[] = [
  chart('Processors', 'percentunit', [
    [`${ofNode('swarm_node_cpu_cores')} / ${ofNode('swarm_node_cpu_capacity_cores')}`, '{{node}}'],
  ]),
  chart(
    'Memory',
    'percentunit',
    [[`${ofNode('swarm_node_memory_bytes')} / ${ofNode('swarm_node_memory_capacity_bytes')}`, '{{node}}']],
    { limit: 0.9 },
  ),
  chart(
    'Fullest disk',
    'percentunit',
    [
      [
        `max by (node, node_id) (swarm_node_disk_used_bytes{${NODE}} / swarm_node_disk_capacity_bytes{${NODE}})`,
        '{{node}}',
      ],
    ],
    { limit: 0.9, description: "Of those with the engine's data and swarmd's state" },
  ),
  chart(
    'Load for each processor',
    'none',
    [[`${ofNode('swarm_node_load1')} / ${ofNode('swarm_node_cpu_capacity_cores')}`, '{{node}}']],
    { limit: 1 },
  ),
  chart(
    'Network',
    'Bps',
    both(ofNode, 'node', {
      in: 'swarm_node_network_receive_bytes_per_second',
      out: 'swarm_node_network_transmit_bytes_per_second',
    }),
  ),
  chart(
    'Disk traffic',
    'Bps',
    both(ofNode, 'node', {
      read: 'swarm_node_disk_read_bytes_per_second',
      written: 'swarm_node_disk_write_bytes_per_second',
    }),
  ),
];

const DEPLOYS: Panel[] = [
  bars(
    'Deploys',
    'none',
    [`${inRange('stack, outcome', `swarm_stack_deploys_total{${STACK}}`)} > 0`, '{{stack}}: {{outcome}}'],
    { description: 'In the time range' },
  ),
  bars(
    'Updates',
    'none',
    [`${inRange('service, outcome', `swarm_service_updates_total{${SERVICE}}`)} > 0`, '{{service}}: {{outcome}}'],
    { description: 'In the time range' },
  ),
  chart(
    'Duration of deploys and updates',
    's',
    [
      [quantile(0.5, 'swarm_stack_deploy_duration_seconds', 'le', '1h'), 'deploys'],
      [quantile(0.5, 'swarm_service_update_duration_seconds', 'le', '1h'), 'updates'],
    ],
    { description: 'The median of the hour before, in the whole cluster' },
  ),
];

const JOBS: Panel[] = [
  bars(
    'Runs of jobs',
    'none',
    [`${inRange('service, outcome', `swarm_job_runs_total{${SERVICE}}`)} > 0`, '{{service}}: {{outcome}}'],
    { description: 'In the time range' },
  ),
  bars('Time since the last good run', 'dtdurations', [
    `sort_desc(time() - (${ofService('swarm_job_last_success_timestamp_seconds')} > 0))`,
    '{{service}}',
  ]),
  bars('Time since the last good backup', 'dtdurations', [`sort_desc(time() - (${BACKUPS} > 0))`, '{{volume}}'], {
    description: 'Volumes without any are missing. "swarm volume backups" lists all',
  }),
];

const RAFT: Panel[] = [
  lanes(
    'Roles',
    [`swarm_manager_quorum{${CLUSTER}} + swarm_manager_leader{${CLUSTER}}`, '{{instance}}'],
    [
      ['no leader', 'red'],
      ['follows', 'green'],
      ['leads', 'blue'],
    ],
  ),
  chart('Time of a write', 's', quantiles('swarm_raft_proposal_duration_seconds'), {
    description: 'Mostly the time that the disks of a majority need',
  }),
  chart('Writes per second', 'none', [
    [`sum(${rate(`swarm_raft_proposal_duration_seconds_count{${CLUSTER}}`)})`, 'committed'],
    [`sum(${rate(`swarm_raft_proposals_failed_total{${CLUSTER}}`)})`, 'failed'],
  ]),
  chart('Entries that wait to be applied', 'none', [
    [`swarm_raft_commit_index{${CLUSTER}} - swarm_raft_applied_index{${CLUSTER}}`, '{{instance}}'],
  ]),
  chart('Size of the snapshot', 'bytes', [[`swarm_raft_snapshot_size_bytes{${CLUSTER}}`, '{{instance}}']]),
  chart('Sessions of agents', 'none', [
    [`max(swarm_sessions{${CLUSTER}})`, 'open'],
    [`60 * sum(${rate(`swarm_sessions_opened_total{${CLUSTER}}`)})`, 'new per minute'],
  ]),
];

const DAEMONS: Panel[] = [
  chart('Processors', 'none', [[rate(`process_cpu_seconds_total{${CLUSTER}}`), '{{instance}}']]),
  chart('Memory', 'bytes', [[`process_resident_memory_bytes{${CLUSTER}}`, '{{instance}}']]),
  chart(
    'Delay of the event loop',
    's',
    [[quantile(0.99, 'swarm_event_loop_delay_seconds', 'instance, le'), '{{instance}}']],
    { description: '99% of the delays are shorter' },
  ),
];

const mark = (name: string, iconColor: string, expr: string, titleFormat: string) => ({
  name,
  iconColor,
  expr,
  titleFormat,
  datasource: DATASOURCE,
  enable: true,
  step: '1m',
});

export const DASHBOARD = {
  uid: 'swarm-ts',
  title: 'swarm-ts',
  description: 'A swarm-ts cluster, from the metrics of its managers',
  tags: ['swarm-ts'],
  schemaVersion: 39,
  time: { from: 'now-6h', to: 'now' },
  refresh: '1m',
  graphTooltip: 1, // one cursor for all charts
  templating: {
    list: [
      { type: 'datasource', name: 'datasource', label: 'Data source', query: 'prometheus' },
      variable('job', 'Cluster', 'swarm_manager_quorum', { isMany: false }),
      variable('stack', 'Stack', `swarm_service_info{${CLUSTER}}`),
      variable('service', 'Service', `swarm_service_info{${STACK}}`),
      variable('node', 'Node', `swarm_node_ready{${CLUSTER}}`),
    ],
  },
  annotations: {
    list: [
      mark(
        'Deploys',
        'blue',
        `sum by (stack, outcome) (increase(swarm_stack_deploys_total{${STACK}}[2m])) > 0`,
        'Deploy of {{stack}}: {{outcome}}',
      ),
      mark(
        'Changes of leader',
        'purple',
        `max(increase(swarm_raft_leader_changes_total{${CLUSTER}}[2m])) > 0`,
        'New leader',
      ),
    ],
  },
  panels: laidOut({
    Health: HEALTH,
    Services: SERVICES,
    Requests: REQUESTS,
    Nodes: NODES,
    Deploys: DEPLOYS,
    'Jobs and backups': JOBS,
    Raft: RAFT,
    swarmd: DAEMONS,
  }),
};
