/**
 * Prometheus counters and histograms of the outcomes of task starts, updates, job runs, deploys and backups. A count is
 * kept for each topic (such as `update`), subject (the service, stack or volume concerned) and outcome (such as
 * `paused`).
 */
import {
  defineCounter,
  DurationHistogram,
  defineHistogram,
  createMetricPrinters,
  type MetricPrinter,
  type ScrapedMetric,
  type MetricSeries,
} from '../../lib/metrics.js';
import { listDeployedStacks, listRevisionsSinceRemoval } from '../../model/revision/stack-history.js';
import { parseBackupSetRepositoryId } from '../../model/stack/backup.js';
import type { Service } from '../../proto/types.js';
import { isJobService } from '../../model/service/job-runs.js';
import type { StoreView } from '../store/types.js';
import { listBackupSubjects, BACKUP_LABELS } from './backups.js';
import { SERVICE_LABELS, getServiceLabels } from './labels.js';
import { OUTCOMES, type CountedOutcome, type OutcomeTopic } from './outcomes.js';

interface CountMetricsInput {
  view: StoreView;
  count: (topic: OutcomeTopic, subject: string, outcome: string) => number;
}
type Subjects<Label extends string> = readonly { id: string; labels: Record<Label, string> }[];

const listServiceSubjects = (view: StoreView, include: (service: Service) => boolean = () => true) =>
  [...view.services.values()].filter(include).map((service) => ({ id: service.id, labels: getServiceLabels(service) }));
const listJobSubjects = (view: StoreView) => listServiceSubjects(view, isJobService);
const listNonJobSubjects = (view: StoreView) => listServiceSubjects(view, (service) => !isJobService(service));
const listStackSubjects = (view: StoreView) =>
  listDeployedStacks(view.stackRevisions).map((id) => ({
    id,
    labels: { stack: id },
  }));

function createOutcomeCounter<const Label extends string>(
  name: string,
  labels: readonly Label[],
  help: string,
  {
    topic,
    listSubjects,
    label = 'outcome',
  }: { topic: OutcomeTopic; listSubjects: (view: StoreView) => Subjects<Label>; label?: string },
): ScrapedMetric<CountMetricsInput> {
  const outcomes: readonly string[] = OUTCOMES[topic];
  return defineCounter(
    name,
    [...labels, label],
    `${help}: \`${outcomes.join('`, `')}\``,
    function* ({ view, count }: CountMetricsInput): Iterable<MetricSeries<string>> {
      for (const { id, labels: subjectLabels } of listSubjects(view))
        for (const outcome of outcomes) yield [{ ...subjectLabels, [label]: outcome }, count(topic, id, outcome)];
    },
  );
}

export const COUNT_METRICS: ScrapedMetric<CountMetricsInput>[] = [
  defineCounter('swarm_tasks_started_total', SERVICE_LABELS, 'Tasks that were reported as running', ({ view, count }) =>
    listServiceSubjects(view).map(({ id, labels }) => [labels, count('start', id, 'running')]),
  ),
  createOutcomeCounter('swarm_tasks_failed_total', SERVICE_LABELS, 'Tasks that have failed, but not with their node', {
    topic: 'failure',
    listSubjects: listServiceSubjects,
    label: 'reason',
  }),
  createOutcomeCounter('swarm_service_updates_total', SERVICE_LABELS, 'Rolling updates that have ended', {
    topic: 'update',
    listSubjects: listNonJobSubjects,
  }),
  createOutcomeCounter('swarm_job_runs_total', SERVICE_LABELS, 'Runs that have ended before the next began', {
    topic: 'run',
    listSubjects: listJobSubjects,
  }),
  createOutcomeCounter('swarm_stack_deploys_total', ['stack'], 'Deploys and rollbacks of stacks that have ended', {
    topic: 'deploy',
    listSubjects: listStackSubjects,
  }),
  createOutcomeCounter('swarm_backups_total', BACKUP_LABELS, 'Backups that have ended', {
    topic: 'backup',
    listSubjects: listBackupSubjects,
  }),
];

const SHORT_DURATION_BUCKETS = [1, 2.5, 5, 10, 20, 30, 60, 120, 300, 600, 1800];
const LONG_DURATION_BUCKETS = [1, 5, 15, 60, 300, 900, 1800, 3600, 3 * 3600, 12 * 3600];

/** The histograms have no labels: one for each service would add more series than all other metrics together. */
export const DURATION_METRICS = new Map([
  [
    'start',
    defineHistogram(
      'swarm_task_start_duration_seconds',
      'The time from the creation of a task until it runs, with all waiting: for its turn, a node, its image, its health',
      [0.25, 0.5, ...SHORT_DURATION_BUCKETS],
    ),
  ],
  [
    'update',
    defineHistogram(
      'swarm_service_update_duration_seconds',
      'The duration of completed updates',
      SHORT_DURATION_BUCKETS,
    ),
  ],
  ['run', defineHistogram('swarm_job_run_duration_seconds', 'The duration of runs of jobs', LONG_DURATION_BUCKETS)],
  [
    'deploy',
    defineHistogram(
      'swarm_stack_deploy_duration_seconds',
      'The duration of deploys that succeeded',
      SHORT_DURATION_BUCKETS,
    ),
  ],
  [
    'backup',
    defineHistogram(
      'swarm_backup_duration_seconds',
      'The time from the request to a good backup of a volume',
      LONG_DURATION_BUCKETS,
    ),
  ],
] satisfies [OutcomeTopic, unknown][]);

export class OutcomeCounters {
  /** By subject, then by topic and outcome. */
  readonly #counts = new Map<string, Map<string, number>>();
  readonly #durations = new Map<OutcomeTopic, DurationHistogram>(
    [...DURATION_METRICS].map(([topic, metric]) => [topic, new DurationHistogram(metric)]),
  );

  /** Counts one outcome. `took` is its duration, if it has one. */
  add({ topic, subject, outcome, took }: CountedOutcome): void {
    const counts = this.#counts.get(subject) ?? new Map<string, number>();
    const key = `${topic} ${outcome}`;
    this.#counts.set(subject, counts.set(key, (counts.get(key) ?? 0) + 1));
    if (took !== undefined) this.#durations.get(topic)?.observe(took);
  }

  /**
   * Drops the counts of subjects that no longer exist. A subject is a service, a volume, a backup target, a deployed
   * stack, or the repository of a stack's backups.
   */
  forgetRemoved({ services, volumes, backupTargets, stackRevisions, stackBackups }: StoreView): void {
    for (const id of this.#counts.keys()) {
      const stored =
        services.get(id) ??
        volumes.get(id) ??
        backupTargets.get(id) ??
        listRevisionsSinceRemoval(stackRevisions.byStack(id))[0];
      if (!stored && !stackBackups.get(parseBackupSetRepositoryId(id) ?? '')) this.#counts.delete(id);
    }
  }

  listPrinters(view: StoreView): MetricPrinter[] {
    const count: CountMetricsInput['count'] = (topic, id, outcome) =>
      this.#counts.get(id)?.get(`${topic} ${outcome}`) ?? 0;
    return [
      ...createMetricPrinters(COUNT_METRICS, { view, count }),
      ...[...this.#durations.values()].map(({ print }) => print),
    ];
  }
}
