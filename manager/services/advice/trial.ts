/** Tries advised commands: applies them to a draft of the store, and lets a forecast say which tasks would wait. Pure. */
import type { Clock } from '../../../lib/clock.js';
import { SwarmError } from '../../../lib/errors.js';
import { limits } from '../../../lib/limits.js';
import type { PausableWork } from '../../../lib/slices.js';
import {
  getFirstSentence,
  type AdvisedCommand,
  type TrialGoal,
  type CommandTrial,
  type TrialRunner,
} from '../../../model/advice/trials.js';
import { getTaskReason, type TaskReason } from '../../../model/reasons.js';
import { isJob } from '../../../model/service/mode.js';
import { listRecordMounts, writesToRecord } from '../../../model/volume/host-folder.js';
import type { Service, Task, Volume } from '../../../proto/types.js';
import type { GroupMember } from '../../cluster/members/group.js';
import { isOnLostNode, isUnschedulable } from '../../rules/tasks/task.js';
import { listBoundServices } from '../../rules/volumes/find.js';
import type { Store, StoreMoment } from '../../store/types.js';
import { Forecast } from '../scheduler/forecast.js';
import { CommandDraft } from './command-draft.js';

/** These waits show only once the task's volumes are in order, and then get advice of their own. */
const LATER_WAITS: readonly (TaskReason | undefined)[] = ['older_data', 'directory_in_use'];

export const createTrialRunner =
  ({ store, clock, group }: { store: Pick<Store, 'view'>; clock: Clock; group: GroupMember }): TrialRunner =>
  (commands, goal) =>
    tryCommands({ view: store.view, now: clock.now(), group }, commands, goal);

function* tryCommands(
  { view, now, group }: StoreMoment & { group: GroupMember },
  commands: readonly AdvisedCommand[],
  goal?: TrialGoal,
): PausableWork<CommandTrial> {
  const applied = new CommandDraft({ view, now }, group);
  try {
    for (const command of commands) applied.apply(command);
  } catch (error) {
    if (!(error instanceof SwarmError)) throw error;
    return { refusal: getFirstSentence(error.message), waits: [], losses: [] };
  }
  const { draft } = applied;
  const volume = goal && 'volumeId' in goal ? draft.volumes.get(goal.volumeId) : undefined;
  if (volume) applied.recoverCompanions(volume);
  const names = goal && 'services' in goal ? goal.services : goal ? [] : [...applied.changedServices];
  const services = volume
    ? listBoundServices(draft, volume)
    : names.flatMap((name) => draft.services.byName(name) ?? []);
  const losses = [...new Set(applied.losses.map(getFirstSentence))];
  if (services.length === 0) return { waits: [], losses };

  // A task that waits a minute for its node needs no advice.
  const forecast = yield* Forecast.load(draft, now + limits.node_patience_ms, services);
  for (const service of applied.removedServices) forecast.removeService(service);
  for (const service of services) forecast.putService(service, withoutDependencies(service));
  yield* forecast.reconcile();
  yield* forecast.settle();

  const tasks = services
    .filter(({ spec }) => !isJob(spec))
    .flatMap(({ id }) => forecast.listSlots(id).flatMap(({ after }) => after.at(-1) ?? []));
  const isWaiting = (task: Task): boolean =>
    (isOnLostNode(task, draft) || isUnschedulable(task)) &&
    !(volume && LATER_WAITS.includes(getTaskReason(task.status)));
  const byService = Map.groupBy(volume ? selectUsers(tasks, volume) : tasks, (task) => task.service_name);
  const waits = [...byService].flatMap(([service, serviceTasks]) =>
    serviceTasks.every(isWaiting)
      ? { service, reason: getFirstSentence(serviceTasks[0]?.status.err || 'its node is down') }
      : [],
  );
  return { waits, losses };
}

/** A reader that cannot run is no reason to withhold the data from its writers. */
function selectUsers(tasks: readonly Task[], record: Volume): Task[] {
  const users = tasks.filter((task) => listRecordMounts(task, record).length > 0);
  const writers = users.filter((task) => writesToRecord(task, record));
  return writers.length > 0 ? writers : users;
}

/** The scheduler never sees a task that waits for another service, and that service gets advice of its own. */
const withoutDependencies = (service: Service): Service => ({ ...service, spec: { ...service.spec, depends_on: [] } });
