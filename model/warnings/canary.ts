/**
 * Warns if a deploy creates a service that asks for canaries: tasks that try a new version beside the old one. A new
 * service (one without a spec `before`) has no old version, so it gets none.
 */
import type { ProposedChanges } from './proposal.js';
import { createWarning, type Warning } from './warning.js';

export function listFirstVersionWarnings({ services }: ProposedChanges): Warning[] {
  return services
    .filter(({ spec, before }) => spec.canary && !before)
    .map(({ spec }) =>
      createWarning(
        'first_version_without_canary',
        `service ${spec.name} is new, so it starts without canaries. Its next version will have them`,
      ),
    );
}
