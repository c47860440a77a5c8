import type { Clock } from '../../../../lib/clock.js';
import type { NameServers } from './name-servers.js';

/** Loads the DNS client when a zone first needs it. */
export const connectNameServers = (clock: Clock) => async (): Promise<NameServers> =>
  new (await import('./name-servers.js')).PublicNameServers(clock);
