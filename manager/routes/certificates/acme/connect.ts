import type { Clock } from '../../../../lib/clock.js';
import type { Connect } from '../authority.js';

/** Loads the ACME client when the first route needs it. */
export const connectByAcme =
  (clock: Clock): Connect =>
  async (settings, signal) => {
    const { AcmeClient } = await import('./client.js');
    return new AcmeClient(settings, clock, signal);
  };
