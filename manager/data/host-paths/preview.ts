/**
 * Lets the preview (dry run) of a deploy see what the nodes have right now at the host paths that its services
 * bind-mount. The nodes must be asked, since the cluster store only knows the host paths that existing tasks mount.
 */
import { hasCode } from '../../../lib/errors.js';
import { listHostBinds } from '../../../model/host-paths/binds.js';
import { UNKNOWN_PATH_STATE } from '../../../model/host-paths/calls.js';
import { buildFirstSlotTask } from '../../../model/volume/policy.js';
import type { ServiceSpecInput } from '../../../proto/gen/swarm/v1/ServiceSpec.js';
import { makeServiceSpec } from '../../../proto/objects.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { createStoreDraft } from '../../store/draft.js';
import type { Store, StoreView } from '../../store/types.js';
import { fetchFilledVolumes, withFilledVolumes } from '../volumes/filled-volumes.js';
import { queryHostPaths, type HostPathQueryOptions } from './query-nodes.js';
import { applyAnswer } from './records.js';

/** How many slots a preview asks about, if the paths are templates that depend on the slot. */
const SLOTS_MAX = 100;

function listBindMountSources(spec: ServiceSpec, view: StoreView): string[] {
  const firstSlotTask = buildFirstSlotTask(spec, view.services.byName(spec.name)?.id ?? '');
  const isTemplate = spec.task_template.container_spec.mounts.some(({ source }) => source.includes('{{'));
  const length = isTemplate ? Math.min(spec.mode.replicated?.replicas ?? 1, SLOTS_MAX) : 1;
  return Array.from({ length }, (_, index) => listHostBinds({ ...firstSlotTask, slot: index + 1 })).flatMap((binds) =>
    binds.map(({ path }) => path),
  );
}

/** Returns a view of the store with what the nodes have just said about some host paths. */
export type HostPathRefresher = (view: StoreView) => StoreView;

export const keepStoredPaths: HostPathRefresher = (view) => view;

async function fetchHostPaths(
  options: HostPathQueryOptions,
  view: StoreView,
  specs: readonly ServiceSpec[],
  signal: AbortSignal,
): Promise<HostPathRefresher> {
  const paths = [...new Set(specs.flatMap((spec) => listBindMountSources(spec, view)))];
  if (paths.length === 0) return keepStoredPaths;
  const queries = [...view.nodes.values()].map((node) => ({ node, paths }));
  const findings = await queryHostPaths(options, queries, signal);
  return (current) => {
    const draft = createStoreDraft(current);
    for (const node of current.nodes.values()) {
      const fresh = paths.map((path) =>
        applyAnswer(current, node, path, findings.get(node.id)?.get(path) ?? UNKNOWN_PATH_STATE, 0),
      );
      draft.nodes.put({
        ...node,
        host_paths: [...node.host_paths.filter(({ path }) => !paths.includes(path)), ...fresh],
      });
    }
    return draft;
  };
}

/**
 * Asks the nodes about the bind-mounted paths of these services, and returns a view of the store that has their
 * answers. Stores nothing. The view is returned unchanged if the cluster does not track host paths.
 */
export const withFreshHostPaths = async (
  options: HostPathQueryOptions,
  view: StoreView,
  specs: readonly ServiceSpec[],
  signal: AbortSignal,
): Promise<StoreView> => (await fetchHostPaths(options, view, specs, signal))(view);

/**
 * Runs `write`. If that is refused with EMPTY_DATA, runs it once more with the nodes' answers, since a user may have
 * filled a host folder or a volume that the store does not know yet.
 */
export async function writeWithFreshHostPaths<Result>(
  options: HostPathQueryOptions & { store: Pick<Store, 'view'> },
  specs: readonly (ServiceSpecInput | null | undefined)[],
  signal: AbortSignal,
  write: (refresh: HostPathRefresher) => Promise<Result>,
): Promise<Result> {
  try {
    return await write(keepStoredPaths);
  } catch (error) {
    if (!hasCode(error, 'EMPTY_DATA')) throw error;
    const complete = specs.flatMap((spec) => (spec ? makeServiceSpec(spec) : []));
    const [refresh, filled] = await Promise.all([
      fetchHostPaths(options, options.store.view, complete, signal),
      fetchFilledVolumes(options, options.store.view, complete, signal),
    ]);
    return write((view) => withFilledVolumes(refresh(view), filled));
  }
}
