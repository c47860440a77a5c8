/** Returns advice for a network that is running out of addresses. */
import { shellQuote } from '../../lib/shell-quote.js';
import type { NetworkSpec } from '../../proto/types.js';

export const formatAddressShortageAdvice = ({ spec }: { spec: Pick<NetworkSpec, 'name' | 'ingress'> }): string =>
  spec.ingress
    ? `Add addresses with "swarm network grow ${shellQuote(spec.name)}"`
    : 'Move services to a network with a larger --subnet';
