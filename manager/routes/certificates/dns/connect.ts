import type { Clock } from '../../../../lib/clock.js';
import type { AuthoritativeResolver } from './name-servers.js';

/**
 * Returns a function that creates a client for the authoritative name servers of DNS zones. The client's code is
 * imported only when it is first needed.
 */
export const createNameServerConnector = (clock: Clock) => async (): Promise<AuthoritativeResolver> =>
  new (await import('./name-servers.js')).PublicDnsResolver(clock);
