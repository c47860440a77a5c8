import { STACK_LABEL } from '../../model/labels.js';
import { findServiceFiles } from '../../model/revision/sources.js';
import type { DeploySources } from '../../proto/gen/swarm/v1/DeploySources.js';
import type { Service, StackRevision } from '../../proto/types.js';
import type { StackSpecs } from '../../stackfiles/stack-specs.js';

/**
 * Returns the services that the deploy of a commit must not prune. Nobody has typed `--prune` there, so a commit removes
 * only what it has deleted from the files that the service came from.
 */
export function listUnselectedServices(
  { stack, wanted, sources }: { stack: string; wanted: StackSpecs; sources?: DeploySources },
  services: readonly Service[],
  history: readonly StackRevision[],
): string[] {
  if (!sources?.is_from_branch) return [];
  const readsFiles = (name: string): boolean =>
    findServiceFiles(history, name)?.every((file) => sources.files.includes(file)) ?? false;
  return services
    .flatMap(({ spec: { name, labels } }) => (labels[STACK_LABEL] === stack ? name : []))
    .filter((name) => wanted.inactiveServices?.includes(name) || !readsFiles(name));
}
