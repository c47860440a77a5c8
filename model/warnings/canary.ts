/**
 * Warns before a change if a service asks for canaries, but is new (it has no spec `before`), so that it has no old
 * version to run them beside.
 */
import type { ProposedChanges } from './proposal.js';

export function listFirstVersionWarnings({ services }: ProposedChanges): string[] {
  return services
    .filter(({ spec, before }) => spec.canary && !before)
    .map(({ spec }) => `service ${spec.name} is new, so it starts without canaries. Its next version will have them`);
}
