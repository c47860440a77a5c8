/** Counters and histograms of the outcomes of task starts, updates, job runs, deploys and backups. */
import { counter, Durations, histogram, printers, type Printer, type Reading, type Series } from '../../lib/metrics.js';
import { deployedStacks, sinceRemoval } from '../../model/revision/stack-history.js';
import { stackOfRepository } from '../../model/stack/backup.js';
import type { Service } from '../../proto/types.js';
import { isJob } from '../../model/service/job-runs.js';
import type { StoreView } from '../store/types.js';
import { backedUp, BACKUP } from './backups.js';
import { SERVICE, serviceLabels } from './labels.js';
import { OUTCOMES, type Outcome, type Topic } from './outcomes.js';

interface Counted {
  view: StoreView;
  count: (topic: Topic, subject: string, outcome: string) => number;
}
type Subjects<Label extends string> = readonly { id: string; labels: Record<Label, string> }[];

const services = (view: StoreView, isMeant: (service: Service) => boolean = () => true) =>
  [...view.services.values()].filter(isMeant).map((service) => ({ id: service.id, labels: serviceLabels(service) }));
const jobs = (view: StoreView) => services(view, isJob);
const lasting = (view: StoreView) => services(view, (service) => !isJob(service));
const stacks = (view: StoreView) =>
  deployedStacks(view.stackRevisions).map((id) => ({
    id,
    labels: { stack: id },
  }));

function byOutcome<const Label extends string>(
  name: string,
  labels: readonly Label[],
  help: string,
  { topic, of, label = 'outcome' }: { topic: Topic; of: (view: StoreView) => Subjects<Label>; label?: string },
): Reading<Counted> {
  const outcomes: readonly string[] = OUTCOMES[topic];
  return counter(
    name,
    [...labels, label],
    `${help}: \`${outcomes.join('`, `')}\``,
    function* ({ view, count }: Counted): Iterable<Series<string>> {
      for (const { id, labels: about } of of(view))
        for (const outcome of outcomes) yield [{ ...about, [label]: outcome }, count(topic, id, outcome)];
    },
  );
}

export const COUNT_METRICS: Reading<Counted>[] = [
  counter('swarm_tasks_started_total', SERVICE, 'Tasks that were reported as running', ({ view, count }) =>
    services(view).map(({ id, labels }) => [labels, count('start', id, 'running')]),
  ),
  byOutcome('swarm_tasks_failed_total', SERVICE, 'Tasks that have failed, but not with their node', {
    topic: 'failure',
    of: services,
    label: 'reason',
  }),
  byOutcome('swarm_service_updates_total', SERVICE, 'Rolling updates that have ended', {
    topic: 'update',
    of: lasting,
  }),
  byOutcome('swarm_job_runs_total', SERVICE, 'Runs that have ended before the next began', { topic: 'run', of: jobs }),
  byOutcome('swarm_stack_deploys_total', ['stack'], 'Deploys and rollbacks of stacks that have ended', {
    topic: 'deploy',
    of: stacks,
  }),
  byOutcome('swarm_backups_total', BACKUP, 'Backups that have ended', { topic: 'backup', of: backedUp }),
];

const MINUTES = [1, 2.5, 5, 10, 20, 30, 60, 120, 300, 600, 1800];
const HOURS = [1, 5, 15, 60, 300, 900, 1800, 3600, 3 * 3600, 12 * 3600];

/** The histograms have no labels: one for each service would add more series than all other metrics together. */
export const DURATION_METRICS = new Map([
  [
    'start',
    histogram(
      'swarm_task_start_duration_seconds',
      'The time from the creation of a task until it runs, with all waiting: for its turn, a node, its image, its health',
      [0.25, 0.5, ...MINUTES],
    ),
  ],
  ['update', histogram('swarm_service_update_duration_seconds', 'The duration of completed updates', MINUTES)],
  ['run', histogram('swarm_job_run_duration_seconds', 'The duration of runs of jobs', HOURS)],
  ['deploy', histogram('swarm_stack_deploy_duration_seconds', 'The duration of deploys that succeeded', MINUTES)],
  [
    'backup',
    histogram('swarm_backup_duration_seconds', 'The time from the request to a good backup of a volume', HOURS),
  ],
] satisfies [Topic, unknown][]);

export class Counts {
  /** By subject, then by topic and outcome. */
  readonly #counts = new Map<string, Map<string, number>>();
  readonly #durations = new Map<Topic, Durations>(
    [...DURATION_METRICS].map(([topic, metric]) => [topic, new Durations(metric)]),
  );

  add({ topic, subject, outcome, took }: Outcome): void {
    const counts = this.#counts.get(subject) ?? new Map<string, number>();
    const key = `${topic} ${outcome}`;
    this.#counts.set(subject, counts.set(key, (counts.get(key) ?? 0) + 1));
    if (took !== undefined) this.#durations.get(topic)?.observe(took);
  }

  forgetRemoved({ services, volumes, backupTargets, stackRevisions, stackBackups }: StoreView): void {
    for (const id of this.#counts.keys()) {
      const stored =
        services.get(id) ?? volumes.get(id) ?? backupTargets.get(id) ?? sinceRemoval(stackRevisions.byStack(id))[0];
      if (!stored && !stackBackups.get(stackOfRepository(id) ?? '')) this.#counts.delete(id);
    }
  }

  printers(view: StoreView): Printer[] {
    const count: Counted['count'] = (topic, id, outcome) => this.#counts.get(id)?.get(`${topic} ${outcome}`) ?? 0;
    return [...printers(COUNT_METRICS, { view, count }), ...[...this.#durations.values()].map(({ print }) => print)];
  }
}
