import type { Clock } from '../../../../lib/clock.js';
import type { AuthoritativeResolver } from './name-servers.js';

/** Loads the DNS client when a zone first needs it. */
export const createNameServerConnector = (clock: Clock) => async (): Promise<AuthoritativeResolver> =>
  new (await import('./name-servers.js')).PublicDnsResolver(clock);
