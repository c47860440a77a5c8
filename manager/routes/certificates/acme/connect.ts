import type { Clock } from '../../../../lib/clock.js';
import type { AcmeConnector } from '../authority.js';

/** Loads the ACME client when the first HTTPS route needs a certificate. */
export const createAcmeConnector =
  (clock: Clock): AcmeConnector =>
  async (settings, signal) => {
    const { AcmeClient } = await import('./client.js');
    return new AcmeClient(settings, clock, signal);
  };
