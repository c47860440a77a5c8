/** Mistakes for the history test to find. */
import type { Violation } from '../../history/check/violation.js';
import type { Plan } from '../../history/plan.js';
import type { StorageType } from '../../history/project/project.js';
import { MINUTE } from '../../lib/clock.js';
import type { ClusterMutation } from './cluster-mutation.js';

export interface HistoryMutation extends Omit<ClusterMutation, 'rules' | 'world'> {
  readonly rule: Violation['rule'];
  /** The commands and faults that its seeds draw, as with `--only`. So a seed is cheap, and a new one easy to find. */
  readonly only: readonly string[];
  /** The search skips the seeds whose plans cannot meet the mistake. */
  readonly isPromising?: (plan: Plan) => boolean;
}

const SHARING = 'model/directories/sharing.ts';

const hasStorage = ({ project }: Plan, type: StorageType): boolean =>
  project.services.some(({ id, storage }) => ['db', 'notes'].includes(id) && storage?.type === type);
const hasDatabase = ({ project }: Plan, ...types: StorageType[]): boolean =>
  project.services.some(({ id, storage }) => id === 'db' && storage && types.includes(storage.type));
const hasCustomDatabase = ({ project }: Plan): boolean =>
  project.services.some(({ id, hasCustomImage }) => id === 'db' && hasCustomImage);
const hasNotesBackups = ({ project }: Plan): boolean =>
  project.backup !== 'none' &&
  project.services.some(({ id, storage, savesAtStop }) => id === 'notes' && storage?.type === 'volume' && !savesAtStop);

export const historyMutations: readonly HistoryMutation[] = [
  {
    title: "takes a database's own image for a program that can share its files",
    file: SHARING,
    find: 'isRecognized ? kind.name : findServerOfOwnImage(sides, view)',
    replace: 'isRecognized ? kind.name : undefined',
    rule: 'two servers',
    only: ['service create'],
    isPromising: hasCustomDatabase,
    seed: 11,
  },
  {
    title: "starts a second stack's server on the folder of the first",
    file: SHARING,
    find: 'areOverlapping(a.real, b.real)',
    replace:
      'areOverlapping(a.real, b.real) && ' +
      '!(isHostFolder(a.real) && own.stack && other.stack && own.stack !== other.stack)',
    rule: 'two servers',
    only: ['second stack'],
    isPromising: (plan) => hasDatabase(plan, 'host folder', 'existing project folder'),
    seed: 6,
  },
  {
    title: 'takes a symbolic link for another folder',
    file: SHARING,
    find: 'locateMount(mount.expanded, node)',
    replace: 'mount.directory',
    rule: 'two servers',
    only: ['second stack'],
    isPromising: (plan) => hasDatabase(plan, 'host folder', 'existing project folder'),
    seed: 6,
  },
  {
    title: 'gives a directory to a waiting server between two tasks of its service',
    file: 'manager/rules/placement/directory-requirement.ts',
    find: 'findLastOrder(writers)',
    replace: '0',
    rule: 'displaced server',
    only: ['service create', 'stack backup'],
    isPromising: (plan) =>
      hasCustomDatabase(plan) &&
      hasDatabase(plan, 'volume') &&
      plan.project.backup === 'stack' &&
      !plan.project.freezes,
    seed: 678,
  },
  {
    title: 'takes a reader for a second server',
    file: SHARING,
    find: 'isWritable && !isTemporary',
    replace: '!isTemporary',
    rule: 'refused project',
    only: ['status'],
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
    only: ['stack deploy', 'leave'],
    isPromising: (plan) => hasStorage(plan, 'existing project folder') && plan.topology.managers === 1,
    seed: 2301,
  },
  {
    title: 'rolls back across a renamed volume without asking',
    file: 'model/dataset/rebind.ts',
    find: "'OLDER_DATA'",
    replace: 'undefined',
    rule: 'lost numbers',
    only: ['stack deploy', 'stack rollback'],
    isPromising: (plan) =>
      hasStorage(plan, 'volume') && plan.edits.includes('replaceStorage') && !plan.edits.includes('changeSubpath'),
    seed: 4142,
  },
  {
    title: 'forecasts no downtime for a reboot',
    file: 'model/disruption/disruption.ts',
    find: 'affectedTasks === 0',
    replace: "affectedTasks === 0 || action === 'node_stop'",
    rule: 'unannounced failures',
    only: ['node reboot'],
    seed: 1,
  },
  {
    title: 'stops the only task of a drained node first, against the forecast',
    file: 'manager/services/orchestrator/relocate.ts',
    find: 'takeoverTime <= plan.now',
    replace: 'true',
    rule: 'unannounced failures',
    only: ['node update'],
    seed: 4,
  },
  {
    title: 'stops a member while another is down',
    file: 'manager/rules/disruption/budget.ts',
    find: 'findUnavailableMember(view, serving, now, stopping)',
    replace: 'undefined',
    rule: 'unannounced failures',
    only: ['service update', 'stack deploy'],
    isPromising: ({ project }) => project.services.some(({ program }) => program === 'store'),
    seed: 68,
  },
  {
    title: 'gives each task a new host name',
    file: 'manager/rules/tasks/task.ts',
    find: '!getsDefaultHostname(spec, listSlotAnonymousVolumes(view, spec, { slot, node_id }))',
    replace: 'true',
    rule: 'lost numbers',
    only: ['service update'],
    isPromising: ({ project }) => project.services.some(({ keepsDataUnderHostname }) => keepsDataUnderHostname),
    seed: 4,
  },
  {
    title: 'leads names only to healthy tasks',
    file: 'manager/cluster/sessions/networks/records.ts',
    find: "!task.run && task.desired_state === 'running'",
    replace: 'false',
    rule: 'refused project',
    only: ['status'],
    isPromising: ({ project }) => project.services.some(({ meetsBy }) => meetsBy),
    seed: 68,
  },
  {
    title: 'stores an empty backup, and reports it as good',
    // The simulator has a model in the place of the agent's backups.
    file: 'sim/cluster/host/backup-calls.ts',
    find: 'source.frozenCopy ? freezer.read(host, source.volume, source.frozenCopy) : present',
    replace: '{ ...present, writes: 0n }',
    rule: 'incomplete restore',
    only: ['volume restore'],
    isPromising: (plan) => hasNotesBackups(plan) && !plan.project.freezes,
    seed: 39,
  },
  {
    title: 'refuses to move a volume to a node that runs other tasks',
    file: 'manager/rules/placement/move-plan.ts',
    find: '({ refusals }) => refusals.length === 0',
    replace: '({ refusals, node }) => refusals.length === 0 && [...view.tasks.byNode(node.id)].length === 0',
    rule: 'needless refusal',
    only: ['volume move'],
    isPromising: (plan) => hasStorage(plan, 'volume'),
    seed: 9,
  },
  {
    title: 'gives the age of a backup in status as 30 s less than it is',
    file: 'model/health/data-at-risk.ts',
    find: 'formatKnownTime(asOf)',
    replace: 'formatKnownTime(asOf + 30_000)',
    rule: 'false promise',
    only: ['volume restore'],
    isPromising: hasNotesBackups,
    seed: 3,
  },
  {
    title: 'starts the old image again after a failed upgrade',
    file: 'manager/rules/tasks/image-verdict.ts',
    find: '!upgrade || isSameImage(image, upgrade.image)',
    replace: 'true',
    rule: 'older version',
    only: ['app upgrade'],
    isPromising: hasNotesBackups,
    seed: 23,
  },
  {
    title: 'gives converted data an earlier image without a question',
    file: 'manager/services/questions/app-upgrades.ts',
    find: '!later',
    replace: 'true',
    rule: 'older version',
    only: ['app upgrade'],
    isPromising: hasNotesBackups,
    seed: 3,
  },
  {
    title: 'takes a truncated log for lost data',
    file: 'model/volume/suspect.ts',
    find: 'after > limits.backup_empty_files_bytes',
    replace: 'false',
    rule: 'false suspicion',
    only: ['volume backup'],
    isPromising: (plan) => hasNotesBackups(plan) && plan.project.services.some(({ compactsLog }) => compactsLog),
    seed: 329,
  },
  {
    title: 'takes the cache beside the code in a VOLUME for a database',
    // The simulator has a model in the place of the agent's look at the files.
    file: 'sim/cluster/host/anonymous-volumes.ts',
    find: 'folders.some(([, { database }]) => database)',
    replace: 'true',
    rule: 'wrong version',
    only: ['stateless site'],
    isPromising: ({ project }) => project.services.some(({ stateless }) => stateless?.hasImageVolumes),
    seed: 897,
  },
  {
    title: 'holds the written rollback of a site that only calls a database',
    file: 'manager/rules/tasks/image-verdict.ts',
    find: '!hasStore(view, service.spec)',
    replace: 'false',
    rule: 'failed rollback',
    only: ['stateless site'],
    isPromising: ({ project }) =>
      project.services.some(({ id, stateless, update }) => id === 'blog' && stateless && update?.['failure_action']),
    seed: 279,
  },
];

export const slowHistoryMutations: readonly HistoryMutation[] = [
  {
    title: 'makes no default backup of an anonymous volume',
    file: 'manager/services/backup-sets/default-schedule.ts',
    find: 'record.anonymous !== null',
    replace: 'false',
    rule: 'unsaved data',
    only: ['default backups', 'anonymous volume'],
    isPromising: (plan) => hasStorage(plan, 'anonymous volume'),
    seed: 4,
  },
  {
    title: 'keeps only the last two sets',
    file: 'manager/services/backup-sets/backup.ts',
    find: 'getBackupSetRetention(policy)',
    replace: '(spared.splice(0), { ...getBackupSetRetention(policy), last: 2, hourly: 0 })',
    rule: 'lasting mistake',
    only: ['default backups', 'anonymous volume', 'mistake'],
    isPromising: (plan) => hasStorage(plan, 'anonymous volume') && plan.mistake?.noticedAfter === 35 * MINUTE,
    seed: 4,
  },
];
