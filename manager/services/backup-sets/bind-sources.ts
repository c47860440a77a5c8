/**
 * Before a backup set is restored, checks on the nodes that the sources of its bind mounts exist, so that the restore
 * does not replace a running stack by one that cannot start.
 */
import { swarmError } from '../../../lib/errors.js';
import { formatShortList } from '../../../lib/short-list.js';
import { listHostBinds, isUserPath } from '../../../model/host-paths/binds.js';
import { shouldHaveNoTasks } from '../../../model/service/stopped.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { Service } from '../../../proto/types.js';
import { isNodeUp } from '../../data/backups/nodes.js';
import { findHostPaths } from '../../data/host-paths/find.js';
import { queryHostPaths } from '../../data/host-paths/query-nodes.js';
import type { RestoredVolumePlacement } from './plan-volumes.js';
import { findFolderEntry } from './restore-folders.js';

interface RestoredServices {
  stack: string;
  services: readonly Service[];
  volumes?: readonly RestoredVolumePlacement[];
}

/**
 * Throws STACK_RESTORE_IMPOSSIBLE if one of the host paths exists on no node that is up. If a node that is up has not
 * answered, it may have the path, so the restore is allowed.
 */
export async function checkBindSources(
  options: Parameters<typeof findHostPaths>[0],
  { stack, services, volumes = [] }: RestoredServices,
  signal: AbortSignal,
): Promise<void> {
  /**
   * The bind mounts of the services that will start tasks. A job or migration with `run_skipped` does not run again
   * after the restore.
   */
  const binds = services
    .filter((service) => !shouldHaveNoTasks(service) && !service.run_skipped)
    .flatMap(({ spec }) => listHostBinds(buildFirstSlotTask(spec)));
  const entries = volumes.map(({ source }) => source);
  /** Leaves out sources that the mount itself creates or that the set has, and system paths. */
  const paths = [...new Set(binds.flatMap(({ path, creates }) => (creates ? [] : path)))].filter(
    (path) => isUserPath(path) && !findFolderEntry(entries, path),
  );
  if (paths.length === 0) return;
  const pathSearch = await findHostPaths(options, { paths }, signal);
  const isAnyUp = (nodeIds: string[]): boolean => nodeIds.some((id) => isNodeUp(options.store.view, id));
  const missing = pathSearch.paths.filter(({ node_ids }) => !isAnyUp(node_ids)).map(({ path }) => path);
  if (missing.length === 0 || isAnyUp(pathSearch.unanswered_node_ids)) return;
  const why = `its services mount ${formatShortList(missing)} from their host, which neither the set nor a node has. Copy or create that first`;
  throw swarmError('STACK_RESTORE_IMPOSSIBLE', { stack, why });
}

/** Returns the host folders that each of their nodes has reported as missing or empty. */
export async function listAbsentFolders(
  options: Parameters<typeof findHostPaths>[0],
  volumes: readonly RestoredVolumePlacement[],
  signal: AbortSignal,
): Promise<string[]> {
  const places = volumes.flatMap(({ source: { host_folder: folder }, nodeId }) =>
    folder && !folder.is_read_only ? { path: folder.path, nodeId } : [],
  );
  const queries = [...Map.groupBy(places, ({ nodeId }) => nodeId)].flatMap(([nodeId, own]) => {
    const node = options.store.view.nodes.get(nodeId);
    return node ? { node, paths: own.map(({ path }) => path) } : [];
  });
  const findings = await queryHostPaths(options, queries, signal);
  const isAbsent = ({ path, nodeId }: (typeof places)[number]): boolean =>
    ['missing', 'empty'].includes(findings.get(nodeId)?.get(path)?.content ?? '');
  return [...Map.groupBy(places, ({ path }) => path)].flatMap(([path, all]) => (all.every(isAbsent) ? path : []));
}
