/** Timeline entries for services, their updates and their tasks, and the deploys of stacks. */
import { STACK_LABEL } from '../../../../model/labels.js';
import { withNetworkNames } from '../../../../model/network/targets.js';
import { taskReason, updateReason } from '../../../../model/reasons.js';
import { isAutomaticRollback } from '../../../../model/revision/automatic.js';
import { isUnderWay } from '../../../../model/revision/stack-history.js';
import { isSameVersion } from '../../../../model/revision/version.js';
import { canaryPhase } from '../../../../model/service/canary.js';
import { isJob } from '../../../../model/service/mode.js';
import { serviceDifferences } from '../../../../model/words/differences.js';
import type { Service, ServiceRevision, ServiceSpec, StackRevision } from '../../../../proto/types.js';
import { aboutTask, type Context, type EventOf, type Told } from './told.js';

export function ofService(event: EventOf<'service'>, context: Context): Told[] {
  const { id, spec } = event.object;
  const stack = spec.labels[STACK_LABEL] ?? '';
  const deploy = stepsTakenIn(context, stack);
  const common = {
    subject: { kind: 'service', id, name: spec.name },
    service: spec.name,
    stack,
    ...(deploy && { deploy: deploy.number, author: deploy.author }),
  };
  return storyOf(event, context).map((told) => ({ ...common, ...told }));
}

function storyOf(event: EventOf<'service'>, context: Context): Told[] {
  const { action, object: now } = event;
  if (action === 'remove') return [{ type: 'service.removed' }];
  if (action === 'create') {
    const facts = { image: now.spec.task_template.container_spec.image };
    return [{ type: 'service.created', ...newVersion(null, now, context), facts }, ...jobRun(undefined, now)];
  }
  const { old } = event;
  const stop: Told[] =
    old.stopped === now.stopped ? [] : [{ type: now.stopped ? 'service.stopped' : 'service.started' }];
  const deploy = deployBehind(old, context);
  const progress = [...updateStep(old, now), ...canaryStep(old, now)].map((told) => ({ ...told, ...deploy }));
  return [...specChange(old, now, context), ...stop, ...progress, ...jobRun(old, now)];
}

function specChange(old: Service, now: Service, context: Context): Told[] {
  if (old.spec_version.index === now.spec_version.index) return [];
  if (!isSameVersion(old.spec, now.spec)) return [{ type: 'service.updated', ...newVersion(old.spec, now, context) }];
  const isForced = old.spec.task_template.force_update !== now.spec.task_template.force_update;
  // A forced update of a job gets the entry `job.started` instead.
  return [...scaling(old, now), ...(isForced && !isJob(now.spec) ? [{ type: 'service.restarted' } as const] : [])];
}

function newVersion(old: ServiceSpec | null, now: Service, { events, view }: Context): Partial<Told> {
  const networks = [...view.networks.values()];
  const differences = serviceDifferences(old && withNetworkNames(old, networks), withNetworkNames(now.spec, networks));
  const revision = events
    .flatMap(({ kind, action, object }): ServiceRevision[] =>
      kind === 'service_revision' && action === 'create' ? [object] : [],
    )
    .findLast(({ service_id }) => service_id === now.id);
  if (!revision) return { differences };
  return { differences, revision: revision.number, facts: { cause: revision.cause, restores: revision.restores } };
}

function scaling(old: Service, { spec, autoscale_status: status }: Service): Told[] {
  const [from, to] = [old.spec.mode.replicated?.replicas, spec.mode.replicated?.replicas];
  if (from === to) return [];
  const facts = { from: String(from), to: String(to) };
  if (!status?.scaled_at || status.scaled_at === old.autoscale_status?.scaled_at)
    return [{ type: 'service.scaled', facts }];
  return [{ type: 'service.autoscaled', facts: { ...facts, cpu_percent: status.cpu_percent } }];
}

/** The start of an update needs no entry, since the change of the service has one. */
function updateStep({ update_status: old }: Service, { update_status: now }: Service): Told[] {
  if (!now || now.state === old?.state || now.state === 'none' || now.state === 'updating') return [];
  const isEnd = now.state === 'completed' || now.state === 'rollback_completed';
  return [{ type: `update.${now.state}`, facts: isEnd ? {} : { message: now.message, reason: updateReason(now) } }];
}

function canaryStep(old: Service, now: Service): Told[] {
  const phase = canaryPhase(now);
  return phase && phase !== 'starting' && phase !== canaryPhase(old) ? [{ type: `canary.${phase}` }] : [];
}

function jobRun(old: Service | undefined, { job_status: run, run_skipped }: Service): Told[] {
  const isNew = run && run.job_iteration?.index !== old?.job_status?.job_iteration?.index;
  return isNew && !run_skipped ? [{ type: 'job.started' }] : [];
}

/** Returns the deploy that writes the stack's services in this commit. */
function stepsTakenIn({ events }: Context, stack: string): StackRevision | undefined {
  for (const event of events) {
    if (event.kind !== 'stack_revision' || event.action !== 'update' || event.object.stack !== stack) continue;
    if (event.object.steps_done > event.old.steps_done) return event.object;
  }
  return undefined;
}

/** An update belongs to the deploy that made its version, as long as that deploy lasts. */
function deployBehind({ spec, stack_revision: number }: Service, { view }: Context): Pick<Told, 'deploy'> {
  const last = view.stackRevisions.byStack(spec.labels[STACK_LABEL] ?? '').at(-1);
  return last?.number === number && isUnderWay(last) ? { deploy: number } : {};
}

export function ofDeploy(event: EventOf<'stack_revision'>): Told[] {
  const { stack, number, author, cause, restores, state, steps, message, name, fault } = event.object;
  if (event.action === 'remove' || cause === 'found') return [];
  const common = { subject: { kind: 'stack', id: stack, name: stack }, stack, deploy: number, author };
  const services = steps.map(({ service }) => service).join(' ');
  const kind = { cause, automatic: isAutomaticRollback(event.object) };
  const start: Told[] =
    event.action === 'create'
      ? [{ ...common, type: 'deploy.started', facts: { ...kind, restores, services, name } }]
      : [];
  if (state === 'succeeded' && fault && !(event.action === 'update' && event.old.fault))
    return [{ ...common, type: 'deploy.failed', facts: { ...kind, faulty: true, message: fault.text } }];
  if (state === 'applying' || state === 'converging' || (event.action === 'update' && event.old.state === state))
    return start;
  // The message of an untried deploy says so.
  const facts = { ...(cause === 'rolled_back' && kind), message };
  return [...start, { ...common, type: `deploy.${state === 'untried' ? 'succeeded' : state}`, facts }];
}

/** Most writes of a cluster are task writes and pass through here. Nearly all return at the first or second check. */
export function ofTask(event: EventOf<'task'>, context: Context): Told[] {
  return [...ofOomKills(event, context), ...ofTaskEnd(event, context)];
}

/** The kill that ends a task is the reason of its failure, and has no entry of its own. */
function ofOomKills(event: EventOf<'task'>, { view }: Context): Told[] {
  const { status } = event.object;
  if (event.action !== 'update' || status.oom_kills === 0) return [];
  const kills = status.oom_kills - event.old.status.oom_kills - Number(taskReason(status) === 'out_of_memory');
  return kills > 0 ? [{ ...aboutTask(view, event.object), type: 'task.oom_killed', facts: { kills } }] : [];
}

function ofTaskEnd(event: EventOf<'task'>, { view }: Context): Told[] {
  const { object: task } = event;
  const { state, err, container_status: container, unheard } = task.status;
  if (state !== 'failed' && state !== 'rejected' && state !== 'complete') return [];
  if (event.action !== 'update' || event.old.status.state === state) return [];
  if (unheard) return state === 'rejected' ? [] : [{ ...aboutTask(view, task), type: 'task.killed' }];
  if (state === 'complete' && !task.job_iteration) return [];
  const common = aboutTask(view, task);
  if (state === 'complete') return [{ ...common, type: 'job.completed' }];
  const facts = { state, exit_code: container?.exit_code, error: err, reason: taskReason(task.status) };
  return [{ ...common, type: 'task.failed', facts }];
}
