/**
 * Warns if a deploy creates a service that asks for canaries: tasks that try a new version beside the old one. A new
 * service (one without a spec `before`) has no old version, so it gets none.
 */
import type { ProposedChanges } from './proposal.js';

export function listFirstVersionWarnings({ services }: ProposedChanges): string[] {
  return services
    .filter(({ spec, before }) => spec.canary && !before)
    .map(({ spec }) => `service ${spec.name} is new, so it starts without canaries. Its next version will have them`);
}
