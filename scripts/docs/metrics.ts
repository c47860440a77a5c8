/** The reference of the metrics, from the tables that the daemon serves. */
import { HOST_METRICS, TASK_METRICS } from '../../agent/usage/metrics.js';
import type { Metric } from '../../lib/metrics.js';
import { BACKUP_METRICS } from '../../manager/metrics/backups.js';
import { CERTIFICATE_METRICS } from '../../manager/metrics/certificates.js';
import { COUNT_METRICS, DURATION_METRICS } from '../../manager/metrics/counts.js';
import { LEADER_METRICS, NODE_USAGE_METRICS, SERVICE_USAGE_METRICS } from '../../manager/metrics/leader.js';
import { PROPOSAL_DURATION, RAFT_METRICS } from '../../manager/metrics/raft.js';
import { REQUEST_METRICS } from '../../manager/metrics/requests.js';
import { STANDBY_METRICS } from '../../manager/metrics/standby.js';
import { STATE_METRICS } from '../../manager/metrics/state.js';
import { DAEMON_METRICS, LOOP_DELAY } from '../../node/metrics/exporter.js';

const SECTIONS: readonly { title: string; text: string; metrics: readonly Metric[] }[] = [
  {
    title: 'The state of the cluster',
    text: `**Every manager** serves the same values, from its own copy of the state, also without a majority.
Combine them with \`max without (instance)\`, never with \`sum\`. The four gauges for objects and
\`swarm_manager_tasks_total\` end in \`_total\` because Docker Swarm names them so.`,
    metrics: [...STATE_METRICS, ...BACKUP_METRICS, ...STANDBY_METRICS, ...CERTIFICATE_METRICS],
  },
  {
    title: 'What has happened',
    text: `**Every manager** serves what it has counted **while it led**, since its start. No two count the
same event, so add them up: \`sum without (instance) (increase(swarm_tasks_failed_total[1h]))\`. Each
series begins with 0. Prometheus misses what a new service does before its first scrape.`,
    metrics: [...COUNT_METRICS, ...DURATION_METRICS.values()],
  },
  {
    title: 'Sessions, jobs and alerts',
    text: '**Only the leader** serves these. `max without (instance)` joins the series of successive leaders.',
    metrics: LEADER_METRICS,
  },
  {
    title: 'What nodes and services use',
    text: `**Only the leader** serves these, from the samples that agents send every 10 seconds. So it is
enough to scrape the managers. A service has the sum of its tasks. A silent node has no series.`,
    metrics: [...NODE_USAGE_METRICS, ...SERVICE_USAGE_METRICS],
  },
  {
    title: 'Requests',
    text: `**Only the leader** serves these, for each service with routes, as the sum of all proxies.
Its counters begin with its term and grow every 10 seconds, so add up the rates of all managers:
\`sum without (instance) (rate(swarm_service_requests_total[2m]))\`. \`canary\` is \`true\` or \`false\`.`,
    metrics: REQUEST_METRICS,
  },
  {
    title: 'Raft',
    text: '**Every manager** serves these about itself.',
    metrics: [...RAFT_METRICS, PROPOSAL_DURATION],
  },
  {
    title: 'What one node and its tasks use',
    text: `**Every node** serves its own last sample, also without a manager. Tasks of global services have the
slot 0. While two tasks share a slot on a node, its series are those of the older one. \`canary\` is
\`true\` or \`false\`.`,
    metrics: [...HOST_METRICS, ...TASK_METRICS],
  },
  {
    title: 'The daemon',
    text: '**Every node** serves these about itself.',
    metrics: [...DAEMON_METRICS, LOOP_DELAY],
  },
];

export const ALL_METRICS: readonly Metric[] = SECTIONS.flatMap(({ metrics }) => metrics);

const row = ({ name, labels, type, help }: Metric): string =>
  `| \`${name}\` | ${labels.map((label) => `\`${label}\``).join(', ')} | ${type} | ${help} |`;

export function metricsPage(): string {
  const sections = SECTIONS.map(({ title, text, metrics }) =>
    [
      `## ${title}\n\n${text}\n`,
      '| metric | labels | type | meaning |',
      '| --- | --- | --- | --- |',
      ...metrics.map(row),
    ].join('\n'),
  );
  return `# Metrics

<!-- Made by \`npm run docs\` from the tables that scripts/docs/metrics.ts lists. Do not edit. -->

What \`swarmd --metrics\` serves ([how to set it up](../guides/monitoring.md#metrics-for-prometheus)).
No label contains the id of a task. The series of a service, stack, node, volume or channel go away
when it is removed. \`stack\` is empty for a service that belongs to none.

${sections.join('\n\n')}
`;
}
