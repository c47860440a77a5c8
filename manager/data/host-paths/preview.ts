import { bindsOf } from '../../../model/host-paths/binds.js';
import { UNKNOWN } from '../../../model/host-paths/calls.js';
import { tracksHostPaths } from '../../../model/host-paths/entries.js';
import { firstTaskOf } from '../../../model/volume/policy.js';
import type { ServiceSpec } from '../../../proto/types.js';
import { draftOf } from '../../store/draft.js';
import type { StoreView } from '../../store/types.js';
import { askNodes, type AskOptions } from './ask.js';
import { answered } from './records.js';

/** How many slots a preview asks about, if the paths are templates that depend on the slot. */
const SLOTS_MAX = 100;

function pathsOf(spec: ServiceSpec, view: StoreView): string[] {
  const first = firstTaskOf(spec, view.services.byName(spec.name)?.id ?? '');
  const isTemplate = spec.task_template.container_spec.mounts.some(({ source }) => source.includes('{{'));
  const length = isTemplate ? Math.min(spec.mode.replicated?.replicas ?? 1, SLOTS_MAX) : 1;
  return Array.from({ length }, (_, at) => bindsOf({ ...first, slot: at + 1 })).flatMap((binds) =>
    binds.map(({ path }) => path),
  );
}

/**
 * Asks the nodes about the bind-mounted paths of these services, and returns a view of the store that has their
 * answers. Stores nothing.
 */
export async function withFreshPaths(
  options: AskOptions,
  view: StoreView,
  specs: readonly ServiceSpec[],
  signal: AbortSignal,
): Promise<StoreView> {
  const paths = [...new Set(specs.flatMap((spec) => pathsOf(spec, view)))];
  if (paths.length === 0 || !tracksHostPaths(view.cluster())) return view;
  const questions = [...view.nodes.values()].map((node) => ({ node, paths }));
  const findings = await askNodes(options, questions, signal);
  const draft = draftOf(view);
  for (const node of view.nodes.values()) {
    const fresh = paths.map((path) => answered(node, path, findings.get(node.id)?.get(path) ?? UNKNOWN, 0));
    draft.nodes.put({
      ...node,
      host_paths: [...node.host_paths.filter(({ path }) => !paths.includes(path)), ...fresh],
    });
  }
  return draft;
}
