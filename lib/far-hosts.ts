import { setDefaultAutoSelectFamilyAttemptTimeout } from 'node:net';
import { limits } from './limits.js';

/** Holds for all connections of the process, also those of `fetch` and of libraries. Each program calls it first. */
export const waitForFarHosts = (): void => setDefaultAutoSelectFamilyAttemptTimeout(limits.address_attempt_ms);
