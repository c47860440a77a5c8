/** Which data of stacks has backups, and which has none. Pure. */
import { groupBy } from '../../lib/group-by.js';
import { someOf } from '../../lib/some-of.js';
import type { Mount, ServiceSpec, Volume } from '../../proto/types.js';
import { isUsersPath, mayHaveData } from '../host-paths/binds.js';
import { COPY_LABEL, STACK_LABEL } from '../labels.js';
import { isReproducible } from '../project/mounts.js';
import { isCache } from '../volume/anonymous.js';
import { UNTRACKED, whyUntracked } from '../volume/policy.js';
import { ADD_STACK_BACKUP, isCovered } from './backup.js';

/** A volume or folder that a stack writes to. */
export interface StackData {
  stack: string;
  /** The name of a volume, or the path of a folder. */
  name: string;
  /** Undefined: it has no backups. */
  method?: string | undefined;
  /** What keeps `x-backup` from covering it. */
  obstacle?: 'host folder' | 'volume driver' | 'named by node or task';
}

/** Leaves out what has opted out, and copies of stacks. `specs`: of all services, since stacks may share a volume. */
export function dataOfStacks(specs: readonly ServiceSpec[], volumes: Iterable<Volume>): StackData[] {
  const records = groupBy(volumes, ({ name }) => name);
  const written = specs.flatMap((spec) =>
    spec.task_template.container_spec.mounts
      .filter((mount) => mayHoldData(mount) || isNeededFromHost(spec, mount))
      .map((mount) => ({ spec, mount })),
  );
  const methods = new Map([
    ...written.flatMap(({ spec, mount: { source } }) => (isCovered(spec, source) ? [[source, 'stop'] as const] : [])),
    ...specs
      .flatMap((spec) => spec.volumes)
      .flatMap(({ source, backup }) => (backup ? [[source, backup.method] as const] : [])),
  ]);
  const found = written.flatMap(({ spec, mount }): StackData[] => {
    const { labels, task_template: task, stack_backup } = spec;
    const { source, target } = mount;
    const stack = labels[STACK_LABEL];
    if (stack === undefined || COPY_LABEL in labels || stack_backup?.excluded.includes(source)) return [];
    if (isReproducible({ spec: task }, spec, source) && !records.has(source)) return [];
    const obstacle = obstacleOf(spec, mount, records.get(source));
    const method = obstacle ? undefined : methods.get(source);
    if (method === undefined && isCache(spec, target)) return [];
    const name = task.container_spec.project_mounts.find(({ volume }) => volume === source)?.path ?? source;
    return [{ stack, name, method, ...(obstacle && { obstacle }) }];
  });
  const distinct = new Map(found.map((data) => [`${data.stack} ${data.name}`, data]));
  return [...distinct].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, data]) => data);
}

function mayHoldData({ type, source, read_only, volume_options }: Mount): boolean {
  if (read_only || source === '') return false;
  if (type === 'bind') return mayHaveData(source);
  return type === 'volume' && volume_options?.driver_config?.options['type'] !== 'tmpfs';
}

/** Who backs up a whole stack expects it to start on a new host, which lacks its settings too. */
const isNeededFromHost = ({ stack_backup }: ServiceSpec, { type, source }: Mount): boolean =>
  stack_backup !== null && type === 'bind' && isUsersPath(source);

/** Only its record tells that an external volume has a driver. */
function obstacleOf(
  spec: ServiceSpec,
  { type, source }: Mount,
  records: readonly Volume[] = [],
): StackData['obstacle'] {
  if (type === 'bind') return 'host folder';
  const why = whyUntracked(spec, source);
  if (why === UNTRACKED.name) return 'named by node or task';
  return why !== undefined || records.some(({ has_driver }) => has_driver) ? 'volume driver' : undefined;
}

const STACKS_SHOWN = 3;

/** Returns a note about the data without a method, if there is any. `most`: how many names it has for each stack. */
export function noBackupNotes(all: readonly StackData[], most?: number): string[] {
  const bare = all.filter(({ method }) => method === undefined);
  if (bare.length === 0) return [];
  const shown = ({ name, obstacle }: StackData): string => (obstacle ? `${name} (${obstacle})` : name);
  const stacks = [...groupBy(bare, ({ stack }) => stack)].map(
    ([stack, data]) => `${someOf(data.map(shown), most)} in stack ${stack}`,
  );
  const more = stacks.length > STACKS_SHOWN ? '; and more, which "swarm stack plan" names' : '';
  const advice = bare.every(({ obstacle }) => obstacle)
    ? 'Only local volumes can be backed up'
    : `To back up local volumes and project folders, ${ADD_STACK_BACKUP}`;
  const folders = bare.some(({ obstacle }) => obstacle === 'host folder')
    ? '. To turn the folders of a project into volumes, run "swarm stack deploy --convert-folders", first with --dry-run'
    : '';
  return [`data without a backup: ${stacks.slice(0, STACKS_SHOWN).join('; ')}${more}. ${advice}${folders}`];
}
