import type { Clock } from '../../../../lib/clock.js';
import type { NameServers } from './name-servers.js';

/** The client is loaded when a zone needs it. */
export const connectNameServers = (clock: Clock) => async (): Promise<NameServers> =>
  new (await import('./name-servers.js')).PublicNameServers(clock);
