/**
 * The metrics that only the leader exports: agent sessions, runs of jobs, alerts, and resource usage. An incident is a
 * group of open problems with one cause, a channel is a destination for alerts, and a notice is an alert message that
 * waits for delivery.
 */
import {
  defineCounter,
  defineGauge,
  withoutLabels,
  createMetricPrinters,
  type MetricPrinter,
  type ScrapedMetric,
} from '../../lib/metrics.js';
import { defineHostMetrics, defineUsageMetrics } from '../../model/usage/metrics.js';
import { isJobService } from '../../model/service/job-runs.js';
import type { StoreView } from '../store/types.js';
import type { JobRunTracker, JobRunHistory } from './job-runs.js';
import { NODE_LABELS, getNodeLabels, SERVICE_LABELS, getServiceLabels } from './labels.js';
import type { ManagerMetricsSource } from './metrics-source.js';

interface LeaderMetricsInput {
  view: StoreView;
  sessions: ManagerMetricsSource['dispatcher']['sessions'];
  runs: Pick<JobRunTracker, 'get'>;
}

const createJobGauge = (
  name: string,
  help: string,
  getValue: (history: JobRunHistory | undefined) => number | boolean | undefined,
) =>
  defineGauge(name, SERVICE_LABELS, help, ({ view, runs }: LeaderMetricsInput) =>
    [...view.services.values()].filter(isJobService).map((job) => [getServiceLabels(job), getValue(runs.get(job.id))]),
  );

const CHANNEL_LABELS = ['channel', 'kind'] as const;
const listChannels = ({ alertChannels }: StoreView) =>
  [...alertChannels.values()].map(({ spec, status }) => ({ labels: { channel: spec.name, kind: spec.kind }, status }));

export const LEADER_METRICS: ScrapedMetric<LeaderMetricsInput>[] = [
  defineGauge('swarm_sessions', [], 'Connected agents', ({ sessions }) => withoutLabels(sessions.open)),
  defineCounter('swarm_sessions_opened_total', [], 'How often agents have connected', ({ sessions }) =>
    withoutLabels(sessions.opened),
  ),
  createJobGauge(
    'swarm_job_last_success_timestamp_seconds',
    'When the last good run of a job ended; 0 if there is none. After a restart, a manager knows only runs whose tasks are still kept',
    (history) => (history?.lastSuccess?.endedAt ?? 0) / 1000,
  ),
  createJobGauge(
    'swarm_job_last_failed',
    "Whether a job's last finished run failed",
    (history) => history?.last.outcome === 'failed',
  ),
  createJobGauge(
    'swarm_job_last_duration_seconds',
    "The duration of a job's last finished run",
    (history) => history && Math.max(0, history.last.endedAt - history.last.startedAt) / 1000,
  ),
  defineGauge(
    'swarm_incidents_open',
    ['rule', 'severity'],
    'Open incidents. A rule without any has no series',
    ({ view }) =>
      [...Map.groupBy([...view.incidents.values()], ({ rule }) => rule)].flatMap(([rule, incidents]) =>
        [...Map.groupBy(incidents, ({ severity }) => severity)].map(
          ([severity, { length }]) => [{ rule, severity }, length] as const,
        ),
      ),
  ),
  defineGauge(
    'swarm_alert_channel_failing',
    CHANNEL_LABELS,
    'Whether the last attempt to reach a channel has failed',
    ({ view }) => listChannels(view).map(({ labels, status }) => [labels, status.failure !== '' || status.stopped]),
  ),
  defineCounter(
    'swarm_alert_messages_lost_total',
    CHANNEL_LABELS,
    'Undelivered messages that were dropped',
    ({ view }) => listChannels(view).map(({ labels, status }) => [labels, status.lost]),
  ),
  defineGauge('swarm_alert_messages_waiting', [], 'Messages that not all channels have got yet', ({ view }) =>
    withoutLabels(view.notices.size),
  ),
];
export const NODE_USAGE_METRICS = defineHostMetrics('swarm_node', NODE_LABELS);
export const SERVICE_USAGE_METRICS = defineUsageMetrics('swarm_service', SERVICE_LABELS);

/**
 * Returns the printers that write the leader's metrics in the Prometheus text format. `recentUse` has the latest
 * resource usage samples of nodes and tasks.
 */
export function listLeaderPrinters(
  { store: { view }, dispatcher, recentUse }: ManagerMetricsSource,
  runs: JobRunTracker,
): MetricPrinter[] {
  const nodes = [...view.nodes.values()].flatMap((node) => {
    const host = recentUse.getHostSample(node.id);
    return host ? [[getNodeLabels(node), host] as const] : [];
  });
  const services = [...recentUse.sumByService()].flatMap(([id, use]) => {
    const service = view.services.get(id);
    return service ? [[getServiceLabels(service), { use }] as const] : [];
  });
  return [
    ...createMetricPrinters(LEADER_METRICS, { view, sessions: dispatcher.sessions, runs }),
    ...createMetricPrinters(NODE_USAGE_METRICS, nodes),
    ...createMetricPrinters(SERVICE_USAGE_METRICS, services),
  ];
}
