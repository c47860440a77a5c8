/**
 * The secrets, configs and versions of project files that a node gets: only those that its unfinished tasks use. Others
 * are removed from the node, so that an intruder there finds as few as possible. Project files are the files and
 * folders that a deploy uploads from the user's machine, for tasks to mount. A container's `variables` are environment
 * values that are stored as secrets. These stay until the task is removed, since the node redacts them from its log.
 */
import { listFolderMounts } from '../../../model/project/mounts.js';
import { isTerminal } from '../../../model/task/state.js';
import type { ProjectVersions } from '../../../proto/gen/swarm/v1/ProjectVersions.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Config, Secret, Task } from '../../../proto/types.js';
import { computeProjectVersions } from '../../rules/objects/folder-versions.js';
import type { StoreEvent, StoreView } from '../../store/types.js';
import type { ReadonlyTable } from '../../store/object-table.js';
import { isAssigned } from './assignments.js';

export interface DependencyChanges {
  update_secrets: Secret[];
  remove_secret_ids: string[];
  update_configs: Config[];
  remove_config_ids: string[];
  /** Which version of the uploaded project files each mounted folder should have. Set only if that has changed. */
  project_versions?: ProjectVersions;
}

/** Tracks which version of each secret and config one agent has been sent. Reads the store only in `takeChanges`. */
export class NodeDependencyTracker {
  readonly #view: StoreView;
  readonly #nodeId: string;
  readonly #sentSecrets = new Map<string, number>();
  readonly #sentConfigs = new Map<string, number>();
  #sentProjectVersions: ProjectVersions = { folders: [], copies: [] };

  constructor(view: StoreView, nodeId: string) {
    this.#view = view;
    this.#nodeId = nodeId;
  }

  /** Returns what the agent must receive to have what its tasks need. Counts it as sent. */
  takeChanges(): DependencyChanges {
    const secretIds = new Set<string>();
    const configIds = new Set<string>();
    const assigned = [...this.#view.tasks.byNode(this.#nodeId)].filter(isAssigned);
    for (const { spec } of assigned) for (const { secret_id: id } of spec.container_spec.variables) secretIds.add(id);
    const tasks = assigned.filter(needsDependencies);
    for (const task of tasks) {
      const { secrets, configs } = task.spec.container_spec;
      for (const { secret_id: id } of secrets) secretIds.add(id);
      for (const { config_id: id } of configs) configIds.add(id);
    }
    const [update_secrets, remove_secret_ids] = diffAgainstSent(this.#sentSecrets, secretIds, this.#view.secrets);
    const [update_configs, remove_config_ids] = diffAgainstSent(this.#sentConfigs, configIds, this.#view.configs);
    const sent = this.#sentProjectVersions;
    this.#sentProjectVersions = computeProjectVersions(this.#view, tasks);
    const versions = !isSameMessage(sent, this.#sentProjectVersions) && { project_versions: this.#sentProjectVersions };
    return { update_secrets, remove_secret_ids, update_configs, remove_config_ids, ...versions };
  }
}

/**
 * Returns the objects to send and the ids to remove, and updates `sent`. An object that was deleted from the cluster
 * store stays on the node while a task there uses it. That can happen because, as in Docker, a secret can be removed
 * while only old tasks use it.
 */
function diffAgainstSent<T extends Secret | Config>(
  sent: Map<string, number>,
  neededIds: ReadonlySet<string>,
  stored: ReadonlyTable<T>,
): [updates: T[], removes: string[]] {
  const removes = [...sent.keys()].filter((id) => !neededIds.has(id));
  for (const id of removes) sent.delete(id);
  const updates: T[] = [];
  for (const id of neededIds) {
    const object = stored.get(id);
    if (!object || sent.get(id) === object.version.index) continue;
    sent.set(id, object.version.index);
    updates.push(object);
  }
  return [updates, removes];
}

const needsDependencies = (task: Task): boolean => isAssigned(task) && !isTerminal(task.status.state);

const usesSecretsOrConfigs = ({ spec: { container_spec: spec } }: Task): boolean =>
  spec.secrets.length + spec.variables.length + spec.configs.length > 0;

/**
 * Returns the nodes whose needs the event may have changed. That is 'all' for a secret, a config or a folder, since the
 * event does not show which nodes have it. The versions of folders are recorded in revisions, the stored versions of
 * stacks and services.
 */
export function listAffectedNodes(event: StoreEvent): readonly string[] | 'all' {
  if (event.kind === 'secret' || event.kind === 'config') return event.action === 'update' ? 'all' : [];
  if (event.kind === 'stack_revision') return event.object.folders.length > 0 ? 'all' : [];
  if (event.kind === 'service_revision')
    return listFolderMounts(event.object.spec.task_template).length > 0 ? 'all' : [];
  if (event.kind !== 'task') return [];
  const { object: task } = event;
  const old = event.action === 'update' ? event.old : undefined;
  const hasSameNodeAndSpec = old?.node_id === task.node_id && old.spec === task.spec;
  if (hasSameNodeAndSpec && needsDependencies(old) === needsDependencies(task)) return [];
  // The exit of a task that mounts project folders, such as a database migration, may decide which version of the files
  // these folders should have. That concerns all nodes. A task that was merely shut down decides nothing.
  if (
    old &&
    task.status.state !== 'shutdown' &&
    isTerminal(task.status.state) &&
    listFolderMounts(task.spec).length > 0
  )
    return 'all';
  return [task, ...(old ? [old] : [])].filter(usesSecretsOrConfigs).map(({ node_id }) => node_id);
}
