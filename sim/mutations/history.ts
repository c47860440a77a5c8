/** Mistakes for the history test to find. */
import type { Violation } from '../../history/check/violation.js';
import type { Plan } from '../../history/plan.js';
import type { StorageType } from '../../history/project/project.js';
import type { ClusterMutation } from './cluster-mutation.js';

export interface HistoryMutation extends Omit<ClusterMutation, 'rules' | 'world'> {
  readonly rule: Violation['rule'];
  /** The search skips the seeds whose plans cannot meet the mistake. */
  readonly isPromising: (plan: Plan) => boolean;
}

const SHARING = 'model/directories/sharing.ts';

const draws = ({ weights }: Plan, ...commands: string[]): boolean => commands.every((name) => weights[name]);
const hasStorage = ({ project }: Plan, type: StorageType): boolean =>
  project.services.some(({ id, storage }) => ['db', 'notes'].includes(id) && storage?.type === type);
/** Without `types`, its storage may be any. */
const hasDatabase = ({ project }: Plan, ...types: StorageType[]): boolean =>
  project.services.some(
    ({ id, storage }) => id === 'db' && storage && (types.length === 0 || types.includes(storage.type)),
  );

export const historyMutations: readonly HistoryMutation[] = [
  {
    title: "takes a database's own image for a program that can share its files",
    file: SHARING,
    find: 'isRecognized ? kind.name : findServerOfOwnImage(sides)',
    replace: 'isRecognized ? kind.name : undefined',
    rule: 'two servers',
    isPromising: (plan) =>
      plan.project.services.some(({ id, hasCustomImage }) => id === 'db' && hasCustomImage) &&
      draws(plan, 'service create'),
    seed: 140,
  },
  {
    title: "starts a second stack's server on the folder of the first",
    file: SHARING,
    find: 'areOverlapping(a.real, b.real)',
    replace:
      'areOverlapping(a.real, b.real) && ' +
      '!(isHostFolder(a.real) && own.stack && other.stack && own.stack !== other.stack)',
    rule: 'two servers',
    isPromising: (plan) => hasDatabase(plan, 'host folder', 'existing project folder') && draws(plan, 'second stack'),
    seed: 52,
  },
  {
    title: 'takes a symbolic link for another folder',
    file: SHARING,
    find: 'locateMount(mount.expanded, node)',
    replace: 'mount.directory',
    rule: 'two servers',
    isPromising: (plan) => hasDatabase(plan, 'host folder', 'existing project folder') && draws(plan, 'second stack'),
    seed: 286,
  },
  {
    title: 'gives a directory to a waiting server between two tasks of its service',
    file: 'manager/rules/placement/directory-requirement.ts',
    find: 'this.#mayReturn(service, node)',
    replace: 'false',
    rule: 'displaced server',
    isPromising: (plan) => hasDatabase(plan) && draws(plan, 'service create'),
    seed: 197,
  },
  {
    title: 'takes a reader for a second server',
    file: SHARING,
    find: 'isWritable && !isTemporary',
    replace: '!isTemporary',
    rule: 'refused project',
    isPromising: ({ project }) => project.services.some(({ id }) => id === 'replay'),
    seed: 6,
  },
  {
    title: 'returns to the original of a converted folder after a restore of the managers',
    file: 'agent/directories/write-recorder.ts',
    find: 'task.run ? [] : listWritableMounts(task)',
    replace:
      'task.run ? [] : listWritableMounts(task).filter((each) => !buildWriteRecord(task, each).is_project_folder)',
    rule: 'lost numbers',
    isPromising: (plan) => hasStorage(plan, 'existing project folder') && draws(plan, 'stack deploy', 'leave'),
    seed: 3826,
  },
  {
    title: 'rolls back across a renamed volume without asking',
    file: 'manager/rules/directories/older-data.ts',
    find: '!isSwitch(change)',
    replace: '!isSwitch(change) || (change.stored && !listSpecMounts(change.spec).some(isHostFolder))',
    rule: 'lost numbers',
    isPromising: (plan) =>
      hasStorage(plan, 'volume') && plan.edits.includes('replaceStorage') && draws(plan, 'stack rollback'),
    seed: 1177,
  },
  {
    title: 'forecasts no downtime for a reboot',
    file: 'model/disruption/disruption.ts',
    find: 'affectedTasks === 0',
    replace: "affectedTasks === 0 || action === 'node_stop'",
    rule: 'unannounced failures',
    isPromising: (plan) => draws(plan, 'node reboot'),
    seed: 15,
  },
  {
    title: 'stops the only task of a drained node first, against the forecast',
    file: 'manager/services/orchestrator/relocate.ts',
    find: 'takeoverTime <= plan.now',
    replace: 'true',
    rule: 'unannounced failures',
    isPromising: (plan) => draws(plan, 'node update'),
    seed: 22,
  },
  {
    title: 'stops a member while another is down',
    file: 'manager/rules/disruption/budget.ts',
    find: 'findUnavailableMember(view, serving, now, stopping)',
    replace: 'undefined',
    rule: 'unannounced failures',
    isPromising: ({ project }) => project.services.some(({ program }) => program === 'store'),
    seed: 196,
  },
  {
    title: 'gives each task a new host name',
    file: 'manager/rules/tasks/task.ts',
    find: "hasDefault(cluster, 'stable_hostnames')",
    replace: 'false',
    rule: 'lost numbers',
    isPromising: ({ project }) => project.services.some(({ keepsDataUnderHostname }) => keepsDataUnderHostname),
    seed: 3,
  },
  {
    title: 'leads names only to healthy tasks',
    file: 'manager/cluster/sessions/networks/records.ts',
    find: "hasDefault(cluster, 'members_meet')",
    replace: 'false',
    rule: 'refused project',
    isPromising: ({ project }) => project.services.some(({ meetsBy }) => meetsBy),
    seed: 21,
  },
];
