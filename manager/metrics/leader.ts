/** The metrics that only the leader exports. */
import { groupBy } from '../../lib/group-by.js';
import { counter, gauge, only, printers, type Printer, type Reading } from '../../lib/metrics.js';
import { hostMetrics, useMetrics } from '../../model/usage/metrics.js';
import { isJob } from '../../model/service/job-runs.js';
import type { StoreView } from '../store/types.js';
import type { JobRuns, PastRuns } from './job-runs.js';
import { NODE, nodeLabels, SERVICE, serviceLabels } from './labels.js';
import type { Probe } from './probe.js';

interface Leading {
  view: StoreView;
  sessions: Probe['dispatcher']['sessions'];
  runs: Pick<JobRuns, 'of'>;
}

const ofJobs = (name: string, help: string, valueOf: (past: PastRuns | undefined) => number | boolean | undefined) =>
  gauge(name, SERVICE, help, ({ view, runs }: Leading) =>
    [...view.services.values()].filter(isJob).map((job) => [serviceLabels(job), valueOf(runs.of(job.id))]),
  );

const CHANNEL = ['channel', 'kind'] as const;
const channels = ({ alertChannels }: StoreView) =>
  [...alertChannels.values()].map(({ spec, status }) => ({ labels: { channel: spec.name, kind: spec.kind }, status }));

export const LEADER_METRICS: Reading<Leading>[] = [
  gauge('swarm_sessions', [], 'The number of agents that are connected', ({ sessions }) => only(sessions.open)),
  counter('swarm_sessions_opened_total', [], 'How often agents have connected', ({ sessions }) =>
    only(sessions.opened),
  ),
  ofJobs(
    'swarm_job_last_success_timestamp_seconds',
    'When the last good run of a job ended; 0 if there is none. After a restart, a manager knows only runs whose tasks are still kept',
    (past) => (past?.lastSuccess?.ended ?? 0) / 1000,
  ),
  ofJobs(
    'swarm_job_last_failed',
    "Whether a job's last finished run failed",
    (past) => past?.last.outcome === 'failed',
  ),
  ofJobs(
    'swarm_job_last_duration_seconds',
    "The duration of a job's last finished run",
    (past) => past && Math.max(0, past.last.ended - past.last.began) / 1000,
  ),
  gauge(
    'swarm_incidents_open',
    ['rule', 'severity'],
    'The number of open incidents. A rule without any has no series',
    ({ view }) =>
      [...groupBy([...view.incidents.values()], ({ rule }) => rule)].flatMap(([rule, incidents]) =>
        [...groupBy(incidents, ({ severity }) => severity)].map(
          ([severity, { length }]) => [{ rule, severity }, length] as const,
        ),
      ),
  ),
  gauge('swarm_alert_channel_failing', CHANNEL, 'Whether the last attempt to reach a channel has failed', ({ view }) =>
    channels(view).map(({ labels, status }) => [labels, status.failure !== '' || status.stopped]),
  ),
  counter('swarm_alert_messages_lost_total', CHANNEL, 'Undelivered messages that were dropped', ({ view }) =>
    channels(view).map(({ labels, status }) => [labels, status.lost]),
  ),
  gauge('swarm_alert_messages_waiting', [], 'The number of messages that not all channels have got yet', ({ view }) =>
    only(view.notices.size),
  ),
];
export const NODE_USE_METRICS = hostMetrics('swarm_node', NODE);
export const SERVICE_USE_METRICS = useMetrics('swarm_service', SERVICE);

export function leaderPrinters({ store: { view }, dispatcher, recentUse }: Probe, runs: JobRuns): Printer[] {
  const nodes = [...view.nodes.values()].flatMap((node) => {
    const host = recentUse.ofNode(node.id);
    return host ? [[nodeLabels(node), host] as const] : [];
  });
  const services = [...recentUse.ofServices()].flatMap(([id, use]) => {
    const service = view.services.get(id);
    return service ? [[serviceLabels(service), { use }] as const] : [];
  });
  return [
    ...printers(LEADER_METRICS, { view, sessions: dispatcher.sessions, runs }),
    ...printers(NODE_USE_METRICS, nodes),
    ...printers(SERVICE_USE_METRICS, services),
  ];
}
